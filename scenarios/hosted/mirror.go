package hosted

import (
	"os"
	"path/filepath"
	"strings"

	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/files"
)

// mirror copies files of the real machine to the disk when a process first looks for them. It never
// writes to the real machine. It leaves out what it cannot read.
type mirror struct {
	root string // with slashes, without the first one
	seen map[string]bool
}

func newMirror(root string) *mirror {
	return &mirror{root: strings.TrimPrefix(filepath.ToSlash(root), "/"), seen: make(map[string]bool)}
}

// look makes sure that a path exists on the disk if it exists below the root of the mirror.
func (m *mirror) look(fs *files.FS, name string) {
	if m == nil || name != m.root && !strings.HasPrefix(name, m.root+"/") {
		return
	}
	for at := 0; at < len(name); { // the directories from the root to the path, one after the other
		next := strings.IndexByte(name[at:], '/')
		if next < 0 {
			next = len(name) - at
		}
		m.copy(fs, name[:at+next])
		at += next + 1
	}
}

// copy copies a directory without what is in its directories. Names that the disk has already stay as they are.
func (m *mirror) copy(fs *files.FS, name string) {
	if m.seen[name] {
		return
	}
	m.seen[name] = true
	if !strings.HasPrefix(name, m.root) { // above the root: only the way to it
		fs.Mkdir(nil, name, 0o777)
		return
	}
	entries, err := os.ReadDir("/" + name)
	if err != nil {
		return
	}
	fs.Mkdir(nil, name, 0o777)
	for _, e := range entries {
		switch child := name + "/" + e.Name(); {
		case e.IsDir():
			fs.Mkdir(nil, child, 0o777)
		case e.Type().IsRegular():
			copyFile(fs, child)
		}
	}
}

func copyFile(fs *files.FS, name string) {
	content, err := os.ReadFile("/" + name)
	if err != nil {
		return
	}
	if f, e := fs.Open(nil, name, linux.O_WRONLY|linux.O_CREAT|linux.O_EXCL, 0o666); e == 0 {
		f.Write(content)
		f.Close()
	}
}
