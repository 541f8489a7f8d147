//go:build amd64 || arm64

package files

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
	"pgregory.net/rapid"

	"raftsim/internal/dev/fixedseed"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/linux"
)

// TestAgreesWithLinux makes the same calls on the real kernel, in a temporary folder, and in the simulator.
//
// It draws nothing in which file systems or users differ: the owner keeps all permissions, and sizes, link
// counts, offsets and order of directories are not compared. No path leaves the folder: ".." comes only after
// a name, and no symbolic link leads to the folder itself.
func TestAgreesWithLinux(t *testing.T) {
	defer unix.Umask(unix.Umask(usualUmask))
	base, seen, sequences := t.TempDir(), make(map[string]int), testlevel.Size(500, 10_000)
	fixedseed.Check(t, sequences, func(t *rapid.T) {
		o := newOracle(t, base, seen, linux.Root)
		defer o.end()
		some := calls
		if rapid.IntRange(0, 4).Draw(t, "only locks") == 4 { // among all calls, few locks meet
			some = slices.DeleteFunc(slices.Clone(calls), func(c call) bool { return !strings.HasSuffix(c.name, "lock") })
		}
		for range 60 {
			call := rapid.SampledFrom(some).Draw(t, "call")
			o.call = call.name
			call.make(o)
		}
		o.compareTrees()
	})
	// The draws are worth something only if calls succeed, and fail in many ways.
	want := []string{
		"open 2", "open 6", "open 17", "open 20", "open 21", "open 36", "open 40", "remove 20", "remove 21", "remove 39",
		"rename 16", "rename 17", "rename 20", "rename 21", "rename 22", "rename 39", "link 1", "link 17",
		"write 9", "read 9", "read 21", "seek 22", "truncate 22", "flock 11", "lock 9", "lock 11", "map 13",
	}
	for _, call := range calls {
		want = append(want, call.name+" 0")
	}
	for _, result := range want {
		if seen[result] == 0 {
			t.Errorf("no call had the result %q", result)
		}
	}
	total := 0
	for _, count := range seen {
		total += count
	}
	t.Logf("%d sequences, %d compared calls, %d pairs of call and error number", sequences, total, len(seen))
}

// TestPermissionsAgreeWithLinux also takes permissions away. Root uses files as an ordinary user on one thread.
func TestPermissionsAgreeWithLinux(t *testing.T) {
	defer unix.Umask(unix.Umask(usualUmask))
	base, seen := t.TempDir(), make(map[string]int)
	t.Chdir(base) // that user may be unable to reach it from above
	if err := os.Chmod(base, 0o777); err != nil {
		t.Fatal(err)
	}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	former, _ := unix.SetfsuidRetUid(int(linux.OrdinaryUser)) // without an effect for others than root
	defer unix.Setfsuid(former)
	refusable := strings.Fields("open rename mkdir symlink socket remove link truncate stat access readlink times list")
	some := slices.DeleteFunc(slices.Clone(calls), func(c call) bool { return !slices.Contains(refusable, c.name) })
	some = slices.Insert(some, 0, call{"restrict", func(o *oracle) {
		path, mode := pick(o, "path", "d", "a", "b", "d/d", "d/a"), pick[uint32](o, "mode", 0o500, 0o600, 0o300, 0o077, 0o700)
		o.agree(unix.Fchmodat(o.top.fd, path, mode, 0), o.Chmod(nil, path, mode))
	}}, call{"access", func(o *oracle) {
		dir, path := o.path()
		mode := pick[uint32](o, "mode", mayRead, mayWrite, mayRun, mayRead|mayWrite)
		o.agree(unix.Faccessat2(dir.fd, path, mode, unix.AT_EACCESS), o.Access(dir.File, path, true, mode))
	}})
	fixedseed.Check(t, testlevel.Size(300, 10_000), func(t *rapid.T) {
		o := newOracle(t, ".", seen, linux.OrdinaryUser)
		defer o.end()
		defer filepath.WalkDir(o.folder, func(path string, e fs.DirEntry, _ error) error {
			if !e.IsDir() {
				return nil
			}
			return os.Chmod(path, 0o700)
		})
		for range 60 {
			call := rapid.SampledFrom(some).Draw(t, "call")
			o.call = call.name
			call.make(o)
		}
	})
	for _, name := range refusable {
		if seen[fmt.Sprint(name, " ", linux.EACCES)] == 0 {
			t.Errorf("%s was never refused", name)
		}
	}
}

