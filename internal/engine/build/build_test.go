//go:build linux && (amd64 || arm64)

package build

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/native"
	"raftsim/internal/engine/program"
)

var hello = map[string]string{
	"go.mod":       "module example.test/hello\n\ngo 1.26\n",
	"main.go":      "package main\n\nfunc main() { println(\"hello\") }\n",
	"lib/lib.go":   "package lib\n",
	"wrong/a.go":   "package main\n\nfunc main() { missing() }\n",
	"withc/c.go":   "package withc\n\nimport \"C\"\n",
	"usesc/use.go": "package main\n\nimport _ \"example.test/hello/withc\"\n\nfunc main() {}\n",
}

func folderWith(t *testing.T, files map[string]string) string {
	testlevel.Costly(t, "builds programs")
	dir := t.TempDir()
	for name, text := range files {
		name = filepath.Join(dir, name)
		check(t, os.MkdirAll(filepath.Dir(name), 0o755))
		check(t, os.WriteFile(name, []byte(text), 0o755))
	}
	return dir
}

func mustBuild(t *testing.T, s Source) *program.Executable {
	t.Helper()
	b, err := Program(t.Context(), s)
	check(t, err)
	return b
}

// outputOf runs a program, which must exit with 0.
func outputOf(t *testing.T, e *program.Executable) string {
	t.Helper()
	binary, err := native.Open(e)
	check(t, err)
	var output strings.Builder
	exit, _, err := native.Alone{Seed: 1, Args: []string{"guest"}, Limit: time.Minute, Output: &output}.Run(binary)
	check(t, err)
	if exit != (native.Exit{}) {
		t.Fatalf("the program ended with %+v: %s", exit, &output)
	}
	return output.String()
}

func goEnv(t *testing.T, name string) string {
	out, err := exec.Command("go", "env", name).Output()
	check(t, err)
	return strings.TrimSpace(string(out))
}

// ownCache keeps the test's programs out of the user's cache. Compiled packages stay shared.
func ownCache(t *testing.T) {
	t.Setenv("GOCACHE", goEnv(t, "GOCACHE"))
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
}

func TestBinaryDependsOnNoFolder(t *testing.T) {
	ownCache(t)
	dir := folderWith(t, hello)
	first := mustBuild(t, Source{Dir: dir})
	if again := mustBuild(t, Source{Dir: dir}); !reflect.DeepEqual(again, first) {
		t.Errorf("got %v and then %v", first, again)
	}

	// The go command keeps a toolchain that it has downloaded below GOMODCACHE.
	ownCache(t)
	modules := t.TempDir()
	check(t, os.Symlink(goEnv(t, "GOROOT"), filepath.Join(modules, "toolchain")))
	t.Setenv("PATH", filepath.Join(modules, "toolchain", "bin")+":"+os.Getenv("PATH"))
	t.Setenv("GOTOOLCHAIN", "local")
	t.Setenv("GOMODCACHE", modules)
	t.Setenv("GOROOT", filepath.Join(modules, "toolchain"))
	if other := mustBuild(t, Source{Dir: folderWith(t, hello)}); other.Hash != first.Hash {
		t.Errorf("got %v and, in other folders, %v", first, other)
	}
}

// A CI job may restore its cache in another folder.
func TestMovedCache(t *testing.T) {
	ownCache(t)
	source := Source{Dir: folderWith(t, hello)}
	first := mustBuild(t, source)
	moved := filepath.Join(t.TempDir(), "cache")
	check(t, os.Rename(os.Getenv("XDG_CACHE_HOME"), moved))
	t.Setenv("XDG_CACHE_HOME", moved)
	if again := mustBuild(t, source); again.Hash != first.Hash || outputOf(t, again) != "hello\n" {
		t.Errorf("got %v and, after the move, %v", first, again)
	}
}

func TestPackageAtAVersion(t *testing.T) {
	ownCache(t)
	serveModules(t, map[string]map[string]string{"example.test/hello@v1.0.0": {"go.mod": hello["go.mod"], "main.go": hello["main.go"]}})
	b := mustBuild(t, Source{Dir: t.TempDir(), Package: "example.test/hello", Version: "v1.0.0"})
	if got := outputOf(t, b); got != "hello\n" {
		t.Errorf("got %q", got)
	}
	if _, err := Program(t.Context(), Source{Package: "example.test/hello", Version: "v1.2.3"}); err == nil || !strings.Contains(err.Error(), "hello@v1.2.3 cannot be fetched") {
		t.Errorf("got %v", err)
	}
}

