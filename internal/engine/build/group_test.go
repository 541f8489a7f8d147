//go:build linux && (amd64 || arm64)

package build

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/engine/overlay"
)

// newGrouped returns the tests of two packages. Those of a import b, which imports a. No package imports extra.
func newGrouped(t *testing.T) (s *stamped, a, b Source) {
	s = newStamped(t)
	s.shell(`mkdir a b extra
		echo 'package a; import "sync/atomic"; var n int32; func init() { atomic.AddInt32(&n, 1) }' >a/a.go
		echo 'package a' >a/a_test.go
		echo 'package a_test; import (_ "example.test/b"; _ "example.test/lib")' >a/x_test.go
		echo 'package b; import _ "example.test/a"' >b/b.go
		echo 'package b' >b/b_test.go
		echo 'package extra' >extra/extra.go`)
	a = Source{Dir: filepath.Join(s.source.Dir, "a"), Package: ".", Test: true, Group: &Group{Packages: []string{"example.test/a", "example.test/b"}}}
	b = a
	b.Dir = filepath.Join(s.source.Dir, "b")
	return s, a, b
}

func selected(t *testing.T, s Source) *builder {
	b := newBuilder(t.Context(), s, s.Dir)
	b.settings = b.readSettings()
	check(t, b.selectInputs())
	return b
}

func TestGroupListsForAllPackages(t *testing.T) {
	s, a, b := newGrouped(t)
	mustBuild(t, a)
	check(t, os.Remove(s.calls))
	mustBuild(t, b)
	_, err := Dependencies(t.Context(), b)
	check(t, err)
	calls, err := os.ReadFile(s.calls)
	check(t, err)
	if others := strings.ReplaceAll(string(calls), "env -json\n", ""); strings.Count(others, "\n") != 1 {
		t.Errorf("want only go test -c, got:\n%s", others)
	}
	s.source = b
	s.source.Group = nil
	if s.builds() {
		t.Error("the build in a group has left no stamp")
	}
}

func TestGroupGivesEachPackageItsOwnListing(t *testing.T) {
	_, a, b := newGrouped(t)
	for _, source := range []Source{a, b} {
		grouped := selected(t, source)
		source.Group = nil
		alone := selected(t, source)
		if got, want := grouped.listed.dependencies(), alone.listed.dependencies(); !reflect.DeepEqual(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
		got, err := grouped.listWatched()
		check(t, err)
		if want, _ := alone.listWatched(); !reflect.DeepEqual(got, want) {
			t.Errorf("the stamp watches %v, want %v", got, want)
		}
	}
}

func TestGroupGivesNoStaleListing(t *testing.T) {
	s, a, b := newGrouped(t)
	s.shell(`printf '//go:build extra\npackage b; import _ "example.test/extra"' >b/tagged.go`)
	hasExtra := func(s Source) bool { return selected(t, s).listed.folders()["example.test/extra"] != "" }
	tagged := b
	tagged.Tags = []string{"extra"}
	if hasExtra(a) || !hasExtra(tagged) {
		t.Error("the listing ignores the tags")
	}
	s.shell(`echo 'import _ "example.test/extra"' >>b/b_test.go`)
	if !hasExtra(b) {
		t.Error("the listing lacks a new import")
	}
}

func TestGroupKeepsAnErrorToItsPackage(t *testing.T) {
	s, a, b := newGrouped(t)
	s.shell(`echo 'import _ "example.test/a/missing"' >>b/b_test.go`)
	t.Setenv("GOPROXY", "off")
	mustBuild(t, a)
	if _, err := Program(t.Context(), b); err == nil || !strings.Contains(err.Error(), "a/missing") {
		t.Errorf("got %v for a missing package", err)
	}
}

func TestFewerCompilerFlagsGiveTheSameProgram(t *testing.T) {
	_, a, _ := newGrouped(t)
	b := selected(t, a)
	b.goVersion = "go1.27"
	long, err := b.buildTests()
	check(t, err)
	if mustBuild(t, a).Hash != long.Hash {
		t.Error("the programs differ")
	}
	b.goVersion = "go1.26"
	if flags := b.compilerFlags(overlay.Options{}); len(flags) != 3 {
		t.Errorf("got %q, want three flags", flags)
	}
	b.packages.lookalikes = []string{"database/kv"}
	if flags := b.compilerFlags(overlay.Options{}); !slices.Contains(flags, "-gcflags=database/...=") {
		t.Errorf("a lookalike loses its flag: %q", flags)
	}
}
