//go:build linux && (amd64 || arm64)

package build

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
)

// serveModules lets the go command see only these modules. The key is MODULE@VERSION, and the value has the files.
func serveModules(t *testing.T, all map[string]map[string]string) {
	served := make(map[string]string)
	for module, files := range all {
		var archive bytes.Buffer
		z := zip.NewWriter(&archive)
		for name, text := range files {
			f, err := z.Create(module + "/" + name)
			check(t, err)
			f.Write([]byte(text))
		}
		check(t, z.Close())
		name, version, _ := strings.Cut(module, "@")
		at := name + "/@v/" + version
		served[at+".zip"], served[at+".mod"], served[at+".info"] = archive.String(), files["go.mod"], `{"Version":"`+version+`"}`
	}
	modules := t.TempDir()
	t.Cleanup(func() {
		filepath.WalkDir(modules, func(name string, _ fs.DirEntry, _ error) error { return os.Chmod(name, 0o755) })
	})
	t.Setenv("GOPROXY", "file://"+folderWith(t, served))
	t.Setenv("GOMODCACHE", modules)
	t.Setenv("GOSUMDB", "off")
}

// The go command in a checkout says which defaults are right.
func TestGodebugOfAReleaseIsThatOfItsCheckout(t *testing.T) {
	ownCache(t)
	const module = "example.test/db"
	release := func(mod, directive string) map[string]string {
		return map[string]string{
			"go.mod":    "module " + module + "\n" + mod + "\nreplace example.test/absent => ../absent\n",
			"tagged.go": "//go:build chosen\n\n" + directive + "\npackage main\n",
			"other.go":  "//go:build !chosen\n\n//go:debug http2client=0\npackage main\n",
			"main.go": "package main\nimport _ `unsafe`\n//go:linkname defaults runtime.godebugDefault\n" +
				"var defaults string\nfunc main() { print(defaults) }\n",
		}
	}
	releases := map[string]map[string]string{
		module + "@v1.1.0": release("go 1.24\ngodebug (\ndefault=go1.22\npanicnil=1\nhttp2server=0\n)", "//go:debug http2server=1"),
	}
	if testlevel.WithRepeats() {
		releases[module+"@v1.0.0"] = release("go 1.21", "")
		releases[module+"@v1.2.0"] = release("go 1.26", "")
	}
	serveModules(t, releases)
	for name, files := range releases {
		_, version, _ := strings.Cut(name, "@")
		checkout := folderWith(t, files)
		wrapper := folderWith(t, map[string]string{"go.mod": "module own\ngo 1.26\ngodebug tarinsecurepath=0\n"})
		_, err := newBuilder(t.Context(), Source{}, wrapper).run("get", name)
		check(t, err)
		defaults := func(s Source) string {
			s.Dir, s.Package, s.Tags = wrapper, module, []string{"chosen"}
			return outputOf(t, mustBuild(t, s))
		}
		want := defaults(Source{Checkout: checkout})
		for _, s := range []Source{{}, {Version: version}, {Module: module, Checkout: checkout}, {Checkout: checkout, CountsAs: version}} {
			if got := defaults(s); got != want {
				t.Errorf("%s, %+v: got %q, want %q", version, s, got, want)
			}
		}
		want = defaults(Source{Version: version, OuterGodebug: true})
		if got := defaults(Source{Checkout: checkout, CountsAs: version, OuterGodebug: true}); got != want || strings.Contains(got, "tlssha1") {
			t.Errorf("%s: in an older case, the checkout has %q and the release %q", version, got, want)
		}
		for _, s := range []Source{{Dir: wrapper, Package: module}, {Dir: wrapper, Module: module}} {
			if got := VersionOf(t.Context(), s); got != version {
				t.Errorf("%+v has the version %q, want %s", s, got, version)
			}
		}
	}
}

func TestModuleUnderTest(t *testing.T) {
	ownCache(t)
	dep := func(says string) map[string]string {
		return map[string]string{"go.mod": "module example.test/dep\n", "dep.go": "package dep\n\nconst Says = `" + says + "`\n"}
	}
	lib := func(says, depVersion string) map[string]string {
		return map[string]string{
			"go.mod":      "module example.test/lib\n\ngo 1.26\n\nrequire example.test/dep " + depVersion + "\n",
			"lib.go":      "package lib\n\nimport \"example.test/dep\"\n\nconst Says = `" + says + " ` + dep.Says\n",
			"cmd/main.go": "package main\n\nimport \"example.test/lib\"\n\nfunc main() { print(lib.Says) }\n",
		}
	}
	serveModules(t, map[string]map[string]string{
		"example.test/dep@v1.0.0": dep("dep0"), "example.test/dep@v1.1.0": dep("dep1"),
		"example.test/lib@v1.0.0": lib("lib0", "v1.0.0"), "example.test/lib@v1.1.0": lib("lib1", "v1.1.0"),
	})
	const ownMod = "module own\n\ngo 1.26\n\nrequire example.test/lib v1.1.0\n\nrequire example.test/dep v1.1.0 // indirect\n"
	own := folderWith(t, map[string]string{"go.mod": ownMod, "main.go": lib("", "")["cmd/main.go"]})
	files := map[string]string{"dep/go.mod": dep("")["go.mod"], "dep/dep.go": dep("mine")["dep.go"]}
	for name, text := range lib("local", "v1.0.0\n\nreplace example.test/dep => ../dep") {
		files["lib/"+name] = text
	}
	checkout, least := folderWith(t, files), []string{"example.test/dep@v1.1.0", "example.test/unused@v1.0.0"}
	const module, command = "example.test/lib", "example.test/lib/cmd"

	for _, c := range []struct {
		Source
		want string // the output and the version, or an error
	}{
		{Source{Module: module, Version: "v1.0.0"}, "lib0 dep0 v1.0.0"},
		{Source{Module: module, Checkout: checkout}, "local mine "},
		{Source{Module: module, Checkout: folderWith(t, lib("local", "v1.0.0"))}, "local dep1 "},
		{Source{Package: command, Checkout: checkout}, "local mine "},
		{Source{Package: command, Checkout: folderWith(t, lib("local", "v1.0.0")), Require: least}, "local dep1 "},
		{Source{Package: command, Version: "v1.0.0", Require: least}, "lib0 dep1 v1.0.0"},
		{Source{Module: module, Version: "v1.0.0", Require: []string{module + "@v1.1.0"}}, "has example.test/lib v1.1.0 and not v1.0.0"},
		{Source{Module: module, Version: "v1.2.0"}, "example.test/lib@v1.2.0 cannot be fetched"},
		{Source{Module: module, Checkout: own}, "has no go.mod of the module example.test/lib"},
		{Source{Package: command, Checkout: own}, "names a module with the package"},
	} {
		c.Dir = own
		b, err := Program(t.Context(), c.Source)
		if err != nil {
			if !strings.Contains(err.Error(), c.want) {
				t.Errorf("%+v: %v", c, err)
			}
			continue
		}
		if got := outputOf(t, b) + " " + b.Version; got != c.want || b.Module != module {
			t.Errorf("%+v: got %q of %s", c, got, b.Module)
		}
	}
	if text, _ := os.ReadFile(filepath.Join(own, "go.mod")); string(text) != ownMod {
		t.Errorf("go.mod has changed:\n%s", text)
	}
}