func TestBadSources(t *testing.T) {
	ownCache(t)
	dir := folderWith(t, hello)
	for want, s := range map[string]Source{
		"does not exist":     {Dir: filepath.Join(dir, "missing")},
		"is not a program":   {Dir: dir, Package: "./lib"},
		"is not a package":   {Dir: dir, Package: "-a"},
		"undefined: missing": {Dir: dir, Package: "./wrong"},
	} {
		if _, err := Program(t.Context(), s); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	_, err := Program(t.Context(), Source{Dir: dir, Package: "./usesc"})
	wantUnsupported(t, err, Cgo, "example.test/hello/withc")

	t.Setenv("PATH", folderWith(t, map[string]string{"go": "#!/bin/sh\necho '{\"GOVERSION\": \"go1.25.1\"}'\n"}))
	_, err = Program(t.Context(), Source{Dir: dir})
	wantUnsupported(t, err, GoVersion, "go1.25.1")
}

func TestFilesForCgo(t *testing.T) {
	ownCache(t)
	const importsC, main = "\n\nimport \"C\"\n\nfunc init() {}\n", "\n\nfunc main() {}\n"
	dir := folderWith(t, map[string]string{
		"go.mod":         "module own\n\ngo 1.26\n\nrequire library v0.0.0\n\nreplace library => ./library\n",
		"library/go.mod": "module library\n",
		"library/a.go":   "package library\n\ntype T struct{}\n",
		"library/b.go":   "//go:build !cgo\n\npackage library\n\nfunc Both() {}\n",
		"method/main.go": "package main\n\nimport \"library\"\n\nvar _ = library.T.Method" + main,
		"hides.go":       "package main\n\nimport \"library\"\n\nvar _ = library.Both\n\nfunc _(library struct{ OnlyWithC int }) { _ = library.OnlyWithC }\n",
		"library/c.go":   "package library" + importsC + "\nfunc OnlyWithC() {}\n\nfunc Both() {}\n\nfunc (T) Method() {}\n",
		"both/c.go":      "package both" + importsC,
		"both/pure.go":   "//go:build !cgo\n\npackage both\n",
		"tagged/a.go":    "package tagged\n",
		"tagged/c.go":    "//go:build cgo && fast\n\npackage tagged\n",
		"tagged/mem.go":  "//go:build linux && cgo\n\npackage tagged" + importsC,
		"main.go":        "package main\n\nimport (_ \"library\"; _ \"own/both\"; _ \"own/tagged\")" + main,
		"needs/main.go":  "package main\n\nimport _ \"own/inner\"" + main,
		"inner/a.go":     "package inner\n\nimport \"library\"\n\nvar _ = library.OnlyWithC\n",
		"c_windows.go":   "package main" + importsC,
		"drops/main.go":  "package main\n\nimport _ \"own/both\"" + main,
		"drops/c.go":     "package main" + importsC,
	})
	mustBuild(t, Source{Dir: dir})
	_, err := Program(t.Context(), Source{Dir: dir, Package: "./drops"})
	wantUnsupported(t, err, CgoFile, "own/drops/c.go")
	mustBuild(t, Source{Dir: dir, Tags: []string{"fast"}}) // its file has no C
	_, err = Program(t.Context(), Source{Dir: dir, Package: "./needs"})
	wantUnsupported(t, err, Cgo, "library")
	if want := "own/needs > own/inner > library, and only files with C declare library.OnlyWithC"; !strings.HasSuffix(err.Error(), want) {
		t.Errorf("got %v, want %q before any build", err, want)
	}
	_, err = Program(t.Context(), Source{Dir: dir, Package: "./method"})
	wantUnsupported(t, err, Cgo, "library")
	if want := "own/method > library\nThe build without cgo says"; !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

func TestWorkspaceWithoutTheModule(t *testing.T) {
	t.Setenv("GOWORK", "")
	const uses = "package main\n\nimport _ \"example.test/lib\"\n\nfunc main() {}\n"
	dir := folderWith(t, map[string]string{
		"go.work":    "go 1.26\n\nuse (\n./lib\n./listed\n)\n",
		"lib/go.mod": "module example.test/lib\n\ngo 1.26\n", "lib/lib.go": "package lib\n",
		"listed/go.mod": "module example.test/listed\n\ngo 1.26\n", "listed/main.go": uses,
		"apart/go.mod": hello["go.mod"], "apart/main.go": hello["main.go"],
	})
	mustBuild(t, Source{Dir: dir, Package: "./listed"}) // it needs the workspace
	apart := Source{Dir: filepath.Join(dir, "apart")}
	mustBuild(t, apart)
	if names, err := Inputs(t.Context(), apart); err != nil || len(names) == 0 {
		t.Errorf("inputs %q: %v", names, err)
	}
}

func TestIgnoredFlagsAreNamed(t *testing.T) {
	t.Setenv("GOFLAGS", "-buildvcs=false -count=1 -trimpath")
	if got := IgnoredFlags(t.Context()); got != "" {
		t.Error(got)
	}
	t.Setenv("GOFLAGS", "-tags=prod -trimpath --mod=vendor -modfile=other.mod '-ldflags=-s -X=main.key=secret'")
	if got := IgnoredFlags(t.Context()); !strings.Contains(got, "without -tags -mod -modfile -ldflags of") {
		t.Errorf("got %q", got)
	}
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantUnsupported(t *testing.T, err error, feature Feature, name string) {
	t.Helper()
	if got, ok := errors.AsType[*UnsupportedError](err); !ok || *got != (UnsupportedError{feature, name}) || !strings.Contains(err.Error(), name) {
		t.Errorf("got %v, want that %s is not supported", err, name)
	}
}
