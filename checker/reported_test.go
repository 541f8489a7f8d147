package checker

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// Judges report rules by name, and many of them live in other packages, so the compiler cannot
// notice a name that is not in the table. This test reads their source instead. It takes for the
// name of a rule what is given to a parameter, result or variable called rule or broken, or to
// Violation.Rule.
func TestReportedRulesAreInTheTable(t *testing.T) {
	if n := len(strings.Fields(properties)); n != int(propertyCount) {
		t.Errorf("this test knows %d properties of %d", n, propertyCount)
	}
	var packages []*judges
	takes := make(map[string]int)
	for dir, files := range sources(t) {
		judging := dir == filepath.Join("..", "checker") || slices.ContainsFunc(files, func(f *ast.File) bool {
			return slices.ContainsFunc(f.Imports, func(i *ast.ImportSpec) bool { return i.Path.Value == `"raftsim/checker"` })
		})
		name := filepath.ToSlash(dir)
		ownTable := name == "../internal/paxos/cluster" || name == "../internal/gotest" || name == "../internal/cli/enginecmd" || name == "../internal/dev/knownbugs" ||
			strings.HasPrefix(name, "../internal/servers/")
		if !judging || ownTable {
			continue
		}
		p := &judges{t: t, dir: dir, files: files, takes: make(map[string]int), constants: make(map[string]string)}
		packages = append(packages, p)
		for _, f := range files {
			ast.Inspect(f, p.declare)
		}
		for name, at := range p.takes {
			if ast.IsExported(name) {
				takes[name] = at
			}
		}
	}
	var said []string // every string of the source
	for _, p := range packages {
		for name, at := range takes {
			if _, own := p.takes[name]; !own {
				p.takes[name] = at
			}
		}
		for _, f := range p.files {
			ast.Inspect(f, p.look)
		}
		said = append(said, p.said...)
	}
	for _, r := range Rules() {
		if !slices.ContainsFunc(said, func(text string) bool {
			return text == r.Name || text == r.Signature() || len(text) > 2 && isOpen(text) && matches(r, text)
		}) {
			t.Errorf("%s is in the table, and no judge reports it", r.Signature())
		}
	}
}

// sources parses the module, by folder, without tests and without the files that only list rules.
func sources(t *testing.T) map[string][]*ast.File {
	lists := []string{"../checker/rules.go", "../internal/cores/watch/facts/selection.go"}
	all := make(map[string][]*ast.File)
	positions := token.NewFileSet()
	err := filepath.WalkDir("..", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir():
			_, nested := os.Stat(filepath.Join(path, "go.mod"))
			if path != ".." && (nested == nil || d.Name() == "testdata" || strings.HasPrefix(d.Name(), ".")) {
				return filepath.SkipDir
			}
			return nil
		case filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") || slices.Contains(lists, filepath.ToSlash(path)):
			return nil
		}
		f, err := parser.ParseFile(positions, path, nil, parser.SkipObjectResolution)
		all[filepath.Dir(path)] = append(all[filepath.Dir(path)], f)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// judges is one package that may report rules.
type judges struct {
	t         *testing.T
	dir       string
	files     []*ast.File
	takes     map[string]int    // by function, also of other packages: which argument is a rule
	constants map[string]string // that are strings
	said      []string
}

func namesRule(name string) bool { return name == "rule" || name == "broken" }

// declare records the functions with a parameter for a rule, and the constants.
func (p *judges) declare(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.FuncDecl:
		p.function(n.Name, n.Type)
	case *ast.AssignStmt:
		if f, ok := n.Rhs[0].(*ast.FuncLit); ok {
			p.function(n.Lhs[0], f.Type)
		}
	case *ast.ValueSpec:
		for i, name := range n.Names {
			if i < len(n.Values) {
				if text, ok := quoted(n.Values[i]); ok {
					p.constants[name.Name] = text
				}
			}
		}
	}
	return true
}

