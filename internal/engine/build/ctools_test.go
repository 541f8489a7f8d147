//go:build linux && amd64

package build

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func wantLine(t *testing.T, err error, part string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), part) || strings.Contains(err.Error(), "\n") {
		t.Errorf("got %v, want one line with %q", err, part)
	}
}

func TestCgoRefusals(t *testing.T) {
	wantLine(t, Source{Cgo: true}.checkC("arm64"), "needs linux/amd64")
	wantLine(t, Source{Cgo: true, Race: true}.checkC("amd64"), "cgo cannot run with --race")
	wantLine(t, Source{Binary: "db", Cover: true}.checkC("amd64"), "a binary cannot run with --cover")
	wantLine(t, CheckLinkerFlags([]string{"-lz' -X 'a"}), "without spaces or quotes")
	check(t, Source{Race: true}.checkC("arm64"))
}

func TestCgoToolsAndLibraries(t *testing.T) {
	const main = "package main\n\n// %s\n// int answer(void);\nimport \"C\"\n\nfunc main() { print(C.answer()) }\n"
	dir := folderWith(t, map[string]string{
		"go.mod": hello["go.mod"], "main.go": fmt.Sprintf(main, ""),
		"library/main.go": fmt.Sprintf(main, "#cgo LDFLAGS: -labsent"), "config/main.go": fmt.Sprintf(main, "#cgo pkg-config: absent"),
		"plus/main.go": fmt.Sprintf(main, ""), "plus/a.cc": "",
	})
	ownCache(t)
	for want, s := range map[string]Source{
		"install the package gcc":        {Env: []string{"CC=absent"}},
		"install the package g++":        {Env: []string{"CXX=absent"}, Package: "./plus"},
		"install the package pkg-config": {Env: []string{"PKG_CONFIG=absent"}, Package: "./config"},
		"libabsent-dev":                  {Package: "./library"},
		"static library libmine.a":       {LinkerFlags: []string{"-lmine"}},
		"linker_flags":                   {},
	} {
		s.Dir, s.Cgo = dir, true
		_, err := Program(t.Context(), s)
		wantLine(t, err, want)
	}
	source := filepath.Join(t.TempDir(), "answer.c")
	for _, want := range []string{"1", "2"} { // only the library changes
		check(t, os.WriteFile(source, []byte("int answer(void) { return "+want+"; }"), 0o644))
		check(t, exec.Command(goEnv(t, "CC"), "-c", "-o", source+".o", source).Run())
		if got := outputOf(t, mustBuild(t, Source{Dir: dir, Cgo: true, LinkerFlags: []string{source + ".o"}})); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestCgoSeesHeadersOutsideThePackage(t *testing.T) {
	dir := folderWith(t, map[string]string{
		"go.mod": hello["go.mod"], "inc/a b.h": "#define A 1", "inc/c.h": "int c = 1;", "db/c.c": `#include "../inc/c.h"`,
		"db/main.go": "package main\n\n// #cgo CFLAGS: -I ../inc\n// #include <a b.h>\n// extern int c;\nimport \"C\"\n\n" +
			"func main() { print(C.A, C.c) }\n",
	})
	ownCache(t)
	s := Source{Dir: dir, Package: "./db", Cgo: true}
	if first := mustBuild(t, s); first.Hash != mustBuild(t, s).Hash {
		t.Error("the program has changed without an edit")
	}
	for _, edit := range []struct{ name, text, want string }{{"a b.h", "#define A 2", "21"}, {"c.h", "int c = 2;", "22"}} {
		check(t, os.WriteFile(filepath.Join(dir, "inc", edit.name), []byte(edit.text), 0o644))
		if got := outputOf(t, mustBuild(t, s)); got != edit.want {
			t.Errorf("got %q, want %q", got, edit.want)
		}
	}
}

func TestCgoThatCompilesEachTimeKeepsItsHash(t *testing.T) {
	dir := folderWith(t, map[string]string{
		"go.mod": hello["go.mod"], "inc/a.h": "#define A 1",
		"main.go": "package main\n\n// #cgo CFLAGS: -Wp,-DON\n// #include \"inc/a.h\"\nimport \"C\"\n\nfunc main() { print(C.A) }\n",
	})
	ownCache(t)
	s := Source{Dir: dir, Cgo: true}
	if first := mustBuild(t, s); first.Hash != mustBuild(t, s).Hash {
		t.Error("the program has changed without an edit")
	}
	check(t, os.WriteFile(filepath.Join(dir, "inc/a.h"), []byte("#define A 2"), 0o644))
	if got := outputOf(t, mustBuild(t, s)); got != "2" {
		t.Errorf("got %q after an edit", got)
	}
}

func TestCgoSeesEachIncludedFile(t *testing.T) {
	for _, code := range []string{
		"#include \"../inc/n\"",
		"#cgo CFLAGS: -Wp,-DON\n#ifdef ON\n#include \"../inc/n\"\n#endif",
		"#cgo CFLAGS: -I${SRCDIR}/../inc\n" + `__asm__(".incbin \"n\"");`,
	} {
		dir := folderWith(t, map[string]string{
			"go.mod": hello["go.mod"], "inc/n": "int a;", "db/main.go": "package main\n\n/*\n" + code + "\n*/\nimport \"C\"\n",
		})
		s, file := Source{Dir: dir, Package: "./db", Cgo: true}, filepath.Join(dir, "inc/n")
		names, err := Inputs(t.Context(), s)
		want := file
		if strings.HasPrefix(code, "#cgo") {
			want, _ = futureFile()
		}
		if !slices.ContainsFunc(names, func(name string) bool { return filepath.Clean(name) == want }) {
			t.Errorf("%s: the inputs are %v, %v", code, names, err)
		}
		c, err := newBuilder(t.Context(), s, dir).cToolchain()
		check(t, err)
		packages, err := c.builder.cPackages()
		check(t, err)
		before, _ := c.headerFlags(packages)
		check(t, os.WriteFile(file, []byte("int b;"), 0o644))
		if after, _ := c.headerFlags(packages); slices.Equal(before, after) {
			t.Errorf("%s: an edit compiles nothing", code)
		}
	}
}
