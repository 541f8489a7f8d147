package recorded

import (
	"encoding/binary"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// textOf returns the text of a file.
func textOf(data []byte) string {
	text := decoded(data)
	if endsLinesWithCR(text) {
		return strings.ReplaceAll(text, "\r", "\n")
	}
	return text
}

// endsLinesWithCR reports whether a text is from an old program for the Mac.
func endsLinesWithCR(text string) bool {
	return !strings.Contains(text, "\n") && strings.Contains(text, "\r")
}

// byteOrderOf returns nil unless a file is UTF-16. Windows marks that with the first bytes.
func byteOrderOf(head string) binary.ByteOrder {
	switch {
	case strings.HasPrefix(head, "\xff\xfe"):
		return binary.LittleEndian
	case strings.HasPrefix(head, "\xfe\xff"):
		return binary.BigEndian
	}
	return nil
}

func decoded(data []byte) string {
	order := byteOrderOf(string(data[:min(2, len(data))]))
	if order == nil {
		return strings.TrimPrefix(string(data), byteOrderMark)
	}
	units := make([]uint16, len(data)/2-1)
	for i := range units {
		units[i] = order.Uint16(data[2*i+2:])
	}
	return string(utf16.Decode(units))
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
