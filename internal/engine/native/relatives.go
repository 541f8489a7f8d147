package native

// This file shows the processes of a binary to the user of this package, and in /proc.

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/internal/engine/linux/system"
)

// HasForked reports whether the machine has had several processes.
func (p *Process) HasForked() bool { return p.first().forked != nil }

// IsChild reports whether a binary has forked the process.
func (p *Process) IsChild() bool { return p != p.first() }

// Program returns the name of the program or script, without its folder.
func (p *Process) Program() string { return p.shown(p.name()) }

func (p *Process) shown(text string) string {
	if p.config.Shown == nil {
		return text
	}
	return p.config.Shown(text)
}

// Name returns a text like "postgres[104]".
func (p *Process) Name() string { return fmt.Sprintf("%s[%d]", p.Program(), p.pid()) }

// Title returns the text that a living process has written over its arguments, as ps shows it, or "". It is only for people: the
// real kernel may keep it from the host.
func (p *Process) Title() string {
	const longest = 64
	var b [longest]byte
	if p.guest.header == nil || !p.guest.read(b[:], p.signalHeader().Arguments) {
		return ""
	}
	title, _, _ := bytes.Cut(b[:], []byte{0})
	if strings.HasPrefix(p.config.Args[0], string(title)) {
		return ""
	}
	return p.shown(strings.TrimSpace(string(title)))
}

// Children returns the living processes of the machine besides the first one, the oldest first.
func (p *Process) Children() []*Process {
	return slices.DeleteFunc(slices.Collect(p.All), func(other *Process) bool { return !other.IsChild() || !other.alive() })
}

// KillAlone ends a child in its next turn, which is due at once. Its parent hears of SIGKILL.
func (p *Process) KillAlone() { p.end(Exit{Signal: SIGKILL}) }

// PauseAlone keeps a child from running for a time of its machine's clock. No process hears of that.
func (p *Process) PauseAlone(length time.Duration) {
	now, _ := p.config.Clock()
	p.config.member.pausedUntil = now + int64(length)
}

// HasCrashed reports whether a fault of the processor or its own abort has ended a child.
func (p *Process) HasCrashed() bool {
	const illegal, trap, bus, arithmetic, segmentation Signal = 4, 5, 7, 8, 11
	isOfFault := slices.Contains([]Signal{illegal, trap, bus, arithmetic, segmentation}, p.exit.Signal)
	return isOfFault || p.last.fault.Signal != 0 || p.exit.Signal == SIGABRT && p.abort != nil
}

// subjectOf returns the process that a path of /proc is about.
func (p *Process) subjectOf(name string) *Process {
	first, _, _ := strings.Cut(strings.TrimPrefix(name, "/proc/"), "/")
	id, _ := strconv.Atoi(first) // 0 is the process itself
	if p.HasForked() {
		if other := p.config.member.withID(id); other != nil {
			return other.Process
		}
	}
	return p
}

// addFamily adds what /proc shows if the machine has had several processes.
func (m *member) addFamily(f *system.Facts, asker *Process) {
	const ticksPerSecond = 100
	f.Self, f.Name = asker.pid(), m.name()
	f.Parent, f.Group, f.Session = m.parentID(nil), m.group, m.session
	_, booted := m.lastBoot()
	f.Started = max(m.born-booted, 0) / (1e9 / ticksPerSecond)
	switch {
	case m.gone:
		f.State = "Z (zombie)"
	case m.stopped:
		f.State = "T (stopped)"
	case m.Process != asker:
		f.State = "S (sleeping)"
	}
	for _, other := range m.family.members {
		f.All = append(f.All, other.id)
		for _, d := range other.descriptors {
			if d.open == nil || d.open.socket == nil || !d.open.socket.IsTCP() {
				continue
			}
			peer, errno := d.open.socket.Peer()
			row := system.Socket{Local: d.open.socket.Local().IP, Peer: peer.IP, Inode: d.open.Stat().Inode}
			if (errno == 0 || d.open.socket.IsListening()) && !slices.Contains(f.Sockets, row) {
				f.Sockets = append(f.Sockets, row)
			}
		}
	}
}
