package mutants

import (
	"bytes"
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/scenarios"
)

// Apply returns the new content of the files in the tree at root that the patch changes. It writes
// nothing. A hunk applies at the line in its header, or else at the only place with its old lines.
// Spaces at the ends of lines do not matter. Errors are *scenarios.FileError.
func (p *Patch) Apply(root string) ([]Change, error) { return p.applyFrom(root, "") }

// applyFrom is Apply for a diff whose names may begin in a folder of the tree, as with git diff
// --relative. It tries the root first, then folder, and then all others.
func (p *Patch) applyFrom(root, folder string) ([]Change, error) {
	strips := []int{0, 1}
	if p.prefixed() {
		strips = []int{1, 0}
	}
	folders := []string{"", folder}
	if folder == "" {
		folders = folders[:1]
	}
	var wrong error // of the first place that has all files, or else of the first place
	found := false
	try := func(strip int, folder string) []Change {
		changes, there, err := p.applyAt(root, strip, folder)
		if err != nil && (wrong == nil || there && !found) {
			wrong, found = err, there
		}
		return changes
	}
	for _, in := range folders {
		for _, strip := range strips {
			if changes := try(strip, in); changes != nil {
				return changes, nil
			}
		}
	}
	var changes []Change
	var places []string
	for _, strip := range strips {
		for _, in := range p.foldersOf(root, strip) {
			if c := try(strip, in); c != nil {
				changes, places = c, append(places, in)
			}
		}
		if len(places) > 0 {
			break
		}
	}
	switch len(places) {
	case 0:
		return nil, wrong
	case 1:
		return changes, nil
	}
	return nil, &scenarios.FileError{File: p.File, Line: p.files[0].line, Problem: fmt.Sprintf(
		"the diff applies in each of the folders %s: make it without --relative", strings.Join(places, ", "))}
}

// prefixed reports whether all names begin with a folder of one letter, as git writes them: a/ and
// b/, or i/ and w/.
func (p *Patch) prefixed() bool {
	for i := range p.files {
		d := &p.files[i]
		if name := cmp.Or(d.new, d.old); !d.moved && strings.IndexByte(name, '/') != 1 {
			return false
		}
	}
	return true
}

// foldersOf returns the folders of the tree, except the root, that have the first existing file of
// the diff.
func (p *Patch) foldersOf(root string, strip int) (folders []string) {
	i := slices.IndexFunc(p.files, func(d fileDiff) bool { return d.old != "" })
	if i < 0 {
		return nil
	}
	name := p.files[i].nameIn(p.files[i].old, strip, "")
	if !fs.ValidPath(name) {
		return nil
	}
	tree := os.DirFS(root)
	_ = fs.WalkDir(tree, ".", func(dir string, d fs.DirEntry, err error) error {
		switch {
		case err != nil || !d.IsDir() || dir == ".":
			return nil // a folder that cannot be read cannot be compiled either
		case strings.HasPrefix(d.Name(), "."):
			return fs.SkipDir
		}
		if info, err := fs.Stat(tree, path.Join(dir, name)); err == nil && info.Mode().IsRegular() {
			folders = append(folders, dir)
		}
		return nil
	})
	return folders
}

// nameIn returns the name of a file in the tree: it removes the first strip folders from name, and
// adds folder before it.
func (d *fileDiff) nameIn(name string, strip int, folder string) string {
	if name == "" {
		return ""
	}
	if strip > 0 && !d.moved && strings.Contains(name, "/") {
		name = below(name)
	}
	return path.Join(folder, name)
}

// applyAt applies the patch with names as nameIn returns them. It also reports whether the tree has
// all files that the diff expects.
func (p *Patch) applyAt(root string, strip int, folder string) (changes []Change, there bool, err error) {
	there = true
	miss := func(line int, format string, values ...any) {
		there = false
		if err == nil {
			err = &scenarios.FileError{File: p.File, Line: line, Problem: fmt.Sprintf(format, values...)}
		}
	}
	expects := slices.ContainsFunc(p.files, func(d fileDiff) bool { return d.old != "" })
	sources := make([][]byte, len(p.files))
	for i := range p.files {
		d := &p.files[i]
		line := d.line
		if len(d.hunks) > 0 {
			line = d.hunks[0].line
		}
		if d.old == "" {
			// If the diff creates all its files, only an existing folder shows that the names are
			// right.
			folder := path.Dir(d.nameIn(d.new, strip, folder))
			if _, err := os.Stat(filepath.Join(root, filepath.FromSlash(folder))); err != nil && !expects {
				miss(line, "%s: no such folder", folder)
			}
			continue
		}
		name := d.nameIn(d.old, strip, folder)
		source, problem := os.ReadFile(filepath.Join(root, filepath.FromSlash(name)))
		if problem != nil {
			miss(line, "%s: %s", name, cause(problem))
		}
		sources[i] = bytes.ReplaceAll(source, []byte("\r\n"), []byte("\n"))
	}
	if !there {
		return nil, false, err
	}
	add := func(d *fileDiff, c Change) error {
		if slices.ContainsFunc(changes, func(o Change) bool { return o.Name == c.Name }) {
			return &scenarios.FileError{File: p.File, Line: d.line, Problem: c.Name + " has two diffs: use a single one, like that of git diff FIRST LAST"}
		}
		changes = append(changes, c)
		return nil
	}
	for i := range p.files {
		d := &p.files[i]
		before, after := d.nameIn(d.old, strip, folder), d.nameIn(d.new, strip, folder)
		if d.old == "" {
			if _, err := os.Lstat(filepath.Join(root, filepath.FromSlash(after))); err == nil {
				return nil, true, &scenarios.FileError{File: p.File, Line: d.line, Problem: "the diff makes " + after + ", which the tree already has"}
			}
		}
		text, err := d.apply(p.File, cmp.Or(after, before), sources[i])
		if err != nil {
			return nil, true, err
		}
		if d.old != "" && (d.new == "" || d.moved && !d.keeps) {
			err = add(d, Change{Name: before, Removed: true})
		}
		if d.new != "" && err == nil {
			err = add(d, Change{Name: after, Content: text})
		}
		if err != nil {
			return nil, true, err
		}
	}
	return changes, true, nil
}