type oracle struct {
	*machine
	t      *rapid.T
	folder string
	top    pair
	files  []pair
	maps   []mapped
	call   string
	seen   map[string]int
}

// pair is a real descriptor and its simulated twin.
type pair struct {
	fd int
	*File
}

type mapped struct {
	real   []byte
	mirror *memory
	*Mapping
}

func newOracle(t *rapid.T, base string, seen map[string]int, user linux.User) *oracle {
	o := &oracle{machine: newMachine(t, Model(rapid.IntRange(0, 1).Draw(t, "model"))), t: t, seen: seen}
	o.config.User, o.config.Homes, o.root.ofSystem = user, []string{"/"}, false
	o.folder = filepath.Join(base, "top")
	o.need(os.MkdirAll(filepath.Join(o.folder, "d"), 0o755))
	o.need(os.WriteFile(filepath.Join(o.folder, "a"), []byte("first"), 0o755))
	o.do("put d/; put a first")
	fd, err := unix.Open(o.folder, unix.O_RDONLY, 0)
	o.need(err)
	o.top = pair{fd, o.open("/", linux.O_RDONLY)}
	for range 2 {
		o.openBoth(o.top, "a", linux.O_RDWR)
	}
	return o
}

func (o *oracle) need(err error) {
	o.t.Helper()
	if err != nil {
		o.t.Fatal(err)
	}
}

func (o *oracle) end() {
	for _, m := range o.maps {
		o.need(unix.Munmap(m.real))
	}
	for _, f := range append(o.files, o.top) {
		o.need(unix.Close(f.fd))
	}
	o.need(os.RemoveAll(o.folder))
}

// agree compares the errors of a call, and reports whether it succeeded.
func (o *oracle) agree(err error, got linux.Errno) bool {
	o.t.Helper()
	var want unix.Errno
	if err != nil && !errors.As(err, &want) || unix.Errno(got) != want {
		o.t.Fatalf("%s: Linux says %v, the simulator %v", o.call, err, unix.Errno(got))
	}
	o.seen[fmt.Sprint(o.call, " ", got)]++
	return got == 0
}

func same[T comparable](o *oracle, want, got T) {
	o.t.Helper()
	if want != got {
		o.t.Fatalf("%s: Linux has %.200v, the simulator %.200v", o.call, want, got)
	}
}

func pick[T any](o *oracle, label string, values ...T) T {
	return rapid.SampledFrom(values).Draw(o.t, label)
}

var paths = []string{
	"a", "b", "d", "c", "d/a", "d/b", "b/a", "d/d", "c/a", "d/d/a", "a/", "b/", "d/", "d//a/", "./b", "d/.", "b/.",
	"d/../a", "d/d/..", "d/../c", "", strings.Repeat("x", MaxName), strings.Repeat("x", MaxName+1),
}

// path draws a path, and the directory that it begins in. That is no removed one: overlayfs has other errors there.
func (o *oracle) path() (pair, string) {
	dir := o.top
	if rapid.IntRange(0, 7).Draw(o.t, "relative") == 7 {
		if f := o.file(); f.Stat().Links > 0 {
			dir = f
		}
	}
	return dir, pick(o, "path", paths...)
}

// file draws an open file. The first one is never closed.
func (o *oracle) file() pair {
	return o.files[len(o.files)-1-rapid.IntRange(0, len(o.files)-1).Draw(o.t, "file")]
}

