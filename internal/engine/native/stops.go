package native

// Linux ends some calls of a process that stops, even without a handler: see signal(7). epoll_wait, sigtimedwait, io_getevents and the
// calls of a socket with a timeout fail with EINTR. A transfer that has moved some bytes returns their number. All other calls go on.

import (
	"slices"

	"raftsim/internal/engine/abi"
)

func (b *blockedCall) hasMovedBytes() bool { return b.sent > 0 || len(b.received) > 0 }

func (b *blockedCall) endsAtStop() bool {
	stillWaits := b.in != nil && slices.Contains(b.in.blocked, b.caller)
	return stillWaits && (b.hasMovedBytes() || !b.restarts && !abi.SimResumes(b.number))
}

// CallsThatAStopEnds returns the names of the calls that InterruptCalls would end.
func (p *Process) CallsThatAStopEnds() (calls []string) {
	for _, b := range p.blockedCalls {
		if b.endsAtStop() && !slices.Contains(calls, nameOf(b.number)) {
			calls = append(calls, nameOf(b.number))
		}
	}
	return calls
}

// InterruptCalls does to the calls of one process what SIGSTOP does. They return in its next turn.
func (p *Process) InterruptCalls() {
	for i := range p.blockedCalls {
		if b := &p.blockedCalls[i]; b.endsAtStop() {
			b.isStopped = true
			p.unblock(b)
		}
	}
}

// attempt serves a call, unless a stop has made it fail. What has arrived since the stop does not help it.
func (p *Process) attempt(c *call, serve handler) int64 {
	if b := p.progress(c); b == nil || !b.isStopped || b.hasMovedBytes() {
		return serve(p, c)
	}
	if p.thread != nil {
		p.thread.awaited = 0
	}
	return interrupted
}
