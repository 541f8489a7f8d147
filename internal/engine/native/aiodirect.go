package native

// On Linux, an asynchronous write with O_DIRECT goes on after io_submit, so a sync that begins before its event need not cover it.
// Here, such a write waits until the process makes a call that neither submits nor syncs.

import (
	"raftsim/internal/engine/abi"
	"raftsim/internal/engine/linux"
)

type directWrite struct {
	request *aioRequest
	bytes   []byte
}

// isDirect reports whether a write bypasses the cache. One that appends does not count, because the next one needs the new size.
func (r *aioRequest) isDirect() bool {
	return r.open.file.Flags()&(linux.O_DIRECT|linux.O_APPEND) == linux.O_DIRECT && r.TransferFlags&rwfAppend == 0
}

// finishDirectWrites comes before a call. It reports false if a fault at one of the writes has ended the process.
func (p *Process) finishDirectWrites(next *call) bool {
	const fsync, submit = 74, 209
	switch next.Number {
	case submit, fsync, sysFdatasync, abi.SimPlace:
		return true
	}
	for _, w := range p.directWrites {
		if p.survives() {
			p.completeAIO(w.request, outcome(w.request.open.file.WriteAt(w.bytes, w.request.Offset)))
		}
	}
	p.directWrites = nil
	return p.survives()
}
