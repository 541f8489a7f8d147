package gotest

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/servers/native"
)

// ModuleRoom bounds the bytes of a module that tests can read, because each run writes them to its disk.
const ModuleRoom = 64 << 20

// moduleCopy has the files of a module for a simulated machine. There they are below /src, so that a run does not
// depend on the real folder.
type moduleCopy struct {
	root    string
	tested  string // the folder of the package on the machine
	room    int64
	files   []native.File
	leftOut []string // for lack of room
}

// copyModule reads the package first, so that large files elsewhere leave room for its own.
func copyModule(p Package) (moduleCopy, error) {
	m := moduleCopy{root: p.Root, room: ModuleRoom}
	m.tested = m.inside(p.Path)
	err := errors.Join(m.add(p.Path, ""), m.add(p.Root, p.Path))
	return m, err
}

// line returns a line of a file of the tested package, or "".
func (m *moduleCopy) line(name string, number int) string {
	at := slices.IndexFunc(m.files, func(f native.File) bool { return f.Name == path.Join(m.tested, name) })
	if at < 0 {
		return ""
	}
	lines := strings.Split(string(m.files[at].Content), "\n")
	if number < 1 || number > len(lines) {
		return ""
	}
	return strings.Join(strings.Fields(lines[number-1]), " ")
}

// inside returns the path that a real file has on the machine.
func (m *moduleCopy) inside(name string) string {
	return path.Join("/src", filepath.ToSlash(strings.TrimPrefix(name, m.root)))
}

// add copies a folder without the folder except, and without .git and simrun-out. It follows links to files. It leaves out files
// that it may not read.
func (m *moduleCopy) add(folder, except string) error {
	return fs.WalkDir(os.DirFS(folder), ".", func(below string, entry fs.DirEntry, err error) error {
		name := filepath.Join(folder, below)
		switch {
		case errors.Is(err, fs.ErrPermission):
			return nil
		case err != nil:
			return fmt.Errorf("%s: %w", folder, err)
		case entry.IsDir() && (name == except || entry.Name() == ".git" || entry.Name() == "simrun-out"):
			return fs.SkipDir
		case entry.IsDir():
			m.files = append(m.files, native.File{Name: m.inside(name) + "/"})
			return nil
		}
		switch info, err := os.Stat(name); {
		case err != nil || !info.Mode().IsRegular():
		case info.Size() > m.room:
			m.leftOut = append(m.leftOut, name)
		default:
			if content, err := os.ReadFile(name); err == nil {
				m.files, m.room = append(m.files, native.File{Name: m.inside(name), Content: content}), m.room-info.Size()
			}
		}
		return nil
	})
}
