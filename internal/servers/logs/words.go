package logs

import (
	"fmt"
	"hash/crc32"
	"regexp"
	"strings"
	"unicode"
)

var (
	// value matches a structure, one word in quotes or brackets, and the words of a time.
	value = regexp.MustCompile("\\{[^{}]*\\}|\\[[^\\s\\[\\]]*\\]|\\([^\\s()]*\\)|\"[^\\s\"]*\"|`[^\\s`]*`|\\B'[^\\s']*'\\B|" +
		`\b(UTC|GMT|AM|PM|(Mon|Tues?|Wed(nes)?|Thu(rs)?|Fri|Sat(ur)?|Sun)(day)?|Jan(uary)?|Feb(ruary)?|Dec(ember)?)\b`)
	// unspaced matches text of the scripts that have no spaces between their words.
	unspaced = regexp.MustCompile(`[\p{Han}\p{Hiragana}\p{Katakana}\p{Hangul}\p{Thai}ー]+`)
	word     = regexp.MustCompile(`^[\pL\pM]+([-'_][\pL\pM]+)*$`)
	fileName = regexp.MustCompile(`^\pL+([-_.]\pL+)*$`)
	// id matches the ids that happen to have no digit: hexadecimal, very long, or with capitals all over.
	id = regexp.MustCompile(`^([a-f]{7,}|[A-F]{7,}|[A-Za-z]{25,}|[A-Za-z]*[a-z][A-Z]{1,2}[a-z]?[A-Z]{1,2}[a-z][A-Z][A-Za-z]*)$`)
)

// Words returns a message without its values, which are words with digits or signs, structures, and single words in quotes
// or brackets. Of a path it keeps the names without digits.
func Words(message string) string {
	for shorter := ""; shorter != message; { // values can be nested
		shorter, message = message, value.ReplaceAllString(message, " ")
	}
	var words []string
	for field := range strings.FieldsSeq(unspaced.ReplaceAllString(message, " $0 ")) {
		field = strings.TrimFunc(field, func(r rune) bool { return r != '/' && unicode.IsPunct(r) })
		if word.MatchString(field) && !id.MatchString(field) {
			words = append(words, field)
		} else if strings.HasPrefix(field, "/") {
			for name := range strings.SplitSeq(field, "/") {
				if fileName.MatchString(name) && !id.MatchString(name) {
					words = append(words, name)
				}
			}
		}
	}
	return Shortened(strings.Join(words, " "))
}

// longest is in characters.
const longest = 160

// Shortened replaces the end of a long name by its checksum, so that different names stay different.
func Shortened(name string) string {
	runes := []rune(name)
	if len(runes) <= longest {
		return name
	}
	return fmt.Sprintf("%s... %08x", string(runes[:longest]), crc32.ChecksumIEEE([]byte(name)))
}
