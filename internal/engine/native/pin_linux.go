//go:build amd64 || arm64

package native

import (
	"runtime"
	"sync"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// pin keeps the host's thread and its guests on one CPU, where a switch costs a fraction of one between CPUs.
// It changes only the speed, so it ignores errors.
type pin struct {
	thread  int // that is locked, or 0
	allowed unix.CPUSet
	cpu     int // plus 1; 0 while the thread is free
	turns   int
	since   time.Time // when the thread was locked
}

// follow is called before each switch to g.
func (p *pin) follow(g *guest) {
	// Now and then the thread is free for one switch. Linux then wakes it on an idle CPU, if there is one, so
	// that the workers of two commands do not stay on the same.
	if p.turns++; p.turns%4096 == 0 {
		p.release()
		return
	}
	// After 10 ms, Go would preempt the goroutine. If that is locked, its CPU is idle until another thread has handed
	// it back. A yield without the lock needs no other thread.
	if p.cpu != 0 && time.Since(p.since) > 8*time.Millisecond {
		p.release()
		runtime.Gosched()
	}
	var only unix.CPUSet
	if p.cpu == 0 {
		runtime.LockOSThread()
		var current uint32
		unix.RawSyscall(unix.SYS_GETCPU, uintptr(unsafe.Pointer(&current)), 0, 0)
		p.allowed.Zero()
		err := unix.SchedGetaffinity(0, &p.allowed)
		p.thread, p.cpu, p.since = unix.Gettid(), pinned.claim(int(current), &p.allowed)+1, time.Now()
		if only.Set(p.cpu - 1); err == nil {
			_ = unix.SchedSetaffinity(0, &only)
		}
	}
	if g.cpu != p.cpu {
		g.cpu = p.cpu
		only.Set(p.cpu - 1)
		_ = unix.SchedSetaffinity(g.pid, &only)
	}
}

// release frees the thread. If another goroutine calls it, the first one keeps its thread, which does no harm.
func (p *pin) release() {
	if p.cpu == 0 {
		return
	}
	// If the thread had one CPU before, another worker may have pinned it, and may have freed it since.
	if exists := unix.Tgkill(unix.Getpid(), p.thread, 0) == nil; exists && p.allowed.Count() > 1 {
		_ = unix.SchedSetaffinity(p.thread, &p.allowed)
	}
	if p.thread == unix.Gettid() {
		runtime.UnlockOSThread()
	}
	pinned.leave(p.cpu - 1)
	p.thread, p.cpu = 0, 0
}

// pinned has the CPUs of all workers of this process.
var pinned claims

// claims counts the workers on each CPU.
type claims struct {
	sync.Mutex
	workers [8 * unsafe.Sizeof(unix.CPUSet{})]int
}

// claim returns the allowed CPU with the fewest workers. It prefers the current one, and then the next ones.
func (c *claims) claim(current int, allowed *unix.CPUSet) int {
	c.Lock()
	defer c.Unlock()
	best := current % len(c.workers)
	for i := 1; i < len(c.workers) && c.workers[best] > 0; i++ {
		if cpu := (current + i) % len(c.workers); allowed.IsSet(cpu) && c.workers[cpu] < c.workers[best] {
			best = cpu
		}
	}
	c.workers[best]++
	return best
}

func (c *claims) leave(cpu int) {
	c.Lock()
	defer c.Unlock()
	c.workers[cpu]--
}
