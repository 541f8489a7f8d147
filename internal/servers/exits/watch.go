package exits

import (
	"cmp"
	"time"

	"raftsim/internal/engine/linux/files"
	"raftsim/internal/engine/linux/sockets"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/journal"
	"raftsim/internal/servers/losses"
	"raftsim/internal/servers/output"
	"raftsim/sim"
)

// Config describes the machine of a server or a client.
type Config struct {
	Machine *stage.Machine
	Files   *files.FS
	Sockets *sockets.Stack
	Role    *clusterfile.Role
	Timeout time.Duration // faults.timeout
	Losses  *losses.Tracker
	Journal *journal.Journal
	Doubts  *Doubts // of the run
	Host    Host
}

// Host is the cluster, as one machine sees it.
type Host interface {
	State() State
	Joining() Joining
	// Ports returns the TCP ports at which the machine listens.
	Ports() []int64
	// HasServed reports whether the server has responded to a request that was sent since a time.
	HasServed(since sim.Time) bool
}

// State is that of a machine at one instant.
type State struct {
	Process   *native.Process // nil while it is down or being started
	Binary    bool            // its program is not built from Go
	Held      bool            // a fault has paused its process
	Ready     bool
	Stopping  bool // it has got SIGTERM
	Retired   bool // an operator has taken it out of the cluster
	Formed    bool // the cluster
	RunIsOver bool
}

// Doubts has the reasons for which only the user can call a run harmless. The zero value has no reason.
type Doubts struct {
	first      string // a line of a log, with advice
	undeclared undeclared
}

// String returns why the run is inconclusive, or "".
func (d *Doubts) String() string { return cmp.Or(d.first, d.undeclared.doubt()) }

// Machine is what the checks remember across the processes of one machine.
type Machine struct {
	config    Config
	startLog  startLog
	oldDamage uint64 // the damaged reads of the disks that were replaced

	retries, calmRetries uint64 // its failed joins, and those outside the time of the faults
}

// New returns a machine that has had no process.
func New(c Config) *Machine { return &Machine{config: c} }

// HasReadDamage reports whether a process has read corrupted data from the present disk.
func (m *Machine) HasReadDamage() bool { return m.DamagedReads() > m.oldDamage }

// ReplaceDisk notes that the machine has got an empty disk.
func (m *Machine) ReplaceDisk() { m.oldDamage = m.DamagedReads() }

// DamagedReads counts the reads of corrupted data, from all disks that the machine has had.
func (m *Machine) DamagedReads() uint64 {
	s := m.config.Machine.Disk.Stats()
	return s.DamagedReads + s.UnreadableReads
}

// Watch follows one process and its children from their start to their end.
type Watch struct {
	machine *Machine
	config  *Config
	run     *stage.Run
	output  *output.Stream

	began     sim.Time
	settles   int64 // a timeout after that, on the clock of Awake
	trouble   diskTrouble
	recovery  recovery
	lost      lostChild
	threads   *threads // nil unless it is a server from a binary
	reactions *threads // the same, but a server in Go has it too, only for aborts.go
}

// Watch comes before the start of a process, which will write to a stream.
func (m *Machine) Watch(stream *output.Stream) *Watch {
	c := &m.config
	w := &Watch{machine: m, config: c, run: c.Machine.Run, output: stream, began: c.Machine.Run.Kernel.Now()}
	w.trouble = diskTrouble{seen: c.Machine.Disk.Stats(), syncErrors: c.Files.SyncErrors()}
	w.settles = w.limit()
	m.startLog.last = m.startLog.last[:0]
	return w
}

// Listen lets the kernel report what a server writes, and what its threads and children do.
func (w *Watch) Listen(c *native.Config) {
	if w.state().Binary {
		w.watchThreads(c)
		c.ChildEnds = w.childEnds
	} else {
		w.watchGoroutines(c)
	}
}

func (w *Watch) state() State { return w.config.Host.State() }

func (w *Watch) process() *native.Process { return w.state().Process }

func (w *Watch) isUp() bool { return w.process() != nil }

func (w *Watch) isClient() bool { return w.config.Machine.Proc > stage.ClientBase }

func (w *Watch) name() string { return stage.NameOf(w.config.Machine.Proc) }

func (w *Watch) note(kind, text string, values ...any) {
	w.config.Journal.Note(w.config.Machine.Proc, kind, text, values...)
}

// doubt makes the run inconclusive, unless the reason is "". The first reason stays.
func (w *Watch) doubt(reason string) { w.config.Doubts.first = cmp.Or(w.config.Doubts.first, reason) }
