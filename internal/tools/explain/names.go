package explain

import (
	"slices"
	"strings"
	"unicode"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/sim"
)

// maxRelated is the number of names that one name leads to.
const maxRelated = 3

// vocabulary has what servers log, and the files that they lose. It finds the names of things in them, such as streams.
type vocabulary struct {
	lines []namingLine
	// common has the words that tell no lines apart: the names of processes, and the words of a server's first start.
	common map[string]bool
}

type namingLine struct {
	text  string
	shape string // "" for a file
}

func (h *history) vocabulary() *vocabulary {
	v := &vocabulary{common: make(map[string]bool)}
	for _, p := range h.Processes {
		v.common[p.Name] = true
	}
	began, asked := make(map[string]sim.Time), false
	for i := range h.before {
		switch e := &h.before[i]; {
		case e.Kind == kind.Invoked:
			asked = true
		case isDamage(e):
			v.lines = append(v.lines, namingLine{text: e.Str("file")})
		case e.Kind == kind.Log && tells(e) && h.isServer(e.Proc):
			text := withoutTime(e.Text)
			v.lines = append(v.lines, namingLine{text: text, shape: shape(text)})
			if _, known := began[e.Proc]; !known {
				began[e.Proc] = e.At
			}
			if !asked && e.At < began[e.Proc]+firstStarts {
				for _, word := range wordsOf(text) {
					v.common[word] = true
				}
			}
		}
	}
	return v
}

// findNames finds the names in the violation that servers use, and those that they lead to.
func (h *history) findNames(operations []Operation) {
	h.words = h.vocabulary()
	for _, field := range slices.DeleteFunc(strings.Fields(ownWords(&h.finding.Violation, operations)), isImportPath) {
		for _, word := range wordsOf(field) {
			if !slices.Contains(h.names, word) && h.words.isName(word) {
				h.names = append(h.names, word)
			}
		}
	}
	h.names = h.words.withRelated(h.names)
}

// ownWords returns the detail of a violation, without the list of operations that follows the words of a user's checker.
func ownWords(v *checker.Violation, operations []Operation) string {
	if v.Rule != ownJudge || len(operations) == 0 {
		return v.WithoutRemark().Detail
	}
	words, _ := aroundOperations(v.WithoutRemark())
	return words
}

func isImportPath(field string) bool {
	host, _, isPath := strings.Cut(field, "/")
	return isPath && strings.Contains(host, ".") && !strings.ContainsAny(host, `"=`)
}

// isName reports whether servers use a word as a name. An ordinary word is one if they mostly write it as a value.
func (v *vocabulary) isName(word string) bool {
	isOrdinary := len(word) >= 3 && unicode.IsLetter(rune(word[0])) && !v.common[word]
	if !isOrdinary && !v.isIdentifier(word) {
		return false
	}
	uses, values := 0, 0
	for _, l := range v.lines {
		if at := indexOfName(l.text, word); at >= 0 && !isFragment(word, l.text[at+len(word):]) {
			uses++
			values += btoi(isValue(l.text[:at], l.text[at+len(word):]))
		}
	}
	return uses > 0 && (v.isIdentifier(word) || 2*values > uses)
}

// isFragment reports whether a word only begins a contraction such as "can't", or a version such as v1.2.
func isFragment(word, after string) bool {
	if len(after) < len("'t") {
		return false
	}
	sign, next := after[0], rune(after[1])
	if strings.TrimRightFunc(word, isDigit) == "v" {
		return sign == '.' && isDigit(next)
	}
	return sign == '\'' && unicode.IsLetter(next) && !strings.ContainsFunc(word, isDigit)
}

// isValue reports whether the word between two texts is the value of a key, or stands in quotes or brackets.
func isValue(before, after string) bool {
	before = strings.TrimSuffix(before, " ")
	if before == "" || strings.HasPrefix(after, `":`) {
		return false
	}
	last := before[len(before)-1]
	closes := after != "" && strings.IndexByte(`"']`, after[0]) >= 0
	return last == '=' || closes && !isAlphanumeric(rune(last))
}

// isIdentifier reports whether a word has letters and digits, and is not an amount such as 20ms, a date or an address.
func (v *vocabulary) isIdentifier(word string) bool {
	const longestAmount = 8
	isLongHex := len(word) > longestAmount && strings.Trim(word, "0123456789abcdefABCDEF-") == ""
	if v.common[word] || isDigit(rune(word[0])) && !isLongHex {
		return false
	}
	return strings.ContainsFunc(word, isDigit) && strings.ContainsFunc(word, unicode.IsLetter)
}

// withRelated adds the other names of the same things. So the name of a stream leads to that of its Raft group.
func (v *vocabulary) withRelated(names []string) []string {
	const mostTries = 40 // each one reads all lines
	all := slices.Clone(names)
	for _, name := range names {
		tried, most := make(map[string]bool), len(all)+maxRelated
		for _, l := range v.lines {
			if l.shape == "" || !mentions(l.text, name) {
				continue
			}
			for _, word := range wordsOf(l.text) {
				isNew := !tried[word] && v.isIdentifier(word) && !mentions(word, all...)
				if !isNew || len(all) == most || len(tried) == mostTries {
					continue
				}
				tried[word] = true
				if v.belongsTo(word, name, l.shape) {
					all = append(all, word)
				}
			}
		}
	}
	return all
}

// belongsTo reports whether the statement that links a word to a name never has it without that name, while
// other statements do. The id of a peer fails that test, because it stands beside many names.
func (v *vocabulary) belongsTo(word, name, link string) (leadsOn bool) {
	for _, l := range v.lines {
		if !mentions(l.text, word) || mentions(l.text, name) {
			continue
		}
		if l.shape == link {
			return false
		}
		leadsOn = true
	}
	return leadsOn
}

// isForeign reports whether a text is about other things than those that the violation names.
func (h *history) isForeign(text string) bool {
	return len(h.names) > 0 && !mentions(text, h.names...) && slices.ContainsFunc(wordsOf(text), h.words.isIdentifier)
}

func isAlphanumeric(r rune) bool { return unicode.IsLetter(r) || isDigit(r) }

func wordsOf(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return !isAlphanumeric(r) && r != '-' && r != '_' })
}

// mentions reports whether a text has one of the names. KV_c3-9 has c3-9, and c3-91 does not.
func mentions(text string, names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return indexOfName(text, name) >= 0 })
}

func indexOfName(text, name string) int { return indexBetween(text, name, isAlphanumeric) }

// indexBetween returns the first position of a part in a text at which it splits no run of some characters, or -1.
func indexBetween(text, part string, inRun func(rune) bool) int {
	splits := func(at int) bool {
		isInside := at > 0 && at < len(text)
		return isInside && inRun(rune(text[at-1])) && inRun(rune(text[at]))
	}
	for from := 0; part != ""; from++ {
		at := strings.Index(text[from:], part)
		if at < 0 {
			break
		}
		from += at
		if !splits(from) && !splits(from+len(part)) {
			return from
		}
	}
	return -1
}
