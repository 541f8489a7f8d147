package image

// This file searches for libraries by the rules of ld.so(8).

import (
	"debug/elf"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"raftsim/internal/engine/linux"
)

// standardFolders are those that the dynamic loader of some distribution knows.
var standardFolders = []string{
	"/lib/x86_64-linux-gnu", "/usr/lib/x86_64-linux-gnu", "/lib64", "/usr/lib64", "/lib", "/usr/lib", "/usr/local/lib",
}

// lateLibraries are those that glibc opens by itself: to end a thread, and to look up a name.
var lateLibraries = []string{"libgcc_s.so.1", "libnss_files.so.2"}

// object is a program or a library.
type object struct {
	name, interpreter string
	needs             []string
	rpath, runpath    []string // rpath includes those of the objects that have loaded it
	isLinked          bool     // a guest finds it through a link of linker.link, and so has another $ORIGIN
}

// readObject reads a file that a guest opens by a name. Its errors continue a sentence about the file.
func readObject(f *File, name string) (*object, error) {
	if f == nil || f.Type() != linux.ModeFile {
		return nil, errors.New(`is not a file: install the program, or give its path, like "/usr/sbin/server" or "./server"`)
	}
	content, err := os.Open(f.From)
	if err != nil {
		return nil, fmt.Errorf("cannot be read: %w", err)
	}
	defer content.Close()
	file, err := parseProgram(content)
	if err != nil {
		return nil, err
	}
	o := &object{name: name}
	o.needs, _ = file.ImportedLibraries() // the dynamic loader reports a damaged list
	o.runpath = o.folders(file, elf.DT_RUNPATH)
	if o.runpath == nil {
		o.rpath = o.folders(file, elf.DT_RPATH)
	}
	for _, p := range file.Progs {
		if p.Type == elf.PT_INTERP {
			text, _ := io.ReadAll(p.Open())
			o.interpreter, _, _ = strings.Cut(string(text), "\x00")
		}
	}
	return o, nil
}

func parseProgram(content io.ReaderAt) (*elf.File, error) {
	var start [2]byte
	_, _ = content.ReadAt(start[:], 0)
	switch file, err := elf.NewFile(content); {
	case string(start[:]) == "#!":
		return nil, errors.New("is a script, and a server cannot start other programs: " +
			"name the program that runs in the end, like java or python3, and give it args")
	case err != nil || file.Type != elf.ET_EXEC && file.Type != elf.ET_DYN:
		return nil, errors.New("is not a program for Linux: name an executable in the format ELF, like java for a jar")
	case file.Machine != elf.EM_X86_64 || file.Class != elf.ELFCLASS64:
		return nil, fmt.Errorf("is for the architecture %s: name a build for amd64", strings.TrimPrefix(file.Machine.String(), "EM_"))
	case file.Section(".go.buildinfo") != nil || file.Section(".note.go.buildid") != nil:
		return nil, errors.New("is written in Go, and raftsim must compile such a program: name its source with the key package")
	default:
		return file, nil
	}
}

func (o *object) folders(file *elf.File, tag elf.DynTag) []string {
	lists, _ := file.DynString(tag)
	return o.expand(strings.Join(lists, ":"))
}

// expand returns the absolute folders of a list with colons.
func (o *object) expand(list string) (folders []string) {
	origin, _ := path.Split(o.name) // path.Dir would remove a ".." after a link
	for folder := range strings.SplitSeq(strings.NewReplacer("$ORIGIN", origin, "${ORIGIN}", origin).Replace(list), ":") {
		if path.IsAbs(folder) {
			folders = append(folders, folder)
		}
	}
	return folders
}

// linker collects libraries.
type linker struct {
	*Collection
	home        string // the folder of the dynamic loader, in which it always searches
	environment []string
	system      []string
	seen        map[*File]bool
}

