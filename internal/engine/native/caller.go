package native

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/engine/symbols"
)

// wrappers are the packages that make system calls for others, or that only start their code.
var wrappers = []string{"runtime", "pthread", "syscall", "internal/runtime/syscall/linux", "golang.org/x/sys/unix", "os", "os/exec", "testing"}

// lack ends a process whose current call needs something that the simulator does not have.
func (p *Process) lack(feature Feature, name string) int64 {
	var err error = &UnsupportedError{Feature: feature, Name: name}
	if callers := placesOf(p.binary).chain(p.binary, p.returnAddresses(p.fetch)); callers != "" {
		err = fmt.Errorf("%w. The call is in %s", err, callers)
	}
	p.end(Exit{})
	p.exit = Exit{Err: err} // also if a damaged stack has ended the process
	return 0
}

const mostFrames = 32

// returnAddresses follows the frame pointers of the current call, from the innermost one on. read is fetch, or peek, which leaves the digest alone.
func (p *Process) returnAddresses(read func(at, n int64) []byte) []uint64 {
	const largestStack = 1 << 30
	h := p.guest.header
	addresses := p.callersInC()
	if p.binary.image != nil { // the rest is the loader
		return addresses
	}
	addresses = append(addresses, le.Uint64(read(h.Stack, 8)))
	below, frame := h.Stack, h.Frame
	for len(addresses) < mostFrames && below < frame && frame-below < largestStack {
		saved := read(frame, 16)
		below, frame = frame, word(saved, 0)
		addresses = append(addresses, le.Uint64(saved[8:]))
	}
	return addresses
}

// chain names the first callers outside the wrappers, with their packages. It returns "" if it finds none.
func (ps *places) chain(b *Binary, addresses []uint64) string {
	const mostCallers = 3
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if ps.known == nil && ps.read(b) != nil {
		return ""
	}
	var callers []string
	for _, f := range slices.Concat(ps.symbols.Frames(addresses)...) {
		if pkg := symbols.PackageOf(f.Function); !slices.Contains(wrappers, pkg) {
			callers = append(callers, pkg[:strings.LastIndexByte(pkg, '/')+1]+nameOfFrame(f))
		}
	}
	return strings.Join(callers[:min(len(callers), mostCallers)], ", called by ")
}
