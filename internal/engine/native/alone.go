package native

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"path"
	"slices"
	"time"

	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/files"
	"raftsim/internal/engine/linux/sockets"
	"raftsim/internal/engine/linux/system"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/machinecopy"
	"raftsim/internal/run/stage"
	"raftsim/network"
	"raftsim/sim"
)

// Alone is a run of one program and its children without faults, such as the tests of a package.
// Its machine is n1, at 10.0.0.1.
// A packet and a sync take 1 ms.
type Alone struct {
	Seed     uint64   // decides the turns of goroutines, and all random numbers
	Args     []string // after the name of the program
	Dir      string   // the working directory; "" is /data
	Files    []File   // besides those of package system
	Limit    time.Duration
	Patience time.Duration // see Config
	Memory   int64         // see Config
	Output   io.Writer

	User     linux.User // owns /data, /src and Homes
	UserName string     // "" is user
	Homes    []string   // see files.Config
	Limited  linux.LimitationListener

	ErrorOutput func([]byte)        // see Config
	Hostname    string              // "" is n1
	Date        int64               // of the start, in nanoseconds since 1970; 0 is 1 January 2027
	Env         []string            // NAME=value, besides HOME
	Processors  int                 // see Config
	Alias       files.Alias         // of a folder among Files
	Programs    []Program           // that tests can start, besides their own
	Scheduler   Scheduler           // may be nil
	Observer    Observer            // may be nil
	Worker      *Worker             // nil for a new one
	Watcher     Watcher             // may be nil
	Race        func(report string) // see Config
	States      func(StateReport)   // see Config
	Debug       func(pid int) bool  // see Config
	Stop        func() bool         // see Config; it is also asked after each turn
	// Again is called after each end of the program. If it returns arguments, the program starts again with these, on a
	// fresh disk and with a new Limit. It may be nil.
	Again func(Exit) (args []string)
	// Ended is called after Again, with the disk as the program has left it. It may be nil.
	Ended func(Remains)
}

// Remains is the disk after a start of the program of an Alone.
type Remains struct {
	*files.FS
	lastInode uint64 // of the files that the machine has from the start
	began     int64  // nanoseconds since 1970
}

// IsWritten reports whether the program has made a file, a folder or a link, or has changed a file.
func (r Remains) IsWritten(info linux.Stat) bool {
	return info.Inode > r.lastInode || info.Mode&linux.ModeType != linux.ModeDirectory && info.Modified > r.began
}

// All yields the paths of the plain files, folders and symbolic links. It follows no link.
func (r Remains) All(yield func(string, linux.Stat) bool) {
	for paths := []string{"/"}; len(paths) > 0; paths = paths[1:] {
		info, _ := r.Stat(nil, paths[0], false) // its folder has listed it
		if !yield(paths[0], info) {
			return
		}
		if info.Mode&linux.ModeType != linux.ModeDirectory {
			continue
		}
		if folder, errno := r.Open(nil, paths[0], linux.O_DIRECTORY, 0); errno == 0 {
			folder.ReadDir(func(e files.Entry) bool {
				if e.Type == linux.ModeFile || e.Type == linux.ModeLink || e.Type == linux.ModeDirectory && e.Name != "." && e.Name != ".." {
					paths = append(paths, path.Join(paths[0], e.Name))
				}
				return true
			})
			folder.Close()
		}
	}
}

// Content returns the first bytes of a file.
func (r Remains) Content(name string, most int64) ([]byte, linux.Errno) {
	f, errno := r.Open(nil, name, linux.O_RDONLY, 0)
	if errno != 0 {
		return nil, errno
	}
	defer f.Close()
	content := make([]byte, min(f.Stat().Size, most))
	_, errno = f.ReadAt(content, 0)
	return content, errno
}

// File is a file that a machine has from the start. The name of a folder ends with a slash.
type File struct {
	Name    string
	Content []byte
	Mode    uint32 // its permissions; 0 is 0o755
}

// ErrStuck is the error of a process that still runs at Alone.Limit.
var ErrStuck = errors.New("the program still runs at the limit of virtual time")

// Run runs a program to its end, and returns how much virtual time has passed. If the process still runs at the
// limit, Exit.Err is ErrStuck, and the output ends with the stacks.
func (a Alone) Run(b *Binary) (exit Exit, took time.Duration, err error) {
	v, err := sim.NewVocabulary(stage.ProcNames(), AloneSpecs()...)
	if err != nil {
		return exit, 0, err
	}
	run := new(stage.Run)
	if err := ResetAlone(run, v, stage.Setup{}); err != nil {
		return exit, 0, err
	}
	exit, err = a.RunOn(run, b)
	return exit, time.Duration(run.Kernel.Now()), err
}

