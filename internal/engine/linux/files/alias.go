package files

import (
	"strings"

	"raftsim/internal/engine/linux"
)

// Alias is a second name of a directory. A program that was built with -trimpath knows its source files only by the path of
// their module, which looks like a relative path. No directory lists the name, and a real file of that name hides it.
type Alias struct {
	Name   string // a relative path, valid in each directory; "" for no alias
	Target string // an absolute path
	Home   string // absolute paths can have the name directly below this directory
}

// unalias replaces the alias at the beginning of a path. With whole, the path may be the alias itself.
func (fs *FS) unalias(start *inode, path string, whole bool) string {
	a := fs.config.Alias
	if a.Name == "" {
		return path
	}
	relative, isBelowHome := strings.CutPrefix(path, a.Home+"/")
	rest, found := strings.CutPrefix(strings.TrimPrefix(relative, "./"), a.Name)
	if !found || rest != "" && rest[0] != '/' || !whole && strings.Trim(rest, "/") == "" {
		return path
	}
	first, _, _ := strings.Cut(a.Name, "/")
	if isBelowHome {
		first = a.Home + "/" + first
	}
	p, errno := fs.walk(start, first, 0)
	if errno != 0 {
		return path
	}
	if _, errno := fs.existing(&p, false); errno != linux.ENOENT {
		return path
	}
	return a.Target + rest
}
