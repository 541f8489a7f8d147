package mutants

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/tools/campaign"
	"raftsim/sim"
)

// lack returns "" if a judge exists, and otherwise an error text. Without this check, a hunt would
// wait for a rule that does not exist. Rules belong to the built-in judges, and Go tests to the
// module at root.
func lack(root string, j Judge) (problem string, err error) {
	if j.Signature != "" {
		if err := campaign.CheckRule(nil, j.Signature); err != nil {
			return err.Error(), nil
		}
		return "", nil
	}
	tree := os.DirFS(root) // follows root if that is a symbolic link
	tests, err := testsOf(tree, j.Test.Package)
	if err != nil || slices.Contains(tests, j.Test.Name) {
		return "", err
	}
	if len(tests) > 0 {
		return fmt.Sprintf("%s has no test %s%s", j.Test.Package, j.Test.Name, hint(j.Test.Name, tests, "go test "+j.Test.Package+" -list . names those it has")), nil
	}
	packages, err := testedPackages(tree)
	return fmt.Sprintf("the tree has no tests in %s%s", j.Test.Package, hint(j.Test.Package, packages, "name a package like ./raft")), err
}

var declaration = regexp.MustCompile(`(?m)^func (Test[A-Za-z0-9]*)\(\w+ \*testing\.T\)`)

// testsOf returns the names of the Go tests of a package like "./raft".
func testsOf(tree fs.FS, pkg string) (tests []string, err error) {
	files, err := fs.Glob(tree, path.Join(pkg, "*_test.go"))
	for _, file := range files {
		text, err := fs.ReadFile(tree, file)
		if errors.Is(err, fs.ErrNotExist) {
			continue // a link to nowhere, like those that editors make to lock a file
		}
		if err != nil {
			return nil, err
		}
		for _, m := range declaration.FindAllSubmatch(text, -1) {
			tests = append(tests, string(m[1]))
		}
	}
	return tests, err
}

// testedPackages returns the packages with Go tests, without those of modules and hidden folders in
// the tree.
func testedPackages(tree fs.FS) (packages []string, err error) {
	err = fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		if d.IsDir() {
			if _, err := fs.Stat(tree, path.Join(name, "go.mod")); err == nil || strings.HasPrefix(d.Name(), ".") {
				return fs.SkipDir
			}
			return nil
		}
		if pkg := "./" + path.Dir(name); strings.HasSuffix(name, "_test.go") && !slices.Contains(packages, pkg) {
			packages = append(packages, pkg)
		}
		return nil
	})
	return packages, err
}

// hint returns the end of an error about an unknown name: a similar name, or else the text
// otherwise.
func hint(name string, known []string, otherwise string) string {
	if near := sim.Nearest(name, known); near != "" {
		return fmt.Sprintf(": did you mean %q?", near)
	}
	return ": " + otherwise
}
