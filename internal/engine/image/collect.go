package image

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/system"
)

// ownFolder is where a guest finds the relative paths of a Source. So runs do not depend on the place of a checkout.
const ownFolder = "/app"

const mostBytes, mostFiles = 4 << 30, 200_000

// programFolders are searched after the PATH, which often lacks those of servers.
var programFolders = []string{"/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"}

// UsualPath is the variable PATH of a container.
const UsualPath = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// Source names the files of a binary.
type Source struct {
	Dir         string   // where relative paths begin
	Binary      string   // a path, or the name of a command
	Root        string   // an unpacked container image with Binary and its libraries; "" for this machine
	Include     []string // further files and folders of this machine
	LibraryPath string   // the LD_LIBRARY_PATH of the program
	// Omits leaves out a file below a folder of Include. It gets the paths of both on this machine, and may be nil.
	Omits func(folder, file string) bool
}

// File is a node with its origin on this machine.
type File struct {
	Node
	From    string
	Info    fs.FileInfo
	IsWhole bool // a folder whose files are all collected
}

// Collection has the files for an archive.
type Collection struct {
	Program string // its path for a guest, which may be a link
	files   map[string]*File
	bytes   int64
	dir     string                 // Source.Dir, absolute
	usesDir bool                   // ownFolder shows it
	root    string                 // the folder of this machine from which other new files come
	listed  map[string]bool        // the folders of that root whose files are collected
	denied  string                 // the last file that look could not read
	omits   func(file string) bool // for the folder that is being included; it may be nil
}

// Collect finds the files of a source. It runs no program.
func Collect(s Source) (*Collection, error) {
	dir, err := filepath.Abs(s.Dir)
	if err != nil {
		return nil, err
	}
	c := &Collection{files: map[string]*File{}, dir: dir}
	root := "/"
	if s.Root != "" {
		root = c.absolute(s.Root)
		if info, err := os.Stat(root); err != nil || !info.IsDir() {
			return nil, fmt.Errorf("image: %q is not a folder: unpack the container image, and name its root", root)
		}
		c.useRoot(root)
		if err := c.addTree("/"); err != nil {
			return nil, fmt.Errorf("image: %w", err)
		}
	}
	c.useRoot("/")
	var named []string
	for _, name := range c.withBasicCommands(s.Include) {
		inside, err := c.include(name, s.Omits)
		if err != nil {
			return nil, fmt.Errorf("include: %q: %w", name, err)
		}
		named = append(named, inside)
	}
	c.useRoot(root)
	c.Program = c.findProgram(s)
	shown := c.Program
	if within(shown, ownFolder) {
		shown = s.Binary
	}
	if err := c.addPrograms(s, named); err != nil {
		return nil, fmt.Errorf("binary: %q %w", shown, err)
	}
	return c, nil
}

// Files returns the files in the order of their paths.
func (c *Collection) Files() []*File {
	return slices.SortedFunc(maps.Values(c.files), func(a, b *File) int { return cmp.Compare(a.Path, b.Path) })
}

// UsesDir reports whether a file comes from a path below Source.Dir.
func (c *Collection) UsesDir() bool { return c.usesDir }

func (c *Collection) useRoot(root string) {
	c.root, c.listed = root, map[string]bool{}
	c.files["/"] = c.look("/")
}

func (c *Collection) absolute(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(c.dir, name)
}

// mount returns the path at which a guest finds a file that the user names.
func (c *Collection) mount(name string) string {
	if !filepath.IsLocal(name) {
		return c.absolute(name)
	}
	c.usesDir = true
	return path.Join(ownFolder, name)
}

// origin returns the file of this machine for a path of a guest. A root ends with a slash, because it may be a link.
func (c *Collection) origin(name string) string {
	if c.usesDir && within(name, ownFolder) {
		return c.dir + cmp.Or(name[len(ownFolder):], "/")
	}
	return strings.TrimSuffix(c.root, "/") + name
}

func (c *Collection) findProgram(s Source) string {
	if !strings.Contains(s.Binary, "/") {
		if found := onPath(s.Binary); found != "" && s.Root == "" {
			return found
		}
		if found := c.inProgramFolders(s.Binary); found != "" {
			return found
		}
	}
	if s.Root != "" {
		return path.Join("/", s.Binary)
	}
	return c.mount(s.Binary)
}

// inProgramFolders returns the path of a command, or "".
func (c *Collection) inProgramFolders(command string) string {
	for _, folder := range programFolders {
		if name := path.Join(folder, command); c.find(name) != nil {
			return name
		}
	}
	return ""
}

// basicCommands stands for many names in Source.Include.
const basicCommands = "basic-commands"

// withBasicCommands replaces that name by those of the commands that this machine has.
func (c *Collection) withBasicCommands(names []string) []string {
	at := slices.Index(names, basicCommands)
	if at < 0 {
		return names
	}
	if _, err := os.Lstat(c.absolute(basicCommands)); err == nil {
		return names
	}
	all := slices.Delete(slices.Clone(names), at, at+1)
	c.add("/bin")
	for command := range strings.FieldsSeq(system.BasicPrograms) {
		if found := c.inProgramFolders(command); found != "" {
			all = append(all, found)
		}
	}
	return all
}

