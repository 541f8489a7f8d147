package panicstack

// Each process chooses at random whether the errors of encoding/json/v2 say "cannot" or "unable to". Marks always say "cannot".

import "strings"

// OneWording returns a message as a process with the first choice writes it.
func OneWording(message string) string {
	return strings.ReplaceAll(message, "json: unable to ", "json: cannot ")
}

// OtherWording returns a mark with the words of the second choice. A mark has no colon there.
func OtherWording(mark string) string {
	return strings.ReplaceAll(mark, "json cannot ", "json unable to ")
}