func (o *oracle) offset() int64 {
	return pick[int64](o, "offset", 0, 1, 5, 700, 4095, 4096, 4097, 9000, 20_000, 16_384, 40_000, -1)
}

func (o *oracle) openBoth(dir pair, path string, flags int) {
	mode := pick[uint32](o, "mode", 0o777, 0o700, 0o754)
	fd, err := unix.Openat(dir.fd, path, realFlags(flags), mode)
	if f, errno := o.Open(dir.File, path, flags, mode); o.agree(err, errno) {
		o.files = append(o.files, pair{fd, f})
	}
}

// realFlags returns flags of package linux with the numbers of this architecture.
func realFlags(flags int) int {
	own := flags &^ (linux.O_DIRECTORY | linux.O_NOFOLLOW)
	if flags&linux.O_DIRECTORY != 0 {
		own |= unix.O_DIRECTORY
	}
	if flags&linux.O_NOFOLLOW != 0 {
		own |= unix.O_NOFOLLOW
	}
	return own
}

func (o *oracle) compareStats(want *unix.Stat_t, got linux.Stat) {
	o.t.Helper()
	if got.Mode&linux.ModeType == linux.ModeDirectory {
		same(o, want.Mode&^unix.S_ISGID, got.Mode) // the temporary folder may hand the bit down
		return
	}
	same(o, fmt.Sprint(want.Mode, want.Nlink, want.Size), fmt.Sprint(got.Mode, got.Links, got.Size))
}

func (o *oracle) compareTrees() {
	o.call = "at the end"
	var all []string
	o.need(filepath.WalkDir(o.folder, func(path string, e fs.DirEntry, err error) error {
		if err != nil || path == o.folder {
			return err
		}
		name, content := path[len(o.folder)+1:], []byte(nil)
		if target, notLink := os.Readlink(path); notLink == nil {
			name += "->" + target
		} else if e.IsDir() {
			name += "/"
		} else if e.Type() != fs.ModeSocket {
			content, err = os.ReadFile(path)
			name += "=" + string(content)
		}
		all = append(all, name)
		return err
	}))
	same(o, strings.Join(all, " "), o.tree())
	for _, m := range o.maps {
		shown := m.mirror.bytes[:min(len(m.mirror.bytes), len(m.real))]
		same(o, m.file.Stat().Size, int64(len(m.mirror.bytes)))
		same(o, string(m.real[:len(shown)]), string(shown))
	}
}

type call struct {
	name string
	make func(*oracle)
}

func (c call) GoString() string { return c.name }

