package mutants

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"raftsim/internal/run/tether"
)

// trial is the compiled Go test of a changed tree.
type trial struct {
	binary string
	dir    string // folder of the package, in which the test must run
	test   Test
	cpu    time.Duration // CPU time of the test
}

// sourceMax is the size of the largest file that is copied. Larger files are not source code.
const sourceMax = 1 << 20

// buildTest compiles the tests of a package with the changes. They will run in a changed copy of the
// tree, because some tests read the source. If they do not compile, the error is a *CompileError.
func (b *builder) buildTest(ctx context.Context, name string, changes []Change, test Test) (*trial, error) {
	root := filepath.Join(b.scratch, name, "tree")
	if err := copyTree(root, b.source, b.scratch); err != nil {
		return nil, err
	}
	if err := write(root, changes); err != nil {
		return nil, err
	}
	t := &trial{binary: filepath.Join(b.scratch, name, "simrun-mutant.test"), dir: filepath.Join(root, filepath.FromSlash(test.Package)), test: test}
	if runtime.GOOS == "windows" {
		t.binary += ".exe"
	}
	list, changed, err := b.writeOverlay(filepath.Join(b.scratch, name), changes)
	if err != nil {
		return nil, err
	}
	out, err := tether.CombinedOutput(b.goCommand(ctx, b.source, "test", "-c", "-vet=off", b.linkFlags(), "-overlay="+list, "-o", t.binary, test.Package))
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case err != nil:
		return nil, compileError(string(out), b.source, changed)
	}
	return t, nil
}

// copyTree copies the source files below from. It leaves out hidden folders and the folder except.
// Both from and files may be symbolic links.
func copyTree(to, from, except string) error {
	tree := os.DirFS(from)
	skipped, err := os.Stat(except)
	if err != nil {
		return err
	}
	return fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		target := filepath.Join(to, filepath.FromSlash(name))
		if d.IsDir() {
			info, err := d.Info()
			if err != nil {
				return err
			}
			if os.SameFile(info, skipped) || name != "." && strings.HasPrefix(d.Name(), ".") {
				return fs.SkipDir
			}
			return os.MkdirAll(target, 0o755)
		}
		info, err := fs.Stat(tree, name)
		if errors.Is(err, fs.ErrNotExist) {
			return nil // a broken link, as editors create to lock a file
		}
		if err != nil || !info.Mode().IsRegular() || info.Size() > sourceMax {
			return err
		}
		text, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		return os.WriteFile(target, text, 0o644)
	})
}

// run reports whether the test fails. Its limit in clock time is the CPU time of a hunt.
func (t *trial) run(ctx context.Context, limit time.Duration) (failed bool, err error) {
	cmd := exec.CommandContext(ctx, t.binary, "-test.run", "^"+t.test.Name+"$", "-test.v", "-test.timeout", limit.String())
	cmd.Dir = t.dir
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState != nil {
		t.cpu = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	if ctx.Err() != nil {
		return false, ctx.Err()
	}
	text := "\n" + string(out)
	var exit *exec.ExitError
	switch {
	case errors.As(err, &exit) && strings.Contains(text, "\n--- FAIL: "+t.test.Name+" "):
		return true, nil
	case err == nil && strings.Contains(text, "\n--- PASS: "+t.test.Name+" "):
		return false, nil
	case err == nil:
		return false, fmt.Errorf("%s ran no test", t.test)
	}
	return false, fmt.Errorf("%s: %w: %s", t.test, err, lastLine(out))
}
