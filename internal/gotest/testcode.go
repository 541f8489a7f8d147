package gotest

// Test code is what only tests use. A timeout in it can make a failure one of timing, so in doubt code counts as tested.
//
// A package is test code if the tests import it, and no other code does. In any other package, a function is test code if no
// program can reach it without a testing.T.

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

// testCode has the test code outside the files that Go compiles only for tests.
type testCode struct {
	Packages map[string]bool        // by import path
	Lines    map[string][]lineRange // by import path, a slash and the name of a file
}

type lineRange struct{ First, Last int }

// isTested reports whether a call can also happen in production.
func (s *System) isTested(c native.Call) bool {
	if c.IsInTestFile() {
		return false
	}
	code, pkg := s.testCode(), c.ImportPath()
	hasCall := func(r lineRange) bool { return r.First <= c.Line && c.Line <= r.Last }
	return !code.Packages[pkg] && !slices.ContainsFunc(code.Lines[pkg+"/"+path.Base(c.File)], hasCall)
}

func (s *System) findTestCode() testCode {
	var others otherPackages // without them, all other modules count as tested
	if s.Bundled == nil {
		others, _ = s.otherPackages()
	} else if s.Bundled.testCode != nil {
		return *s.Bundled.testCode
	}
	return s.testCodeWith(others)
}

func (s *System) testCodeWith(others otherPackages) testCode {
	imports := s.importGraph(others, func(string) bool { return true })
	used, sources := imports.from(theTests, s.module.tested), map[string][]native.File{}
	for _, f := range slices.Concat(s.module.files, others.testCode(setOf(imports[theTests]))) {
		if path.Ext(f.Name) == ".go" && !strings.HasSuffix(f.Name, "_test.go") {
			sources[path.Dir(f.Name)] = append(sources[path.Dir(f.Name)], f)
		}
	}
	code, tested := testCode{Packages: map[string]bool{}, Lines: map[string][]lineRange{}}, imports.from(s.subjects(others, used, sources)...)
	for folder := range used {
		importPath, isOther := strings.CutPrefix(folder, otherModules+"/")
		if !isOther {
			importPath = s.modulePath() + strings.TrimPrefix(folder, moduleTop)
		}
		if !tested[folder] {
			code.Packages[importPath] = true
			continue
		}
		for _, d := range readPackage(sources[folder]).onlyForTests() {
			name := importPath + "/" + d.file
			code.Lines[name] = append(code.Lines[name], d.lines)
		}
	}
	return code
}

// subjects returns the folders that may have the code under test, apart from what they import. used has those in the build.
// If the tested package has no code of its own, its tests are about a package that they import.
func (s *System) subjects(others otherPackages, used map[string]bool, sources map[string][]native.File) []string {
	own := readPackage(sources[s.module.tested])
	hasOwnCode := len(own) > len(own.onlyForTests())
	all, hasLocalCode := []string{theCode}, hasOwnCode
	for folder := range sources {
		_, isOther := others[folder]
		mayBeHelper := used[folder] && hasOwnCode
		if !isOther && !mayBeHelper {
			all = append(all, folder)
			hasLocalCode = hasLocalCode || used[folder] && folder != s.module.tested
		}
	}
	for folder, d := range others {
		if d.Module.IsLocal() {
			all, hasLocalCode = append(all, folder), true
		}
	}
	if !hasLocalCode {
		return slices.Collect(maps.Keys(used))
	}
	return all
}

// definition is a function, a method, a type or a variable of a package. Names are not resolved, so it may use too much.
type definition struct {
	name, receiver string
	file           string
	lines          lineRange
	uses           []string // a selector begins with a dot
	needsTest      bool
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
			d := definition{name: name, receiver: receiver, file: path.Base(f.Name)}
			d.lines = lineRange{First: positions.Position(node.Pos()).Line, Last: positions.Position(node.End()).Line}
			ast.Inspect(node, d.note)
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
	case *ast.ExprStmt:
		if call, ok := n.X.(*ast.CallExpr); ok && len(call.Args) == 0 {
			method, isMethod := call.Fun.(*ast.SelectorExpr)
			d.needsTest = d.needsTest || isMethod && method.Sel.Name == "Helper"
		}
	case *ast.Field: // its name uses nothing
		ast.Inspect(n.Type, d.note)
		return false
	case *ast.SelectorExpr:
		if pkg, ok := n.X.(*ast.Ident); ok && pkg.Name == "testing" {
			d.needsTest = d.needsTest || slices.Contains([]string{"T", "TB", "B", "F", "M"}, n.Sel.Name)
		}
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
	return isOffered || used[d.name] || d.name == "main" || d.name == "init"
}

// onlyForTests returns the definitions that no program can use. If that would be all, and none needs a test, they are the code under test.
func (all definitions) onlyForTests() definitions {
	rest, used := slices.Clone(all), map[string]bool{}
	for before := 0; len(rest) != before; {
		before = len(rest)
		rest = slices.DeleteFunc(rest, func(d definition) bool {
			if !d.isReached(used) {
				return false
			}
			maps.Copy(used, setOf(d.uses))
			return true
		})
	}
	if len(rest) == len(all) && !slices.ContainsFunc(all, func(d definition) bool { return d.needsTest }) {
		return nil
	}
	return rest
}
