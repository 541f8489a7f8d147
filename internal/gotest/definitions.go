package gotest

// This file finds the functions of a package that no program can reach without a testing.T.

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path"
	"slices"
	"strings"

	"raftsim/internal/engine/native"
)

// definition is a function, a method, a type or a variable of a package. Names are not resolved, so it may use too much.
type definition struct {
	name, receiver string
	file           string
	lines          lineRange
	uses           []string // a selector begins with a dot
	needsTest      bool
	isFunction     bool
	isOfOther      bool // module
	hasCall        bool
	runsAtStart    bool
}

type definitions []definition

func readPackage(files []native.File) (all definitions) {
	for _, f := range files {
		positions := token.NewFileSet()
		file, err := parser.ParseFile(positions, "", f.Content, parser.SkipObjectResolution)
		if err != nil { // so the build leaves it out
			continue
		}
		add := func(name, receiver string, node ast.Node) {
			d := definition{name: name, receiver: receiver, file: path.Base(f.Name), isOfOther: strings.HasPrefix(f.Name, otherModules)}
			d.lines = lineRange{First: positions.Position(node.Pos()).Line, Last: positions.Position(node.End()).Line}
			ast.Inspect(node, d.note)
			_, d.isFunction = node.(*ast.FuncDecl)
			variable, isVariable := node.(*ast.ValueSpec)
			onlyChecksType := isVariable && name == "_" && variable.Type != nil
			d.runsAtStart = name == "main" || name == "init" || isVariable && d.hasCall && !onlyChecksType
			all = append(all, d)
		}
		ast.Inspect(file, func(node ast.Node) (looksInside bool) {
			switch n := node.(type) {
			case *ast.FuncDecl:
				add(n.Name.Name, receiverOf(n), n)
			case *ast.TypeSpec:
				add(n.Name.Name, "", n)
			case *ast.ValueSpec:
				for _, name := range n.Names {
					add(name.Name, "", n)
				}
			default:
				return true
			}
			return false
		})
	}
	return all
}

func receiverOf(f *ast.FuncDecl) string {
	if f.Recv != nil && len(f.Recv.List) > 0 {
		for node := range ast.Preorder(f.Recv.List[0].Type) {
			if name, ok := node.(*ast.Ident); ok {
				return name.Name
			}
		}
	}
	return ""
}

// note takes a node of a definition. A library of assertions has its own interface for a testing.T, and calls its Helper.
func (d *definition) note(node ast.Node) (looksInside bool) {
	switch n := node.(type) {
	case *ast.Ident:
		d.uses = append(d.uses, n.Name)
	case *ast.CallExpr:
		d.hasCall = true
	case *ast.Field: // its name uses nothing
		ast.Inspect(n.Type, d.note)
		return false
	case *ast.SelectorExpr:
		if pkg, ok := n.X.(*ast.Ident); ok && pkg.Name == "testing" {
			d.needsTest = d.needsTest || slices.Contains([]string{"T", "TB", "B", "F", "M"}, n.Sel.Name)
		}
		d.needsTest = d.needsTest || d.isOfOther && n.Sel.Name == "Helper"
		d.uses = append(d.uses, "."+n.Sel.Name)
		ast.Inspect(n.X, d.note)
		return false
	}
	return true
}

// isReached reports whether a program can use a definition, if it uses these names.
func (d *definition) isReached(used map[string]bool) bool {
	isOffered := token.IsExported(d.name) && !d.needsTest
	if d.receiver != "" {
		return used[d.receiver] && (isOffered || used["."+d.name])
	}
	return isOffered || used[d.name] || d.runsAtStart
}

// sortedDefinitions has the definitions that a program can use, and the others.
type sortedDefinitions struct{ offered, forTests definitions }

// sorted takes all definitions for the code under test if a program can use none of its functions, and none needs a test.
func (all definitions) sorted() *sortedDefinitions {
	s, used := &sortedDefinitions{forTests: slices.Clone(all)}, map[string]bool{}
	for before := -1; len(s.offered) != before; {
		before = len(s.offered)
		s.forTests = slices.DeleteFunc(s.forTests, func(d definition) bool {
			if !d.isReached(used) {
				return false
			}
			maps.Copy(used, setOf(d.uses))
			s.offered = append(s.offered, d)
			return true
		})
	}
	if s.offered.functions() == 0 && !slices.ContainsFunc(all, func(d definition) bool { return d.needsTest }) {
		return &sortedDefinitions{offered: all}
	}
	return s
}

func (all definitions) functions() int {
	return len(slices.DeleteFunc(slices.Clone(all), func(d definition) bool { return !d.isFunction }))
}

// importsForTests reports whether only the test code of a file uses one of its imports.
func (s *sortedDefinitions) importsForTests(file, imported string) bool {
	isInFile := func(d definition) bool { return d.file == file }
	uses := func(d definition) bool { return isInFile(d) && slices.Contains(d.uses, path.Base(imported)) }
	return !slices.ContainsFunc(s.offered, isInFile) || slices.ContainsFunc(s.forTests, uses) && !slices.ContainsFunc(s.offered, uses)
}
