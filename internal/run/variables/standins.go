package variables

// A program must find the files of its bundle on a machine that lacks the variable. So their names get no placeholder, but a stand-in.

import (
	"crypto/sha256"
	"fmt"
	"path"
	"slices"
	"strings"
)

// standIn is the beginning of a value, and the same text with a checksum in place of the word.
type standIn struct {
	start, hidden string
	word          string // the last element of start, without its extension
}

// standInsOf returns one for each element of a value, from the last to the first.
func standInsOf(value string) (all []standIn) {
	for start := path.Clean(value); strings.Trim(path.Base(start), "./") != ""; start = path.Dir(start) {
		folder, name := path.Split(start)
		extension := path.Ext(name) // a pattern may select files by it
		if extension == name || len(extension) >= shortest {
			extension = ""
		}
		hidden := fmt.Sprintf("%s%.6x%s", folder, sha256.Sum256([]byte(start)), extension)
		all = append(all, standIn{start: start, hidden: hidden, word: strings.TrimSuffix(name, extension)})
	}
	return all
}

// StandIns returns a replacer that takes the values out of the names of some files, and keeps their folders and extensions.
// It leaves a word that is in the source, because a program may ask for it by name, and the bundle has it anyway.
func (p *Paths) StandIns(names []string, isInSource func(word string) bool) *strings.Replacer {
	var pairs []string
	for _, v := range p.variables() {
		value := path.Clean(v.value)
		if !slices.ContainsFunc(names, func(name string) bool { return strings.Contains(name, value) }) {
			continue
		}
		all := standInsOf(value)
		if at := slices.IndexFunc(all, func(s standIn) bool { return !isInSource(s.word) }); at >= 0 {
			pairs = append(pairs, all[at].start, all[at].hidden)
		}
	}
	return strings.NewReplacer(pairs...)
}

// RealNames undoes StandIns for the variables that a program gets, because it can make a name from their values.
func RealNames(variables []string) *strings.Replacer {
	var pairs []string
	for _, name := range variables {
		for _, s := range standInsOf(Value(name)) {
			pairs = append(pairs, s.hidden, s.start)
		}
	}
	return strings.NewReplacer(pairs...)
}