// AloneSpecs returns the purposes that the machine of an Alone asks about.
func AloneSpecs() []sim.Spec { return append(sockets.Specs(), disk.Specs()...) }

// ResetAlone prepares a run for Alone.RunOn. It replaces the network of the setup, and its limit of steps at one
// instant. Without a limit of steps, the run has none.
func ResetAlone(run *stage.Run, v *sim.Vocabulary, s stage.Setup) error {
	s.Bounds.Steps, s.Bounds.InstantSteps = cmp.Or(s.Bounds.Steps, 1<<62), 1<<40
	s.Network = network.Config{Delay: time.Millisecond}
	return run.Reset(v, noFaults{}, s)
}

// RunOn is Run on a stage, which gets the digest. It returns the last exit. If the caller or a limit of steps ends the run,
// that is SIGKILL.
func (a Alone) RunOn(run *stage.Run, b *Binary) (Exit, error) {
	m := &loneMachine{run: run}
	defer func() { *m = loneMachine{} }() // the stage outlives the run, and must not keep the disk
	if err := m.assemble(a); err != nil {
		return Exit{}, err
	}
	worker := a.Worker
	if worker == nil {
		worker = NewWorker()
	}
	defer worker.Close()
	programs := append(slices.Clip(a.Programs), Program{Name: path.Base(lonePath), Folder: path.Dir(lonePath), Binary: b})
	for start := uint64(1); ; start++ {
		remains := Remains{FS: m.config.Files, lastInode: start * firstNewInode, began: a.date() + int64(run.Kernel.Now())}
		remains.NumberFrom(remains.lastInode)
		m.config.Sockets.SeedPorts(a.Seed)
		m.family, m.err, m.over = family{programs: programs}, nil, false
		machinecopy.Of(run.Events).Watch(func() []machinecopy.Machine { return m.copyState(remains) })
		if err := m.family.add(new(member), worker, b, m.config); err != nil {
			return Exit{}, err
		}
		exit, err := m.runToEnd(a)
		var args []string
		if a.Again != nil && err == nil {
			args = a.Again(exit)
		}
		if a.Ended != nil {
			remains.AsRoot(func() { a.Ended(remains) })
		}
		if args == nil {
			return exit, err
		}
		m.clear()
		m.config.Args = append([]string{lonePath}, args...)
	}
}

// UsualDate is 1 January 2027, in nanoseconds since 1970.
const UsualDate = 1_798_761_600 * int64(time.Second)

func (a *Alone) date() int64 { return cmp.Or(a.Date, UsualDate) }

// loneMachine is the only process of the stage of an Alone.
type loneMachine struct {
	run    *stage.Run
	config Config
	disk   *disk.Disk
	family family
	over   bool  // the current start has ended
	err    error // why the simulator could not go on with a child
	alarm  sim.Alarm
}

// GoroutineWriter is an Alone.Output that wants to know which goroutine writes. It gets the address of that goroutine, or 0 for
// the runtime. Other processes use Write.
type GoroutineWriter interface {
	WriteFrom(goroutine int64, b []byte)
}

func (m *loneMachine) write(output io.Writer, b []byte) {
	w, wantsGoroutine := output.(GoroutineWriter)
	if all := m.family.members; wantsGoroutine && len(all) > 0 && all[0].serving {
		w.WriteFrom(all[0].Caller(), b)
		return
	}
	_, _ = output.Write(b)
}

// runToEnd runs a program that has just started.
func (m *loneMachine) runToEnd(a Alone) (exit Exit, err error) {
	limit := m.run.Kernel.Now().Add(a.Limit)
	m.turn()
	if !m.over {
		err = m.run.RunUntil(limit)
	}
	machinecopy.Of(m.run.Events).ProgramEnds()
	if !m.over && !m.run.Ended() && m.run.Unfinished == nil && err == nil {
		fmt.Fprint(a.Output, m.family.stacks())
		return Exit{Err: ErrStuck}, nil
	}
	exit = m.family.end()
	if m.err != nil {
		exit = Exit{Err: m.err}
	}
	return exit, err
}