// include returns the path at which a guest finds the name. A name that Source.Dir lacks can be that of a command.
func (c *Collection) include(name string, omits func(folder, file string) bool) (string, error) {
	inside := ""
	if _, err := os.Lstat(c.absolute(name)); err != nil && !strings.Contains(name, "/") {
		inside = c.inProgramFolders(name)
		c.add("/bin") // it can be a link, and programs say /bin/sh
	}
	if inside == "" {
		inside = c.mount(name)
	}
	if c.find(inside) == nil {
		return "", fmt.Errorf("must be a command, or %s must be a file or a folder that you can read, outside /proc, /sys and /dev", c.absolute(name))
	}
	if omits != nil {
		c.omits = func(file string) bool { return omits(c.origin(inside), file) }
		defer func() { c.omits = nil }()
	}
	return inside, c.addTree(inside)
}

// addTree adds a file or a folder, and all that its links lead to.
func (c *Collection) addTree(name string) error {
	c.denied = ""
	f := c.add(name)
	if c.denied != "" {
		return unreadable(c.denied)
	}
	if c.bytes > mostBytes || len(c.files) > mostFiles {
		return fmt.Errorf("a binary can have at most %d GiB in %d files: name only the folders that it needs", mostBytes>>30, mostFiles)
	}
	if f == nil || f.Type() != linux.ModeDirectory || c.listed[f.Path] {
		return nil
	}
	if leadsUp := f.Path != path.Clean(name) && within(path.Clean(name), f.Path); leadsUp {
		return nil
	}
	c.listed[f.Path], f.IsWhole = true, true
	entries, err := os.ReadDir(c.origin(f.Path))
	if err != nil {
		return unreadable(c.origin(f.Path))
	}
	for _, e := range entries {
		below := path.Join(f.Path, e.Name())
		if e.Name() == ".git" || c.omits != nil && c.omits(c.origin(below)) {
			continue
		}
		if err := c.addTree(below); err != nil {
			return err
		}
	}
	return nil
}

func unreadable(name string) error {
	return fmt.Errorf("you cannot read %q, so the server would run without it: make it readable, or leave it out", name)
}

// find returns the file that a path leads to, or nil.
func (c *Collection) find(name string) *File { return c.follow(name, func(*File) {}) }

// add is find, and collects the file with the folders and links on the way.
func (c *Collection) add(name string) *File {
	return c.follow(name, func(f *File) {
		if c.files[f.Path] == nil {
			c.files[f.Path] = f
			c.bytes += f.Size
		}
	})
}

func (c *Collection) follow(name string, visit func(*File)) *File {
	end, errno := Resolve(name, true, func(name string) (uint32, string) {
		f := c.look(name)
		if f == nil {
			return 0, ""
		}
		visit(f)
		return f.Type(), f.Target
	})
	if errno != 0 {
		return nil
	}
	return c.look(end)
}

// look returns the file at a path without links. It returns nil for devices, sockets, pipes and unreadable files.
func (c *Collection) look(name string) *File {
	if f := c.files[name]; f != nil || isOfKernel(name) {
		return f
	}
	from := c.origin(name)
	info, err := os.Lstat(from)
	if errors.Is(err, fs.ErrPermission) {
		c.denied = from
	}
	if err != nil {
		return nil
	}
	f := &File{Node: Node{Path: name}, From: from, Info: info}
	switch mode := info.Mode(); {
	case mode.IsDir():
		f.Mode = linux.ModeDirectory | 0o755
	case mode.Type() == fs.ModeSymlink:
		f.Mode, f.Target = linux.ModeLink|0o777, c.targetOf(f)
	case !mode.IsRegular():
		return nil
	case !isReadable(from):
		c.denied = from
		return nil
	case mode&0o111 != 0:
		f.Mode, f.Size = linux.ModeFile|0o555, info.Size()
	default:
		f.Mode, f.Size = linux.ModeFile|0o444, info.Size()
	}
	return f
}

// targetOf reads a link. One that leaves ownFolder becomes absolute, because that folder has moved.
func (c *Collection) targetOf(link *File) string {
	target, _ := os.Readlink(link.From)
	hasMoved := c.usesDir && within(link.Path, ownFolder)
	if hasMoved && !path.IsAbs(target) && !within(path.Join(path.Dir(link.Path), target), ownFolder) {
		return filepath.Join(filepath.Dir(link.From), target)
	}
	return target
}

func isReadable(name string) bool {
	f, err := os.Open(name)
	return err == nil && f.Close() == nil
}

// onPath returns the first program with a name on the PATH, or "". Package native imports this one, and must not import os/exec.
func onPath(name string) string {
	const anyMayRun = 0o111
	for _, folder := range filepath.SplitList(os.Getenv("PATH")) {
		file := filepath.Join(folder, name)
		info, err := os.Stat(file)
		isProgram := err == nil && info.Mode().IsRegular() && info.Mode()&anyMayRun != 0
		if isProgram && filepath.IsAbs(file) {
			return file
		}
	}
	return ""
}
