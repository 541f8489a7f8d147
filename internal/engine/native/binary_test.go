//go:build linux && (amd64 || arm64)

package native

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/build"
	"raftsim/internal/engine/program"
)

func buildAndOpen(ctx context.Context, source build.Source) (*Binary, error) {
	executable, err := build.Program(ctx, source)
	if err != nil {
		return nil, err
	}
	return Open(executable)
}

func mustBuild(t *testing.T, source build.Source) *Binary {
	t.Helper()
	b, err := buildAndOpen(t.Context(), source)
	check(t, err)
	return b
}

func goEnv(t *testing.T, name string) string {
	out, err := exec.Command("go", "env", name).Output()
	check(t, err)
	return strings.TrimSpace(string(out))
}

func TestNoImportCanStartTheGoCommand(t *testing.T) {
	out, err := exec.Command("go", "list", "-deps", "-f", "{{.ImportPath}} {{join .Imports ` `}}").Output()
	check(t, err)
	for line := range strings.Lines(string(out)) {
		if names := strings.Fields(line); slices.Contains(names[1:], "os/exec") {
			t.Errorf("%s imports os/exec; work that needs a command belongs in package build", names[0])
		}
	}
}

func TestCopiedProgramRunsWithoutGo(t *testing.T) {
	w := newWorld(t, 1)
	text, err := json.Marshal(w.binary.Executable)
	check(t, err)
	var copied program.Executable
	check(t, json.Unmarshal(text, &copied))
	for _, path := range []*string{&copied.Path, &copied.Zones} {
		content, err := os.ReadFile(*path)
		check(t, err)
		*path = filepath.Join(t.TempDir(), "copy")
		check(t, os.WriteFile(*path, content, 0o755))
	}
	t.Setenv("PATH", "")
	w.binary, err = Open(&copied)
	check(t, err)
	if got := w.n1.start("zones").finish(Exit{}); !strings.HasPrefix(got, "01:00 CET CEST") {
		t.Errorf("got %q", got)
	}
}

// The long form also builds the guest with the older version of Go, which the go command downloads.
func TestToolchains(t *testing.T) {
	testlevel.Costly(t, "builds programs")
	toolchains := []string{goEnv(t, "GOTOOLCHAIN")}
	if testlevel.Night() {
		toolchains = append(toolchains, "go1.26.8")
	}
	for i, toolchain := range toolchains {
		t.Setenv("GOTOOLCHAIN", toolchain)
		dir := "testdata/guest"
		if isOlder := i > 0; isOlder { // the module of raftsim needs the newer version
			dir = t.TempDir()
			check(t, os.CopyFS(dir, os.DirFS("testdata/guest")))
			check(t, os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module guest\n\ngo 1.26\n"), 0o644))
		}
		binary := mustBuild(t, build.Source{Dir: dir})
		for _, mode := range []string{"churn", "files", "descriptors", "machine"} {
			var digests [3]uint64
			for i := range digests {
				w := newWorld(t, 1)
				w.binary = binary
				w.n1.start(mode).finish(Exit{})
				if digests[i] = w.run.Kernel.Digest().Sum(); digests[i] != digests[0] {
					t.Errorf("%s, %s: the digests are %x", toolchain, mode, digests)
				}
			}
		}
	}
}

func TestLimitOfFilesIsNamed(t *testing.T) {
	var old syscall.Rlimit
	check(t, syscall.Getrlimit(syscall.RLIMIT_FSIZE, &old))
	check(t, syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Cur: 1 << 40, Max: old.Max}))
	_, err := Open(&program.Executable{})
	check(t, syscall.Setrlimit(syscall.RLIMIT_FSIZE, &old))
	if err == nil || !strings.Contains(err.Error(), "ulimit -f unlimited") {
		t.Errorf("got %v", err)
	}
}
