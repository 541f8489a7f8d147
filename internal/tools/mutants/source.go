package mutants

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// module is the name of the module that patches change.
const module = "raftsim"

// ErrNoSource means that the source tree was not found.
var ErrNoSource = errors.New("no source tree: bugs are planted in the source of " + module +
	", which no folder here or above has: run this in a clone of its repository, or name the clone with --source")

// FindSource returns the root of the source tree that dir lies in.
func FindSource(dir string) (string, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	for {
		if isSource(dir) {
			return dir, nil
		}
		parent := filepath.Dir(dir)
		if parent == dir {
			return "", ErrNoSource
		}
		dir = parent
	}
}

// findTree returns the root of the tree in the folder source. If that is "", it looks around the
// working directory.
func findTree(source string) (root string, err error) {
	if source == "" {
		return FindSource(".")
	}
	if root, err = filepath.Abs(source); err == nil && !isSource(root) {
		err = fmt.Errorf("%s: it has no go.mod with \"module %s\"", source, module)
	}
	return root, err
}

func isSource(dir string) bool {
	f, err := os.Open(filepath.Join(dir, "go.mod"))
	if err != nil {
		return false
	}
	defer f.Close()
	lines := bufio.NewScanner(f)
	for lines.Scan() {
		if words := strings.Fields(lines.Text()); len(words) >= 2 && words[0] == "module" {
			return words[1] == module
		}
	}
	return false
}

// Patches returns the patch files of the tree at root, in the order of their names. It returns an
// error if there are none.
func Patches(root string) ([]string, error) {
	dir := filepath.Join(root, "testdata", "mutants")
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	var files []string
	for _, e := range entries {
		if filepath.Ext(e.Name()) == ".patch" {
			files = append(files, filepath.Join(dir, e.Name()))
		}
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("no patch file in %s", dir)
	}
	return files, nil
}
