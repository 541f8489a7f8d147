package logs

import (
	"hash/crc32"
	"regexp"
	"strings"
)

// Kinds finds the kinds of log lines. A kind is a hash of a line without the values of its run. Seed files have these
// hashes, so a change of them needs a new name for that line of the file. The zero value is ready.
type Kinds struct {
	byShape map[uint64]uint32
}

const (
	mostShapes  = 1 << 14 // that Kinds remembers
	wordsOfKind = 20
)

// Of returns the kind of a line, or 0 if it has no words, or belongs to the end of a program or to a stack. It parses
// only the first of the lines that differ in their numbers. The others cost one pass, and no allocation.
func (k *Kinds) Of(line []byte) uint32 {
	shape := shapeOf(line)
	kind, found := k.byShape[shape]
	if found {
		return kind
	}
	if k.byShape == nil || len(k.byShape) == mostShapes {
		k.byShape = map[uint64]uint32{}
	}
	kind = crc32.ChecksumIEEE([]byte(kindOf(string(line)))) // 0 for ""
	k.byShape[shape] = kind
	return kind
}

// shapeOf returns the FNV hash of a line, with one sign for each word that has a digit.
func shapeOf(line []byte) uint64 {
	const start, prime, escape = 14695981039346656037, 1099511628211, 0x1b
	hash, beforeWord := uint64(start), uint64(start)
	hasDigit, inColour := false, false
	for _, b := range line {
		isLetter := 'a' <= b|' ' && b|' ' <= 'z'
		switch {
		case b == escape, inColour:
			inColour = !isLetter
		case '0' <= b && b <= '9':
			hash, hasDigit = (beforeWord^'0')*prime, true
		case !isLetter:
			hash = (hash ^ uint64(b)) * prime
			beforeWord, hasDigit = hash, false
		case !hasDigit:
			hash = (hash ^ uint64(b)) * prime
		}
	}
	return hash
}

var (
	// quotedName matches a quoted word, a path, and text with a digit in single quotes or brackets.
	quotedName = regexp.MustCompile(`"[^"\s]*"|\B'([^'\s]*|[^']*\d[^']*)'\B|\[[^][]*\d[^][]*\]|(^|\s)\.?/[^\s{}]*`)
	// chosenWord matches the words that a person writes, such as "log", "WAL" and "AppendEntry". Few generated names do.
	chosenWord = regexp.MustCompile(`^(\p{Lu}{1,7}|\pL?[^\p{Lu}.]*|\pL?\p{Ll}{2,}(\p{Lu}\p{Ll}{3,})+)$`)
	ofStack    = regexp.MustCompile(`^(goroutine \d|created by |panic\(|\s+(at |File "|\S+:\d)|\S+\.\S+\(.*\)$)`)
)

// kindOf returns the first words of the message and the error of a line, without names.
func kindOf(line string) string {
	e := Entry{Line: WithoutColours(line)}
	e.parse()
	if e.level == fatal || ofStack.MatchString(e.Line) {
		return ""
	}
	var words []string
	for _, w := range wordsIn(quotedName.ReplaceAllString(e.message+" "+e.err, " ")) {
		isRepeated := len(words) > 0 && words[len(words)-1] == w // a list can have any length
		if len(words) < wordsOfKind && !isRepeated && chosenWord.MatchString(w) {
			words = append(words, w)
		}
	}
	return strings.Join(words, " ")
}