func (p *judges) function(name ast.Expr, f *ast.FuncType) {
	at := 0
	for _, field := range f.Params.List {
		for _, parameter := range field.Names {
			if id, ok := name.(*ast.Ident); ok && namesRule(parameter.Name) {
				p.takes[id.Name] = at
			}
			at++
		}
	}
}

// look checks each place that may name a rule.
func (p *judges) look(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.BasicLit:
		if text, ok := quoted(n); ok {
			p.said = append(p.said, text)
		}
	case *ast.CallExpr:
		name := n.Fun
		if s, ok := name.(*ast.SelectorExpr); ok {
			name = s.Sel
		}
		id, ok := name.(*ast.Ident)
		if !ok {
			break
		}
		if at, ok := p.takes[id.Name]; ok && at < len(n.Args) {
			p.check(n.Args[max(at-1, 0)], n.Args[at])
		}
	case *ast.AssignStmt:
		if id, ok := n.Lhs[0].(*ast.Ident); ok && namesRule(id.Name) {
			p.check(nil, n.Rhs[0])
		}
	case *ast.CompositeLit:
		var property, rule ast.Expr
		for _, e := range n.Elts {
			if field, ok := e.(*ast.KeyValueExpr); ok {
				switch id, _ := field.Key.(*ast.Ident); {
				case id == nil:
				case id.Name == "Property":
					property = field.Value
				case id.Name == "Rule":
					rule = field.Value
				}
			}
		}
		if property != nil && rule != nil {
			p.check(property, rule)
		}
	case *ast.FuncDecl:
		if r := n.Type.Results; r == nil || len(r.List[0].Names) == 0 || !namesRule(r.List[0].Names[0].Name) {
			break
		}
		ast.Inspect(n, func(n ast.Node) bool {
			if r, ok := n.(*ast.ReturnStmt); ok && len(r.Results) > 0 {
				p.check(nil, r.Results[0])
			}
			return true
		})
	}
	return true
}

// properties are the names of the constants.
const properties = "PropertyNone ElectionSafety LeaderAppendOnly LogMatching LeaderCompleteness StateMachineSafety Linearizability " +
	"ExactlyOnce Durability Liveness Crash Bound ConfigurationSafety SessionOrder LockSafety Routing Test"

// check complains about a rule that is not in the table. Of one that is put together its constant
// part counts, and what a variable or a call says is checked where it comes from.
func (p *judges) check(property, rule ast.Expr) {
	if sum, ok := rule.(*ast.BinaryExpr); ok {
		p.check(nil, sum.X)
		p.check(nil, sum.Y)
		return
	}
	text, ok := quoted(rule)
	if id, isName := rule.(*ast.Ident); isName {
		text, ok = p.constants[id.Name], p.constants[id.Name] != ""
	}
	if !ok || text == "" {
		return
	}
	if s, ok := property.(*ast.SelectorExpr); ok {
		property = s.Sel
	}
	of := -1
	if id, ok := property.(*ast.Ident); ok {
		of = slices.Index(strings.Fields(properties), id.Name)
	}
	if !slices.ContainsFunc(Rules(), func(r Rule) bool { return matches(r, text) && (of < 0 || Property(of) == r.Property) }) {
		p.t.Errorf("%s reports a rule that is not in the table of rules.go: %q", p.dir, text)
	}
}

// isOpen reports whether text is one end of names that are put together.
func isOpen(text string) bool { return strings.HasPrefix(text, "-") || strings.HasSuffix(text, "-") }

func matches(r Rule, text string) bool {
	return r.Name == text || strings.HasSuffix(text, "-") && strings.HasPrefix(r.Name, text) || strings.HasPrefix(text, "-") && strings.HasSuffix(r.Name, text)
}

func quoted(e ast.Expr) (string, bool) {
	literal, ok := e.(*ast.BasicLit)
	if !ok || literal.Kind != token.STRING {
		return "", false
	}
	text, err := strconv.Unquote(literal.Value)
	return text, err == nil
}
