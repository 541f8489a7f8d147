package overlay

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// hook adds code beside a statement or a field, in the same line. It takes the first match in each declaration that fits.
type hook struct {
	in            string // a pattern for the name of a type, a function or a method: "Raft.runFSM"
	with          string // a text that the declaration must have
	at            string // a pattern for the start of a statement, an expression or a field
	before, after string // $1 is the first group of at
}

// parsedPackage is the source of a package that gets hooks.
type parsedPackage struct {
	name         string
	positions    *token.FileSet
	texts        map[string]string // by the names of the files
	declarations []declaration
}

type declaration struct {
	name, file string
	body       ast.Node
}

type insertion struct {
	file   string
	offset int
	code   string
}

func parsePackage(folder string, files []string) (*parsedPackage, error) {
	p := &parsedPackage{positions: token.NewFileSet(), texts: map[string]string{}}
	for _, name := range files {
		text, err := os.ReadFile(filepath.Join(folder, name))
		if err != nil {
			return nil, err
		}
		file, err := parser.ParseFile(p.positions, name, text, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		p.name, p.texts[name] = file.Name.Name, string(text)
		for node := range ast.Preorder(file) {
			if t, ok := node.(*ast.TypeSpec); ok {
				p.declarations = append(p.declarations, declaration{t.Name.Name, name, t.Type})
			} else if f, ok := node.(*ast.FuncDecl); ok && f.Body != nil {
				p.declarations = append(p.declarations, declaration{nameOf(f), name, f.Body})
			}
		}
	}
	return p, nil
}

func nameOf(f *ast.FuncDecl) string {
	if f.Recv.NumFields() == 0 {
		return f.Name.Name
	}
	return strings.TrimPrefix(types.ExprString(f.Recv.List[0].Type), "*") + "." + f.Name.Name
}

func (p *parsedPackage) lacks(name string) bool {
	return !slices.ContainsFunc(p.declarations, func(d declaration) bool { return d.name == name })
}

// place returns the insertions of all hooks, or an error if one does not fit.
func (p *parsedPackage) place(hooks []hook) (all []insertion, err error) {
	for _, h := range hooks {
		in, earlier := regexp.MustCompile("^(?:"+h.in+")$"), len(all)
		for _, d := range p.declarations {
			if in.MatchString(d.name) {
				all = append(all, p.placeIn(d, h)...)
			}
		}
		if len(all) == earlier {
			name, _, _ := strings.Cut(h.in, "|")
			return nil, fmt.Errorf("its %s differs from that of the known releases", name)
		}
	}
	return all, nil
}

func (p *parsedPackage) placeIn(d declaration, h hook) (found []insertion) {
	at, offset := regexp.MustCompile("^(?:"+h.at+")"), p.positions.File(d.body.Pos()).Offset
	if !strings.Contains(p.texts[d.file][offset(d.body.Pos()):offset(d.body.End())], h.with) {
		return nil
	}
	ast.PreorderStack(d.body, nil, func(node ast.Node, around []ast.Node) bool {
		text := p.texts[d.file][offset(node.Pos()):offset(node.End())]
		match := at.FindStringSubmatchIndex(text)
		if match == nil || found != nil {
			return found == nil
		}
		for i := len(around) - 1; i >= 0 && !isList(around[i]); i-- {
			node = around[i]
		}
		if h.before != "" {
			found = append(found, insertion{d.file, offset(node.Pos()), string(at.ExpandString(nil, h.before+"; ", text, match))})
		}
		if h.after != "" {
			found = append(found, insertion{d.file, offset(node.End()), string(at.ExpandString(nil, "; "+h.after, text, match))})
		}
		return false
	})
	return found
}

// isList reports whether semicolons separate the parts of a node.
func isList(node ast.Node) bool {
	switch node.(type) {
	case *ast.BlockStmt, *ast.CaseClause, *ast.CommClause, *ast.FieldList:
		return true
	}
	return false
}

// with returns the changed files. Insertions at one offset keep their order.
func (p *parsedPackage) with(all []insertion) map[string]string {
	slices.SortStableFunc(all, func(a, b insertion) int { return a.offset - b.offset })
	files := map[string]string{}
	for _, i := range slices.Backward(all) {
		text := cmp.Or(files[i.file], p.texts[i.file])
		files[i.file] = text[:i.offset] + i.code + text[i.offset:]
	}
	return files
}
