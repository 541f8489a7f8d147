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

// IsOtherWording reports whether a stored name is one of today with the words of the second choice. Those are longer, so a long
// mark has been cut earlier, and a whole Gist lacks its last word.
func IsOtherWording(stored, today string) bool {
	if !strings.Contains(stored, "json unable") {
		return false
	}
	isWholeGist := len(strings.Fields(stored[strings.LastIndex(stored, ": ")+1:])) == gistWords
	stored = strings.NewReplacer("json unable to", "json cannot", "json unable", "json cannot").Replace(stored)
	if start, rest, isCut := strings.Cut(stored, "... "); isCut {
		afterChecksum := strings.TrimLeft(rest, "0123456789abcdef")
		return strings.HasPrefix(today, start) && strings.HasSuffix(today, afterChecksum)
	}
	lastWord, hasStart := strings.CutPrefix(today, stored+" ")
	return stored == today || isWholeGist && hasStart && !strings.Contains(lastWord, " ")
}
