package world

import (
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/run/contract"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/localclock"
	"raftsim/network"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/server"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// testingT has the methods that a test and a rapid property share.
type testingT interface {
	Helper()
	Fatalf(format string, args ...any)
}

// play is one run of a small world that a test can look into. Before every step, it sees the state
// that the step finds.
type play struct {
	World
	t       testingT
	config  Config
	outcome *contract.Outcome
	steps   []tracedStep
	before  func(ev sim.Event) // called before every step
	clocks  []int64            // the last time that each server's clock showed
}

// tracedStep is one step of the trace.
type tracedStep struct {
	at     sim.Time
	to     sim.ProcID
	kind   uint8
	load   uint32
	line   string // may say more about an operation when it is delivered again
	paused bool   // it arrived at a paused machine and is delivered again
}

func (s tracedStep) String() string { return s.at.String() + " " + s.line }

// sameEvent reports whether two steps are of one event.
func (s tracedStep) sameEvent(o tracedStep) bool {
	return s.to == o.to && s.kind == o.kind && s.load == o.load
}

const (
	playTimeout   = 150 * time.Millisecond
	playHeartbeat = 50 * time.Millisecond
)

// playConfig has three servers led by n1 and three clients, in a calm run of 2 seconds.
func playConfig() Config {
	return Config{
		Servers: 3, InitialLeader: 1, Forward: true, DecodeDisks: true, Grace: playTimeout,
		Raft: raft.Config{
			ElectionTimeout: playTimeout, HeartbeatInterval: playHeartbeat, MaxClockDriftPPM: 500, RetainEntries: 10, MaxChunkBytes: 300,
		},
		Server:      server.Config{SegmentBytes: 4096, SnapshotEntries: 100, ApplyBatch: 64},
		Application: workload.KV{},
		Plan:        workload.Plan{Clients: 3, Keys: 2, Classes: []string{workload.ClassRegister, workload.ClassMixed}},
		Client:      client.Config{AttemptTimeout: playTimeout, OperationTimeout: 500 * time.Millisecond, Window: 1},
		Pace:        workload.Pace{Pause: 20 * time.Millisecond},
		Network:     network.Config{Delay: time.Millisecond, Spread: 2 * time.Millisecond},
		Disk:        disk.Options{SyncLatency: time.Millisecond},
		Window:      2 * time.Second, Liveness: 20 * playTimeout,
		CheckOnce: true, Record: true, Budget: 30_000,
	}
}

// newPlay creates a world with these disturbances. change may be nil.
func newPlay(t testingT, change func(*Config), lines ...string) *play {
	t.Helper()
	p := &play{t: t, config: playConfig()}
	if change != nil {
		change(&p.config)
	}
	v := playVocabulary(t)
	for _, line := range lines {
		d, err := v.ParseLine(line)
		if err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		p.config.Overrides = append(p.config.Overrides, d)
	}
	p.config.Tracer = p
	return p
}

func playVocabulary(t testingT) *sim.Vocabulary {
	t.Helper()
	v, err := NewVocabulary(workload.KV{})
	if err != nil {
		t.Fatalf("%v", err)
	}
	return v
}

// run runs it until the end.
func (p *play) run() *play {
	p.t.Helper()
	o, err := p.Run(playVocabulary(p.t), p.config)
	if err != nil {
		p.t.Fatalf("%v", err)
	}
	p.outcome = o
	return p
}

// runCleanly runs it, and fails the test if there is a violation or if a disturbance did not find
// its subject.
func (p *play) runCleanly() *play {
	p.t.Helper()
	p.run()
	if len(p.outcome.Violations) > 0 || p.outcome.Broken != "" {
		p.t.Fatalf("%v %s", p.outcome.Violations, p.outcome.Broken)
	}
	for i, hits := range p.outcome.Hits {
		if hits == 0 {
			p.t.Fatalf("disturbance %d found no subject", i+1)
		}
	}
	return p
}

// Step implements sim.Tracer.
func (p *play) Step(_ uint64, ev sim.Event, line []byte, _ uint64) {
	text, paused := strings.CutSuffix(string(line), " (paused: later)")
	p.steps = append(p.steps, tracedStep{at: ev.At, to: ev.To, kind: ev.Kind, load: ev.Payload, line: text, paused: paused})
	for i, n := range p.nodes[:p.slots()] {
		if i == len(p.clocks) {
			p.clocks = append(p.clocks, 0)
		}
		// Local time never goes back, even if the process dies.
		if now := n.localTime(); now < p.clocks[i] {
			p.t.Fatalf("at %v the clock of n%d shows %d after %d", ev.At, n.id, now, p.clocks[i])
		} else {
			p.clocks[i] = now
		}
	}
	if p.before != nil {
		p.before(ev)
	}
}

// stepsOf returns the steps of one server in the times from <= t < to.
func (p *play) stepsOf(id sim.ProcID, from, until time.Duration) []tracedStep {
	var out []tracedStep
	for _, s := range p.steps {
		if s.to == id && s.at >= sim.Time(from) && s.at < sim.Time(until) {
			out = append(out, s)
		}
	}
	return out
}

func (p *play) status(id uint64) raft.Status { return p.nodes[id-1].server.Status() }

func kinds(steps []tracedStep) (count [evFree + 1]int) {
	for _, s := range steps {
		count[s.kind]++
	}
	return count
}

func without(steps []tracedStep, kind uint8) []tracedStep {
	return slices.DeleteFunc(slices.Clone(steps), func(s tracedStep) bool { return s.kind == kind })
}

// A play without disturbances has one leader, no violation, and every command on every server.
func TestCalmPlay(t *testing.T) {
	p := newPlay(t, nil).runCleanly()
	c := &p.outcome.Counts
	if c.Elections != 1 || c.StepDowns != 0 || c.Truncations != 0 || c.Executed < 100 || c.Delayed != 0 || c.Crashes+c.Halts+c.Panics != 0 {
		t.Errorf("%+v", c)
	}
	for _, n := range p.nodes[:3] {
		if n.appliedIndex() != c.Committed || n.clock != localclock.StartingAt(initialLocalTime(n.id)) {
			t.Errorf("n%d has applied %d of %d, clock %+v", n.id, n.appliedIndex(), c.Committed, n.clock)
		}
	}
}
