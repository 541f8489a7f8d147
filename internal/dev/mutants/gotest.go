package main

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"raftsim/internal/dev/requirements"
)

// largestSource is the size of the largest file that counts as source.
const largestSource = 1 << 20

// catchByTest returns nil if the test passes without the bug, and fails with it.
func (w *workshop) catchByTest(ctx context.Context, test requirements.Test, bug changes) error {
	switch fails, err := w.testFails(ctx, test, nil); {
	case err != nil:
		return err
	case fails:
		return fmt.Errorf("%s fails without the bug too", test)
	}
	fails, err := w.testFails(ctx, test, bug)
	if err == nil && !fails {
		return fmt.Errorf("%s passes", test)
	}
	return err
}

// testFails runs a Go test in a changed copy of the tree, because some tests read the source.
func (w *workshop) testFails(ctx context.Context, test requirements.Test, c changes) (bool, error) {
	program, err := w.compile(ctx, "test", test.Package, c, "test", "-c", "-vet=off")
	if err != nil {
		return false, err
	}
	tree, err := w.copyTree()
	if err != nil {
		return false, err
	}
	if err := c.write(tree); err != nil {
		return false, err
	}
	cmd := exec.CommandContext(ctx, program, "-test.run", "^"+test.Name+"$", "-test.v", "-test.timeout", "10m")
	cmd.Dir = filepath.Join(tree, test.Package)
	cmd.Env = append(cmd.Environ(), "RAFTSIM_FULL=1", "RAFTSIM_NIGHTLY=0") // the level of .ci/run
	out, err := cmd.CombinedOutput()
	switch {
	case err != nil && strings.Contains(string(out), "\n--- FAIL: "+test.Name+" "):
		return true, nil
	case err == nil && strings.Contains(string(out), "\n--- PASS: "+test.Name+" "):
		return false, nil
	}
	return false, fmt.Errorf("%s neither passes nor fails:\n%s", test, out)
}

// copyTree copies the source files, without hidden folders, and returns the root of the copy.
func (w *workshop) copyTree() (string, error) {
	copied, err := w.emptyFolder("tree")
	if err != nil {
		return "", err
	}
	var names []string
	err = fs.WalkDir(os.DirFS(w.root), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		if entry.IsDir() && (strings.HasPrefix(entry.Name(), ".") || filepath.Join(w.root, name) == w.scratch) {
			return fs.SkipDir
		}
		info, err := entry.Info()
		if err == nil && info.Mode().IsRegular() && info.Size() <= largestSource {
			names = append(names, name)
		}
		return err
	})
	if err != nil {
		return "", err
	}
	files, err := readFiles(w.root, names)
	if err != nil {
		return "", err
	}
	return copied, files.write(copied)
}
