package gotest

// TestMain can end with 0 before the first test. That counts as a skip only if the source shows a gate which -short or a
// variable has closed. Any other such end has tested nothing for an unknown reason, so the command is inconclusive.

import (
	"bytes"
	"cmp"
	"fmt"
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
	"strconv"
	"strings"

	"raftsim/internal/evidence"
	"raftsim/internal/servers/native"
	"raftsim/sim"
)

// countEarlyEnd judges a program that has ended with 0 before its first test. said is its last line. It returns why the
// command cannot pass, or "".
func (w *world) countEarlyEnd(c *evidence.Counts, said string) string {
	const mostBytes = 200
	s := w.system
	g := s.module.readGates(&w.flags)
	if !slices.ContainsFunc(g.tests, w.flags.selects) {
		return ""
	}
	said = shortened(sim.Printable(strings.TrimSpace(said)), mostBytes)
	isClosed := g.closes("TestMain")
	names := g.variables
	if !isClosed {
		names = submatches(quotedWord, s.module.bodyOf("TestMain"))
	}
	for _, word := range anyWord.FindAllString(said, -1) {
		if !slices.Contains(usualVariables, word) {
			names = append(names, word)
			isClosed = isClosed || w.flags.valueOf(word) == "" && s.module.readsVariable(word)
		}
	}
	slices.Sort(names)
	names = slices.DeleteFunc(slices.Compact(names), func(name string) bool { return !w.flags.withholds(name) })
	if isClosed && len(names) == 0 {
		c.Skipped.Add(s.Scenario().Name+" "+joined("TestMain", said), 1)
		return ""
	}
	why := s.Package.Name + " exits with 0 before its first test"
	if said != "" {
		why += fmt.Sprintf(", after the line %q", said)
	}
	help := "let TestMain call m.Run, or leave the package out"
	if len(names) > 0 {
		why += ", and does not get " + strings.Join(names, ", ") + " from your environment"
		help = "give --env " + strings.Join(names, " --env ") + ", or leave the package out"
	}
	c.NotBegun.Add(joined(why, help), 1)
	return joined(why, help)
}

// readsVariable reports whether the module asks for a variable whose name has only capitals.
func (m *moduleCopy) readsVariable(name string) bool {
	return name == strings.ToUpper(name) && slices.ContainsFunc(m.files, func(f native.File) bool {
		return path.Ext(f.Name) == ".go" && (bytes.Contains(f.Content, []byte(`Getenv("`+name+`")`)) || bytes.Contains(f.Content, []byte(`LookupEnv("`+name+`")`)))
	})
}

// valueOf returns the value that the tests get for a variable.
func (f *Flags) valueOf(name string) (value string) {
	for _, variable := range f.Env {
		if rest, found := strings.CutPrefix(variable, name+"="); found {
			value = rest
		}
	}
	return value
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

// gates evaluates the conditions of TestMain. It knows only constants, -short and the environment.
type gates struct {
	flags     *Flags
	tests     []string
	functions map[string]*ast.FuncDecl
	values    map[string]ast.Expr // the last one that a name has got

	// The last condition has asked for these.
	variables []string
	short     bool
}

// readGates reads the files of the package that are in the build.
func (m *moduleCopy) readGates(flags *Flags) *gates {
	g := &gates{flags: flags, functions: map[string]*ast.FuncDecl{}, values: map[string]ast.Expr{}}
	target := build.Default
	target.CgoEnabled, target.BuildTags = false, flags.BuildTags()
	if flags.Race {
		target.BuildTags = append(target.BuildTags, "race")
	}
	target.OpenFile = func(name string) (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(m.sources[name])), nil }
	for _, name := range slices.Sorted(maps.Keys(m.sources)) {
		isBuilt, _ := target.MatchFile("", name) // the build has reported errors
		file, err := parser.ParseFile(token.NewFileSet(), name, m.sources[name], parser.SkipObjectResolution|parser.ParseComments)
		if isBuilt && err == nil {
			g.addFile(file, strings.HasSuffix(name, "_test.go"))
		}
	}
	return g
}

var plainTest = regexp.MustCompile(`^(Test|Fuzz)($|\P{Ll})`)

func (g *gates) addFile(file *ast.File, hasTests bool) {
	ast.Inspect(file, func(n ast.Node) bool {
		f, isFunction := n.(*ast.FuncDecl)
		if isFunction && f.Recv == nil && f.Body != nil {
			g.functions[f.Name.Name] = f
			if hasTests && plainTest.MatchString(f.Name.Name) && !takesM(f) {
				g.tests = append(g.tests, f.Name.Name)
			}
		}
		g.define(n)
		return !isFunction
	})
	for _, e := range doc.Examples(file) {
		if hasTests && (e.Output != "" || e.EmptyOutput) {
			g.tests = append(g.tests, "Example"+e.Name)
		}
	}
}

