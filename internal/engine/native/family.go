package native

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"

	"raftsim/internal/engine/linux"
)

// family is all processes of an Alone or of a binary. They share one disk and one set of sockets. In an Alone, each has a processor of its own.
type family struct {
	programs []Program
	members  []*member // in the order of their starts; one that has ended stays until its parent has waited for it
	lastPID  int64

	// These are for binaries; see fork.go.
	acting      *member // has the processor
	random      rand.PCG
	segments    []*segment
	lastSegment int64
	orphans     int // that have ended with the first process
}

// member is a process of a family.
type member struct {
	*Process
	family       *family
	child        *Child  // nil for the first process
	parent       *member // nil for the first process, and for an orphan
	id, group    int64
	session      int64
	orphanSignal Signal
	stopped      bool  // by SIGSTOP
	gone         bool  // it has ended, and its descriptors are closed
	due          int64 // its deadline before the current turn
	waits        open  // callers of wait4 are blocked in it

	// These are for binaries.
	born        int64  // on its clock
	change      change // that its parent has not waited for
	pausedUntil int64  // on the clock of the machine
	vfork       *vfork // that waits for it
	vforks      []*vfork
}

const firstPID = 100

// add starts a process.
func (f *family) add(m *member, w *Worker, b *Binary, c Config) (err error) {
	f.lastPID = max(f.lastPID+1, firstPID)
	m.family, m.id, c.member = f, f.lastPID, m
	m.group, m.session = cmp.Or(m.group, m.id), cmp.Or(m.session, m.id)
	if m.Process, err = w.Start(b, c); err != nil {
		return err
	}
	m.Watch(true)
	f.members = append(f.members, m)
	return nil
}

// next returns the process with the first deadline, which may be never.
func (f *family) next() *member {
	first := f.members[0]
	for _, m := range f.members {
		if m.due = m.nextTurn(); m.due < first.due {
			first = m
		}
	}
	return first
}

func (m *member) nextTurn() int64 {
	if m.stopped && m.state != ended {
		return never
	}
	if m.config.member != m { // a binary in an Alone has a family of its own
		return m.Deadline()
	}
	if m.state == ended {
		return m.ownDeadline()
	}
	return max(m.ownDeadline(), m.pausedUntil)
}

// turn follows next. It returns false if the process has ended.
func (m *member) turn() bool {
	m.act()
	lives := m.Run()
	if !lives {
		m.leave()
	}
	// The clock of a process runs ahead in its turn. A process that it has woken must not see an earlier time.
	for _, other := range m.family.members {
		if other.nextTurn() < other.due {
			other.now = max(other.now, m.now)
		}
	}
	return lives
}

// act tells the disk and the sockets which process makes the next calls.
func (m *member) act() {
	m.config.Files.ActFor(m.id)
	m.config.Files.Umask(m.umask)
	m.useSockets()
}

// leave tells the parent and the children of a process that it has ended.
func (m *member) leave() {
	stopped := m.family.stoppedGroups()
	m.gone = true
	for _, child := range m.family.members {
		if child.parent != m {
			continue
		}
		child.parent = m.adopter()
		child.receive(cmp.Or(child.orphanSignal, Signal(child.settings[setDeathSignal])))
		if child.gone {
			child.tellParent(child.change)
		}
	}
	m.family.hangUpOrphans(stopped)
	if !m.isGoProgram() {
		m.tellParent(m.ending())
	} else if m.parent != nil {
		m.parent.retry(&m.parent.waits)
		m.parent.receive(sigChild)
	}
	first := m.family.members[0]
	m.family.members = slices.DeleteFunc(m.family.members, func(o *member) bool {
		isAwaited := o.parent != nil && o.parent.keepsZombies()
		return o.gone && o != first && !isAwaited
	})
}

func (f *family) living() (count int) {
	for _, m := range f.members {
		if !m.gone {
			count++
		}
	}
	return count
}

// end kills all processes, and returns the exit of the first one.
func (f *family) end() Exit {
	for _, m := range f.members {
		m.act()
		m.Kill()
	}
	return f.members[0].Exit()
}

// stacks returns the stacks of all processes.
func (f *family) stacks() (text string) {
	for _, m := range f.members {
		if stacks := m.Stacks(); m.child == nil {
			text += stacks
		} else if stacks != "" {
			text += fmt.Sprintf("\nprocess %d (%s):\n\n%s", m.id, m.child.Program, stacks)
		}
	}
	return text
}

const sigChild, sigContinue, sigStop Signal = 17, 18, 19

// receive takes a signal. The signal 0 has no effect.
func (m *member) receive(s Signal) {
	switch s {
	case SIGKILL:
		m.end(Exit{Signal: s}) // its next turn closes its descriptors
	case sigStop:
		m.stopped = true
		m.InterruptCalls()
	case sigContinue:
		m.stopped = false
		m.Signal(s)
	default:
		m.Signal(s)
	}
}

// names reports whether the argument of kill(2) or wait4(2) includes another process.
func (m *member) names(target int64, other *member) bool {
	const all = -1
	switch target {
	case all:
		return other != m
	case 0:
		return other.group == m.group
	}
	return target == other.id || -target == other.group
}

// signal is kill(2).
func (m *member) signal(c *call) int64 {
	result := failure(linux.ESRCH)
	for _, other := range m.family.members {
		if m.names(int64(c.int(0)), other) {
			other.receive(Signal(c.int(1)))
			result = 0
		}
	}
	return result
}

// waitForChild is wait4(2). It tells only of children that have ended, and they have used no resources.
func (m *member) waitForChild(c *call) int64 {
	const noHang, wordsOfUsage = 1, 18
	f := m.family
	isMeant := func(o *member) bool { return o.parent == m && m.names(int64(c.int(0)), o) }
	at := slices.IndexFunc(f.members, func(o *member) bool { return o.gone && isMeant(o) })
	switch {
	case !slices.ContainsFunc(f.members, isMeant):
		return failure(linux.ECHILD)
	case at < 0 && c.Args[2]&noHang != 0:
		return 0
	case at < 0:
		m.waits.blocked = append(m.waits.blocked, c.Caller)
		return later
	}
	child := f.members[at]
	f.members = slices.Delete(f.members, at, at+1)
	m.putInt(c.Args[1], child.exit.Code<<8|int(child.exit.Signal))
	m.putWords(c.Args[3], make([]int64, wordsOfUsage)...)
	return child.id
}

// parentID is getppid(2).
func (m *member) parentID(*call) int64 {
	if m.parent == nil {
		return 1
	}
	return m.parent.id
}

// groupID is getpgid(2).
func (m *member) groupID(c *call) int64 {
	for _, other := range m.family.members {
		if id := int64(c.int(0)); id == other.id || id == 0 && other == m {
			return other.group
		}
	}
	return failure(linux.ESRCH)
}
