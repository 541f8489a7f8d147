package mutants

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/run/savedtext"
	"raftsim/scenarios"
)

// Patch is one mutant.
type Patch struct {
	File string // file from which it was read
	Header
	files     []fileDiff
	judgeLine int // line of File with the judge; 0 if there is none
}

// Change is the new content of a file.
type Change struct {
	Name    string // relative to the root of the tree, with slashes
	Content []byte
	Removed bool // the patch removes or renames the file
}

// ReadPatch reads a patch file. Errors are *scenarios.FileError.
func ReadPatch(path string) (*Patch, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, &scenarios.FileError{File: path, Problem: cause(err)}
	}
	return ParsePatch(path, data)
}

// cause returns the reason of a file error without the path, because the report already names the
// file.
func cause(err error) string {
	var pe *fs.PathError
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return "no such file"
	case errors.As(err, &pe):
		return pe.Err.Error()
	}
	return err.Error()
}

var (
	// commitLine matches the first line that git show and git format-patch write before a diff.
	commitLine = regexp.MustCompile(`^(commit|From) [0-9a-f]{7,64}\b`)
	// colour matches the escape sequences of git diff --color=always.
	colour = regexp.MustCompile("\x1b\\[[0-9;]*[mK]")
)

// ParsePatch reads the content of a patch file: a header, which may be absent, and a unified diff
// as git or diff writes it. Errors are *scenarios.FileError.
func ParsePatch(file string, data []byte) (*Patch, error) {
	fail := func(line int, problem string) (*Patch, error) {
		return nil, &scenarios.FileError{File: file, Line: line, Problem: problem}
	}
	text := savedtext.WithLF(data)
	if strings.Contains(text, "\x1b[1mdiff ") {
		text = colour.ReplaceAllString(text, "")
	}
	if strings.TrimSpace(text) == "" {
		return fail(0, "the file is empty: git diff leaves out staged and committed changes, and git diff HEAD committed ones")
	}
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	start := 0
	for start < len(lines) && !beginsDiff(lines, start) {
		start++
	}
	if start == len(lines) {
		return fail(0, "no diff: a diff begins with diff --git, or with --- and +++")
	}
	own := lines[:start]
	if i := slices.IndexFunc(own, commitLine.MatchString); i >= 0 {
		own = own[:i]
	}
	p := &Patch{File: file}
	var err error
	if p.Header, p.judgeLine, err = parseHeader(file, own); err != nil {
		return nil, err
	}
	if p.files, err = parseDiffs(file, lines, start); err != nil {
		return nil, err
	}
	if len(p.files) == 0 {
		return fail(start+1, "the diff changes no line of any file")
	}
	for i := range p.files {
		for _, name := range []string{p.files[i].old, p.files[i].new} {
			if name != "" && (!filepath.IsLocal(filepath.FromSlash(name)) || slices.Contains(strings.Split(name, "/"), "..")) {
				return fail(p.files[i].line, fmt.Sprintf("%q is not a file of the source tree: the name must begin at its root", name))
			}
		}
	}
	p.Row = cmp.Or(p.Row, rowOf(file))
	p.Title = cmp.Or(p.Title, p.summary())
	return p, nil
}

// Clash returns an error if an earlier patch has the same row, because no report could tell the two
// bugs apart. A row that is only the name of a file may occur again.
func (p *Patch) Clash(earlier *Patch) error {
	if p.Row != earlier.Row || !isRow(p.Row) {
		return nil
	}
	return &scenarios.FileError{File: p.File, Problem: fmt.Sprintf("%s is also the row of %s: change the line row: in one of them", p.Row, earlier.File)}
}

// summary returns the title of a patch whose header has none.
func (p *Patch) summary() string {
	var names []string
	for i := range p.files {
		d := &p.files[i]
		names = append(names, strings.TrimPrefix(strings.TrimPrefix(cmp.Or(d.new, d.old), "a/"), "b/"))
	}
	return "changes " + strings.Join(names, ", ")
}
