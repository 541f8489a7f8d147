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
	Mode   uint32 // as chmod takes it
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
			t.files[above] = File{Path: above, Type: TypeFolder, Mode: 0o755}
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
		err = t.root.MkdirAll(name, 0o700)
	case TypePlain:
		err = t.writePlain(name, f)
	case TypeSocket:
		f.Note = "is left out: it is a socket file"
	case TypeLink:
		f.Note, err = t.writeLink(name, f)
	}
	if err == nil && (f.Type == TypeFolder || f.Type == TypePlain) {
		err = t.setMode(f)
	}
	if err != nil {
		f.Note, t.err = fmt.Sprintf("is missing or incomplete: %v", err), cmp.Or(t.err, err)
	}
	if f.Note != "" {
		t.notes = append(t.notes, f.Path+" "+f.Note)
	}
}

// setMode keeps the permissions, but the owner can always read and delete the copy, and no program gains rights from it.
func (t *tree) setMode(f File) error {
	const sticky = 0o1000
	kept := f.Mode&0o777 | 0o400
	if f.Type == TypeFolder {
		kept |= 0o700 | f.Mode&sticky
	}
	if kept != f.Mode {
		t.notes = append(t.notes, fmt.Sprintf("%s has the mode %03o; the copy has %03o", f.Path, f.Mode, kept))
	}
	mode := os.FileMode(kept).Perm()
	if kept&sticky != 0 {
		mode |= os.ModeSticky
	}
	return t.root.Chmod("."+f.Path, mode)
}

func (t *tree) writePlain(name string, f File) error {
	if first, isWritten := t.written[f.Inode]; isWritten {
		return t.root.Link(first, name)
	}
	out, err := t.root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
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
