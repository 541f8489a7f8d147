package gotest

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/engine/native"
)

// sourceLine has the import path of its package before the name of its file.
type sourceLine struct {
	file string
	line int
}

func (o *observer) wordsOfVisit(v *visit) string {
	text := goroutineOf(v.Passage, v.process) + " " + o.verbOf(v) + " in " + wordsOfPlace(v.Place)
	var ready []string
	for i, c := range v.cases {
		if c.ready && i != v.chosen {
			ready = append(ready, o.nameOfCase(v, i))
		}
	}
	if ready != nil {
		text += ", and not the ready " + strings.Join(ready, " or ")
	}
	return text
}

func (o *observer) verbOf(v *visit) string {
	switch operation := v.Place.Operation; {
	case operation == native.Atomic && v.callers.Commutes:
		return "reads an atomic variable"
	case v.callers.Compares:
		return "tries to swap an atomic variable"
	case operation == native.Atomic:
		return "writes an atomic variable"
	case operation == native.Locks && v.callers.Commutes:
		return "takes a read lock"
	case v.Place.Library == "context":
		return v.Place.Operation.Verb() + " of a context"
	case v.chosen == choseDefault:
		return "takes the default of a select"
	case operation == native.Selects && v.chosen != stillWaits:
		return "takes the " + o.nameOfCase(v, v.chosen) + " of a select"
	}
	return v.Place.Operation.Verb()
}

func (o *observer) nameOfCase(v *visit, position int) string {
	at := sourceLine{file: v.callers.File, line: v.callers.Line}
	if _, isKnown := o.selects[at]; !isKnown {
		o.selects[at] = o.world.system.module.casesAt(at)
	}
	switch names := o.selects[at]; {
	case len(names) == len(v.cases):
		return "case `" + names[position] + "`"
	case v.cases[position].sends:
		return fmt.Sprint("sending case ", position+1)
	}
	return fmt.Sprint("receiving case ", len(v.cases)-position)
}

// fileOf returns the file of a frame, or nil outside the module.
func (m *moduleCopy) fileOf(file string) []byte {
	relative, _ := filepath.Rel(m.name, file) // after an error, no file has the name
	name := path.Join(m.tested, relative)
	if at := slices.IndexFunc(m.files, func(f native.File) bool { return f.Name == name }); at >= 0 {
		return m.files[at].Content
	}
	return nil
}

// casesAt returns the source of the cases of a select, by native.SelectStep.Position. It returns nil outside the module.
func (m *moduleCopy) casesAt(at sourceLine) (cases []string) {
	source, lines := m.fileOf(at.file), token.NewFileSet()
	file, err := parser.ParseFile(lines, "", string(source), parser.SkipObjectResolution)
	if err != nil {
		return nil
	}
	for node := range ast.Preorder(file) {
		if s, ok := node.(*ast.SelectStmt); ok && lines.Position(s.Pos()).Line == at.line {
			cases = append(cases, casesOf(s, source, file.FileStart)...)
		}
	}
	return cases
}

func casesOf(s *ast.SelectStmt, source []byte, start token.Pos) []string {
	const longest = 50
	text := func(n ast.Node) string {
		return shortened(strings.Join(strings.Fields(string(source[n.Pos()-start:n.End()-start])), " "), longest)
	}
	var sends, receives []string
	for _, clause := range s.Body.List {
		switch c := clause.(*ast.CommClause).Comm.(type) {
		case *ast.SendStmt:
			sends = append(sends, text(c))
		case *ast.AssignStmt:
			receives = append(receives, text(c.Rhs[0]))
		case *ast.ExprStmt:
			receives = append(receives, text(c))
		}
	}
	slices.Reverse(receives)
	return append(sends, receives...)
}
