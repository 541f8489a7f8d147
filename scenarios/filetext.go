package scenarios

import (
	"bytes"
	"fmt"
	"strings"
	"unicode/utf8"

	"raftsim/internal/report/sentences"
)

// fileText returns the text of a file that any editor may have saved. It removes a byte-order mark
// of UTF-8, and turns CR LF and CR into LF. For other encodings it returns an error that names the
// encoding. It accepts bytes that are not UTF-8, because earlier versions copied answers of
// applications into the part for people. read refuses such bytes in the other sections.
func fileText(data []byte) (text, problem string) {
	if name := encoding(data); name != "" {
		return "", "the file is saved as " + name + ": save it as UTF-8"
	}
	data = bytes.TrimPrefix(data, []byte("\xef\xbb\xbf"))
	if bytes.IndexByte(data, '\r') < 0 {
		return string(data), ""
	}
	data = bytes.ReplaceAll(data, []byte("\r\n"), []byte("\n"))
	if bytes.IndexByte(data, '\n') < 0 {
		data = bytes.ReplaceAll(data, []byte("\r"), []byte("\n"))
	}
	return string(data), ""
}

// encoding returns the name of an encoding with units of two or four bytes, or "" for all others.
// Without a byte-order mark it recognises UTF-16 by its zero bytes: in English text every other
// byte is zero.
func encoding(data []byte) string {
	for _, mark := range [...]struct{ bytes, name string }{
		{"\xff\xfe\x00\x00", "UTF-32 LE"}, {"\x00\x00\xfe\xff", "UTF-32 BE"}, {"\xff\xfe", "UTF-16 LE"}, {"\xfe\xff", "UTF-16 BE"},
	} {
		if bytes.HasPrefix(data, []byte(mark.bytes)) {
			return mark.name
		}
	}
	var zeros [2]int // at even and odd positions
	head := data[:min(len(data), 4096)&^1]
	for i, b := range head {
		if b == 0 {
			zeros[i&1]++
		}
	}
	switch half := len(head) / 2; {
	case half < 4:
	case zeros[1] > half*3/4 && zeros[0] < half/4:
		return "UTF-16 LE, without a byte-order mark"
	case zeros[0] > half*3/4 && zeros[1] < half/4:
		return "UTF-16 BE, without a byte-order mark"
	}
	return ""
}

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
		return line, "a zero byte is not text"
	case b >= 0xa0: // Latin-1, Windows-1252 and Unicode agree in this range
		return line, fmt.Sprintf("byte %#x is not UTF-8, but %q in Latin-1 and Windows-1252: save the file as UTF-8", b, string(rune(b)))
	}
	return line, fmt.Sprintf("byte %#x is not UTF-8; the file may be saved as Windows-1252: save it as UTF-8", b)
}

// printableLines is sim.Printable for text with several lines, which may contain tabs.
func printableLines(text string) string {
	return sentences.PrintableLines(strings.ReplaceAll(text, "\r\n", "\n"))
}