// addProgram adds the program, its libraries, and those of the shared objects that it may open later.
func (c *Collection) addProgram(s Source) error {
	included, file := c.Files(), c.add(c.Program)
	if file == nil && s.Root != "" {
		return fmt.Errorf("is not in the image %q: give its path inside the image", s.Root)
	}
	name := c.Program
	if file != nil {
		name = file.Path
	}
	program, err := readObject(file, name)
	switch {
	case err != nil:
		return err
	case program.interpreter == "" && len(program.needs) > 0:
		return errors.New("is a library: name the program that loads it")
	case program.interpreter == "":
		return nil
	}
	loader := c.add(program.interpreter)
	if loader == nil {
		return fmt.Errorf("needs the dynamic loader %q, which is missing: install it, or name an image that has it", program.interpreter)
	}
	l := &linker{Collection: c, home: path.Dir(loader.Path), environment: program.expand(s.LibraryPath), seen: map[*File]bool{}}
	l.system = slices.Concat(c.configuredFolders("/etc/ld.so.conf", map[string]bool{}), []string{l.home}, standardFolders)
	if missing := l.load(program); missing != nil {
		return fmt.Errorf("needs the library %q, which is missing: install it, or name its folder as LD_LIBRARY_PATH in env (for init, in your shell)", missing[0])
	}
	// The program may never open the others, so their libraries may be missing.
	l.load(&object{needs: lateLibraries, rpath: program.rpath})
	for _, f := range included {
		if o, err := readObject(f, f.Path); err == nil && o.interpreter == "" {
			o.rpath = append(o.rpath, program.rpath...)
			l.load(o)
		}
	}
	return nil
}

// load adds the libraries of an object, breadth first, and returns the missing ones.
func (l *linker) load(first *object) (missing []string) {
	loaded := map[string]bool{}
	for queue := []*object{first}; len(queue) > 0; queue = queue[1:] {
		for _, name := range queue[0].needs {
			if loaded[name] {
				continue
			}
			loaded[name] = true
			library := l.search(name, queue[0])
			if library == nil {
				missing = append(missing, name)
			} else if f := l.add(library.name); !l.seen[f] {
				l.seen[f] = true
				queue = append(queue, library)
			}
		}
	}
	return missing
}

// search returns a library that an object needs, or nil.
func (l *linker) search(name string, user *object) *object {
	own := slices.Concat(l.environment, user.runpath)
	if user.runpath == nil {
		own = slices.Concat(user.rpath, own)
	}
	if folder, base := path.Split(name); folder != "" {
		own, name = user.expand(folder), base
	}
	for i, folder := range slices.Concat(own, l.system) {
		library, err := readObject(l.find(folder+"/"+name), folder+"/"+name)
		if err != nil {
			continue
		}
		library.rpath = append(library.rpath, user.rpath...)
		if guestSearches := i < len(own) && !user.isLinked || l.find(folder).Path == l.home; !guestSearches {
			l.link(library)
		}
		return library
	}
	return nil
}

// link lets a guest find a library without /etc/ld.so.cache, which changes with each package on this machine.
func (l *linker) link(library *object) {
	library.isLinked = true
	if name := path.Join(l.home, path.Base(library.name)); l.files[name] == nil && l.find(library.name).Path != name {
		l.files[name] = &File{Node: Node{Path: name, Mode: linux.ModeLink | 0o777, Target: library.name}}
	}
}

// configuredFolders reads a file like /etc/ld.so.conf.
func (c *Collection) configuredFolders(name string, seen map[string]bool) (folders []string) {
	f := c.find(name)
	if f == nil || seen[f.Path] {
		return nil
	}
	seen[f.Path] = true
	text, _ := os.ReadFile(f.From)
	for line := range strings.Lines(string(text)) {
		switch words := strings.Fields(line); {
		case len(words) > 0 && path.IsAbs(words[0]):
			folders = append(folders, words[0])
		case len(words) > 1 && words[0] == "include":
			pattern := words[1]
			if !path.IsAbs(pattern) {
				pattern = path.Join(path.Dir(name), pattern)
			}
			others, _ := fs.Glob(os.DirFS(c.root), pattern[1:])
			for _, other := range others {
				folders = append(folders, c.configuredFolders("/"+other, seen)...)
			}
		}
	}
	return folders
}
