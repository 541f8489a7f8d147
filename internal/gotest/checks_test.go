package gotest

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/engine/native"
)

func TestChecksFollowWhatATestUses(t *testing.T) {
	module := map[string]string{
		"/src/a/a.go":                   "package a\nimport \"m/lib\"\nfunc Sum() int { return one() }\nfunc one() int { return 1 }\nfunc sane() bool { return sorted }",
		"/src/a/testdata/want.txt":      "golden",
		"/src/a/testdata/simrun/a.seed": "kept",
		"/src/a/a_test.go": `package a
import ("m/judge"; "m/lib"; "m/server")
//go:embed limits.txt
var limits string
func (s *Server) check() { _ = 44 }
func TestThree(t *testing.T) { New().check(); judge.Valid(lib.Get(), server.Run(), sane(), one(), limits, read("../fixtures"), glob("*.csv")) }
const limit, other = 5, 6
const (
	first = iota
	second
)
type fake[T any] struct{}
func (f *fake[T]) Send() { _ = limit }
func TestMain(m *testing.M) { m.Run() }
func TestOne(t *testing.T) { use(fake[int]{}, Sum()) }
func TestTwo(t *testing.T) { util.Equal(t, second) }
func Example() {
	print(3) // three
	// Output:
	// 3
}`,
		"/src/util/util.go":         "package util\nimport \"testing\"\nfunc Equal(t *testing.T, n int) { t.Fail() }",
		"/src/judge/judge.go":       "package judge\nimport \"m/judge/model\"\nfunc Valid() bool { return model.Step() && strict }",
		"/src/judge/model/model.go": "package model\nfunc Step() bool { return exact }",
		"/src/lib/lib.go":           "package lib\nfunc Get() int { return 7 }",
		"/src/server/server.go":     "package server\nfunc Run() int { return 8 }",
		"/src/cmd/main.go":          "package main\nimport \"m/server\"",
		"/src/a/limits.txt":         "embedded",
		"/src/fixtures/deep/x.json": "sample",
		"/src/fixtures/README.md":   "prose",
		"/src/a/rows.csv":           "row",
		"/src/Makefile":             "recipe",
		"/src/b/b_test.go":          "package b\nfunc TestOne(t *testing.T) { t.Log() }",
	}
	checks := func(old, now string) map[string]string {
		s := System{Package: Package{Name: "m/a"}, module: moduleCopy{tested: "/src/a"}}
		for _, name := range slices.Sorted(maps.Keys(module)) {
			s.module.files = append(s.module.files, native.File{Name: name, Content: []byte(strings.Replace(module[name], old, now, 1))})
		}
		return s.checksWith(nil)
	}
	before := checks("", "")
	for _, edit := range []struct{ old, now, changes string }{
		{"return 1", "return 2", ""},
		{"{ use(", "{\n\n// why\nuse( /* this */\n", ""},
		{"// three", "// drei", ""},
		{"t.Log()", "", ""},
		{"func TestTwo", "func TestNew(t *testing.T) {}\nfunc TestTwo", ""},
		{", Sum())", ")", "TestOne"},
		{"= 5", "= 50", "TestOne"},
		{"= iota", "= iota + 1", "TestTwo"},
		{"t.Fail()", "", "TestTwo"},
		{"// 3", "// 4", "Example"},
		{"golden", "silver", "the folder testdata"},
		{"kept", "other", ""},
		{"strict", "true", "TestThree"},
		{"= 44", "= 4", "TestThree"},
		{"sorted", "true", "TestThree"},
		{"exact", "true", "TestThree"},
		{"return 7", "return 0", ""},
		{"return 8", "return 0", ""},
		{"embedded", "other", "TestThree"},
		{"sample", "other", "TestThree"},
		{"row", "other", "TestThree"},
		{"prose", "other", ""},
		{"recipe", "other", ""},
		{"m.Run()", "m.Run(); os.Exit(0)", "Example TestMain TestOne TestThree TestTwo"},
	} {
		after := checks(edit.old, edit.now)
		changed := slices.DeleteFunc(slices.Sorted(maps.Keys(before)), func(name string) bool { return before[name] == after[name] })
		if got := strings.Join(changed, " "); got != edit.changes {
			t.Errorf("%q to %q changes %q, want %q", edit.old, edit.now, got, edit.changes)
		}
	}
}
