package machinecopy

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"unique"
)

// Type is the type of a File.
type Type uint8

const (
	TypePlain Type = iota
	TypeFolder
	TypeLink
	TypeSocket
)

// File is a name on a simulated disk.
type File struct {
	Path   string // absolute
	Type   Type
	Inode  uint64
	Size   int64
	Target string // of a link
	Note   string // how the copy differs, with the file as its subject

	blocks map[int64]unique.Handle[string] // by offset
}

// SetBlock copies or replaces the block at an offset. Blocks must not overlap. Zeros become a hole.
func (f *File) SetBlock(block []byte, off int64) {
	if len(bytes.TrimLeft(block, "\x00")) == 0 {
		delete(f.blocks, off)
		return
	}
	if f.blocks == nil {
		f.blocks = map[int64]unique.Handle[string]{}
	}
	f.blocks[off] = unique.Make(string(block))
}

// tree writes the files of one machine.
type tree struct {
	root    *os.Root
	files   map[string]File   // by path, with all folders above them
	written map[uint64]string // by inode
	notes   []string
	err     error // the first one
}

// writeFiles writes files into a new folder, and returns how the copies differ. It goes on after an error in one file.
func writeFiles(parent *os.Root, folder string, files []File) (notes []string, err error) {
	root, err := makeRoot(parent, folder)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	t := &tree{root: root, files: map[string]File{}, written: map[uint64]string{}}
	for _, f := range files {
		t.files[f.Path] = f
		for above := path.Dir(f.Path); t.files[above].Path == ""; above = path.Dir(above) {
			t.files[above] = File{Path: above, Type: TypeFolder}
		}
	}
	// Links come last, so no path leads through one, even if the real disk ignores the case of names.
	paths := slices.Sorted(maps.Keys(t.files))
	for _, next := range []Type{TypeFolder, TypePlain, TypeSocket, TypeLink} {
		for _, name := range paths {
			if f := t.files[name]; f.Type == next {
				t.write(f)
			}
		}
	}
	return t.notes, t.err
}

func (t *tree) write(f File) {
	var err error
	switch name := "." + f.Path; f.Type {
	case TypeFolder:
		err = t.root.MkdirAll(name, 0o777)
	case TypePlain:
		err = t.writePlain(name, f)
	case TypeSocket:
		f.Note = "is left out: it is a socket file"
	case TypeLink:
		f.Note, err = t.writeLink(name, f)
	}
	if err != nil {
		f.Note, t.err = fmt.Sprintf("is missing or incomplete: %v", err), cmp.Or(t.err, err)
	}
	if f.Note != "" {
		t.notes = append(t.notes, f.Path+" "+f.Note)
	}
}

func (t *tree) writePlain(name string, f File) error {
	if first, isWritten := t.written[f.Inode]; isWritten {
		return t.root.Link(first, name)
	}
	out, err := t.root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return err
	}
	t.written[f.Inode] = name
	for _, off := range slices.Sorted(maps.Keys(f.blocks)) {
		if _, err := out.WriteAt([]byte(f.blocks[off].Value()), off); err != nil {
			return cmp.Or(err, out.Close())
		}
	}
	return cmp.Or(out.Truncate(f.Size), out.Close())
}

// writeLink writes a relative link to the final target. That path has no further link, so it stays below the root.
func (t *tree) writeLink(name string, f File) (note string, err error) {
	target, exists := t.resolve(f.Path)
	if !exists {
		return fmt.Sprintf("is left out: it is a link to %s, which is not among these files", f.Target), nil
	}
	relative, err := filepath.Rel(path.Dir(f.Path), target)
	if err != nil {
		return "", err
	}
	if relative != f.Target {
		note = fmt.Sprintf("is a link to %s; the copy leads to %s", f.Target, relative)
	}
	return note, t.root.Symlink(relative, name)
}

// resolve follows all links in a path, as the simulated machine does.
func (t *tree) resolve(name string) (target string, exists bool) {
	const mostLinks = 40 // as in Linux
	target = "/"
	for parts, links := strings.Split(name, "/"), 0; len(parts) > 0; {
		next, found := t.files[path.Join(target, parts[0])]
		if !found || t.files[target].Type != TypeFolder || links > mostLinks {
			return "", false
		}
		parts = parts[1:]
		if next.Type != TypeLink {
			target = next.Path
			continue
		}
		links++
		parts = append(strings.Split(next.Target, "/"), parts...)
		if path.IsAbs(next.Target) {
			target = "/"
		}
	}
	return target, t.files[target].Type != TypeSocket
}

// makeRoot makes a folder that must not exist.
func makeRoot(parent *os.Root, name string) (*os.Root, error) {
	if err := parent.Mkdir(name, 0o777); err != nil {
		return nil, err
	}
	return parent.OpenRoot(name)
}
