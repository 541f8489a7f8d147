package native

import (
	"fmt"
	"hash/crc32"
	"io/fs"
	"path"
	"slices"
	"strings"

	"raftsim/internal/engine/image"
	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/files"
	"raftsim/internal/engine/linux/system"
)

// text is an open file that is not on the disk.
type text struct {
	path    string
	content string
	at      int
}

func (*text) Write([]byte) (int, linux.Errno) { return 0, linux.EACCES }
func (*text) Close()                          {}

func (t *text) Stat() linux.Stat {
	inode := uint64(crc32.ChecksumIEEE([]byte(path.Clean(t.path))))
	return linux.Stat{Volume: linux.KernelFiles, Inode: inode, Mode: linux.ModeFile | 0o444, Links: 1}
}

func (t *text) Read(b []byte) (int, linux.Errno) {
	n := copy(b, t.content[t.at:])
	t.at += n
	return n, 0
}

// listing is an open folder that is not on the disk.
type listing struct {
	text
	entries []fs.DirEntry
}

func (*listing) Read([]byte) (int, linux.Errno) { return 0, linux.EISDIR }

func (l *listing) Stat() linux.Stat {
	s := l.text.Stat()
	s.Mode, s.Links = linux.ModeDirectory|0o555, 2
	return s
}

// ReadDir is that of files.File.
func (l *listing) ReadDir(take func(files.Entry) bool) linux.Errno {
	types := map[fs.FileMode]uint32{0: linux.ModeFile, fs.ModeDir: linux.ModeDirectory, fs.ModeSymlink: linux.ModeLink}
	for ; l.at < len(l.entries); l.at++ {
		e, next := l.entries[l.at], int64(l.at+1)
		if !take(files.Entry{Name: e.Name(), Inode: uint64(next), Type: types[e.Type()], Next: next}) {
			break
		}
	}
	return 0
}

const zones = "/usr/share/zoneinfo"

// mounted returns the tree that has an absolute path, and the name in that tree. It returns nil for a path of the
// disk. A file of the disk hides that of a tree, so a user can replace each.
func (p *Process) mounted(name string) (tree fs.FS, inner string) {
	name = path.Clean(name)
	if !within(name, "/proc") && !within(name, "/sys") && !within(name, zones) {
		return nil, ""
	}
	if _, errno := p.config.Files.Stat(nil, name, false); errno == 0 {
		return nil, ""
	}
	switch {
	case within(name, zones):
		return p.zones(), path.Join(".", name[len(zones):])
	case name == "/proc/self/cgroup" && p.call.Caller == 0:
		// The runtime of each process asks. It would learn nothing from its further calls.
		return nil, ""
	}
	return system.KernelFor(p.factsFor(name), name[1:]), name[1:]
}

// basicFiles are those that many programs read. They need no list of descriptors.
var basicFiles = strings.Fields(`/proc/sys/net/core/somaxconn /proc/sys/kernel/hostname /proc/sys/kernel/osrelease /proc/meminfo /proc/cpuinfo
	/proc/stat /proc/uptime /proc/loadavg /proc/self/stat /proc/self/statm /proc/self/cmdline /proc/self/exe`)

func (p *Process) isBasicFile(name string) bool {
	return slices.Contains(basicFiles, strings.Replace(name, fmt.Sprint("/", p.pid(), "/"), "/self/", 1))
}

// within reports whether a clean path is a folder or lies below it.
func within(name, folder string) bool {
	rest, ok := strings.CutPrefix(name, folder)
	return ok && (rest == "" || rest[0] == '/')
}

// bootFiles are those that depend on the last boot.
var bootFiles = []string{"/proc/stat", "/proc/uptime", "/proc/sys/kernel/random/boot_id"}

// factsFor returns the facts of the process that a file is about.
func (p *Process) factsFor(name string) system.Facts {
	subject := p.subjectOf(name)
	f := subject.facts(name)
	if p.HasForked() {
		subject.config.member.addFamily(&f, p)
	}
	return f
}

