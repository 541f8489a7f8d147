package gotest

// A store must know whether a test has changed. The code of a test is its function, TestMain, each init, and all that these
// name in test code: the test files of the package, and the other files of the module that import package testing. Names are
// not resolved, so the code of a test may have too much.

import (
	"bytes"
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"hash/fnv"
	"path"
	"regexp"
	"slices"
	"strings"
)

// declaration is all that test code declares under one name. Methods belong to their type.
type declaration struct {
	hash uint64   // of its tokens; a sum, so that their order in files does not count
	uses []string // names
}

type declarations map[string]declaration

var (
	testName      = regexp.MustCompile(`^(Test|Example|Fuzz)`)
	exampleOutput = regexp.MustCompile(`(?i)^(//|/\*)\s*(unordered )?output:`)
)

// Checks returns a store.Checks. Comments and layout do not count.
func (s *System) Checks() map[string]string {
	const testdata = "the folder testdata"
	code, data := declarations{}, fnv.New64a()
	var tests []string
	for _, f := range s.module.files {
		switch isTest := strings.HasSuffix(f.Name, "_test.go"); {
		case strings.HasPrefix(f.Name, s.module.tested+"/testdata/"):
			fmt.Fprintln(data, f.Name, len(f.Content))
			data.Write(f.Content)
		case isTest && path.Dir(f.Name) == s.module.tested:
			tests = append(tests, code.addFile(f.Content)...)
		case !isTest && path.Ext(f.Name) == ".go" && importsTesting(f.Content):
			code.addFile(f.Content)
		}
	}
	checks := map[string]string{testdata: fmt.Sprintf("%08x", uint32(data.Sum64()))}
	for _, test := range tests {
		checks[test] = code.hashOf(test, "TestMain", "init", "_")
	}
	return checks
}

func importsTesting(source []byte) bool {
	const quoted = `"testing"`
	if !bytes.Contains(source, []byte(quoted)) {
		return false
	}
	file, _ := parser.ParseFile(token.NewFileSet(), "", source, parser.ImportsOnly) // see addFile
	return slices.ContainsFunc(file.Imports, func(i *ast.ImportSpec) bool { return i.Path.Value == quoted })
}

// addFile returns the tests of a file.
func (all declarations) addFile(source []byte) (tests []string) {
	file, err := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution)
	if err != nil { // so it is no part of the build
		return nil
	}
	text := func(n ast.Node) []byte { return source[n.Pos()-file.FileStart : n.End()-file.FileStart] }
	for _, d := range file.Decls {
		switch d := d.(type) {
		case *ast.FuncDecl:
			name := d.Name.Name
			if d.Recv != nil && len(d.Recv.List) > 0 {
				name = string(anyWord.Find(text(d.Recv.List[0].Type)))
			} else if testName.MatchString(name) {
				tests = append(tests, name)
			}
			all.add(name, text(d))
		case *ast.GenDecl:
			for _, spec := range d.Specs {
				switch spec := spec.(type) {
				case *ast.TypeSpec:
					all.add(spec.Name.Name, text(spec))
				case *ast.ValueSpec:
					var whole ast.Node = spec
					if d.Tok == token.CONST && spec.Values == nil { // the lines before it give its value
						whole = d
					}
					for _, name := range spec.Names {
						all.add(name.Name, text(whole))
					}
				}
			}
		}
	}
	return tests
}

func (all declarations) add(name string, source []byte) {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, scanner.ScanComments)
	d, hash, isOutput := all[name], fnv.New64a(), false
	for _, kind, text := s.Scan(); kind != token.EOF; _, kind, text = s.Scan() {
		isOutput = isOutput || kind == token.COMMENT && strings.HasPrefix(name, "Example") && exampleOutput.MatchString(text)
		if kind == token.SEMICOLON || kind == token.COMMA || kind == token.COMMENT && !isOutput {
			continue
		}
		fmt.Fprintln(hash, cmp.Or(text, kind.String()))
		if kind == token.IDENT && text != "_" {
			d.uses = append(d.uses, text)
		}
	}
	d.hash += hash.Sum64()
	all[name] = d
}

// hashOf returns a hash of some declarations, and of all that they use.
func (all declarations) hashOf(names ...string) string {
	reached, sum := map[string]bool{}, uint64(0)
	for len(names) > 0 {
		name := names[len(names)-1]
		names = names[:len(names)-1]
		if d, declared := all[name]; declared && !reached[name] {
			reached[name], names = true, append(names, d.uses...)
			sum += d.hash
		}
	}
	return fmt.Sprintf("%08x", uint32(sum>>32^sum))
}
