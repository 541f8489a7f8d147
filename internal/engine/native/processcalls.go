package native

// This file has the calls with which the processes of a binary wait for each other, send signals, and form groups.
// Those of Go tests are in family.go. Stored cases have most of these calls without their arguments in the digest.

import (
	"cmp"
	"slices"

	"raftsim/internal/engine/linux"
)

// inBinary makes the handler of a call that knows other processes only in a binary.
func inBinary(serve func(*member, *call) int64, inGo handler) handler {
	return func(p *Process, c *call) int64 {
		if p.isGoProgram() {
			return inGo(p, c)
		}
		return serve(p.config.member, c)
	}
}

// inFamily makes the handler of a call about groups. A server in Go is alone, and leads its group and its session.
func inFamily(serve func(*member, *call) int64) handler {
	return func(p *Process, c *call) int64 {
		m := p.config.member
		if m == nil {
			m = &member{Process: p, id: p.pid(), group: p.pid(), session: p.pid()}
			m.family = &family{members: []*member{m}}
		}
		return serve(m, c)
	}
}

// processWithID returns the process that a call names by its id, by that of an own thread, or with 0. It returns nil if there is none.
func (p *Process) processWithID(id int) *Process {
	if id == 0 || int64(id) == p.pid() || p.threadWithID(int64(id)) != nil {
		return p
	}
	if m := p.config.member; m != nil && m.withID(id) != nil {
		return m.withID(id).Process
	}
	return nil
}

// onProcess makes the handler of a call that names a process in one of its arguments.
func onProcess(argument int, serve func(p *Process, c *call, target *Process) int64) handler {
	return func(p *Process, c *call) int64 {
		if target := p.processWithID(c.int(argument)); target != nil {
			return serve(p, c, target)
		}
		return failure(linux.ESRCH)
	}
}

// withID returns nil if the machine has no such process. 0 means m.
func (m *member) withID(id int) *member {
	at := slices.IndexFunc(m.family.members, func(o *member) bool { return o.id == cmp.Or(int64(id), m.id) })
	if at < 0 {
		return nil
	}
	return m.family.members[at]
}

// change is what a parent hears about a child.
type change struct {
	code  int32 // si_code, or 0 for nothing
	value int   // the exit code, or the signal
}

const childExited, childKilled, childStopped, childContinued = 1, 2, 5, 6

func (m *member) ending() change {
	if m.exit.Signal != 0 {
		return change{code: childKilled, value: int(m.exit.Signal)}
	}
	return change{code: childExited, value: m.exit.Code}
}

// status returns the word of wait4(2).
func (c change) status() int {
	const stopped, continued = 0x7f, 0xffff
	return [...]int{childExited: c.value << 8, childKilled: c.value, childStopped: c.value<<8 | stopped, childContinued: continued}[c.code]
}

func (m *member) asSignal(c change) pendingSignal {
	return pendingSignal{signal: sigChild, code: c.code, sender: m.asSender(), value: int64(c.value)}
}

// tellParent keeps a change for wait, and sends SIGCHLD.
func (m *member) tellParent(c change) {
	m.change = c
	if parent := m.parent; parent != nil {
		parent.retry(&parent.waits)
		if m.gone || parent.childFlags&noStopSignals == 0 {
			parent.raise(m.asSignal(c))
		}
	}
}

// These are SA_NOCLDSTOP and SA_NOCLDWAIT.
const noStopSignals, noZombies = 1, 2

func (m *member) keepsZombies() bool { return !m.ignored.has(sigChild) && m.childFlags&noZombies == 0 }

func (f *family) hasStopped(group int64) bool {
	return slices.ContainsFunc(f.members, func(m *member) bool { return m.group == group && m.stopped && !m.gone })
}

// stoppedGroups returns the groups that have a stopped process, and a parent in another group of their session.
func (f *family) stoppedGroups() (groups []int64) {
	for _, m := range f.members {
		hasParent := !m.gone && m.parent != nil && m.parent.group != m.group && m.parent.session == m.session
		if hasParent && f.hasStopped(m.group) {
			groups = append(groups, m.group)
		}
	}
	return groups
}

