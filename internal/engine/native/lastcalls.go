package native

// This file notes the facts that explain an exit. That takes no virtual time, and is not in the digest.

import (
	"slices"
	"strings"
	"time"

	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/files"
)

// lastCalls is a part of each Process.
type lastCalls struct {
	read    FileRead
	readAt  int64
	exit    *Stack
	fault   Fault
	refusal lastRefusal
	ender   runner
	writing []byte // see noteWrite: the stack of the current call

	addresses []byte // the last result of stackOf
}

// FileRead is the last file that a process has read, or has opened for that.
type FileRead struct {
	Inode   uint64
	Missing []string      // the paths that it has not found since then, as it gave them; at most mostMissing
	Ago     time.Duration // before the last call of the process
}

// LastRead returns the zero value if the process has read no file of its disk.
func (p *Process) LastRead() FileRead {
	read := p.last.read
	read.Ago = time.Duration(p.now - p.last.readAt)
	return read
}

// ExitStack returns the callers of os.Exit. It is nil after a panic, for a program with C, and without Config.OpensToWrite.
func (p *Process) ExitStack() *Stack { return p.last.exit }

// exitGroup is exit_group(2).
func (p *Process) exitGroup(c *call) int64 {
	if p.config.OpensToWrite != nil && !p.hasC() {
		if s := (&Stack{addresses: p.returnAddresses(p.peek), binary: p.binary}); slices.Contains(s.Functions(), "os.Exit") {
			p.last.exit = s
		}
	}
	if p.IsChild() {
		p.config.member.keepStack()
		if s := Signal(p.signalHeader().FatalSignal); s != 0 { // the loader exits after its report of a fault
			return p.end(Exit{Signal: s})
		}
	}
	return p.end(Exit{Code: c.int(0) & 255})
}

// reading makes the handler of a call that reads.
func reading(serve func(*Process, *call, *open) int64) handler {
	return onOpen(func(p *Process, c *call, o *open) int64 {
		p.noteReadOf(o)
		return serve(p, c, o)
	})
}

func (p *Process) noteReadOf(o *open) {
	if o.file != nil {
		p.noteRead(FileRead{Inode: o.file.Stat().Inode})
	}
}

func (p *Process) noteRead(read FileRead) { p.last.read, p.last.readAt = read, p.now }

// mostMissing leaves room for a logger that looks for its time zone.
const mostMissing = 16

func (p *Process) noteFailedOpen(path string, errno linux.Errno) {
	if read := p.last.read; errno == linux.ENOENT && p.config.OpensToWrite != nil {
		read.Missing = append(read.Missing[max(0, len(read.Missing)+1-mostMissing):], path)
		p.noteRead(read)
	}
}

func (p *Process) noteOpen(f *files.File, flags int) {
	if p.config.OpensToWrite == nil || !f.IsRegular() {
		return
	}
	file := f.Stat()
	if flags&linux.O_WRONLY == 0 {
		p.noteRead(FileRead{Inode: file.Inode})
	}
	if flags&(linux.O_WRONLY|linux.O_RDWR) != 0 {
		p.config.OpensToWrite(file.Inode, p.stackFrom(p.last.writing))
	}
}

// noteResult tells which thread gets an error of the disk, and from which call. c must have its number, caller and arguments.
func (p *Process) noteResult(c *call, result int64) {
	if result != failure(linux.EIO) && result != failure(linux.ENOSPC) {
		return
	}
	if p.config.Threads != nil {
		p.config.Threads.GetsDiskError(p.threadKey(c.Caller))
	}
	if p.config.DiskError != nil && p.state != ended && p.config.Alive() {
		p.config.DiskError(nameOf(c.Number), p.pathIn(c), linux.Errno(-result))
	}
}

// pathIn returns the file of a call, or "".
func (p *Process) pathIn(c *call) string {
	switch kinds := p.table()[c.Number].kinds; {
	case strings.Contains(kinds, "s"):
		return firstPath(p, c)
	case strings.HasPrefix(nameOf(c.Number), "io_"): // its first argument is not a descriptor
		return ""
	case nameOf(c.Number) == "msync":
		return mappedPath(p, c)
	}
	return openedPath(p, c)
}

// Functions returns the names of all calls, from the innermost one on. The caller must not change them.
func (s *Stack) Functions() (names []string) {
	ps := placesOf(s.binary)
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if ps.known == nil && ps.read(s.binary) != nil {
		return nil
	}
	var key []byte
	for _, address := range s.addresses {
		key = le.AppendUint64(key, address)
	}
	names, isKnown := ps.functions[string(key)]
	if !isKnown {
		for _, f := range slices.Concat(ps.symbols.Frames(s.addresses)...) {
			names = append(names, f.Function)
		}
		ps.functions[string(key)] = names
	}
	return names
}

// Frames returns the calls outside the standard library as a panic prints them, without their lines. s may be nil.
func (s *Stack) Frames() string {
	if s == nil || s.Functions() == nil {
		return ""
	}
	var text strings.Builder
	for _, c := range s.Calls() {
		text.WriteString(c.Function + "(...)\n\t" + c.File + "\n")
	}
	return text.String()
}
