package native

import (
	"runtime"

	"raftsim/internal/engine/linux"
)

// architecture has what differs for the host between processors. On each, guests send the call numbers and flags of amd64.
type architecture struct {
	machine       string // as uname gives it
	features      string // that the guest's runtime uses
	hasFeatures   func() bool
	firstRegister string // in the runtime's report of a signal

	epollEvent int // the size of struct epoll_event, which ends with its 8 bytes of data
	statWords  int // the size of struct stat, in words of 8 bytes
	// modeAndOwner returns the third to fifth word of struct stat. The other fields have the same places.
	modeAndOwner func(linux.Stat) (third, fourth, fifth int64)

	// These are for the seccomp filter, which sees the processor's own numbers.
	audit     uint64   // AUDIT_ARCH_...
	gateSize  uint64   // the real system call of a guest ends at most so many bytes after the start of simReal
	sigreturn uint64   // rt_sigreturn
	realCalls []uint64 // that simReal may make
}

// arch is the architecture of the host, and so of its guests.
var arch = func() *architecture {
	if runtime.GOARCH == "arm64" {
		return &arm64
	}
	return &amd64
}()
