package native

// This file tells what the threads of C code do. That takes no virtual time, and is not in the digest.

import (
	"slices"
	"strings"

	"raftsim/internal/engine/abi"
	"raftsim/internal/engine/symbols"
)

// ThreadWatcher hears of the threads of a binary, or of the goroutines of a Go program. It can ask Process.Caller which thread acts.
type ThreadWatcher interface {
	UsesSocket()
	Ends()
	Aborts() // as the first one
	GetsDiskError(thread int64)
}

// Caller identifies the thread of the current call. A later thread can get the number of one that has ended.
func (p *Process) Caller() int64 { return p.Acting().threadKey(p.Acting().call.Caller) }

// threadKey tells the threads of a child from those of other processes, which have the same addresses.
func (p *Process) threadKey(caller int64) int64 {
	const addressBits = 47
	return caller ^ (p.pid()-p.first().pid())<<addressBits
}

func (p *Process) watchThread(c *call) {
	const read, writev, accept, accept4 = 0, 20, 43, 288
	switch c.Number {
	case read, sysWrite, sysReadv, writev, sysConnect, accept, accept4, sysSendto, sysRecvfrom, sysSendmsg, sysRecvmsg:
		if o := p.open(c.int(0)); o != nil && o.socket != nil && !o.isSyslog {
			p.config.Threads.UsesSocket()
		}
	case abi.SimThreadEnds:
		p.config.Threads.Ends()
	case sysExitGroup:
		if p.IsChild() && c.int(0) != 0 {
			p.config.Threads.Ends()
		}
	}
}

// Abort is the stack of the first thread that has sent SIGABRT, from the innermost call on.
type Abort []symbols.Frame

// Abort returns nil if the process has not sent that signal.
func (p *Process) Abort() Abort { return p.abort }

func (p *Process) noteAbort() {
	if p.config.Threads != nil {
		p.config.Threads.Aborts()
	}
	addresses, ps := p.callersInC(), placesOf(p.binary)
	ps.mu.Lock()
	defer ps.mu.Unlock()
	for _, address := range addresses {
		f, _, _ := ps.symbols.FrameOfC(address) // callersInC has found it
		p.abort = append(p.abort, f)
	}
}

const inLibrary = "runtime." + symbols.PackageC + "."

// HasCaller reports whether the stack tells the C library from the program. That of a stripped static binary does not.
func (a Abort) HasCaller() bool {
	return slices.ContainsFunc(a, func(f symbols.Frame) bool { return strings.HasPrefix(f.Function, inLibrary) })
}

// IsByLibc reports whether the C library has called abort for a reason of its own, such as a corrupted heap.
func (a Abort) IsByLibc() bool {
	at := slices.IndexFunc(a, func(f symbols.Frame) bool { return f.Function == inLibrary+"abort" })
	asserts := slices.ContainsFunc(a, func(f symbols.Frame) bool { return strings.HasPrefix(f.Function, inLibrary+"__assert") })
	if at < 0 || at == len(a)-1 || asserts {
		return false
	}
	caller := a[at+1]
	return strings.HasPrefix(caller.File, "runtime/libc.so") || strings.HasPrefix(caller.Function, inLibrary+"__libc_message")
}

// Site names the innermost calls outside the standard libraries. One is too few, because programs abort in helpers.
func (a Abort) Site() (calls []string) {
	const mostCalls = 5
	for _, f := range a {
		if name := nameOfFrame(f); !strings.HasPrefix(f.Function, inLibrary) && !slices.Contains(calls, name) {
			calls = append(calls, name)
		}
	}
	return calls[:min(len(calls), mostCalls)]
}

// NounAt returns what passes the place with a Place.Name: "thread" in C code, and otherwise "goroutine".
func NounAt(place string) string {
	if strings.HasPrefix(place, symbols.PackageC+".") || strings.HasPrefix(place, inLibrary) {
		return "thread"
	}
	return "goroutine"
}
