package gotest

// Tests get only the variables of --env. So a test can skip here, and run or fail with go test in the same shell. The message
// of a skip, and the lines of source before it, show which variables it may depend on.

import (
	"bytes"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/check/evidence"
	"raftsim/internal/engine/native"
	"raftsim/sim"
)

// skipIndex has the quoted words before the calls of Skip, Skipf and SkipNow in a module. Some are names of variables.
type skipIndex struct {
	byCall     map[callSite][]string
	byFunction map[string][]string
}

// conditionLines is the number of lines before a skip that can have its condition.
const conditionLines = 5

var (
	skipCall     = regexp.MustCompile(`\.Skip(f|Now)?\(`)
	functionHead = regexp.MustCompile(`^func (?:\([^)]*\) )?(\w+)`)
	called       = regexp.MustCompile(`(\w+)\(`)
	anyWord      = regexp.MustCompile(`\w+`)
	quotedWord   = regexp.MustCompile(`"(\w+)"`)
	// holder matches a constant with the name of a variable, or a Go variable with its value.
	holder = regexp.MustCompile(`(\w+)(?: string)? += (?:os\.\w+\()?"(\w+)"`)
)

// usualVariables are set in most shells. A message like "no docker in PATH" does not ask for them.
var usualVariables = []string{"CI", "HOSTNAME", "LANG", "PATH", "PWD", "SHELL", "TERM", "TMPDIR", "USER", "_"}

func withoutUsual(names []string) []string {
	return slices.DeleteFunc(names, func(name string) bool { return slices.Contains(usualVariables, name) })
}

// indexSkips prefers the earlier one of two files with one name. The files of the tested package come first.
func indexSkips(all []native.File) skipIndex {
	index := skipIndex{byCall: map[callSite][]string{}, byFunction: map[string][]string{}}
	for _, f := range slices.Backward(all) {
		if path.Ext(f.Name) == ".go" && bytes.Contains(f.Content, []byte(".Skip")) {
			index.add(path.Base(f.Name), string(f.Content))
		}
	}
	return index
}

func (x skipIndex) add(file, source string) {
	held := map[string]string{}
	for _, m := range holder.FindAllStringSubmatch(source, -1) {
		held[m[1]] = m[2]
	}
	byFunction := map[string][]string{}
	lines, function, first := strings.Split(source, "\n"), "", 0
	for i, line := range lines {
		if m := functionHead.FindStringSubmatch(line); m != nil {
			function, first = m[1], i
		}
		if !skipCall.MatchString(line) {
			continue
		}
		condition := strings.Join(lines[max(first, i-conditionLines):i+1], "\n")
		first = i + 1 // the lines so far belong to this skip
		words := submatches(quotedWord, condition)
		for _, word := range anyWord.FindAllString(condition, -1) {
			if held[word] != "" {
				words = append(words, held[word])
			}
		}
		x.byCall[callSite{file: file, line: i + 1}] = words
		byFunction[function] = append(byFunction[function], words...)
	}
	maps.Copy(x.byFunction, byFunction)
}

func submatches(pattern *regexp.Regexp, text string) (all []string) {
	for _, m := range pattern.FindAllStringSubmatch(text, -1) {
		all = append(all, m[1])
	}
	return all
}

// wordsBeforeSkip returns the quoted words before the skip of a test. at is the place of its last message, if it has one.
func (m *moduleCopy) wordsBeforeSkip(test string, at callSite) []string {
	if words, found := m.skips.byCall[at]; found {
		return words
	}
	line, _ := m.line(at.file, at.line)
	if words, found := m.wordsOfHelpers(line); found { // after t.Helper, a message has the place of the caller
		return words
	}
	// SkipNow has no place.
	words, _ := m.wordsOfHelpers(topLevel(test) + "(" + m.bodyOf(topLevel(test)))
	return words
}

// wordsOfHelpers returns the quoted words before the skips of the functions that some source calls.
func (m *moduleCopy) wordsOfHelpers(source string) (all []string, found bool) {
	for _, name := range submatches(called, source) {
		if words, skips := m.skips.byFunction[name]; skips {
			all, found = append(all, words...), true
		}
	}
	if found && !strings.Contains(source, "\n") { // the name may be an argument
		all = append(all, submatches(quotedWord, source)...)
	}
	return all, found
}

// bodyOf returns the source from a function of the tested package up to the next one, or "".
func (m *moduleCopy) bodyOf(function string) string {
	for _, name := range slices.Sorted(maps.Keys(m.sources)) {
		if _, rest, found := bytes.Cut(m.sources[name], []byte("\nfunc "+function+"(")); found {
			body, _, _ := bytes.Cut(rest, []byte("\nfunc "))
			return string(body)
		}
	}
	return ""
}

// noteMessage keeps the last message of each test, which is the reason if the test skips.
func (j *judge) noteMessage(l Line) {
	const mostBytes = 1000
	switch said := j.said[l.Test]; {
	case l.Action == "pass", l.Action == "fail":
		delete(j.said, l.Test)
	case l.Action != "":
	case said != "" && strings.HasPrefix(l.Text, continued):
		if len(said) < mostBytes {
			j.said[l.Test] += l.Text
		}
	case logged.MatchString(l.Text):
		j.said[l.Test] = l.Text
	}
}

// countSkips fills evidence.Counts.Skipped and Unpassed.
func (w *world) countSkips(c *evidence.Counts) {
	const mostRunes = 100
	scenario := w.system.Scenario().Name
	for _, test := range slices.Sorted(maps.Keys(w.agenda.tests)) {
		p := w.agenda.tests[test]
		if !p.skipped || p.failed {
			continue
		}
		at, reason := callSite{}, ""
		if m := logged.FindStringSubmatch(p.said); m != nil {
			at, reason = siteOf(p.said), strings.Join(strings.Fields(m[3]), " ")
		}
		if len(c.Skipped) < evidence.MostSkipped {
			brief := []rune(sim.Printable(reason))
			c.Skipped.Add(scenario+" "+joined(test, string(brief[:min(len(brief), mostRunes)])), 1)
		}
		names := withoutUsual(anyWord.FindAllString(reason, -1))
		names = append(names, w.system.module.wordsBeforeSkip(test, at)...)
		slices.Sort(names)
		for _, name := range slices.Compact(names) {
			if w.flags.withholds(name) {
				c.Unpassed.Add(scenario+" "+test+" "+name, 1)
			}
		}
	}
}

// withholds reports whether the caller has set a variable that the tests do not get.
func (f *Flags) withholds(name string) bool {
	isPassed := slices.ContainsFunc(f.Env, func(variable string) bool { return variableName(variable) == name })
	return os.Getenv(name) != "" && name != "HOME" && !isPassed
}
