package gotest

// TestMain can end with 0 before the first test. A skip and a failed setup look the same then, so the command is
// inconclusive, unless --may-skip declares that end.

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

	"raftsim/internal/check/evidence"
	"raftsim/internal/crash/logs"
	"raftsim/internal/run/variables"
	"raftsim/sim"
)

// countEarlyEnd judges a program that has ended with 0 before its first test. said is its last line. It returns why the
// command cannot pass, or "".
func (w *world) countEarlyEnd(c *evidence.Counts, said string) string {
	s := w.system
	if !slices.ContainsFunc(s.module.builtTests(&w.flags), w.flags.selects) {
		return ""
	}
	exit, isDeclared := w.flags.EarlyExit(s.Package.Name, said)
	exit.Withheld = s.module.withheldFromMain(&w.flags, said)
	if isDeclared && len(exit.Withheld) == 0 {
		c.Skipped.Add(s.Scenario().Name+" "+joined("TestMain", exit.LastLine), 1)
		return ""
	}
	c.AddEarlyExit(exit)
	return exit.String()
}

// EarlyExit describes the exit of a package before its first test, and reports whether --may-skip declares it.
func (f *Flags) EarlyExit(pkg, lastLine string) (exit evidence.EarlyExit, isDeclared bool) {
	const mostBytes = 200
	line := sim.Printable(strings.TrimSpace(logs.WithoutColours(lastLine)))
	exit = evidence.EarlyExit{Package: pkg, LastLine: shortened(line, mostBytes), Text: logs.SteadyPart(line)}
	return exit, slices.ContainsFunc(f.MaySkip, func(declared string) bool {
		name, text, _ := strings.Cut(variables.Expand(declared), "=")
		if text == "" {
			return name == pkg && line == ""
		}
		return name == pkg && strings.Contains(variables.Expand(line), text) // the line has passed the mask
	})
}

var readVariable = regexp.MustCompile(`(?:Getenv|LookupEnv)\("(\w+)"\)`)

// withheldFromMain returns the variables of the caller that TestMain may have missed: those that its last line or its
// source names. If they name none, and -short cannot be the reason, a helper may have read any variable of the module.
func (m *moduleCopy) withheldFromMain(flags *Flags, said string) []string {
	read := m.variables()
	isRead := func(word string) bool { return slices.Contains(read, word) }
	names := append(withoutUsual(anyWord.FindAllString(said, -1)), submatches(quotedWord, m.bodyOf("TestMain"))...)
	if !flags.Short && !slices.ContainsFunc(names, isRead) {
		names = append(names, withoutUsual(read)...)
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return !flags.withholds(name) })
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
	target.CgoEnabled, target.BuildTags = false, flags.ConstraintTags()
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
