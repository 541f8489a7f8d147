package sockets

import "raftsim/internal/engine/linux"

// These are the sizes of pipe(7).
const (
	PipeCapacity = 64 << 10
	pipeAtomic   = 4096 // a write of at most this size is never split
)

// pipeEnd is one end of a pipe.
type pipeEnd struct {
	watcher
	inode   uint64
	mode    uint32 // its permissions
	content *queue
	other   *pipeEnd
	writes  bool
	closed  bool
}

// Pipe is pipe(2).
func (s *Stack) Pipe() (read, write linux.Pollable) {
	s.inodes++
	r := &pipeEnd{inode: s.inodes, mode: 0o600, content: new(queue)}
	r.other = &pipeEnd{inode: r.inode, mode: r.mode, content: r.content, other: r, writes: true}
	return r, r.other
}

func (e *pipeEnd) room() int { return PipeCapacity - e.content.size() }

// Read implements linux.Description.
func (e *pipeEnd) Read(p []byte) (int, linux.Errno) {
	switch {
	case e.writes:
		return 0, linux.EBADF
	case len(p) > 0 && e.content.size() == 0 && !e.other.closed:
		return 0, linux.EAGAIN
	}
	full := e.room() < pipeAtomic
	n := e.content.read(p, false)
	if full {
		e.other.notify()
	}
	return n, 0
}

// Write implements linux.Description.
func (e *pipeEnd) Write(p []byte) (int, linux.Errno) {
	n := min(len(p), e.room())
	switch {
	case !e.writes:
		return 0, linux.EBADF
	case len(p) == 0:
		return 0, 0
	case e.other.closed:
		return 0, linux.EPIPE
	case n == 0 || n < len(p) && len(p) <= pipeAtomic:
		return 0, linux.EAGAIN
	}
	e.content.push(p[:n])
	e.other.notify()
	return n, 0
}

// Ready implements linux.Pollable.
func (e *pipeEnd) Ready() (read, write bool) {
	if e.writes {
		return false, e.other.closed || e.room() >= pipeAtomic
	}
	return e.other.closed || e.content.size() > 0, false
}

// Events returns the events of poll(2).
func (e *pipeEnd) Events() uint32 {
	if e.writes {
		return eventIf(e.room() >= pipeAtomic, linux.POLLOUT) | eventIf(e.other.closed, linux.POLLERR)
	}
	return eventIf(e.content.size() > 0, linux.POLLIN) | eventIf(e.other.closed, linux.POLLHUP)
}

// Unread is FIONREAD.
func (e *pipeEnd) Unread() int { return e.content.size() }

// Stat implements linux.Description.
func (e *pipeEnd) Stat() linux.Stat {
	return linux.Stat{Volume: linux.PipesAndSockets, Inode: e.inode, Mode: linux.ModePipe | e.mode, Links: 1}
}

// Chmod is fchmod(2).
func (e *pipeEnd) Chmod(mode uint32) linux.Errno {
	e.mode = mode & permissions
	e.other.mode = e.mode
	return 0
}

// Close implements linux.Description.
func (e *pipeEnd) Close() {
	e.closed, e.changed = true, nil
	e.other.notify()
}