// apply returns the text of a file with the changes of all hunks.
func (d *fileDiff) apply(file, name string, source []byte) ([]byte, error) {
	text := strings.SplitAfter(string(source), "\n")
	if text[len(text)-1] == "" {
		text = text[:len(text)-1]
	}
	var changed strings.Builder
	done := 0
	for i := range d.hunks {
		h := &d.hunks[i]
		fail := func(format string, values ...any) ([]byte, error) {
			return nil, &scenarios.FileError{File: file, Line: h.line, Problem: fmt.Sprintf(format, values...)}
		}
		if d.old != "" && h.count('+') == 0 {
			return fail("a hunk needs lines to find its place by: use a diff with some around each change, like that of git diff -U3")
		}
		at, places := h.place(text)
		switch {
		case places > 1:
			return fail("hunk %d does not apply to %s: its old lines occur there at %d places, and line %d is not one of them", i+1, name, places, h.old)
		case places == 0:
			return fail("hunk %d does not apply to %s%s", i+1, name, h.difference(text))
		case at < done:
			return fail("hunk %d does not apply to %s: its old lines are there before those of hunk %d", i+1, name, i)
		}
		for _, line := range text[done:at] {
			changed.WriteString(line)
		}
		for _, l := range h.lines {
			if l.mark == '+' {
				if s := changed.String(); s != "" && s[len(s)-1] != '\n' {
					changed.WriteByte('\n')
				}
				changed.WriteString(l.text)
				continue
			}
			if l.mark == ' ' {
				changed.WriteString(text[at])
			}
			at++
		}
		done = at
	}
	for _, line := range text[done:] {
		changed.WriteString(line)
	}
	return []byte(changed.String()), nil
}

// place returns the line in text, counted from 0, at which the old lines of a hunk are, and the
// number of such places. The line in the header of the hunk has priority.
func (h *hunk) place(text []string) (at, places int) {
	if named := h.old - 1; h.stands(text, named) {
		return named, 1
	}
	for i := 0; i <= len(text); i++ {
		if h.stands(text, i) {
			at = i
			places++
		}
	}
	return at, places
}

// stands reports whether the old lines of a hunk are in text from line at on.
func (h *hunk) stands(text []string, at int) bool {
	_, _, differs := h.compare(text, at)
	return !differs
}

// compare returns the first old line of a hunk that differs from text, and its place, if the hunk
// begins at line at.
func (h *hunk) compare(text []string, at int) (line string, where int, differs bool) {
	for _, l := range h.lines {
		if l.mark == '+' {
			continue
		}
		if at < 0 || at >= len(text) || trimEnd(text[at]) != trimEnd(l.text) {
			return l.text, at, true
		}
		at++
	}
	return "", 0, at < 0
}

func trimEnd(line string) string { return strings.TrimRight(line, " \t\r\n") }

// difference returns the line because of which a hunk does not apply at the place in its header.
func (h *hunk) difference(text []string) string {
	want, at, _ := h.compare(text, h.old-1)
	if at < 0 || at >= len(text) {
		return fmt.Sprintf(": the file has %d lines, and the hunk begins at line %d", len(text), h.old)
	}
	return fmt.Sprintf(": its line %d is %q, not %q", at+1, excerpt(text[at]), excerpt(want))
}

// excerpt returns the beginning of a line of source, for a message.
func excerpt(line string) string {
	const most = 60
	if runes := []rune(strings.TrimSpace(line)); len(runes) > most {
		return string(runes[:most]) + "..."
	}
	return strings.TrimSpace(line)
}

// reversed returns the patch that undoes p.
func (p *Patch) reversed() *Patch {
	back := *p
	back.files = nil
	for _, d := range p.files {
		d.old, d.new = d.new, d.old
		var hunks []hunk
		for _, h := range d.hunks {
			h.old, h.new = h.new, h.old
			h.lines = slices.Clone(h.lines)
			for i, l := range h.lines {
				h.lines[i].mark = map[byte]byte{' ': ' ', '-': '+', '+': '-'}[l.mark]
			}
			hunks = append(hunks, h)
		}
		d.hunks = hunks
		back.files = append(back.files, d)
	}
	return &back
}
