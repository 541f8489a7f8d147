package native

import (
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"raftsim/internal/servers/native/abi"
)

var errNoCopy = errors.New("the process of a guest cannot be copied")

// fork makes an image of a guest that waits for its turn, and returns the image's process id.
func (g *guest) fork(bell int32, patience time.Duration) (int, error) {
	g.header.Fork, g.header.Forked = bell, 0
	g.pass()
	limit := g.await(patience)
	pid := int(g.header.Forked)
	switch {
	case !isLivingChild(pid):
		return 0, errNoCopy
	case limit != 0:
		g.discard(pid, bell)
		return 0, errNoCopy
	}
	return pid, nil
}

// resume makes a copy of an image the process of a guest that has none. The copy waits for its turn.
func (g *guest) resume(image int, bell int32, patience time.Duration) error {
	if !isLivingChild(image) {
		return errNoCopy
	}
	h := g.header
	h.Forked, g.pid = 0, image
	atomic.StoreUint32(&h.Turn, abi.SimGuest)
	atomic.StoreUint32(&h.Bells[bell], 1)
	unix.RawSyscall(unix.SYS_FUTEX, uintptr(unsafe.Pointer(&h.Bells[bell])), futexWake, 1)
	limit := g.await(patience)
	pid := int(h.Forked)
	if g.pid, g.cpu = 0, 0; isLivingChild(pid) {
		g.pid, g.dead = pid, make(chan struct{})
		go g.watch(pid, g.dead)
	}
	if limit != 0 || g.pid == 0 {
		return errNoCopy
	}
	return nil
}

// discard ends an image.
func (g *guest) discard(image int, bell int32) {
	_ = unix.Kill(image, unix.SIGKILL)
	for err := error(unix.EINTR); err == unix.EINTR; {
		_, err = unix.Wait4(image, nil, 0, nil)
	}
	g.header.Bells[bell] = 0
}

// isLivingChild checks a process id before the host sends signals to it. A guest can write any number to its header.
func isLivingChild(pid int) bool {
	var info unix.Siginfo
	return pid > 0 && unix.Waitid(unix.P_PID, pid, &info, unix.WEXITED|unix.WNOHANG|unix.WNOWAIT, nil) == nil && info.Signo == 0
}

// ownMemory returns how many bytes a process has in memory, besides files. It counts the pages that the process
// shares with its copies. Without /proc it returns -1.
func ownMemory(pid int) int64 {
	var all, resident, ofFiles int64
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid))
	if _, err := fmt.Sscan(string(text), &all, &resident, &ofFiles); err != nil {
		return -1
	}
	return (resident - ofFiles) * int64(os.Getpagesize())
}
