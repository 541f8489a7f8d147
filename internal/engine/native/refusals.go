package native

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/sockets"
)

// refusals names the calls that have failed only in the simulator. Most programs go on without them.
type refusals struct {
	lock  sync.Mutex
	names []string
	last  map[string]int64 // only of a process: its monotonic clock at the last refusal of each call
}

// nameMemory is PR_SET_VMA, an option of prctl that Go's runtime tries.
const nameMemory = 0x53564d41

// isProbeOfGo reports whether each Go program makes a call, to learn what the kernel has.
func (p *Process) isProbeOfGo(c *call) bool {
	const multipathTCP = 262
	switch {
	case p.thread != nil:
		return false
	case c.Number == sysSocket:
		return c.int(0) == sockets.AF_INET6 && p.isCalledBy("net.(*ipStackCapabilities).probe") || c.int(2) == multipathTCP
	}
	return c.Caller == 0 || c.Number == sysPrctl && c.Args[0] == nameMemory
}

// isCalledBy reports whether a function is on the stack of the current call of Go code.
func (p *Process) isCalledBy(function string) bool {
	s := &Stack{addresses: p.returnAddresses(p.peek), binary: p.binary}
	return slices.Contains(s.Functions(), function)
}

// noteRefusal follows a call that has failed.
func (p *Process) noteRefusal(c *call, errno linux.Errno) {
	var name string
	switch level := p.table()[c.Number].level; {
	case level.hasFallback && (level.support == Refused || errno == linux.ENOSYS):
		isOfLibc := nameOf(c.Number) == "rseq"    // each thread tries it
		if p.config.Refused != nil && !isOfLibc { // it explains no crash
			p.config.Refused(nameOf(c.Number))
		}
		return
	case level.support == Refused, errno == linux.ENOSYS && isLaterCall(c):
		name = nameOf(c.Number)
	case errno == linux.EOPNOTSUPP && slices.Contains([]string{"preadv2", "pwritev2"}, nameOf(c.Number)):
		name = fmt.Sprintf("%s (flags %#x)", nameOf(c.Number), c.int(5))
	case errno == linux.ENOPROTOOPT:
		name = fmt.Sprintf("%s (option %d of level %d)", nameOf(c.Number), c.int(2), c.int(1))
	case c.Number == sysPrctl:
		if _, isAbout := p.askAboutCapability(c); isAbout { // Linux refuses it too
			return
		}
		name = fmt.Sprintf("prctl (option %d)", c.int(0))
	case c.Number == sysSocket && errno != linux.EMFILE:
		name = fmt.Sprintf("socket (family %d, protocol %d)", c.int(0), c.int(2))
	case level.support == Partial && errno == linux.EOPNOTSUPP:
		name = fmt.Sprintf("%s (%s)", nameOf(c.Number), level.note)
	default:
		return
	}
	p.addRefusal(name)
}

// isLaterCall reports whether only some processes have a call.
func isLaterCall(c *call) bool {
	return nameOf(c.Number) == "capget" || nameOf(c.Number) == "close_range"
}

// refuse lets a call fail because the simulator lacks its effect.
func (p *Process) refuse(c *call, errno linux.Errno) int64 {
	p.config.Limited.Note(linux.RefusedCall, nameOf(c.Number))
	p.addRefusal(nameOf(c.Number))
	return failure(errno)
}

// refusing makes the handler of a call that always gets that.
func refusing(errno linux.Errno) handler {
	return func(p *Process, c *call) int64 { return p.refuse(c, errno) }
}

func (p *Process) addRefusal(name string) {
	if p.config.Refused != nil {
		p.config.Refused(name)
	}
	p.beginRefusal(name)
	now := p.now
	p = p.first()
	p.refusals.add(name)
	p.binary.refusals.add(name)
	if p.refusals.last == nil {
		p.refusals.last = make(map[string]int64)
	}
	p.refusals.last[name] = now
}

func (r *refusals) add(name string) {
	const mostNames = 16
	r.lock.Lock()
	defer r.lock.Unlock()
	if len(r.names) < mostNames && !slices.Contains(r.names, name) {
		r.names = append(r.names, name)
	}
}

// Refused returns the calls that the simulator has refused to the program in any run so far.
func (b *Binary) Refused() []string {
	b.refusals.lock.Lock()
	defer b.refusals.lock.Unlock()
	return slices.Clone(b.refusals.names)
}

// Refused is Binary.Refused for this process alone, so it depends only on the run.
func (p *Process) Refused() []string { return p.refusals.names }

// RefusedWithin is Refused for the last part of the life of the process.
func (p *Process) RefusedWithin(length time.Duration) (names []string) {
	for _, name := range p.refusals.names {
		if p.now-p.refusals.last[name] <= int64(length) {
			names = append(names, name)
		}
	}
	return names
}
