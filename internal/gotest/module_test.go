package gotest

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"raftsim/internal/engine/native"
)

func writeFiles(t *testing.T, folder string, files map[string]string) {
	for name, text := range files {
		check(t, os.MkdirAll(filepath.Dir(filepath.Join(folder, name)), 0o700))
		check(t, os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600))
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func copyOf(t *testing.T, root, pkg string, shared *Module) *moduleCopy {
	m, err := copyModule(Package{Path: filepath.Join(root, pkg), Root: root}, shared)
	check(t, err)
	return &m
}

func (m *moduleCopy) content(name string) []byte {
	if at := slices.IndexFunc(m.files, func(f native.File) bool { return f.Name == name }); at >= 0 {
		return m.files[at].Content
	}
	return nil
}

func TestLinkedFoldersAreCopied(t *testing.T) {
	root, outside := t.TempDir(), t.TempDir()
	writeFiles(t, root, map[string]string{"a/a_test.go": "package a", "cases/one": "1"})
	writeFiles(t, outside, map[string]string{"two": "2"})
	for link, target := range map[string]string{"a/testdata": "../cases", "cases/far": outside, "cases/up": "..", "cases/gone": "missing", "again": "a"} {
		if err := os.Symlink(target, filepath.Join(root, link)); err != nil {
			t.Skip("this machine makes no links:", err)
		}
	}
	m := copyOf(t, root, "a", new(Module))
	for name, want := range map[string]string{"/src/a/testdata/one": "1", "/src/a/testdata/far/two": "2", "/src/cases/far/two": "2", "/src/again/testdata/one": "1"} {
		if got := string(m.content(name)); got != want {
			t.Errorf("%s has %q, want %q", name, got, want)
		}
	}
	if !slices.Contains(m.lostLinks, filepath.Join(root, "cases", "up")) {
		t.Errorf("the links without a copy are %q", m.lostLinks)
	}
}

func TestPackagesShareTheirModule(t *testing.T) {
	root, shared := t.TempDir(), new(Module)
	writeFiles(t, root, map[string]string{"a/a_test.go": "package a", "b/b_test.go": "package b", "fixture": "large"})
	if &copyOf(t, root, "a", shared).content("/src/fixture")[0] != &copyOf(t, root, "b", shared).content("/src/fixture")[0] {
		t.Error("each package has its own copy")
	}
}

func TestHashOfModule(t *testing.T) {
	root := t.TempDir()
	writeFiles(t, root, map[string]string{"testdata/one": "good", "store/night": "1", "known.toml": ""})
	hash := func() uint64 {
		shared := new(Module)
		for _, name := range []string{"store", "known.toml"} {
			info, err := os.Stat(filepath.Join(root, name))
			check(t, err)
			shared.Own = append(shared.Own, info)
		}
		return copyOf(t, root, ".", shared).hash
	}
	for name, counts := range map[string]bool{"testdata/one": true, "testdata/two": true, "store/night": false, "known.toml": false, "simrun-out/a.seed": false} {
		before := hash()
		writeFiles(t, root, map[string]string{name: "changed"})
		if got := hash() != before; got != counts {
			t.Errorf("%s changes the hash: %v", name, got)
		}
	}
}