// hangUpOrphans takes an earlier result of stoppedGroups. A group that has lost its last such parent gets SIGHUP and SIGCONT.
func (f *family) hangUpOrphans(before []int64) {
	const hangUp Signal = 1
	after := f.stoppedGroups()
	orphans := slices.DeleteFunc(before, func(group int64) bool { return slices.Contains(after, group) || !f.hasStopped(group) })
	for _, m := range f.members {
		if slices.Contains(orphans, m.group) {
			m.deliver(pendingSignal{signal: hangUp, code: sentByKernel})
			m.deliver(pendingSignal{signal: sigContinue, code: sentByKernel})
		}
	}
}

// awaitChild is wait4(2) and waitid(2). Children have used no resources.
func (m *member) awaitChild(c *call) int64 {
	const waitid, noHang, stopped, exited, continued, keeps, wordsOfUsage = 247, 1, 2, 4, 8, 1 << 24, 18
	const anyChild, byID, byGroup = 0, 1, 2
	if m.binary.IdleFork {
		return m.waitForIdleChild(c)
	}
	target, options, usageAt := int64(c.int(0)), c.int(2)|exited, c.Args[3]
	if c.Number == waitid {
		if uint(c.int(0)) > byGroup {
			return failure(linux.EINVAL)
		}
		id := int64(c.int(1))
		target, options, usageAt = [...]int64{anyChild: -1, byID: id, byGroup: -id}[c.int(0)], c.int(3), c.Args[4]
	}
	wanted := [...]int{childExited: exited, childKilled: exited, childStopped: stopped, childContinued: continued}
	f := m.family
	isMeant := func(o *member) bool { return o.parent == m && m.names(target, o) }
	at := slices.IndexFunc(f.members, func(o *member) bool { return isMeant(o) && options&wanted[o.change.code] != 0 })
	switch {
	case !slices.ContainsFunc(f.members, isMeant):
		return failure(linux.ECHILD)
	case at < 0 && options&noHang == 0:
		return m.waitToTransfer(c, &m.waits, noTimeout)
	case at < 0 && c.Number == waitid:
		return m.putSignal(c.Args[2], pendingSignal{})
	case at < 0:
		return 0
	}
	child := f.members[at]
	news := child.change
	if options&keeps == 0 {
		child.change = change{}
		f.members = slices.DeleteFunc(f.members, func(o *member) bool { return o == child && o.gone })
	}
	m.putWords(usageAt, make([]int64, wordsOfUsage)...)
	if c.Number == waitid {
		m.putSignal(c.Args[2], child.asSignal(news))
		return 0
	}
	m.putInt(c.Args[1], news.status())
	return child.id
}

// sendToAny is sendSignal for all processes that the call names.
func (m *member) sendToAny(c *call) int64 {
	const kill = 62
	target, result := int64(c.int(0)), failure(linux.ESRCH)
	for _, other := range m.family.members {
		if target == other.id || c.Number == kill && m.names(target, other) {
			result = m.signalProcess(other.Process, c)
		}
	}
	return result
}

// deliver takes a signal that a process has sent.
func (p *Process) deliver(s pendingSignal) {
	if s.signal == sigContinue {
		p.dropSignals(func(other pendingSignal) bool { return stopping.has(other.signal) })
	}
	switch m := p.config.member; {
	case p.state == ended:
	case s.signal == SIGKILL:
		p.end(Exit{Signal: SIGKILL})
	case s.signal == sigStop && p.HasForked():
		m.stop(s.signal)
	case s.signal == sigContinue && m != nil && m.stopped:
		m.stopped = false
		m.tellParent(change{code: childContinued, value: int(s.signal)})
		p.raise(s)
	default:
		p.raise(s)
	}
}

func (m *member) stop(s Signal) {
	m.stopped, m.yields = true, true
	m.InterruptCalls()
	m.tellParent(change{code: childStopped, value: int(s)})
}

