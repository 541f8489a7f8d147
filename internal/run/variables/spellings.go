package variables

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"html"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
)

// spellingsOf returns the ways in which a program may write a value. A log is read by lines, so each line of the value counts too.
// A second escape is that of a log which quotes a message.
func spellingsOf(value string) []string {
	if len(value) < shortest {
		return nil
	}
	all := append(escaped(escaped([]string{value})), encoded(value)...)
	for line := range strings.Lines(value) {
		all = append(all, escaped([]string{strings.TrimSpace(line)})...)
	}
	return slices.DeleteFunc(all, func(spelling string) bool { return len(spelling) < shortest })
}

// escaped returns some texts as they are, and as they stand in the strings of Go, JSON, TOML, XML, HTML, URLs and shells.
func escaped(texts []string) (all []string) {
	inner := func(quoted string) string { return quoted[1 : len(quoted)-1] }
	for _, text := range texts {
		marshalled, _ := json.Marshal(text) // a string gives no error
		inJSON := inner(string(marshalled))
		plainJSON := withoutHTMLEscapes.Replace(inJSON)
		inHTML := html.EscapeString(text)
		var inXML strings.Builder
		_ = xml.EscapeText(&inXML, []byte(text)) // a builder gives no error
		all = append(all,
			text, inner(strconv.Quote(text)), inner(strconv.QuoteToASCII(text)),
			inJSON, plainJSON, inASCII(plainJSON), strings.ReplaceAll(plainJSON, "/", `\/`),
			inXML.String(), inHTML, withNamedEntities.Replace(inHTML), strings.ReplaceAll(inHTML, "+", "&#43;"),
			url.QueryEscape(text), url.PathEscape(text), strings.ReplaceAll(url.QueryEscape(text), "+", "%20"),
			url.User(text).String(), (&url.URL{Path: text}).EscapedPath(),
			strings.ReplaceAll(text, "'", `'\''`), strings.ReplaceAll(text, "'", `'"'"'`))
	}
	slices.Sort(all)
	return slices.Compact(all)
}

var (
	withoutHTMLEscapes = strings.NewReplacer(`\\`, `\\`, `\u003c`, "<", `\u003e`, ">", `\u0026`, "&")
	withNamedEntities  = strings.NewReplacer("&#34;", "&quot;", "&#39;", "&apos;")
)

// inASCII escapes the other characters as the JSON of Python and Java does.
func inASCII(text string) string {
	var out []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		if unit <= unicode.MaxASCII {
			out = append(out, byte(unit))
		} else {
			out = fmt.Appendf(out, `\u%04x`, unit)
		}
	}
	return string(out)
}

// encoded returns a value in hexadecimal and in base64. Within a longer text, base64 depends on the place of the value in a group of
// three bytes, and its first and last characters also depend on the neighbours.
func encoded(value string) []string {
	const group, bitsOfByte, bitsOfCharacter = 3, 8, 6
	all := []string{hex.EncodeToString([]byte(value))}
	for _, encoding := range []*base64.Encoding{base64.StdEncoding, base64.URLEncoding} {
		all = append(all, encoding.EncodeToString([]byte(value)))
		for before := range group {
			text := encoding.EncodeToString(append(make([]byte, before), value...))
			first := (before*bitsOfByte + bitsOfCharacter - 1) / bitsOfCharacter
			all = append(all, text[first:(before+len(value))*bitsOfByte/bitsOfCharacter])
		}
	}
	return all
}