var calls = []call{
	{"open", func(o *oracle) {
		dir, path := o.path()
		const create = linux.O_CREAT
		o.openBoth(dir, path, pick(o, "access", linux.O_RDWR, linux.O_RDONLY, linux.O_WRONLY)|pick(o, "flags",
			create, 0, create|linux.O_EXCL, create|linux.O_TRUNC, create|linux.O_APPEND, linux.O_APPEND, linux.O_TRUNC,
			linux.O_DIRECTORY, linux.O_NOFOLLOW, create|linux.O_NOFOLLOW, linux.O_PATH, linux.O_PATH|linux.O_NOFOLLOW))
	}},
	{"rename", func(o *oracle) {
		from, old := o.path()
		to, name := o.path()
		flags := pick(o, "flags", 0, 0, 0, renameNoReplace)
		source, _ := o.find(from.File, strings.TrimSuffix(old, "/"), false)
		target, _ := o.find(to.File, strings.TrimSuffix(name, "/"), false)
		if source != nil && !source.isDirectory() && target != nil && len(target.names) > 0 && strings.Contains(old+" "+name+" ", "/ ") {
			return // both ENOTDIR and ENOTEMPTY can apply, and rename(2) does not say which comes first
		}
		o.agree(unix.Renameat2(from.fd, old, to.fd, name, uint(flags)), o.Rename(from.File, old, to.File, name, flags))
	}},
	{"write", func(o *oracle) {
		f, p := o.file(), bytes.Repeat([]byte{pick[byte](o, "byte", 'x', 'y', 'z')}, pick(o, "length", 3, 600, 5000, 0))
		o.transfer(f.fd, p, p, mover{unix.Write, unix.Pwrite, f.Write, f.WriteAt})
	}},
	{"mkdir", func(o *oracle) {
		dir, path := o.path()
		o.agree(unix.Mkdirat(dir.fd, path, 0o777), o.Mkdir(dir.File, path, 0o777))
	}},
	{"symlink", func(o *oracle) {
		dir, path := o.path()
		target := pick(o, "target", "a", "b", "d", "c", "d/a", "b/", "d/.", "")
		if target != "" || path == "b" { // or two errors could apply
			o.agree(unix.Symlinkat(target, dir.fd, path), o.Symlink(target, dir.File, path))
		}
	}},
	{"remove", func(o *oracle) {
		dir, path := o.path()
		flags := pick(o, "flags", 0, unix.AT_REMOVEDIR)
		o.agree(unix.Unlinkat(dir.fd, path, flags), o.Remove(dir.File, path, flags != 0))
	}},
	{"link", func(o *oracle) {
		from, old := o.path()
		to, name := o.path()
		flags := pick(o, "flags", 0, unix.AT_SYMLINK_FOLLOW)
		o.agree(unix.Linkat(from.fd, old, to.fd, name, flags), o.Link(from.File, old, to.File, name, flags != 0))
	}},
	{"read", func(o *oracle) {
		f, length := o.file(), pick(o, "length", 4, 5000, 50_000)
		o.transfer(f.fd, make([]byte, length), bytes.Repeat([]byte{'?'}, length), mover{unix.Read, unix.Pread, f.Read, f.ReadAt})
	}},
	{"seek", func(o *oracle) {
		if f := o.file(); !f.inode.isDirectory() {
			off, whence := o.offset()*pick[int64](o, "sign", 1, -1), pick(o, "whence", 0, 1, 2, 9)
			want, err := unix.Seek(f.fd, off, whence)
			if got, errno := f.SeekTo(off, whence); o.agree(err, errno) {
				same(o, want, got)
			}
		}
	}},
	{"truncate", func(o *oracle) {
		if size := o.offset(); rapid.Bool().Draw(o.t, "by path") {
			path := "/" + pick(o, "path", paths...)
			o.agree(unix.Truncate(o.folder+path, size), o.Truncate(nil, path, size))
		} else {
			f := o.file()
			o.agree(unix.Ftruncate(f.fd, size), f.Truncate(size))
		}
	}},
	{"lock", func(o *oracle) {
		f, l := o.file(), o.lock(writeLock, readLock, noLock, 7)
		real, command := unix.Flock_t{Type: l.Type, Whence: l.Whence, Start: l.Start, Len: l.Length}, unix.F_SETLK
		if l.Description {
			command = unix.F_OFD_SETLK
		}
		if !f.inode.isDirectory() {
			o.agree(unix.FcntlFlock(uintptr(f.fd), command, &real), f.SetLock(l, nil))
		}
	}},
	{"getlock", func(o *oracle) {
		f, l := o.file(), o.lock(writeLock, readLock)
		real, command := unix.Flock_t{Type: l.Type, Whence: l.Whence, Start: l.Start, Len: l.Length}, unix.F_GETLK
		if l.Description {
			command = unix.F_OFD_GETLK
		}
		if got, errno := f.GetLock(l); !f.inode.isDirectory() && o.agree(unix.FcntlFlock(uintptr(f.fd), command, &real), errno) {
			same(o, real.Type == noLock, got.Type == noLock)
			asked, _ := f.rangeOf(l)
			inTheWay := slices.DeleteFunc(slices.Clone(f.inode.locks), func(held lock) bool { return held.owner == asked.owner || !held.overlaps(asked) })
			if len(inTheWay) == 1 && got.Type != noLock { // of several, Linux may name any
				same(o, Lock{real.Type, real.Whence, real.Start, real.Len, real.Pid == -1}, got)
			}
		}
	}},
	{"flock", func(o *oracle) {
		f, how := o.file(), pick(o, "how", flockExclusive, flockShared, flockUnlock)|flockNoWait
		o.agree(unix.Flock(f.fd, how), f.Flock(how, nil))
	}},
	{"close", func(o *oracle) {
		if f := o.file(); f != o.files[0] {
			o.files = slices.DeleteFunc(o.files, func(other pair) bool { return other == f })
			f.Close()
			o.agree(unix.Close(f.fd), 0)
		}
	}},
	{"stat", func(o *oracle) {
		var want unix.Stat_t
		dir, path := o.path()
		flags := pick(o, "flags", 0, unix.AT_SYMLINK_NOFOLLOW)
		if got, errno := o.Stat(dir.File, path, flags == 0); o.agree(unix.Fstatat(dir.fd, path, &want, flags), errno) {
			o.compareStats(&want, got)
		}
		f := o.file()
		o.need(unix.Fstat(f.fd, &want))
		o.compareStats(&want, f.Stat())
	}},
	{"allocate", func(o *oracle) {
		f, off, length := o.file(), o.offset(), o.offset()
		mode := pick(o, "mode", 0, keepSize, keepSize|punchHole, zeroRange)
		if err := unix.Fallocate(f.fd, uint32(mode), off, length); err != unix.EOPNOTSUPP { // tmpfs has no zeroRange
			o.agree(err, f.Allocate(mode, off, length))
		}
	}},
	{"readlink", func(o *oracle) {
		dir, path := o.path()
		p := make([]byte, 100)
		n, err := unix.Readlinkat(dir.fd, path, p)
		if got, errno := o.Readlink(dir.File, path); path != "" && o.agree(err, errno) { // "" means dir itself
			same(o, string(p[:n]), got)
		}
	}},
	{"chmod", func(o *oracle) {
		if mode := pick[uint32](o, "mode", 0o700, 0o777, 0o1750); rapid.Bool().Draw(o.t, "by path") {
			dir, path := o.path()
			o.agree(unix.Fchmodat(dir.fd, path, mode, 0), o.Chmod(dir.File, path, mode))
		} else {
			f := o.file()
			o.agree(unix.Fchmod(f.fd, mode), f.Chmod(mode))
		}
	}},
	{"times", func(o *oracle) {
		dir, path := o.path()
		flags, at := pick(o, "flags", 0, unix.AT_SYMLINK_NOFOLLOW), unix.Timespec{Sec: 1 << 30}
		if o.agree(unix.UtimesNanoAt(dir.fd, path, []unix.Timespec{at, at}, flags), o.SetTimes(dir.File, path, flags == 0, Times{Accessed: at.Nano(), Modified: at.Nano()})) {
			var want unix.Stat_t
			got, errno := o.Stat(dir.File, path, flags == 0)
			o.agree(unix.Fstatat(dir.fd, path, &want, flags), errno)
			same(o, want.Mtim.Nano(), got.Modified)
		}
	}},
	{"list", func(o *oracle) {
		dir, path := o.path()
		fd, err := unix.Openat(dir.fd, path, unix.O_RDONLY, 0)
		f, errno := o.Open(dir.File, path, linux.O_RDONLY, 0)
		if !o.agree(err, errno) {
			return
		}
		var got []string
		errno = f.ReadDir(func(e Entry) bool { got = append(got, e.Name); return true })
		want, err := realNames(fd)
		o.agree(err, errno)
		same(o, fmt.Sprint(want), fmt.Sprint(got))
		f.Close()
		o.need(unix.Close(fd))
	}},
	{"map", func(o *oracle) {
		f, m := o.file(), mapped{mirror: new(memory)}
		protection := pick(o, "protection", unix.PROT_READ, unix.PROT_READ|unix.PROT_WRITE)
		if len(o.maps) > 0 && rapid.Bool().Draw(o.t, "unmap") {
			o.maps[0].Close()
			o.need(unix.Munmap(o.maps[0].real))
			o.maps = o.maps[1:]
			return
		}
		// On overlayfs a mapping does not keep the description, and with it its locks. So it gets one of its own.
		fd, err := unix.Openat(o.top.fd, "a", f.flags&linux.O_ACCMODE, 0)
		own, errno := o.Open(nil, "a", f.flags&linux.O_ACCMODE, 0)
		if !o.agree(err, errno) {
			return
		}
		m.real, err = unix.Mmap(fd, 0, 1<<16, protection, unix.MAP_SHARED)
		if m.Mapping, errno = own.Map(m.mirror, protection != unix.PROT_READ); o.agree(err, errno) {
			o.maps = append(o.maps, m)
			if last := min(len(m.mirror.bytes), len(m.real)) - 1; last >= 0 && protection != unix.PROT_READ {
				m.real[last], m.mirror.bytes[last] = 'm', 'm'
				o.must(m.Store(m.mirror.bytes, 0))
			}
		}
		own.Close()
		o.need(unix.Close(fd))
	}},
	{"socket", func(o *oracle) {
		dir, path := o.path()
		_, errno := o.MakeSocket(dir.File, path, 0o777)
		o.agree(unix.Mknodat(dir.fd, path, unix.S_IFSOCK|0o777, 0), errno)
	}},
	{"sync", func(o *oracle) {
		// A real sync is slow, and changes nothing that a process sees. Only its refusals are compared.
		f := o.file()
		var err error
		if f.flags&linux.O_PATH != 0 {
			err = unix.Fsync(f.fd)
		}
		o.agree(err, o.fsync(f.File, rapid.Bool().Draw(o.t, "data only")))
	}},
}

