package names

// This file lets a known entry follow the functions that an edit has renamed or removed.

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"raftsim/checker"
)

// word matches the parts of a name or a stack. Those with a dot can be functions.
var word = regexp.MustCompile(`[^ ,]+`)

// Gone returns the functions of an entry that none of some programs has.
func (e Entry) Gone(programs []Program) (gone []string) {
	if !e.IsNarrow() || !HasCallers(e.Finding) || e.Checksums != "" {
		return nil
	}
	_, mark, _ := strings.Cut(e.Finding, " in ")
	for _, element := range slices.Concat(slices.Concat(stacksIn(e.Callers)...), word.FindAllString(mark, -1)) {
		hasIt := func(p Program) bool { return len(functionsLike(p, element)) > 0 }
		if strings.Contains(element, ".") && !slices.ContainsFunc(programs, hasIt) {
			gone = append(gone, baseOf(element))
		}
	}
	return Union(gone)
}

// renames has the new name of each function, or "" for one that is removed.
type renames map[string]string

// Renamed returns the entry that covers a violation in which only some gone functions differ, and says what has changed.
// It returns "" if the violation differs in more than that.
func (e Entry) Renamed(gone []string, v checker.Violation) (changed Entry, change string) {
	name, r := Listed(Of(v)), renames{}
	for _, listed := range stacksIn(e.Callers) {
		for _, seen := range stacksIn(Lines(v.Callers)) {
			if r.learn(listed, seen, gone) {
				break
			}
		}
	}
	r.learn(word.FindAllString(e.Finding, -1), word.FindAllString(name, -1), gone)
	if len(r) == 0 || !slices.Equal(wordsOf(r.in(e.Finding)), wordsOf(name)) { // a deadlock has its functions in alphabetical order
		return e, ""
	}
	changed = Entry{Rule: e.Rule, Finding: name, Version: Version}
	for _, symptom := range e.Symptoms {
		changed.Symptoms = Union(changed.Symptoms, []string{r.in(symptom)})
	}
	for _, s := range stacksIn(e.Callers) {
		s = slices.DeleteFunc(s, r.removes)
		changed.Callers = Union(changed.Callers, []string{r.in(s.String())})
	}
	if !changed.Covers(v) {
		return e, ""
	}
	return changed, r.String()
}

func wordsOf(name string) []string { return Union(word.FindAllString(name, -1)) }

// learn adds the renames that turn one list into the other, and reports whether there are such.
func (r renames) learn(listed, seen, gone []string) bool {
	if len(listed) == 0 {
		return len(seen) == 0
	}
	old := baseOf(listed[0])
	if !slices.Contains(gone, old) {
		return len(seen) > 0 && listed[0] == seen[0] && r.learn(listed[1:], seen[1:], gone)
	}
	try := func(name string, rest []string) bool {
		earlier, isKnown := r[old]
		if isKnown && earlier != name {
			return false
		}
		r[old] = name
		fits := r.learn(listed[1:], rest, gone)
		if !fits && !isKnown {
			delete(r, old)
		}
		return fits
	}
	hasSameEnd := len(seen) > 0 && strings.TrimPrefix(listed[0], old) == strings.TrimPrefix(seen[0], baseOf(seen[0]))
	return hasSameEnd && try(baseOf(seen[0]), seen[1:]) || try("", seen)
}

func (r renames) removes(element string) bool {
	name, isKnown := r[baseOf(element)]
	return isKnown && name == ""
}

// in returns a text with the new names.
func (r renames) in(text string) string {
	return word.ReplaceAllStringFunc(text, func(element string) string {
		if old := baseOf(element); r[old] != "" {
			return r[old] + strings.TrimPrefix(element, old)
		}
		return element
	})
}

func (r renames) String() string {
	var parts []string
	for _, old := range slices.Sorted(maps.Keys(r)) {
		isShortForm := slices.ContainsFunc(slices.Collect(maps.Keys(r)), func(long string) bool { return strings.HasSuffix(long, "."+old) })
		if isShortForm { // the name of a finding has no package before a method
			continue
		}
		if r[old] == "" {
			parts = append(parts, old+" is gone")
		} else {
			parts = append(parts, old+" is now "+r[old])
		}
	}
	return strings.Join(parts, ", and ")
}
