package scenarios

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"raftsim/internal/report/sentences"
)

// foreignByte finds the first byte that is not UTF-8 text. It returns its line, from 1, and an
// explanation, or 0 if all bytes are text.
func foreignByte(text string) (line int, problem string) {
	at := strings.IndexByte(text, 0)
	if !utf8.ValidString(text) {
		for i, r := range text {
			if _, size := utf8.DecodeRuneInString(text[i:]); r == utf8.RuneError && size == 1 && (at < 0 || i < at) {
				at = i
				break
			}
		}
	}
	if at < 0 {
		return 0, ""
	}
	line = 1 + strings.Count(text[:at], "\n")
	b := text[at]
	switch {
	case b == 0:
		return line, "a zero byte is not text: save the file as UTF-8"
	case b >= 0xa0: // Latin-1, Windows-1252 and Unicode agree in this range
		return line, fmt.Sprintf("byte %#x is not UTF-8, but %q in Latin-1 and Windows-1252: save the file as UTF-8", b, string(rune(b)))
	}
	return line, fmt.Sprintf("byte %#x is not UTF-8; the file may be saved as Windows-1252: save it as UTF-8", b)
}

// printableLines is sim.Printable for text with several lines, which may contain tabs.
func printableLines(text string) string {
	return sentences.PrintableLines(strings.ReplaceAll(text, "\r\n", "\n"))
}