// mover has the calls that read, or those that write.
type mover struct {
	real   func(int, []byte) (int, error)
	realAt func(int, []byte, int64) (int, error)
	own    func([]byte) (int, linux.Errno)
	ownAt  func([]byte, int64) (int, linux.Errno)
}

// transfer reads or writes, at the offset of the file or at a drawn one.
func (o *oracle) transfer(fd int, real, own []byte, m mover) {
	var want, got int
	var err error
	var errno linux.Errno
	if rapid.Bool().Draw(o.t, "at") {
		off := o.offset()
		want, err = m.realAt(fd, real, off)
		got, errno = m.ownAt(own, off)
	} else {
		want, err = m.real(fd, real)
		got, errno = m.own(own)
	}
	if o.agree(err, errno) {
		same(o, string(real[:want]), string(own[:got]))
	}
}

func (o *oracle) lock(types ...int16) Lock {
	return Lock{
		Type: pick(o, "type", types...), Whence: pick[int16](o, "whence", 0, 0, 1, 2, 5), Description: rapid.Bool().Draw(o.t, "description"),
		Start: pick[int64](o, "start", 0, 2, 4, 6, -3), Length: pick[int64](o, "length", 2, 0, 1, 4, -2),
	}
}

// realNames returns the names in a real directory, in ascending order.
func realNames(fd int) (names []string, err error) {
	buffer := make([]byte, 8192)
	for {
		n, err := unix.Getdents(fd, buffer)
		if n <= 0 {
			slices.Sort(names)
			return names, err
		}
		for p := buffer[:n]; len(p) > 0; p = p[binary.LittleEndian.Uint16(p[16:]):] {
			names = append(names, unix.ByteSliceToString(p[19:]))
		}
	}
}
