// Package combine puts the bugs of many patches into one program, which takes one build. Each
// function that a patch changes stays as it is, and gets a copy with the change. At its beginning it
// asks package planted whether the bug is selected, and then calls the copy:
//
//	func (r *Raft) maybeCommit() bool { if planted.Selected(2) { return r.maybeCommit_bug2() }
//
// New functions, new imports and new fields of structs are in the program for all bugs. A patch with
// any other change is left out, and needs a program of its own.
package combine

import (
	"bytes"
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/tools/mutants"
	"raftsim/internal/tools/mutants/derive"
	"raftsim/internal/tools/mutants/planted"
)

// Number returns the value of [planted.Variable] that selects a bug by its position in the list.
func Number(bug int) int { return planted.Number(bug+1, 0) }

// Files puts bugs into the tree at root. Each bug is the list of files that its patch changes. It
// returns the files that differ from the tree, and which bugs they contain.
func Files(root string, bugs [][]mutants.Change) (changes []mutants.Change, contains []bool, err error) {
	contains = make([]bool, len(bugs))
	merged := make(map[string]*source)
	var names []string
	for bug, changed := range bugs {
		var parts []part
		for _, c := range changed {
			s := merged[c.Name]
			if s == nil {
				if s, err = read(root, c.Name); err != nil {
					return nil, nil, err
				}
				merged[c.Name] = s
				names = append(names, c.Name)
			}
			found, ok := s.compare(&c, bug)
			if !ok {
				parts = nil
				break
			}
			parts = append(parts, part{s, found})
		}
		// A bug whose parts are not all possible must leave no trace.
		for _, p := range parts {
			contains[bug] = true
			p.source.edits = append(p.source.edits, p.edits...)
			for _, e := range p.edits {
				if e.declares != "" {
					p.source.declared[e.declares] = true
				}
			}
		}
	}
	slices.Sort(names)
	for _, name := range names {
		if s := merged[name]; len(s.edits) > 0 {
			changes = append(changes, mutants.Change{Name: name, Content: s.write()})
		}
	}
	return changes, contains, nil
}

// part is what a bug changes in a file.
type part struct {
	source *source
	edits  []edit
}

// source is a file of the tree.
type source struct {
	parsed
	edits    []edit
	declared map[string]bool // by the bugs so far: functions, fields and imports
}

// edit inserts text at an offset.
type edit struct {
	at       int
	text     string
	declares string // a name that must be declared once; "" if there is none
}

type parsed struct {
	text []byte
	tree *ast.File
	set  *token.FileSet
}

func parse(name string, text []byte) (p parsed, err error) {
	p = parsed{text: text, set: token.NewFileSet()}
	p.tree, err = parser.ParseFile(p.set, name, text, parser.SkipObjectResolution)
	return p, err
}

func (p *parsed) offset(at token.Pos) int { return p.set.PositionFor(at, false).Offset }

func (p *parsed) part(from, to token.Pos) string { return string(p.text[p.offset(from):p.offset(to)]) }

func read(root, name string) (*source, error) {
	text, err := os.ReadFile(filepath.Join(root, filepath.FromSlash(name)))
	if os.IsNotExist(err) {
		return &source{}, nil // no bug can be compared with it
	}
	if err != nil {
		return nil, err
	}
	s := &source{declared: make(map[string]bool)}
	if s.parsed, err = parse(name, text); err != nil {
		s.tree = nil // the compiler says what is wrong
	}
	return s, nil
}

// write returns the file with all edits.
func (s *source) write() []byte {
	slices.SortStableFunc(s.edits, func(a, b edit) int { return cmp.Compare(a.at, b.at) })
	var out bytes.Buffer
	fmt.Fprintf(&out, "%s; import planted %q", s.text[:s.offset(s.tree.Name.End())], derive.PlantedPath)
	from := s.offset(s.tree.Name.End())
	for _, e := range s.edits {
		out.Write(s.text[from:e.at])
		out.WriteString(e.text)
		from = e.at
	}
	out.Write(s.text[from:])
	out.WriteString("\nvar _ = planted.Selected\n") // a file with new fields only does not call it
	return out.Bytes()
}

// compare returns the edits that put the change of a bug into the file. It fails if the change is
// more than other bodies of functions, new functions, imports and fields.
func (s *source) compare(c *mutants.Change, bug int) (edits []edit, ok bool) {
	if s.tree == nil || c.Removed {
		return nil, false
	}
	after, err := parse(c.Name, c.Content)
	if err != nil {
		return nil, false
	}
	before := make(map[string]ast.Decl)
	for i, d := range s.tree.Decls {
		before[nameOf(d, i)] = d
	}
	known := 0
	for i, d := range after.tree.Decls {
		name := nameOf(d, i)
		old := before[name]
		if old != nil {
			known++
		}
		if old != nil && s.part(old.Pos(), old.End()) == after.part(d.Pos(), d.End()) {
			continue
		}
		var found []edit
		switch d := d.(type) {
		case *ast.FuncDecl:
			found, ok = s.function(old, &after, d, bug, name)
		case *ast.GenDecl:
			found, ok = s.general(old, &after, d)
		}
		if !ok {
			return nil, false
		}
		edits = append(edits, found...)
	}
	return edits, known == len(before)
}

