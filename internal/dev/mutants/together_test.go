package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The tests that need many bugs build one program with all of them, because a build takes far longer than their runs. Each
// function that a bug changes begins with its changed body:
//
//	func (r *Raft) maybeCommit() bool { if chosen.Bug == "C01" { return func() bool { ... }() }; ... }

const chosenPackage = `package chosen

import "os"

var Bug = os.Getenv("RAFTSIM_BUG")
`

// together has the text that goes before the bodies of functions, by file and by the position of the function in it.
type together map[string]map[int]string

// add adds a bug, unless it changes more than the bodies of functions.
func (all together) add(t *testing.T, w *workshop, p *patch) (fits bool) {
	t.Helper()
	bug, err := w.apply(t.Context(), p.file)
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range bug {
		if original(t, name).outline() != parseSource(t, text).outline() {
			return false
		}
	}
	for name, text := range bug {
		before, after := original(t, name), parseSource(t, text)
		if all[name] == nil {
			all[name] = map[int]string{}
		}
		for i, f := range after.functions {
			if body := after.textOf(f.Body); body != before.textOf(before.functions[i].Body) {
				call := "func() " + body + "(); return"
				if f.Type.Results != nil {
					call = "return func() " + after.textOf(f.Type.Results) + " " + body + "()"
				}
				all[name][i] += fmt.Sprintf("if chosen.Bug == %q { %s };", p.name, call)
			}
		}
	}
	return true
}

// build returns the program runs with all bugs.
func (all together) build(t *testing.T, w *workshop) string {
	t.Helper()
	c := changes{"internal/chosen/chosen.go": []byte(chosenPackage)}
	for name, starts := range all {
		s := original(t, name)
		text := s.text[:s.afterPackage] + `; import "raftsim/internal/chosen"`
		from := s.afterPackage
		for i, f := range s.functions {
			inside := offset(f.Body.Lbrace) + 1
			text += s.text[from:inside] + starts[i]
			from = inside
		}
		c[name] = []byte(text + s.text[from:])
	}
	program, err := w.build(t.Context(), "together", runsProgram, c)
	if err != nil {
		t.Fatal(err)
	}
	return program
}

// runWith makes one run of that program with the bug of this name; "": without a bug.
func runWith(t *testing.T, program, bug string, args ...string) (last result, err error) {
	t.Setenv("RAFTSIM_BUG", bug)
	for r, err := range results(t.Context(), program, args...) {
		if err != nil {
			return result{}, err
		}
		last = r
	}
	return last, nil
}

// source is a file of Go.
type source struct {
	text         string
	afterPackage int // the offset after the name of the package
	functions    []*ast.FuncDecl
}

func original(t *testing.T, name string) source {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, name))
	if err != nil {
		t.Fatal(err)
	}
	return parseSource(t, text)
}

func parseSource(t *testing.T, text []byte) source {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), "", text, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	s := source{text: string(text), afterPackage: offset(file.Name.End())}
	for _, d := range file.Decls {
		if f, ok := d.(*ast.FuncDecl); ok {
			s.functions = append(s.functions, f)
		}
	}
	return s
}

// offset converts a position in the only file of a set.
func offset(at token.Pos) int { return int(at) - 1 }

func (s source) textOf(n ast.Node) string { return s.text[offset(n.Pos()):offset(n.End())] }

// outline returns the file without the bodies of its functions.
func (s source) outline() string {
	var outline strings.Builder
	from := 0
	for _, f := range s.functions {
		outline.WriteString(s.text[from:offset(f.Body.Pos())])
		from = offset(f.Body.End())
	}
	return outline.String() + s.text[from:]
}
