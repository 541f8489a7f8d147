package origin

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Ignored selects the files that git ignores, so that a bundle can leave them out. The zero value is ready.
type Ignored struct {
	// Except has the absolute paths of files and folders that count as not ignored.
	Except []string

	listed map[string]bool // the repositories whose paths are known
	paths  map[string]bool // a folder stands for its content
	found  map[string]bool
	err    error
}

// Has reports whether git ignores a file of the project in a folder, or the target of that file if it is a link.
// Both paths are absolute.
func (i *Ignored) Has(project, name string) bool { return i.match(project, name) != "" }

// LeavesOut is Has, and notes the file for LeftOut.
func (i *Ignored) LeavesOut(project, name string) bool {
	match := i.match(project, name)
	if match != "" {
		i.found[match] = true
	}
	return match != ""
}

// LeftOut returns the ignored files and folders that LeavesOut has met. It fails if git could not read a repository.
func (i *Ignored) LeftOut() ([]string, error) { return slices.Sorted(maps.Keys(i.found)), i.err }

// Excepts reports whether Except has a file, or the target of that file if it is a link.
func (i *Ignored) Excepts(name string) bool {
	return slices.ContainsFunc(i.Except, func(kept string) bool {
		return isWithin(name, kept) || isWithin(withoutLinks(name), withoutLinks(kept))
	})
}

// match returns the ignored path that has the file, or "".
func (i *Ignored) match(project, name string) string {
	if i.listed == nil {
		i.listed, i.paths, i.found = map[string]bool{}, map[string]bool{}, map[string]bool{}
	}
	if i.Excepts(name) {
		return ""
	}
	if match := i.above(project, name); match != "" {
		return match
	}
	return i.above(withoutLinks(project), withoutLinks(name))
}

// above walks up to the repository of the project. One further up does not count: that of a home folder may ignore all projects.
func (i *Ignored) above(project, name string) string {
	var way []string
	for folder := name; ; folder = filepath.Dir(folder) {
		isTop := i.list(folder)
		if isTop && isWithin(project, folder) || folder == filepath.Dir(folder) {
			break
		}
		way = append(way, folder)
	}
	if at := slices.IndexFunc(way, func(path string) bool { return i.paths[path] }); at >= 0 {
		return way[at]
	}
	return ""
}

// list reports whether a folder is the top of a repository. The first time, it reads the paths that this repository ignores.
func (i *Ignored) list(folder string) (isTop bool) {
	if isTop, isKnown := i.listed[folder]; isKnown {
		return isTop
	}
	i.listed[folder] = isRepository(folder)
	if !i.listed[folder] {
		return false
	}
	status, err := git(folder, "status", "--porcelain", "-z", "--ignored=matching", "--untracked-files=normal", "--no-renames", "--ignore-submodules")
	if err != nil {
		i.err = fmt.Errorf("git status fails in %s, so the files that git ignores are unknown: %w", folder, err)
	}
	for entry := range strings.SplitSeq(status, "\x00") {
		if path, isIgnored := strings.CutPrefix(entry, "!! "); isIgnored {
			i.paths[filepath.Join(folder, path)] = true
		}
	}
	return true
}

// isRepository also knows worktrees and submodules, whose .git is a file.
func isRepository(folder string) bool {
	isFile := func(name string) bool {
		info, err := os.Stat(filepath.Join(folder, name))
		return err == nil && !info.IsDir()
	}
	return isFile(".git") || isFile(".git/HEAD")
}

func withoutLinks(name string) string {
	if target, err := filepath.EvalSymlinks(name); err == nil {
		return target
	}
	return name
}

func isWithin(name, folder string) bool {
	below, err := filepath.Rel(folder, name)
	return err == nil && filepath.IsLocal(below)
}
