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
	uses           []string          // a selector begins with a dot; see also noArguments
	imports        map[string]string // of its file: by path, the probable name
	needsTest      bool
	needsArgument  bool
	isFunction     bool
	callsHelper    bool
	hasCall        bool
	runsAtStart    bool
	isCalled       bool // by the tested code of another package
}

type definitions []definition

// noArguments follows a selector that is called without any. So wg.Wait() does not use a method Wait(t).
const noArguments = "()"

func readPackage(files []native.File) (all definitions) {
	for _, f := range files {
		positions := token.NewFileSet()
		file, err := parser.ParseFile(positions, "", f.Content, parser.SkipObjectResolution)
		if err != nil { // so the build leaves it out
			continue
		}
		imports := importNames(file)
		add := func(name, receiver string, node ast.Node) {
			d := definition{name: name, receiver: receiver, file: path.Base(f.Name), imports: imports}
			d.lines = lineRange{First: positions.Position(node.Pos()).Line, Last: positions.Position(node.End()).Line}
			ast.Inspect(node, d.note)
			function, isFunction := node.(*ast.FuncDecl)
			d.isFunction, d.needsTest = isFunction, namesTest(node)
			if isFunction { // a library of assertions has its own interface for a testing.T, and calls its Helper
				isAssertion := d.callsHelper && !d.needsTest && strings.HasPrefix(f.Name, otherModules)
				d.needsTest = isAssertion || namesTest(function.Type)
				d.needsArgument = slices.ContainsFunc(function.Type.Params.List, isRequired)
			}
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

func isRequired(parameter *ast.Field) bool {
	_, isVariadic := parameter.Type.(*ast.Ellipsis)
	return !isVariadic
}

func importNames(file *ast.File) map[string]string {
	all := map[string]string{}
	for _, i := range file.Imports {
		imported := strings.Trim(i.Path.Value, quotes)
		all[imported] = path.Base(imported)
		if i.Name != nil {
			all[imported] = i.Name.Name
		}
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

// namesTest reports whether a node has the type testing.T, or one like it.
func namesTest(node ast.Node) bool {
	for n := range ast.Preorder(node) {
		if selector, ok := n.(*ast.SelectorExpr); ok && slices.Contains([]string{"T", "TB", "B", "F", "M"}, selector.Sel.Name) {
			if pkg, ok := selector.X.(*ast.Ident); ok && pkg.Name == "testing" {
				return true
			}
		}
	}
	return false
}

// note takes a node of a definition.
func (d *definition) note(node ast.Node) (looksInside bool) {
	switch n := node.(type) {
	case *ast.Ident:
		d.uses = append(d.uses, n.Name)
	case *ast.CallExpr:
		method, isMethod := n.Fun.(*ast.SelectorExpr)
		d.hasCall, d.callsHelper = true, d.callsHelper || isMethod && method.Sel.Name == "Helper"
		if isMethod && len(n.Args) == 0 {
			d.uses = append(d.uses, "."+method.Sel.Name+noArguments)
			ast.Inspect(method.X, d.note)
			return false
		}
	case *ast.Field: // its name uses nothing
		ast.Inspect(n.Type, d.note)
		return false
	case *ast.SelectorExpr:
		d.uses = append(d.uses, "."+n.Sel.Name)
		ast.Inspect(n.X, d.note)
		return false
	}
	return true
}

// isEntry reports whether a program or another package can begin with a function.
func (d definition) isEntry() bool {
	return d.isFunction && (token.IsExported(d.name) || d.name == "main")
}

// isReached reports whether a program can use a definition, if it uses these names.
func (d *definition) isReached(used map[string]bool) bool {
	isOffered := token.IsExported(d.name) && (!d.needsTest || d.isCalled)
	if d.receiver != "" {
		isCalledBare := !d.needsArgument && used["."+d.name+noArguments]
		isSelected := used["."+d.name] || isCalledBare
		return used[d.receiver] && (isOffered || isSelected)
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

// call is an exported name that some code may use. A method needs no import, so it has no package.
type call struct{ importPath, name string }

type calls map[call]bool

// add counts each name for all imports of its file, because the name of a package can differ from its path.
func (c calls) add(callers definitions) {
	for _, d := range callers {
		for _, use := range d.uses {
			name, isSelector := strings.CutPrefix(use, ".")
			if !token.IsExported(name) {
				continue
			}
			if isSelector {
				c[call{name: name}] = true
			}
			for imported, as := range d.imports {
				if isSelector || as == "." {
					c[call{importPath: imported, name: name}] = true
				}
			}
		}
	}
}

// calledAs sorts the definitions of a package again, with the names that tested code uses.
func (s *sortedDefinitions) calledAs(importPath string, called calls) *sortedDefinitions {
	all := slices.Concat(s.offered, s.forTests)
	for i, d := range all {
		from := importPath
		if d.receiver != "" {
			from = ""
		}
		isCalledBare := called[call{importPath: from, name: d.name + noArguments}]
		all[i].isCalled = called[call{importPath: from, name: d.name}] || isCalledBare && !d.needsArgument
	}
	return all.sorted()
}

func (all definitions) functions() int {
	return len(slices.DeleteFunc(slices.Clone(all), func(d definition) bool { return !d.isFunction }))
}

// actsWhenImported reports whether a package may register its code elsewhere, as a driver does.
func (s *sortedDefinitions) actsWhenImported() bool {
	return slices.ContainsFunc(s.offered, func(d definition) bool { return d.runsAtStart && (d.name == "init" || d.name == "_") })
}

// importsForTests reports whether only the test code of a file uses one of its imports.
func (s *sortedDefinitions) importsForTests(file, imported string) bool {
	isInFile := func(d definition) bool { return d.file == file }
	uses := func(d definition) bool { return isInFile(d) && slices.Contains(d.uses, d.imports[imported]) }
	return !slices.ContainsFunc(s.offered, isInFile) || slices.ContainsFunc(s.forTests, uses) && !slices.ContainsFunc(s.offered, uses)
}
