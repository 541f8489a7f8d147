package gotest

// A store must know whether a test has changed. The code of a test is its function, TestMain, each init, and all that these
// name in test code: the test files of the package, the other files that import package testing, and the packages and
// declarations that only tests use, also in other modules. A string in that code names each file of data that has a part
// of that string in its path. Names are not resolved, so the code of a test may have too much.

import (
	"bytes"
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"hash/fnv"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/engine/native"
)

// declaration is all that test code declares under one name. Methods belong to their type, too.
type declaration struct {
	hash uint64   // of its tokens; a sum, so that their order in files does not count
	uses []string // names
}

type declarations map[string]declaration

const (
	quotes = "\"`"
	embed  = "//go:embed "
)

var (
	testName      = regexp.MustCompile(`^(Test|Example|Fuzz)`)
	exampleOutput = regexp.MustCompile(`(?i)^(//|/\*)\s*(unordered )?output:`)
)

// Checks returns a store.Checks. Comments and layout do not count. With an error, the hashes may lack the helpers in
// other modules.
func (s *System) Checks() (map[string]string, error) {
	if s.Bundled != nil {
		return maps.Clone(s.Bundled.checks), nil
	}
	others, err := s.otherPackages()
	return s.checksWith(others), err
}

func (s *System) checksWith(others otherPackages) map[string]string {
	const testdata = "the folder testdata"
	code, tested, data := declarations{}, declarations{}, fnv.New64a()
	var tests []string
	helpers := s.helperFolders(others)
	for _, f := range slices.Concat(s.module.files, others.testCode(helpers)) {
		switch isTest := strings.HasSuffix(f.Name, "_test.go"); {
		case strings.Contains(f.Name, "/testdata/simrun/") && path.Ext(f.Name) == ".seed": // a kept failure, which comes with its fix
		case strings.HasPrefix(f.Name, s.module.tested+"/testdata/"):
			fmt.Fprintln(data, f.Name, len(f.Content))
			data.Write(f.Content)
		case isTest && path.Dir(f.Name) == s.module.tested:
			tests = append(tests, code.addFile(f.Content)...)
		case path.Ext(f.Name) != ".go":
			code.addData(f)
		case !isTest && (helpers[path.Dir(f.Name)] || slices.Contains(importsOf(f.Content), "testing")):
			code.addFile(f.Content)
		case path.Dir(f.Name) == s.module.tested:
			tested.addFile(f.Content)
		}
	}
	for name, d := range tested.onlyForTests() {
		code[name] = declaration{hash: code[name].hash + d.hash, uses: append(code[name].uses, d.uses...)}
	}
	checks := map[string]string{testdata: fmt.Sprintf("%08x", uint32(data.Sum64()))}
	for _, test := range tests {
		checks[test] = code.hashOf(test, "TestMain", "init", "_")
	}
	return checks
}

// onlyForTests returns the declarations of a package that no program can use. If that would be all, it is the code under test.
func (all declarations) onlyForTests() declarations {
	used := slices.DeleteFunc(slices.Collect(maps.Keys(all)), func(name string) bool {
		return !token.IsExported(name) && name != "main" && name != "init"
	})
	if len(used) == 0 {
		return nil
	}
	reached, rest := reach(func(name string) []string { return all[name].uses }, used...), maps.Clone(all)
	maps.DeleteFunc(rest, func(name string, _ declaration) bool { return reached[name] })
	return rest
}

// addData declares a file under each part of its path, and under the pattern of its extension. A slash keeps these names apart
// from those of Go.
func (all declarations) addData(f native.File) {
	if strings.HasSuffix(f.Name, "/") || path.Ext(f.Name) == ".md" {
		return
	}
	hash := fnv.New64a()
	fmt.Fprintln(hash, f.Name)
	hash.Write(f.Content)
	for _, part := range append(strings.Split(strings.TrimPrefix(f.Name, "/src/"), "/"), "*"+path.Ext(f.Name)) {
		all["/"+part] = declaration{hash: all["/"+part].hash + hash.Sum64()}
	}
}

// addFile returns the tests of a file.
func (all declarations) addFile(source []byte) (tests []string) {
	file, err := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution|parser.ParseComments)
	if err != nil { // so the build leaves it out
		return nil
	}
	text := func(n ast.Node) []byte { return source[n.Pos()-file.FileStart : n.End()-file.FileStart] }
	for _, d := range file.Decls {
		switch d := d.(type) {
		case *ast.FuncDecl:
			name := d.Name.Name
			if d.Recv != nil && len(d.Recv.List) > 0 {
				all.add(name, text(d)) // a test need not name the type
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
						if doc := cmp.Or(spec.Doc, d.Doc); doc != nil && bytes.Contains(text(doc), []byte(embed)) {
							all.add(name.Name, text(doc))
						}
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
		if kind == token.STRING || kind == token.COMMENT && strings.HasPrefix(text, embed) {
			for part := range strings.FieldsFuncSeq(text, func(r rune) bool { return strings.ContainsRune(quotes+"/ ", r) }) {
				d.uses = append(d.uses, "/"+part)
			}
		}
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
	var sum uint64
	for name := range reach(func(name string) []string { return all[name].uses }, names...) {
		sum += all[name].hash
	}
	return fmt.Sprintf("%08x", uint32(sum>>32^sum))
}

// reach returns some names, and all that follow from them.
func reach(next func(string) []string, names ...string) map[string]bool {
	reached := map[string]bool{}
	for i := 0; i < len(names); i++ {
		if !reached[names[i]] {
			reached[names[i]] = true
			names = append(names, next(names[i])...)
		}
	}
	return reached
}
