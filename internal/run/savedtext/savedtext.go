// Package savedtext turns a file, as any editor has saved it, into text.
package savedtext

import (
	"io"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// decoder follows a byte-order mark. It passes all other bytes on, so that a parser can name the line of one that is not UTF-8.
func decoder() transform.Transformer { return unicode.BOMOverride(transform.Nop) }

// Decode returns the content of a file in UTF-8.
func Decode(data []byte) string {
	text, _, _ := transform.String(decoder(), string(data)) // it replaces what it cannot decode
	return text
}

// NewReader is Decode for a stream.
func NewReader(file io.Reader) io.Reader { return transform.NewReader(file, decoder()) }

// WithLF is Decode with lines that end in LF. A lone CR ends a line only if the text has no LF.
func WithLF(data []byte) string {
	text := strings.ReplaceAll(Decode(data), "\r\n", "\n")
	if strings.Contains(text, "\n") {
		return text
	}
	return strings.ReplaceAll(text, "\r", "\n")
}
