package gotest

// TestMain can end with 0 before the first test. That is a skip if it says so, or if it is silent and asks for -short or a
// variable. Any other such end has tested nothing for an unknown reason, so the command is inconclusive.

import (
	"bytes"
	"go/ast"
	"go/build"
	"go/doc"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/evidence"
	"raftsim/sim"
)

// countEarlyEnd judges a program that has ended with 0 before its first test. said is its last line. It returns why the
// command cannot pass, or "".
func (w *world) countEarlyEnd(c *evidence.Counts, said string) string {
	const mostBytes = 200
	s := w.system
	if !slices.ContainsFunc(s.module.builtTests(&w.flags), w.flags.selects) {
		return ""
	}
	said = shortened(sim.Printable(strings.TrimSpace(said)), mostBytes)
	skips, withheld := s.module.judgeExit(&w.flags, said)
	if skips && len(withheld) == 0 {
		c.Skipped.Add(s.Scenario().Name+" "+joined("TestMain", said), 1)
		return ""
	}
	exit := evidence.EarlyExit{Package: s.Package.Name, LastLine: said, Withheld: withheld}
	c.AddEarlyExit(exit)
	return exit.String()
}

var (
	wordOfSkip   = regexp.MustCompile(`(?i)\bskip`)
	wordOfShort  = regexp.MustCompile(`(?i)\bshort\b`)
	wordOfSet    = regexp.MustCompile(`(?i)\b(un)?set\b`)
	readVariable = regexp.MustCompile(`(?:Getenv|LookupEnv)\("(\w+)"\)`)
)

// judgeExit reports whether TestMain meant to skip, and which variables of the caller may have been its reason. Those are the ones
// that its line or its source names. If it names none, a helper may have asked for any variable that the module reads.
func (m *moduleCopy) judgeExit(flags *Flags, said string) (skips bool, withheld []string) {
	body, read := m.bodyOf("TestMain"), m.variables()
	if flags.Short && (said == "" || wordOfShort.MatchString(said)) {
		return true, nil
	}
	isRead := func(word string) bool { return slices.Contains(read, word) }
	words := slices.DeleteFunc(anyWord.FindAllString(said, -1), func(word string) bool { return slices.Contains(usualVariables, word) })
	skips = wordOfSkip.MatchString(said) || wordOfSet.MatchString(said) && slices.ContainsFunc(words, isRead) ||
		said == "" && (strings.Contains(body, "Getenv(") || strings.Contains(body, "LookupEnv("))
	names := append(words, submatches(quotedWord, body)...)
	if !slices.ContainsFunc(names, isRead) {
		names = append(names, slices.DeleteFunc(read, func(name string) bool { return slices.Contains(usualVariables, name) })...)
	}
	slices.Sort(names)
	return skips, slices.DeleteFunc(slices.Compact(names), func(name string) bool { return !flags.withholds(name) })
}

// variables returns the names that the module gives to os.Getenv and os.LookupEnv as literals.
func (m *moduleCopy) variables() (names []string) {
	for _, f := range m.files {
		if path.Ext(f.Name) == ".go" && bytes.Contains(f.Content, []byte(`nv("`)) {
			names = append(names, submatches(readVariable, string(f.Content))...)
		}
	}
	return names
}

// selects reports whether -run and -skip let a top-level test begin.
func (f *Flags) selects(test string) bool {
	matches := func(parts []string) bool {
		found, _ := regexp.MatchString(parts[0], test) // Check has compiled the patterns
		return found
	}
	skips := func(parts []string) bool { return f.Skip != "" && len(parts) == 1 && matches(parts) }
	return slices.ContainsFunc(alternativesOf(f.Run), matches) && !slices.ContainsFunc(alternativesOf(f.Skip), skips)
}

var patternPart = regexp.MustCompile(`(?s)\\.|\[(?:\\.|[^]])*]|.`)

// alternativesOf splits a pattern as package testing does. Each alternative has one part for each level of subtests.
func alternativesOf(pattern string) [][]string {
	all, depth := [][]string{{""}}, 0
	for _, part := range patternPart.FindAllString(pattern, -1) {
		switch last := &all[len(all)-1]; {
		case depth == 0 && part == "|":
			all = append(all, []string{""})
		case depth == 0 && part == "/":
			*last = append(*last, "")
		default:
			depth += map[string]int{"(": 1, ")": -1}[part]
			(*last)[len(*last)-1] += part
		}
	}
	return all
}

var plainTest = regexp.MustCompile(`^(Test|Fuzz)($|\P{Ll})`)

// builtTests returns the tests, fuzz tests and examples of the package that are in the build.
func (m *moduleCopy) builtTests(flags *Flags) (tests []string) {
	target := build.Default
	target.CgoEnabled, target.BuildTags = false, flags.BuildTags()
	if flags.Race {
		target.BuildTags = append(target.BuildTags, "race")
	}
	target.OpenFile = func(name string) (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(m.sources[name])), nil }
	for _, name := range slices.Sorted(maps.Keys(m.sources)) {
		isBuilt, _ := target.MatchFile("", name) // the build has reported errors
		if !isBuilt || !strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, m.sources[name], parser.SkipObjectResolution|parser.ParseComments)
		if err != nil {
			continue
		}
		for _, d := range file.Decls {
			f, isFunction := d.(*ast.FuncDecl)
			if isFunction && f.Recv == nil && plainTest.MatchString(f.Name.Name) && !strings.Contains(types.ExprString(f.Type), "*testing.M") {
				tests = append(tests, f.Name.Name)
			}
		}
		for _, e := range doc.Examples(file) {
			if e.Output != "" || e.EmptyOutput {
				tests = append(tests, "Example"+e.Name)
			}
		}
	}
	return tests
}
