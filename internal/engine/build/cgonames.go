package build

// This file finds the names that a package loses without cgo. It reads only the syntax, so it misses methods and fields.

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
)

// goSource is a package in a build without cgo.
type goSource struct {
	dir            string
	files, imports []string
}

// parse leaves out a file with errors, which the compiler reports better.
func (s goSource) parse(files []string) (all []*ast.File) {
	for _, name := range files {
		if f, err := parser.ParseFile(token.NewFileSet(), filepath.Join(s.dir, name), nil, parser.ParseComments); err == nil {
			all = append(all, f)
		}
	}
	return all
}

var namesCgo = regexp.MustCompile(`^//go:build .*\bcgo\b`)

func (s goSource) allNameCgo(files []string) bool {
	isConstraint := func(c *ast.Comment) bool { return namesCgo.MatchString(c.Text) }
	hasOne := func(group *ast.CommentGroup) bool { return slices.ContainsFunc(group.List, isConstraint) }
	return !slices.ContainsFunc(s.parse(files), func(f *ast.File) bool { return !slices.ContainsFunc(f.Comments, hasOne) })
}

// declared returns the names that some files of a package declare at their top level.
func (s goSource) declared(files []string) map[string]bool {
	names := map[string]bool{}
	for _, f := range s.parse(files) {
		for name := range f.Scope.Objects {
			names[name] = true
		}
	}
	return names
}

// firstMissing returns a name that only the files withCgo declare, and a package that uses it. It returns "" if none does.
func (p withC) firstMissing(withCgo []string, sources map[string]goSource) (name, user string) {
	own := sources[p.path]
	lost, kept := own.declared(withCgo), own.declared(own.files)
	maps.DeleteFunc(lost, func(name string, _ bool) bool { return kept[name] })
	for _, path := range slices.Sorted(maps.Keys(sources)) {
		s := sources[path]
		if !slices.Contains(s.imports, p.path) {
			continue
		}
		for _, f := range s.parse(s.files) {
			if name := p.firstUsed(f, lost); name != "" {
				return name, path
			}
		}
	}
	return "", ""
}

// firstUsed returns the first of some names that a file takes from the package, or "".
func (p withC) firstUsed(f *ast.File, names map[string]bool) string {
	at := slices.IndexFunc(f.Imports, func(i *ast.ImportSpec) bool { return i.Path.Value == strconv.Quote(p.path) })
	if at < 0 {
		return ""
	}
	local := p.name
	if alias := f.Imports[at].Name; alias != nil {
		local = alias.Name
	}
	for node := range ast.Preorder(f) {
		selector, _ := node.(*ast.SelectorExpr)
		if selector == nil || !names[selector.Sel.Name] {
			continue
		}
		// The parser links a variable of the file to its declaration, and leaves the name of a package unresolved.
		if x, _ := selector.X.(*ast.Ident); x != nil && x.Name == local && slices.Contains(f.Unresolved, x) {
			return selector.Sel.Name
		}
	}
	return ""
}