func takesM(f *ast.FuncDecl) bool { return strings.Contains(types.ExprString(f.Type), "*testing.M") }

// define notes the values of a declaration or an assignment.
func (g *gates) define(n ast.Node) {
	var names, values []ast.Expr
	switch n := n.(type) {
	case *ast.AssignStmt:
		names, values = n.Lhs, n.Rhs
	case *ast.ValueSpec:
		for _, name := range n.Names {
			names, values = append(names, name), n.Values
		}
	}
	for i, name := range names {
		if i < len(values) {
			g.values[types.ExprString(name)] = values[i]
		} else if len(values) == 1 { // the second result of LookupEnv
			g.values[types.ExprString(name)] = &ast.BinaryExpr{X: values[0], Op: token.NEQ, Y: &ast.BasicLit{Value: `""`}}
		}
	}
}

// closes reports whether a function, or one that it calls, has a gate that keeps the tests from running.
func (g *gates) closes(function string) (isClosed bool) {
	f := g.functions[function]
	if f == nil {
		return false
	}
	delete(g.functions, function) // it may call itself
	defer func() { g.functions[function] = f }()
	ast.Inspect(f.Body, func(n ast.Node) bool {
		if isClosed {
			return false
		}
		switch g.define(n); n := n.(type) {
		case *ast.CallExpr:
			isClosed = g.closes(types.ExprString(n.Fun))
		case *ast.IfStmt:
			g.define(n.Init)
			g.variables, g.short = nil, false
			value := g.evaluate(n.Cond)
			isClosed = (value == "true" && leaves(n.Body, f) || value == "false" && runsTests(n.Body)) && (g.short || len(g.variables) > 0)
		}
		return true
	})
	return isClosed
}

func runsTests(block *ast.BlockStmt) bool {
	return slices.ContainsFunc(slices.Collect(ast.Preorder(block)), func(n ast.Node) bool {
		call, isCall := n.(*ast.CallExpr)
		return isCall && types.ExprString(call) == "m.Run()"
	})
}

// leaves reports whether a block of a function ends the program without the tests.
func leaves(block *ast.BlockStmt, f *ast.FuncDecl) bool {
	return !runsTests(block) && slices.ContainsFunc(block.List, func(s ast.Stmt) bool {
		_, returns := s.(*ast.ReturnStmt)
		call, isCall := s.(*ast.ExprStmt)
		return returns && takesM(f) || isCall && types.ExprString(call.X) == "os.Exit(0)"
	})
}

// unknown is a value that no variable can have.
const unknown = "\x00"

// evaluate returns a value as text.
func (g *gates) evaluate(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.BasicLit:
		return strings.Trim(e.Value, quotes)
	case *ast.ParenExpr:
		return g.evaluate(e.X)
	case *ast.Ident:
		value := g.values[e.Name]
		delete(g.values, e.Name) // it may name itself
		defer func() { g.values[e.Name] = value }()
		return g.evaluate(value)
	case *ast.UnaryExpr:
		return cmp.Or(map[string]string{"!true": "false", "!false": "true"}[e.Op.String()+g.evaluate(e.X)], unknown)
	case *ast.BinaryExpr:
		x, y, decisive := g.evaluate(e.X), g.evaluate(e.Y), strconv.FormatBool(e.Op == token.LOR)
		switch isLogical := e.Op == token.LOR || e.Op == token.LAND; {
		case isLogical && (x == decisive || y == decisive):
			return decisive
		case x == unknown || y == unknown:
		case isLogical:
			return x
		case e.Op == token.EQL || e.Op == token.NEQ:
			return strconv.FormatBool((x == y) == (e.Op == token.EQL))
		}
	case *ast.CallExpr:
		return g.call(types.ExprString(e.Fun), e.Args)
	}
	return unknown
}

func (g *gates) call(function string, arguments []ast.Expr) string {
	if f := g.functions[function]; f != nil && len(f.Body.List) == 1 && len(arguments) == 0 {
		delete(g.functions, function)
		defer func() { g.functions[function] = f }()
		if r, returns := f.Body.List[0].(*ast.ReturnStmt); returns && len(r.Results) == 1 {
			return g.evaluate(r.Results[0])
		}
	}
	if function == "testing.Short" {
		g.short = true
		return strconv.FormatBool(g.flags.Short)
	}
	if len(arguments) != 1 {
		return unknown
	}
	switch value := g.evaluate(arguments[0]); {
	case value == unknown:
	case function == "os.Getenv", function == "os.LookupEnv":
		g.variables = append(g.variables, value)
		return g.flags.valueOf(value)
	case function == "len":
		return strconv.Itoa(len(value))
	}
	return unknown
}
