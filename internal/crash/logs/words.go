package logs

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"raftsim/internal/crash/panicstack"
)

var (
	// value matches a structure, and the words of a time.
	value = regexp.MustCompile(`\{[^{}]*\}|\b(UTC|GMT|AM|PM|(Mon|Tues?|Wed(nes)?|Thu(rs)?|Fri|Sat(ur)?|Sun)(day)?|Jan(uary)?|Feb(ruary)?|Dec(ember)?)\b`)
	// startsOfValues spare most messages that search.
	startsOfValues = strings.Fields("{ UTC GMT AM PM Mon Tue Wed Thu Fri Sat Sun Jan Feb Dec")
	separators     = strings.NewReplacer("[", " ", "]", " ", "(", " ", ")", " ", "`", " ", "<=", " ", ">=", " ", "==", " ", "!=", " ", "<", " ", ">", " ")
	// unspaced matches text of the scripts that have no spaces between their words.
	unspaced = regexp.MustCompile(`[\p{Han}\p{Hiragana}\p{Katakana}\p{Hangul}\p{Thai}ー]+`)
	word     = regexp.MustCompile(`^[\pL\pM]+([-'_./][\pL\pM]+)*$`)
	// id matches the ids that happen to have no digit: hexadecimal, very long, or with capitals all over.
	id = regexp.MustCompile(`^([a-f]{7,}|[A-F]{7,}|[a-z]{25,}|[A-Z]{25,}|[A-Za-z]*[a-z][A-Z]{1,2}[a-z]?[A-Z]{1,2}[a-z][A-Z][A-Za-z]*)$`)
)

// Words returns a message without its values, which are structures, ids, and words with digits or signs.
// Of a path it keeps the names without digits.
func Words(message string) string {
	steady := panicstack.OneWording(panicstack.WithoutLabels(message))
	return Shortened(strings.Join(wordsIn(steady), " "))
}

func wordsIn(message string) []string {
	contains := func(part string) bool { return strings.Contains(message, part) }
	for shorter := ""; shorter != message && slices.ContainsFunc(startsOfValues, contains); { // values can be nested
		shorter, message = message, value.ReplaceAllString(message, " ")
	}
	message = separators.Replace(message)
	if strings.ContainsFunc(message, func(r rune) bool { return r > unicode.MaxASCII }) {
		message = unspaced.ReplaceAllString(message, " $0 ")
	}
	var words []string
	for field := range strings.FieldsSeq(message) {
		names := []string{strings.TrimFunc(field, unicode.IsPunct)}
		if isPlainWord(names[0]) {
			words = append(words, names[0])
			continue
		}
		if !word.MatchString(names[0]) && !strings.ContainsAny(names[0], ":=@") {
			names = strings.Split(names[0], "/")
		}
		for _, name := range names {
			if word.MatchString(name) && !id.MatchString(name) {
				words = append(words, name)
			}
		}
	}
	return words
}

// isPlainWord is a quick test for most texts that match word, and do not match id.
func isPlainWord(text string) bool {
	const shortestID = 25
	isNoSmallLetter := func(r rune) bool { return r < 'a' || r > 'z' }
	return len(text) < shortestID && strings.Trim(text, "abcdef") != "" && !strings.ContainsFunc(text, isNoSmallLetter)
}

// unsteady matches a number other than 0 with its word, and the characters that need an escape in quotes.
var unsteady = regexp.MustCompile(`\w*([1-9]|00)\w*|["\\\pC]`)

// SteadyPart returns a text with which a user can declare a line: its longest part without times and counts.
func SteadyPart(line string) string { return cmp.Or(longestOf(unsteady.Split(line, -1)), line) }

func longestOf(parts []string) (longest string) {
	for _, part := range parts {
		if part = strings.Trim(part, " :"); len(part) > len(longest) {
			longest = part
		}
	}
	return longest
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
