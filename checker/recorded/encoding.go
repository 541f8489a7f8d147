package recorded

import (
	"strings"
	"unicode/utf8"

	"raftsim/internal/run/savedtext"
)

// textOf returns the text of a file.
func textOf(data []byte) string {
	text := savedtext.Decode(data)
	if endsLinesWithCR(text) {
		return strings.ReplaceAll(text, "\r", "\n")
	}
	return text
}

// endsLinesWithCR reports whether a text is from an old program for the Mac.
func endsLinesWithCR(text string) bool {
	return !strings.Contains(text, "\n") && strings.Contains(text, "\r")
}

// checkEncoding refuses a file that is not UTF-8 text.
func checkEncoding(text string) error {
	switch {
	case strings.HasPrefix(text, "\x1f\x8b"), strings.HasPrefix(text, "PK\x03\x04"):
		return problemAt(0, "the file is compressed: unpack it first")
	case strings.HasPrefix(text, "JEPSEN"):
		return problemAt(0, "this is the binary store of Jepsen: name the history.edn beside it")
	case strings.IndexByte(text, 0) >= 0:
		return problemAt(0, "this is UTF-16 without its mark, UTF-32, or not a text: save the file as UTF-8 text")
	case utf8.ValidString(text):
		return nil
	}
	number := 0
	for line := range strings.Lines(text) {
		if number++; !utf8.ValidString(line) {
			break
		}
	}
	return problemAt(number, "this is not UTF-8: save the file as UTF-8 text")
}