// clear removes the processes, connections and files of a start.
func (m *loneMachine) clear() {
	m.config.Sockets.PowerLost()
	m.family.end()
	m.config.Sockets.PowerOn()
	m.disk.Wipe()
}

const (
	loneID      = 1
	lonePath    = "/usr/bin/guest"
	loneSockets = stage.FirstProtocolEvent
	// firstNewInode keeps the digest of a run the same if the machine has other files that it does not use.
	firstNewInode = 1 << 30
)

func (m *loneMachine) assemble(a Alone) error {
	k, address := &m.run.Kernel, netip.AddrFrom4([4]byte{10, 0, 0, loneID})
	m.disk = disk.New(k, loneID, disk.Options{EventKind: stage.EventSync, SyncLatency: time.Millisecond})
	m.config = Config{
		Args: append([]string{lonePath}, a.Args...), Env: append(slices.Clip(a.Env), "HOME=/data"), Dir: cmp.Or(a.Dir, "/data"), Hostname: cmp.Or(a.Hostname, "n1"),
		Seed: a.Seed, Shuffle: true, Processors: a.Processors, Patience: a.Patience, Scheduler: a.Scheduler, Watcher: a.Watcher, Race: a.Race, Debug: a.Debug, Stop: a.Stop, Digest: k.Digest(),
		Observer: a.Observer, States: a.States,
		Clock:  func() (monotonic, wall int64) { return int64(k.Now()), a.date() + int64(k.Now()) },
		Output: func(b []byte) { m.write(a.Output, b) }, ErrorOutput: a.ErrorOutput, Limited: a.Limited, Memory: a.Memory,
		Files: files.New(files.Config{
			Disk: m.disk, Alias: a.Alias, User: a.User, Homes: append([]string{"/data/", "/src/"}, a.Homes...), Limited: a.Limited,
			Now: func() int64 { return a.date() + int64(k.Now()) },
		}),
		Sockets: sockets.New(sockets.Config{
			Run: m.run, Proc: loneID, Address: address, Timer: loneSockets, Limited: a.Limited,
			Locate: func(ip netip.Addr) sim.ProcID {
				if ip == address {
					return loneID
				}
				return 0
			},
		}),
	}
	m.run.Host(loneID, m)
	first := system.First("10.0.0.1 n1\n")
	if a.User != linux.Root {
		first = append(first, system.Accounts(cmp.Or(a.UserName, "user"), uint32(a.User))...)
	}
	for _, f := range first {
		m.config.Files.Put(f.Path, []byte(f.Text), f.Mode)
	}
	for _, f := range append([]File{{Name: m.config.Args[0]}}, a.Files...) {
		if errno := m.config.Files.PutLazily(f.Name, f.Content, cmp.Or(f.Mode, 0o755)); errno != 0 {
			return fmt.Errorf("the file %s cannot be written: %v", f.Name, errno)
		}
	}
	return nil
}

// Deliver implements sim.Process.
func (m *loneMachine) Deliver(ev sim.Event) {
	switch ev.Kind {
	case stage.EventMessage:
		m.config.Sockets.Arrive(ev.Payload)
	case loneSockets:
		m.config.Sockets.Wake()
	case stage.EventSync:
		m.config.Files.Completed(ev.Payload)
	default:
		m.alarm.Rang(ev.At)
	}
	m.turn()
}

// turn lets the processes do what they can. A start ends with the first process.
func (m *loneMachine) turn() {
	k, next := &m.run.Kernel, m.family.next()
	for ; sim.Time(next.due) <= k.Now(); next = m.family.next() {
		lives := next.turn()
		if err := next.exit.Err; err != nil && next.child != nil {
			m.err = fmt.Errorf("in the child %s: %w", next.child.Program, err)
		}
		if !lives && next.child == nil || m.err != nil || m.run.Ended() || m.config.Stop != nil && m.config.Stop() {
			m.over = true
			k.Stop()
			return
		}
	}
	m.alarm.Set(k, loneID, stage.EventTimer, sim.Time(next.due))
}

// Fold implements sim.Process. The process folds its calls itself.
func (*loneMachine) Fold(sim.Event, *sim.Digest) {}

// Describe implements sim.Process.
func (*loneMachine) Describe(_ sim.Event, dst []byte) []byte { return append(dst, "n1 has a turn"...) }

// noFaults is a sim.World without timed faults.
type noFaults struct{}

func (noFaults) Disturb(sim.Disturbance) {}
func (noFaults) Look(uint32)             {}
