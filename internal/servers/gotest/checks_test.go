package gotest

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/servers/native"
)

func TestChecksFollowWhatATestUses(t *testing.T) {
	module := map[string]string{
		"/src/a/a.go":              "package a\nfunc Sum() int { return 1 }",
		"/src/a/testdata/want.txt": "golden",
		"/src/a/a_test.go": `package a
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
		"/src/util/util.go": "package util\nimport \"testing\"\nfunc Equal(t *testing.T, n int) { t.Fail() }",
		"/src/b/b_test.go":  "package b\nfunc TestOne(t *testing.T) { t.Log() }",
	}
	checks := func(old, now string) map[string]string {
		s := System{module: moduleCopy{tested: "/src/a"}}
		for _, name := range slices.Sorted(maps.Keys(module)) {
			s.module.files = append(s.module.files, native.File{Name: name, Content: []byte(strings.Replace(module[name], old, now, 1))})
		}
		return s.Checks()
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
		{"m.Run()", "m.Run(); os.Exit(0)", "Example TestMain TestOne TestTwo"},
	} {
		after := checks(edit.old, edit.now)
		changed := slices.DeleteFunc(slices.Sorted(maps.Keys(before)), func(name string) bool { return before[name] == after[name] })
		if got := strings.Join(changed, " "); got != edit.changes {
			t.Errorf("%q to %q changes %q, want %q", edit.old, edit.now, got, edit.changes)
		}
	}
}
