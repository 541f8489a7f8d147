package native

// This file tells which thread ends a process, and whether that is its reaction to a refused call. That takes no virtual time,
// and is not in the digest.

import (
	"path"
	"slices"
	"strings"
	"time"

	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/sockets"
)

// runner identifies the thread that runs. A raw call of pure Go does not name its goroutine, so its first function stands for it.
type runner struct {
	goroutine int64
	function  string
}

func (p *Process) runner() runner {
	const deepest = 256
	if p.hasC() {
		return runner{goroutine: int64(p.peekWord(uint64(p.code.goroutineAt)))}
	}
	var addresses []uint64
	for frame := p.guest.header.Frame; frame != 0 && len(addresses) < deepest; {
		saved := p.peek(frame, 16)
		frame, addresses = word(saved, 0), append(addresses, le.Uint64(saved[8:]))
	}
	functions := (&Stack{addresses: addresses, binary: p.binary}).Functions()
	if at := slices.Index(functions, "runtime.goexit"); at > 0 {
		return runner{function: functions[at-1]}
	}
	return runner{}
}

// noteEnder comes before the end of a process.
func (p *Process) noteEnder(e Exit) {
	if p.serving && p.call.Predicted == 0 && e.Signal != SIGKILL && (p.hasC() || p.last.refusal.name != "") {
		p.last.ender = p.runner()
	}
}

// Ender is Caller for the thread that has ended a program with C, also by a fault.
func (p *Process) Ender() int64 { return p.threadKey(p.last.ender.goroutine) }

// GoroutineID takes a result of Caller in a Go program. It returns the number that stacks show, which no later goroutine gets, or 0.
func (p *Process) GoroutineID(caller int64) uint64 {
	const offsetOfID = 152 // in the runtime's type g
	if caller == 0 || !p.alive() || !p.isGoProgram() {
		return 0
	}
	return p.peekWord(uint64(caller) + offsetOfID)
}

// noteSyslog takes a call of connect.
func (p *Process) noteSyslog(c *call) {
	if o := p.open(c.int(0)); o != nil {
		a, _ := sockets.ParseAddress(c.in[0])
		o.isSyslog = slices.Contains([]string{"/dev/log", "/var/run/syslog", "/var/run/log"}, a.Path)
	}
}

// lastRefusal is the last refused call of a process, until its thread goes on with other work.
type lastRefusal struct {
	name string
	by   runner
	at   int64
}

func (p *Process) beginRefusal(name string) {
	if p.config.Refused != nil && p.call.Predicted == 0 {
		p.last.refusal = lastRefusal{name: name, by: p.runner(), at: p.now}
	}
}

// followRefusal comes before each call. In pure Go, the work of any goroutine counts.
func (p *Process) followRefusal(c *call) {
	const longestReaction = int64(10 * time.Millisecond)
	r := &p.last.refusal
	if p.now-r.at > longestReaction || (!p.hasC() || c.Caller == r.by.goroutine) && p.isOtherWork(c) {
		*r = lastRefusal{}
	}
}

// isOtherWork reports whether a call can give a program another reason to end. One that gives up only logs and cleans up.
func (p *Process) isOtherWork(c *call) bool {
	o, name := p.open(c.int(0)), nameOf(c.Number)
	switch name {
	case "unlink", "unlinkat", "rmdir", "creat":
		return false
	case "fork", "vfork", "execve", "wait4", "waitid", "getdents", "getdents64":
		return true
	case "read", "readv", "pread64", "preadv", "preadv2":
		return o != nil && (o.file != nil || o.socket != nil)
	case "write", "writev", "bind", "listen", "connect", "accept", "accept4", "sendto", "recvfrom", "sendmsg", "recvmsg":
		return o != nil && o.socket != nil && !o.isSyslog
	}
	writesLog := name == "openat" && c.int(2)&linux.O_WRONLY != 0 || name == "open" && c.int(1)&linux.O_WRONLY != 0
	if writesLog || !strings.Contains(p.table()[c.Number].kinds, "s") || len(c.in[0]) == 0 {
		return false
	}
	return !withinAny(path.Clean(string(c.in[0])), "/etc", "/usr", "/lib", "/dev", "/proc", "/sys") // loggers look for zones and languages
}

// RefusedAtEnd returns the refused call after which its thread has ended the process at once, or "".
func (p *Process) RefusedAtEnd() string {
	if p.last.ender == (runner{}) || p.last.ender != p.last.refusal.by {
		return ""
	}
	return p.last.refusal.name
}