// facts returns what a file of the kernel needs.
func (p *Process) facts(name string) system.Facts {
	dir, _ := p.workingPath()
	f := system.Facts{
		Hostname: p.hostname(), Address: p.config.Sockets.Address(), Booted: p.wall / 1e9, Uptime: p.now / 1e9,
		PID: p.pid(), User: uint32(p.user()), Program: p.programPath(), Dir: dir, Args: p.config.Args, Env: p.config.Env, Limits: p.limits,
		Descriptors: make([]string, len(p.descriptors)),
	}
	if slices.Contains(bootFiles, name) {
		reboots, at := p.lastBoot()
		f.Reboots, f.Booted, f.Uptime = reboots, (p.wall+at)/1e9, (p.now-at)/1e9
	}
	if p.isBasicFile(name) {
		return f
	}
	for fd, d := range p.descriptors {
		if d.open != nil {
			f.Descriptors[fd] = d.open.target()
		}
	}
	return f
}

// target returns what a link in /proc/self/fd says. A file does not know its path, so it has only its number.
func (o *open) target() string {
	if f, ok := o.Description.(*imageFile); ok {
		return f.Path
	}
	s := o.Stat()
	switch s.Mode & linux.ModeType {
	case linux.ModeSocket:
		return fmt.Sprintf("socket:[%d]", s.Inode)
	case linux.ModePipe:
		return fmt.Sprintf("pipe:[%d]", s.Inode)
	}
	return fmt.Sprintf("file:[%d]", s.Inode)
}

// openMounted opens a file or a folder of a tree, or returns nil.
func (p *Process) openMounted(name string) linux.Description {
	tree, inner := p.mounted(name)
	if tree == nil {
		return nil
	}
	if content, err := fs.ReadFile(tree, inner); err == nil {
		return &text{path: name, content: string(content)}
	}
	if entries, err := fs.ReadDir(tree, inner); err == nil {
		return &listing{text: text{path: name}, entries: entries}
	}
	return nil
}

// mountedLink returns the target of a symbolic link of a tree, or "".
func (p *Process) mountedLink(name string) (target string) {
	if tree, inner := p.mounted(name); tree != nil {
		target, _ = fs.ReadLink(tree, inner)
	}
	return target
}

// followMounted follows the links of the disk that lead to a device or into a tree. It then follows a link that leads out of its tree,
// as /proc/self/cwd and /proc/self/exe do.
func (p *Process) followMounted(at place) place {
	if _, errno := p.config.Files.Stat(at.dir, at.path, true); errno == linux.ENOENT && at.path != "" {
		end, _ := image.Resolve(p.wholePath(at), true, p.lookOnDisk)
		if withinAny(path.Clean(end), "/dev", "/proc", "/sys", zones) && !within(end, "/dev/shm") {
			at.path = path.Clean(end)
		}
	}
	if target := p.mountedLink(at.path); path.IsAbs(target) {
		at.path = target
	}
	return at
}

// programPath returns the path of the process's own program. The disk need not have it, and then only stat finds it.
func (p *Process) programPath() string {
	if !p.isGoProgram() {
		return p.program.file
	}
	if m := p.config.member; m != nil && m.child != nil { // its parent may give it any first argument
		return "/usr/bin/" + m.child.Program
	}
	return "/usr/bin/" + p.name()
}

// mountedType returns the type that statfs(2) reports for a path of /proc or /sys, or 0.
func mountedType(name string) int64 {
	const cgroup2, sysfs, proc = 0x63677270, 0x62656572, 0x9fa0
	switch name = path.Clean(name); {
	case within(name, "/sys/fs/cgroup"):
		return cgroup2
	case within(name, "/sys"):
		return sysfs
	case within(name, "/proc"):
		return proc
	}
	return 0
}

// unpack writes the standard files of the machine, if a call with this path needs one that is missing. It leaves
// all files that exist.
func (p *Process) unpack(at place) {
	name := path.Clean(at.path)
	if !path.IsAbs(name) {
		dir, _ := at.dir.Path()
		name = path.Join(dir, name)
	}
	if within(name, "/data") || within(name, "/tmp") { // nearly all calls end here
		return
	}
	parent := path.Dir(name)
	if parent == "/dev" { // devices are not on the disk
		parent = name
	}
	missing := func(name string) bool {
		_, errno := p.config.Files.Stat(nil, name, false)
		return errno == linux.ENOENT
	}
	standard := system.Standard(p.hostname())
	needs := func(name string) bool {
		return missing(name) && slices.ContainsFunc(standard, func(f system.File) bool { return within(f.Path, name) })
	}
	last := standard[len(standard)-1] // while it exists, a folder that a program has removed does not come back
	if !missing(last.Path) || !needs(name) && !needs(parent) {
		return
	}
	put := p.config.Files.PutAsOld
	for _, f := range standard {
		if missing(f.Path) {
			put(f.Path, []byte(f.Text), f.Mode)
		}
	}
}
