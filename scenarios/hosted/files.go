package hosted

import (
	"fmt"

	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/files"
	"raftsim/scenarios/hosted/wasi"
)

// This file passes the calls of a program to package files. It also has the moments of the disk, which come after
// their calls.

// opened is an open file or directory.
type opened struct {
	process *process
	open    *files.File
	// A sync is under way, or has ended with a result that the program has not taken.
	syncing, synced bool
	result          linux.Errno
}

// Info implements wasi.Descriptor.
func (o *opened) Info() wasi.Info { return infoOf(o.open.Stat()) }

func infoOf(s linux.Stat) wasi.Info {
	return wasi.Info{Kind: kindOf(s.Mode), Inode: s.Inode, Size: s.Size, Modified: s.Modified - wasi.Epoch}
}

func kindOf(mode uint32) wasi.Kind {
	switch mode & linux.ModeType {
	case linux.ModeDirectory:
		return wasi.KindDirectory
	case linux.ModeLink:
		return wasi.KindLink
	}
	return wasi.KindFile
}

// Ready implements wasi.Descriptor.
func (o *opened) Ready(bool) bool { return !o.syncing }

// Read implements wasi.Descriptor. Package wasi keeps the offset of a file, and calls ReadAt.
func (*opened) Read([]byte) (int, wasi.Errno) { return 0, wasi.ErrInvalid }

// Write implements wasi.Descriptor, see Read.
func (*opened) Write([]byte) (int, wasi.Errno) { return 0, wasi.ErrInvalid }

// Close implements wasi.Descriptor.
func (o *opened) Close() { o.open.Close() }

// Sync begins a sync, or returns the result of the one that was begun.
func (o *opened) Sync() wasi.Errno {
	p := o.process
	switch {
	case o.synced:
		o.synced = false
		return errno(o.result)
	case o.syncing:
		return wasi.ErrAgain
	}
	e := o.open.Sync(false, func(result linux.Errno) {
		p.syncs--
		o.syncing, o.synced, o.result = false, true, result
	})
	if e != linux.Later {
		return errno(e)
	}
	p.syncs++
	o.syncing = true
	p.moment(momentSyncing)
	return wasi.ErrAgain
}

// file implements wasi.File.
type file struct {
	opened
	path string // as it was opened
}

// ReadAt implements wasi.File.
func (f *file) ReadAt(p []byte, offset int64) (int, wasi.Errno) {
	return counted(f.open.ReadAt(p, offset))
}

// WriteAt implements wasi.File.
func (f *file) WriteAt(p []byte, offset int64) (int, wasi.Errno) {
	n, e := f.open.WriteAt(p, offset)
	if node := f.process.node; node.world.stage.Events != nil && (e == linux.ENOSPC || e == 0 && n < len(p)) {
		name := "/" + f.path
		node.world.stage.Events.Add(node.Proc, kindDiskFull, fmt.Sprintf("can write only %d of %d bytes to %s: the disk is full", n, len(p), name), "file", name)
	}
	return n, f.process.after(momentWritten, e)
}

// Truncate implements wasi.File.
func (f *file) Truncate(size int64) wasi.Errno {
	return f.process.after(momentWritten, f.open.Truncate(size))
}

// directory implements wasi.DirectoryReader.
type directory struct{ opened }

// Entries implements wasi.DirectoryReader.
func (d *directory) Entries() (all []wasi.Entry) {
	d.open.SeekTo(0, 0)
	d.open.ReadDir(func(e files.Entry) bool {
		if e.Name != "." && e.Name != ".." {
			all = append(all, wasi.Entry{Name: e.Name, Kind: kindOf(e.Type), Inode: e.Inode})
		}
		return true
	})
	return all
}

// after passes a moment if a call has reached the disk, and returns the result of the call.
func (p *process) after(m moment, e linux.Errno) wasi.Errno {
	if e == 0 || e == linux.ENOSPC {
		p.moment(m)
	}
	return errno(e)
}

// disk returns the file system, which then has these paths of the mirror.
func (p *process) disk(names ...string) *files.FS {
	for _, name := range names {
		p.mirror.look(p.node.files, name)
	}
	return p.node.files
}

// openFile opens a path on the disk, with the flags of Linux.
func (p *process) openFile(name string, flags int) (wasi.Descriptor, wasi.Errno) {
	fs := p.disk(name)
	_, before := fs.Stat(nil, name, true)
	open, e := fs.Open(nil, name, flags, 0o666)
	if e != 0 {
		return nil, p.after(momentNamed, e)
	}
	if before == linux.ENOENT {
		p.moment(momentNamed)
	}
	if flags&linux.O_TRUNC != 0 {
		p.moment(momentWritten)
	}
	o := opened{process: p, open: open}
	if o.Info().Kind == wasi.KindDirectory {
		return &directory{o}, 0
	}
	return &file{o, name}, 0
}

// Stat implements wasi.System.
func (p *process) Stat(name string) (wasi.Info, wasi.Errno) { return p.stat(name, true) }

// Lstat is Stat for a symbolic link itself.
func (p *process) Lstat(name string) (wasi.Info, wasi.Errno) { return p.stat(name, false) }

func (p *process) stat(name string, follow bool) (wasi.Info, wasi.Errno) {
	if name == hostsFile {
		return p.node.world.hosts().Info(), 0
	}
	s, e := p.disk(name).Stat(nil, name, follow)
	return infoOf(s), errno(e)
}

// Mkdir implements wasi.System.
func (p *process) Mkdir(name string) wasi.Errno {
	return p.after(momentNamed, p.disk(name).Mkdir(nil, name, 0o777))
}

// Remove implements wasi.System.
func (p *process) Remove(name string, isDirectory bool) wasi.Errno {
	return p.after(momentNamed, p.disk(name).Remove(nil, name, isDirectory))
}

// Rename implements wasi.System.
func (p *process) Rename(from, to string) wasi.Errno {
	return p.after(momentNamed, p.disk(from, to).Rename(nil, from, nil, to, 0))
}

// Link gives a file a further name.
func (p *process) Link(from, to string) wasi.Errno {
	return p.after(momentNamed, p.disk(from, to).Link(nil, from, nil, to, false))
}

// Symlink makes a symbolic link.
func (p *process) Symlink(target, name string) wasi.Errno {
	return p.after(momentNamed, p.disk(name).Symlink(target, nil, name))
}

// Readlink returns the target of a symbolic link.
func (p *process) Readlink(name string) (string, wasi.Errno) {
	target, e := p.disk(name).Readlink(nil, name)
	return target, errno(e)
}

// SetModified sets the time of the last change of a file, in nanoseconds since 1970.
func (p *process) SetModified(name string, at int64) wasi.Errno {
	return errno(p.disk(name).SetTimes(nil, name, true, files.Times{Accessed: files.Omit, Modified: at}))
}
