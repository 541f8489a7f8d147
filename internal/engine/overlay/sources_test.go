package overlay

import (
	"bytes"
	"encoding/json"
	"go/format"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/toolchain"
)

// unformatted are the files that stay as they are, because gofmt would change the binaries of all guests. Do not add a file.
var unformatted = []string{"deadlocks.go.txt", "locks.go.txt", "order.go.txt", "race.go.txt", "random.go.txt", "tests.go.txt"}

func TestSourcesAreFormatted(t *testing.T) {
	check(t, filepath.WalkDir(".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(name, ".go.txt") {
			return err
		}
		text, err := os.ReadFile(name)
		check(t, err)
		formatted, err := format.Source(text)
		isFormatted, isListed := bytes.Equal(text, formatted), slices.Contains(unformatted, name)
		switch {
		case err != nil:
			t.Errorf("%s:%v", name, err)
		case !isFormatted && !isListed:
			t.Errorf("%s is not formatted: run gofmt -w on it", name)
		case isFormatted && isListed:
			t.Errorf("%s is formatted: remove it from the list of unformatted files", name)
		}
		return nil
	}))
}

// Together, these builds have each file for the architecture of this machine.
func TestVetFindsNothing(t *testing.T) {
	testlevel.Costly(t, "compiles the standard library")
	if runtime.GOARCH != "amd64" && runtime.GOARCH != "arm64" {
		t.Skip("the overlay needs amd64 or arm64")
	}
	vetted := slices.Concat(vet(t, Options{}), vet(t, Options{Test: true, Race: true}, "-tags=race"), vet(t, Options{Test: true, States: true}))
	if runtime.GOARCH != "amd64" {
		return // it has no cgo
	}
	vetted = append(vetted, vet(t, Options{Cgo: true}, "runtime/cgo")...)
	sources, err := filepath.Glob("*.go.txt")
	check(t, err)
	for _, name := range sources {
		text, err := os.ReadFile(name)
		check(t, err)
		longest := slices.MaxFunc(strings.Split(string(text), "\n"), func(a, b string) int { return len(a) - len(b) })
		isVetted := slices.ContainsFunc(vetted, func(file string) bool { return strings.Contains(file, longest) })
		isOutsideLibrary := strings.HasPrefix(name, "ginkgo") || strings.HasPrefix(name, "raft")
		if !isVetted && !strings.Contains(name, "arm64") && !isOutsideLibrary {
			t.Errorf("no vetted build has %s", name)
		}
	}
}

// vet checks the packages that get new files, and returns all changed files. It compiles with the flags of guests, so that Go's cache serves both.
func vet(t *testing.T, o Options, flags ...string) (texts []string) {
	folder := t.TempDir()
	tools, err := toolchain.Find(func(args ...string) (string, error) {
		output, err := exec.Command("go", args...).Output()
		return string(output), err
	}, folder)
	check(t, err)
	files, err := Files(tools.Root, o)
	check(t, err)

	var packages []string
	replace := make(map[string]string)
	for name, text := range files {
		original := filepath.Join(tools.Root, "src", name)
		replace[original] = filepath.Join(folder, strings.ReplaceAll(name, "/", "_"))
		check(t, os.WriteFile(replace[original], []byte(text), 0o644))
		if _, err := os.Stat(original); err != nil {
			packages = append(packages, path.Dir(name))
		}
	}
	for _, pkg := range packages { // hide the library's own tests, which import most other packages
		tests, err := filepath.Glob(filepath.Join(tools.Root, "src", pkg, "*_test.go"))
		check(t, err)
		for _, name := range tests {
			replace[name] = ""
		}
	}
	list, err := json.Marshal(struct{ Replace map[string]string }{replace})
	check(t, err)
	listFile := filepath.Join(folder, "overlay.json")
	check(t, os.WriteFile(listFile, list, 0o644))

	// The runtime turns integers into pointers, and the overlay replaces a function by inserting a return before its body.
	args := []string{"vet", "-unsafeptr=false", "-unreachable=false", "-trimpath", "-overlay", listFile}
	command := exec.Command(tools.Program, slices.Concat(args, CompilerFlags(tools.Root, o), flags, packages)...)
	command.Env = slices.Concat(command.Environ(), tools.Env, []string{"GOOS=linux", "CGO_ENABLED=0"})
	if o.Cgo {
		command.Env = append(command.Env, "CGO_ENABLED=1")
	}
	output, err := command.CombinedOutput()
	if err != nil {
		t.Errorf("go vet: %v\n%s", err, output)
	}
	return slices.Collect(maps.Values(files))
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
