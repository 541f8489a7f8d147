package build

import (
	"debug/buildinfo"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strconv"

	"raftsim/internal/engine/program"
)

const assertionModule = "github.com/antithesishq/antithesis-sdk-go"

// demand matches the functions of the SDK that some run must reach. Their last arguments are the name and the details.
var demand = regexp.MustCompile(`^(Reachable|Sometimes\w*|Always|AlwaysSome|Always(Greater|Less)\w+)$`)

// findAssertions reads the names of the assertions from the source. A program reports only those that it reaches.
func (b *builder) findAssertions(binary *program.Executable) error {
	info, err := buildinfo.ReadFile(binary.Path)
	if err != nil || !slices.ContainsFunc(info.Deps, func(m *debug.Module) bool { return m.Path == assertionModule }) {
		return err
	}
	const path = assertionModule + "/assert"
	for _, name := range b.listed.filesOfImporters(path) {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		at := slices.IndexFunc(file.Imports, func(i *ast.ImportSpec) bool { return i.Path.Value == strconv.Quote(path) })
		if at < 0 {
			continue
		}
		imported := "assert"
		if alias := file.Imports[at].Name; alias != nil {
			imported = alias.Name
		}
		for node := range ast.Preorder(file) {
			if name, ok := assertionOf(node, imported); ok {
				binary.Assertions = append(binary.Assertions, name)
			}
		}
	}
	return nil
}

// filesOfImporters returns the Go files of the packages that import a path, each once.
func (l listing) filesOfImporters(path string) (names []string) {
	for _, p := range l {
		if !slices.Contains(p.Imports, path) {
			continue
		}
		for _, file := range p.GoFiles {
			if name := filepath.Join(p.Dir, file); !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// assertionOf returns the name of an assertion, if a node is such a call with a literal name.
func assertionOf(node ast.Node, imported string) (name string, ok bool) {
	call, ok := node.(*ast.CallExpr)
	if !ok || len(call.Args) < 2 {
		return "", false
	}
	function, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || !demand.MatchString(function.Sel.Name) {
		return "", false
	}
	from, _ := function.X.(*ast.Ident)
	literal, _ := call.Args[len(call.Args)-2].(*ast.BasicLit)
	if from == nil || from.Name != imported || literal == nil {
		return "", false
	}
	name, err := strconv.Unquote(literal.Value)
	return name, err == nil
}
