package names

// This file has the keys symptoms and callers of a known entry.

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftsim/checker"
)

// Limits narrows an entry to the part of its finding that runs have shown. Both lists are sorted. An empty one limits nothing.
type Limits struct {
	Symptoms []string `json:"symptoms,omitempty"` // of a missing sync; see Symptom
	Callers  []string `json:"callers,omitempty"`  // each is a Stack
}

// LimitsOf returns the narrowest limits that cover a violation.
func LimitsOf(v checker.Violation) Limits {
	l := Limits{Callers: Lines(v.Callers)}
	if v.MissingSync.Identity != "" {
		l.Symptoms = Lines(v.MissingSync.Symptom)
	}
	return l
}

// With returns the limits that cover both.
func (l Limits) With(other Limits) Limits {
	return Limits{Symptoms: Union(l.Symptoms, other.Symptoms), Callers: Union(l.Callers, other.Callers)}
}

// beyond returns the part of what was seen that the limits do not cover. The program also has the other paths.
func (l Limits) beyond(seen Limits, otherPaths []string) (news Limits) {
	if l.Symptoms != nil {
		news.Symptoms = slices.DeleteFunc(slices.Clone(seen.Symptoms), l.HasSymptom)
	}
	if l.Callers != nil {
		news.Callers = newCallers(l.Callers, seen.Callers, otherPaths)
	}
	return news
}

// HasSymptom reports whether the limits list a result of Symptom.
func (l Limits) HasSymptom(symptom string) bool {
	return slices.ContainsFunc(l.Symptoms, func(listed string) bool { return means(listed, symptom) })
}

func (l Limits) isEmpty() bool { return len(l.Symptoms)+len(l.Callers) == 0 }

// News says what the runs of a finding have shown beyond the limits of its entry, or returns "".
func (l Limits) News(seen Limits) string {
	news := l.beyond(seen, l.Callers)
	if len(news.Symptoms) > 0 { // that explains the failure, so a mere wrapper needs no mention
		news = l.beyond(seen, nil)
	}
	var parts []string
	for _, symptom := range news.Symptoms {
		parts = append(parts, "a new symptom, "+strconv.Quote(symptom))
	}
	for _, caller := range news.Callers {
		parts = append(parts, "a new caller, "+strconv.Quote(caller))
	}
	return strings.Join(parts, ", and ")
}

// These are the symptoms that do not begin with a rule.
const (
	lostWriteSymptom = "a lost write"
	wrongValue       = "a wrong value"
	lossOfLiveness   = "a loss of liveness"
)

// CheckSymptom returns an error if Symptom can never return a text.
func CheckSymptom(text string) error {
	code, _, _ := strings.Cut(text, "/")
	if _, isRule := checker.ParseProperty(code); isRule || slices.Contains([]string{lostWriteSymptom, wrongValue, lossOfLiveness}, text) {
		return nil
	}
	return fmt.Errorf("%q is unknown: must be %q, %q, %q, or the name of a finding as the campaign prints it", text, lostWriteSymptom, wrongValue, lossOfLiveness)
}

// Symptom names the kind of harm that a violation shows. It leaves out what varies between the seeds of one missing sync: which
// operation notices a lost write, and which deadline a stopped cluster misses first.
func Symptom(v checker.Violation) string {
	switch {
	case v.Property == checker.Crash: // its present name also says what the power loss took
		return Listed(cmp.Or(v.Bare, v.Identity()))
	case IsOfLocks(v.Identity()), v.Rule == "own-judge":
		return Listed(v.Identity())
	case v.Property == checker.Liveness, v.Property == checker.Bound:
		return lossOfLiveness
	case v.Harm.WrongValue:
		return wrongValue
	case v.Harm.MissesWrite, v.Harm.LostWrite, v.Rule == "write-lost":
		return lostWriteSymptom
	}
	return Listed(v.Signature())
}

// Lines returns the lines of a field such as checker.Violation.Callers, or nil.
func Lines(text string) []string {
	if text == "" {
		return nil
	}
	return strings.Split(text, "\n")
}

// JoinStacks returns a field such as checker.Violation.Callers with some further stacks.
func JoinStacks(field string, stacks ...Stack) string {
	all := Lines(field)
	for _, s := range stacks {
		if len(s) > 0 {
			all = append(all, s.String())
		}
	}
	return strings.Join(Union(all), "\n")
}

// Union returns the sorted elements of some lists, each once.
func Union(lists ...[]string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(lists...))))
}

func without(all, some []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(one string) bool { return slices.Contains(some, one) })
}

// entryWidth is the number of columns above which a list of an entry has several lines.
const entryWidth = 76

// listLines returns a key of an entry with a list of texts. A long list has each text on its own lines.
func listLines(key string, texts []string) []string {
	var quoted []string
	for _, text := range texts {
		quoted = append(quoted, strconv.Quote(text))
	}
	if line := key + " = [" + strings.Join(quoted, ", ") + "]"; len(line) <= entryWidth {
		return []string{line}
	}
	lines := []string{key + " = ["}
	for _, text := range quoted {
		lines = append(lines, folded(text)...)
	}
	return append(lines, "]")
}

// folded returns the lines of a quoted element of a list. TOML drops a backslash at the end of a line, and the blanks after it.
func folded(quoted string) (lines []string) {
	const indent = "  "
	if len(indent+quoted) < entryWidth {
		return []string{indent + quoted + ","}
	}
	separator := " "
	if strings.Contains(quoted, calledBySign) {
		separator = calledBySign
	}
	line := indent + `""`
	for i, part := range strings.SplitAfter(quoted+`"",`, separator) {
		if i > 0 && len(line+part) >= entryWidth && part[0] != ' ' {
			lines, line = append(lines, line+`\`), indent+indent
		}
		line += part
	}
	return append(lines, line)
}
