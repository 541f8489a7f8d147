package variables

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"html"
	"net/url"
	"regexp"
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
	all := append(escaped(escaped([]string{value, InTestName(value)})), encoded(value)...)
	for line := range strings.Lines(value) {
		all = append(all, escaped([]string{strings.TrimSpace(line)})...)
	}
	return slices.DeleteFunc(all, func(spelling string) bool { return len(spelling) < shortest })
}

// InTestName returns a value as package testing writes it in the name of a subtest.
func InTestName(value string) string {
	var name strings.Builder
	for _, r := range value {
		switch {
		case unicode.IsSpace(r):
			name.WriteByte('_')
		case !strconv.IsPrint(r):
			name.WriteString(inner(strconv.QuoteRune(r)))
		default:
			name.WriteRune(r)
		}
	}
	return name.String()
}

// escaped returns some texts with each of the escapes.
func escaped(texts []string) (all []string) {
	for _, text := range texts {
		for _, escape := range escapes {
			all = append(all, escape(text))
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// escapes write a text as it stands in the strings of Go, JSON, TOML, XML, HTML, Markdown, URLs and shells, and at last as it is.
var escapes = []func(string) string{
	func(text string) string { return inner(strconv.Quote(text)) },
	func(text string) string { return inner(strconv.QuoteToASCII(text)) },
	inJSON,
	inPlainJSON,
	func(text string) string { return inASCII(inPlainJSON(text)) },
	func(text string) string { return strings.ReplaceAll(inPlainJSON(text), "/", `\/`) },
	inXML,
	html.EscapeString,
	func(text string) string { return withNamedEntities.Replace(html.EscapeString(text)) },
	func(text string) string { return strings.ReplaceAll(html.EscapeString(text), "+", "&#43;") },
	func(text string) string { return signOfMarkdown.ReplaceAllString(text, `\$0`) },
	url.QueryEscape,
	url.PathEscape,
	func(text string) string { return strings.ReplaceAll(url.QueryEscape(text), "+", "%20") },
	func(text string) string { return url.User(text).String() },
	func(text string) string { return (&url.URL{Path: text}).EscapedPath() },
	func(text string) string { return strings.ReplaceAll(text, "'", `'\''`) },
	func(text string) string { return strings.ReplaceAll(text, "'", `'"'"'`) },
	strings.Clone,
}

func inner(quoted string) string { return quoted[1 : len(quoted)-1] }

func inJSON(text string) string {
	marshalled, _ := json.Marshal(text) // a string gives no error
	return inner(string(marshalled))
}

func inPlainJSON(text string) string { return withoutHTMLEscapes.Replace(inJSON(text)) }

func inXML(text string) string {
	var out strings.Builder
	_ = xml.EscapeText(&out, []byte(text)) // a builder gives no error
	return out.String()
}

var (
	withoutHTMLEscapes = strings.NewReplacer(`\\`, `\\`, `\u003c`, "<", `\u003e`, ">", `\u0026`, "&")
	withNamedEntities  = strings.NewReplacer("&#34;", "&quot;", "&#39;", "&apos;")
	signOfMarkdown     = regexp.MustCompile("[][\\\\`*_<>#|~&@$!]")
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
