package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"raftsim/internal/run/tether"
)

// workshop builds programs from a source tree with changes. It writes only to a temporary folder and to Go's build cache.
type workshop struct {
	root    string // absolute
	scratch string
	plain   string // the program runs without a bug; "" until a hunt needs it
}

// changes has the new content of files, by their names in the tree. A removed file has nil.
type changes map[string][]byte

func openWorkshop(root string) (w *workshop, err error) {
	w = &workshop{}
	if w.root, err = filepath.Abs(root); err != nil {
		return nil, err
	}
	temporary, err := filepath.Abs(os.TempDir()) // the go command runs in another folder
	if err != nil {
		return nil, err
	}
	w.scratch, err = os.MkdirTemp(temporary, "raftsim-mutants-")
	return w, err
}

func (w *workshop) close() { os.RemoveAll(w.scratch) }

// emptyFolder returns a folder of the workshop, without the files of its last use.
func (w *workshop) emptyFolder(name string) (string, error) {
	folder := filepath.Join(w.scratch, name)
	if err := os.RemoveAll(folder); err != nil {
		return "", err
	}
	return folder, os.Mkdir(folder, 0o755)
}

// apply returns the changes of a patch. Git applies it to copies of the files that it names.
func (w *workshop) apply(ctx context.Context, patch string) (changes, error) {
	folder, err := w.emptyFolder("patched")
	if err != nil {
		return nil, err
	}
	counts, err := gitApply(ctx, folder, patch, "--numstat", "-z")
	if err != nil {
		return nil, err
	}
	var names []string
	for entry := range strings.SplitSeq(strings.TrimSuffix(counts, "\x00"), "\x00") {
		name := entry[strings.LastIndexByte(entry, '\t')+1:] // after the numbers of added and deleted lines
		if !filepath.IsLocal(name) {
			return nil, fmt.Errorf("%s: %q is not a file of the source tree", patch, name)
		}
		names = append(names, name)
	}
	before, err := readFiles(w.root, names)
	if err != nil {
		return nil, err
	}
	if err := before.write(folder); err != nil {
		return nil, err
	}
	if _, err := gitApply(ctx, folder, patch); err != nil {
		return nil, err
	}
	return readFiles(folder, names)
}

func gitApply(ctx context.Context, folder, patch string, flags ...string) (string, error) {
	text, err := os.ReadFile(patch)
	if err != nil {
		return "", err
	}
	cmd := exec.CommandContext(ctx, "git", append([]string{"apply", "--whitespace=nowarn"}, flags...)...)
	cmd.Dir = folder
	// If git found a repository around the folder, it would take the names from that root, and skip the files in silence.
	cmd.Env = append(cmd.Environ(), "GIT_DIR="+filepath.Join(folder, "no-repository"))
	cmd.Stdin = bytes.NewReader(text)
	var complaint bytes.Buffer
	cmd.Stderr = &complaint
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: git apply: %w: %s", patch, err, bytes.TrimSpace(complaint.Bytes()))
	}
	return string(out), nil
}

func readFiles(root string, names []string) (changes, error) {
	files := changes{}
	for _, name := range names {
		text, err := os.ReadFile(filepath.Join(root, name))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		files[name] = text
	}
	return files, nil
}

// write makes the changes below root.
func (c changes) write(root string) error {
	for name, text := range c {
		path := filepath.Join(root, name)
		if text == nil {
			if err := os.RemoveAll(path); err != nil {
				return err
			}
			continue
		}
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(path, text, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// build compiles a program, and returns its path. The program replaces an earlier one of that name.
func (w *workshop) build(ctx context.Context, name, pkg string, c changes) (string, error) {
	return w.compile(ctx, name, pkg, c, "build")
}

// compile runs the go command in the tree itself, with an overlay of the changes. So Go's cache serves all packages that do not
// depend on a change.
func (w *workshop) compile(ctx context.Context, name, pkg string, c changes, command ...string) (string, error) {
	overlay, err := w.writeOverlay(c)
	if err != nil {
		return "", err
	}
	program := filepath.Join(w.scratch, name+".exe") // Windows needs the ending
	cmd := exec.CommandContext(ctx, "go", append(command, "-buildvcs=false", "-ldflags=-s -w", "-overlay="+overlay, "-o", program, pkg)...)
	cmd.Dir = w.root
	// The go command compares the names of an overlay as text, and without PWD it would resolve a symbolic link in the root.
	cmd.Env = append(os.Environ(), "PWD="+w.root)
	if out, err := tether.CombinedOutput(cmd); err != nil {
		return "", fmt.Errorf("%s does not build: %w\n%s", pkg, err, bytes.TrimSpace(out))
	}
	return program, nil
}

// writeOverlay returns the file for the flag -overlay.
func (w *workshop) writeOverlay(c changes) (string, error) {
	folder, err := w.emptyFolder("overlay")
	if err != nil {
		return "", err
	}
	if err := c.write(folder); err != nil {
		return "", err
	}
	replace := map[string]string{}
	for name, text := range c {
		replacement := "" // the file is removed
		if text != nil {
			replacement = filepath.Join(folder, name)
		}
		replace[filepath.Join(w.root, name)] = replacement
	}
	text, err := json.Marshal(struct{ Replace map[string]string }{replace})
	if err != nil {
		return "", err
	}
	file := folder + ".json"
	return file, os.WriteFile(file, text, 0o644)
}