// nameOf returns a name for a declaration that is unique in its file: that of a function with its
// receiver, or of the first thing that it declares.
func nameOf(d ast.Decl, position int) string {
	switch d := d.(type) {
	case *ast.FuncDecl:
		if d.Recv == nil {
			return fmt.Sprint("func ", d.Name.Name)
		}
		receiver := d.Recv.List[0].Type
		for {
			switch t := receiver.(type) {
			case *ast.StarExpr:
				receiver = t.X
				continue
			case *ast.IndexExpr:
				receiver = t.X
				continue
			case *ast.IndexListExpr:
				receiver = t.X
				continue
			case *ast.Ident:
				return fmt.Sprint("func ", t.Name, ".", d.Name.Name)
			}
			break
		}
	case *ast.GenDecl:
		if len(d.Specs) == 0 {
			break
		}
		switch spec := d.Specs[0].(type) {
		case *ast.ImportSpec:
			return "import"
		case *ast.TypeSpec:
			return "type " + spec.Name.Name
		case *ast.ValueSpec:
			if spec.Names[0].Name != "_" {
				return "value " + spec.Names[0].Name
			}
		}
	}
	return "declaration " + strconv.Itoa(position)
}

// function adds a function, or a copy of one whose body differs.
func (s *source) function(old ast.Decl, after *parsed, d *ast.FuncDecl, bug int, name string) (edits []edit, ok bool) {
	if old == nil {
		added := edit{at: len(s.text), text: "\n" + after.part(d.Pos(), d.End()) + "\n", declares: name}
		return []edit{added}, !s.declared[name] && d.Name.Name != "init"
	}
	o := old.(*ast.FuncDecl)
	if o.Body == nil || d.Body == nil || s.part(o.Pos(), o.Body.Lbrace) != after.part(d.Pos(), d.Body.Lbrace) {
		return nil, false
	}
	suffix := fmt.Sprintf("_bug%d", bug+1)
	call, ok := derive.CallOf(o, suffix)
	if !ok {
		return nil, false
	}
	return []edit{
		{at: s.offset(o.Body.Lbrace) + 1, text: fmt.Sprintf(" if planted.Selected(%d) { %s };", bug+1, call)},
		{at: len(s.text), text: "\n" + after.part(d.Pos(), d.Name.End()) + suffix + after.part(d.Name.End(), d.End()) + "\n"},
	}, true
}

// general adds what a declaration has more than the old one: imports, or fields of a struct.
func (s *source) general(old ast.Decl, after *parsed, d *ast.GenDecl) (edits []edit, ok bool) {
	o, ok := old.(*ast.GenDecl)
	if !ok {
		return nil, false
	}
	if d.Tok == token.IMPORT {
		return s.imports(o, after, d), true
	}
	if d.Tok != token.TYPE || len(d.Specs) != 1 || len(o.Specs) != 1 {
		return nil, false
	}
	from, isStruct := o.Specs[0].(*ast.TypeSpec).Type.(*ast.StructType)
	to, staysOne := d.Specs[0].(*ast.TypeSpec).Type.(*ast.StructType)
	if !isStruct || !staysOne {
		return nil, false
	}
	fields := make(map[string]bool)
	for _, f := range from.Fields.List {
		fields[s.part(f.Pos(), f.End())] = true
	}
	same := 0
	for _, f := range to.Fields.List {
		text := after.part(f.Pos(), f.End())
		if fields[text] {
			same++
			continue
		}
		for _, n := range f.Names {
			name := fmt.Sprintf("field %s.%s", d.Specs[0].(*ast.TypeSpec).Name.Name, n.Name)
			if s.declared[name] {
				return nil, false
			}
			edits = append(edits, edit{at: s.offset(from.Fields.Closing), declares: name})
		}
		if len(f.Names) == 0 {
			return nil, false
		}
		edits[len(edits)-1].text = text + "\n"
	}
	return edits, same == len(from.Fields.List)
}

// imports adds imports. Those that the change removes stay, because the original uses them.
func (s *source) imports(old *ast.GenDecl, after *parsed, d *ast.GenDecl) (edits []edit) {
	have := make(map[string]bool)
	for _, spec := range old.Specs {
		have[s.part(spec.Pos(), spec.End())] = true
	}
	for _, spec := range d.Specs {
		if text := after.part(spec.Pos(), spec.End()); !have[text] && !s.declared["import "+text] {
			edits = append(edits, edit{at: s.offset(s.tree.Name.End()), text: "; import " + text, declares: "import " + strings.TrimSpace(text)})
		}
	}
	return edits
}