// idOf makes getpgid(2) or getsid(2).
func idOf(field func(*member) int64) handler {
	return inFamily(func(m *member, c *call) int64 {
		if other := m.withID(c.int(0)); other != nil {
			return field(other)
		}
		return failure(linux.ESRCH)
	})
}

// setGroup is setpgid(2). The first process leads its session, and may still ask for that.
func (m *member) setGroup(c *call) int64 {
	other := m.withID(c.int(0))
	if other == nil || other != m && other.parent != m {
		return failure(linux.ESRCH)
	}
	group := cmp.Or(int64(c.int(1)), other.id)
	exists := slices.ContainsFunc(m.family.members, func(o *member) bool { return o.group == group && o.session == other.session })
	if group != other.group && (other.id == other.session || !exists && group != other.id) {
		return failure(linux.EPERM)
	}
	other.group = group
	return 0
}

// beginSession is setsid(2).
func (m *member) beginSession(*call) int64 {
	if m.group == m.id && m != m.family.members[0] {
		return failure(linux.EPERM)
	}
	m.group, m.session = m.id, m.id
	return m.id
}

// adopter returns the process that gets the children of m, or nil for init.
func (m *member) adopter() *member {
	above := m.parent
	for above != nil && above.settings[setSubreaper] == 0 {
		above = above.parent
	}
	return above
}

// closeRange is close_range(2). Stored cases, which have no children, got ENOSYS.
func (p *Process) closeRange(c *call) int64 {
	const onlyMarks = 4 // CLOSE_RANGE_CLOEXEC
	first, last := int64(uint32(c.Args[0])), int64(uint32(c.Args[1]))
	switch {
	case !p.HasForked():
		return failure(linux.ENOSYS)
	case first > last:
		return failure(linux.EINVAL)
	}
	for fd := first; fd <= min(last, int64(len(p.descriptors)-1)); fd++ {
		if c.int(2)&onlyMarks == 0 {
			p.closeDescriptor(int(fd))
		} else {
			p.descriptors[fd].closeOnExec = p.open(int(fd)) != nil
		}
	}
	return 0
}

// capabilitiesOfRoot returns those of a container, without CAP_CHOWN, CAP_SETGID and CAP_SETUID, whose calls fail.
func (p *Process) capabilitiesOfRoot() uint64 {
	const ofContainer, forOtherUsers = 0xa80425fb, 0xc1
	return ofContainer &^ forOtherUsers
}

// askAboutCapability serves the options of prctl(2) with which libcap reads capabilities.
func (p *Process) askAboutCapability(c *call) (result int64, isAbout bool) {
	const readBound, getSecureBits, ambient, isSet, lastCapability = 23, 27, 47, 1, 40
	switch option := c.int(0); {
	case option == readBound && uint64(c.Args[1]) > lastCapability:
		return failure(linux.EINVAL), true
	case option == readBound:
		return int64(p.capabilitiesOfRoot()) >> c.Args[1] & 1, true
	case option == getSecureBits, option == ambient && c.Args[1] == isSet:
		return 0, true
	}
	return 0, false
}

// capabilities is capget(2).
func (p *Process) capabilities(c *call) int64 {
	const oldest, second, newest = 0x19980330, 0x20071026, 0x20080522
	var sets [6 * 4]byte // the effective, permitted and inheritable set; first their lower halves
	if p.user() == linux.Root {
		le.PutUint64(sets[:], p.capabilitiesOfRoot()<<32|p.capabilitiesOfRoot())
	}
	switch version := le.Uint32(p.fetch(c.Args[0], 4)); {
	case version == oldest:
		p.put(c.Args[1], sets[:len(sets)/2])
	case version == second, version == newest:
		p.put(c.Args[1], sets[:])
	default:
		p.putInt(c.Args[0], newest)
		if c.Args[1] != 0 {
			return failure(linux.EINVAL)
		}
	}
	return 0
}
