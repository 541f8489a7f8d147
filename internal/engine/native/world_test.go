//go:build linux && (amd64 || arm64)

package native

import (
	"context"
	"fmt"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/build"
	"raftsim/internal/engine/linux/files"
	"raftsim/internal/engine/linux/sockets"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

var buildGuest = sync.OnceValues(func() (*Binary, error) {
	return buildAndOpen(context.Background(), build.Source{Dir: "testdata/guest"})
})

// world has machines n1 and n2, at 10.0.0.1 and 10.0.0.2. A packet and a sync take 1 ms.
type world struct {
	t      testing.TB
	binary *Binary
	worker *Worker
	run    stage.Run
	n1, n2 *machine
}

type machine struct {
	w       *world
	id      sim.ProcID
	config  Config
	disk    *disk.Disk
	process *Process
	output  strings.Builder
	alarm   sim.Alarm
	step    time.Duration // of the wall clock
	moment  func(files.Op) bool
}

const socketTimer = stage.FirstProtocolEvent

func newWorld(t testing.TB, seed uint64) *world {
	t.Helper()
	testlevel.Costly(t, "builds programs")
	binary, err := buildGuest()
	check(t, err)
	w := &world{t: t, binary: binary, worker: NewWorker()}
	t.Cleanup(w.worker.Close)
	v, err := sim.NewVocabulary(stage.ProcNames(), append(sockets.Specs(), disk.Specs()...)...)
	check(t, err)
	var setup stage.Setup
	setup.Network.Delay, setup.Bounds.Steps = time.Millisecond, 1<<40
	check(t, w.run.Reset(v, w, setup))
	w.n1, w.n2 = w.add(1, seed), w.add(2, seed+1)
	return w
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (w *world) add(id sim.ProcID, seed uint64) *machine {
	m, k := &machine{w: w, id: id}, &w.run.Kernel
	m.disk = disk.New(k, id, disk.Options{EventKind: stage.EventSync, SyncLatency: time.Millisecond})
	m.config = Config{
		Dir: "/data", Hostname: fmt.Sprint("n", id), Env: []string{"A=b"}, Seed: seed, Shuffle: true,
		Digest: k.Digest(),
		Clock:  func() (int64, int64) { return int64(k.Now()), int64(k.Now().Add(m.step)) + 1_798_761_600e9 },
		Output: func(b []byte) { m.output.Write(b) },
		Files: files.New(files.Config{
			Disk: m.disk, Now: func() int64 { return int64(k.Now()) },
			Moment: func(op files.Op) bool { return m.moment == nil || m.moment(op) },
		}),
		Sockets: sockets.New(sockets.Config{
			Run: &w.run, Proc: id, Address: netip.AddrFrom4([4]byte{10, 0, 0, byte(id)}), Timer: socketTimer,
			Locate: func(ip netip.Addr) sim.ProcID {
				if b := ip.As4(); b[0] == 10 && b[3] <= 2 {
					return sim.ProcID(b[3])
				}
				return 0
			},
		}),
	}
	m.config.Files.Put("/data/", nil, 0o755)
	m.config.Files.Put("/tmp/", nil, 0o1777)
	m.config.Files.Put("/etc/hosts", []byte("127.0.0.1 localhost\n10.0.0.1 n1\n10.0.0.2 n2\n"), 0o644)
	w.run.Host(id, m)
	return m
}

func (w *world) Disturb(sim.Disturbance) {}
func (w *world) Look(uint32)             {}

func (w *world) pass(d time.Duration) {
	w.t.Helper()
	check(w.t, w.run.Kernel.Run(w.run.Kernel.Now().Add(d)))
}

func (m *machine) start(args ...string) *machine {
	m.w.t.Helper()
	m.config.Args = append([]string{"guest"}, args...)
	p, err := m.w.worker.Start(m.w.binary, m.config)
	check(m.w.t, err)
	m.process = p
	p.Watch(true)
	m.poke()
	return m
}

func (m *machine) poke() {
	if m.process != nil {
		k := &m.w.run.Kernel
		m.alarm.Set(k, m.id, stage.EventTimer, max(k.Now(), sim.Time(m.process.Deadline())))
	}
}

func (m *machine) Deliver(ev sim.Event) {
	switch ev.Kind {
	case stage.EventMessage:
		m.config.Sockets.Arrive(ev.Payload)
	case socketTimer:
		m.config.Sockets.Wake()
	case stage.EventSync:
		m.config.Files.Completed(ev.Payload)
	default:
		m.alarm.Rang(ev.At)
	}
	for m.process != nil && m.process.Due() {
		if !m.process.Run() {
			m.config.Files.ProcessEnded()
		}
	}
	m.poke()
}

func (m *machine) Fold(sim.Event, *sim.Digest)             {}
func (m *machine) Describe(_ sim.Event, dst []byte) []byte { return dst }

// finish lets a minute pass, and returns the output of a process that must have ended in a certain way.
func (m *machine) finish(want Exit) string {
	m.w.t.Helper()
	m.w.pass(time.Minute)
	if got := m.process.Exit(); m.process.alive() || got != want {
		m.w.t.Fatalf("%v ends with %+v, want %+v\n%s\n%s", m.config.Args, got, want, &m.output, m.process.Stacks())
	}
	return m.output.String()
}
