package world

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/cores/watch"
	"raftsim/internal/run/stage"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/server"
	"raftsim/raft/statemachine"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// panickingCore is a core with a method that panics once the core has committed something.
type panickingCore struct {
	*raft.Raft
	part string
}

func (s panickingCore) fails(part string) {
	if s.part == part && s.Raft.Status().Commit > 5 {
		panic("world: a text like one of the harness")
	}
}

func (s panickingCore) Step(now int64, m *raft.Message) error {
	s.fails("Step")
	return s.Raft.Step(now, m)
}
func (s panickingCore) ConfState(i uint64) raft.ConfState {
	s.fails("ConfState")
	return s.Raft.ConfState(i)
}
func (s panickingCore) Deadline() int64 { s.fails("Deadline"); return s.Raft.Deadline() }

func (s panickingCore) Ready() *raft.Ready {
	rd := s.Raft.Ready()
	if s.part == "Messages" && len(rd.Messages) > 0 && s.Raft.Status().Commit > 5 {
		other := *rd
		other.Messages = append([]raft.Message(nil), rd.Messages...)
		other.Messages[0].To = 99
		return &other
	}
	return rd
}

// panickingMachine is the built-in map with a method that panics.
type panickingMachine struct {
	statemachine.StateMachine
	part    string
	applied *int
}

func (m panickingMachine) Apply(index uint64, command, dst []byte) []byte {
	if *m.applied++; m.part == "Apply" && *m.applied > 5 {
		panic("checker: a text like one of the harness")
	}
	return m.StateMachine.Apply(index, command, dst)
}

func (m panickingMachine) Hash() uint64 {
	if m.part == "Hash" && *m.applied > 5 {
		panic("no hash")
	}
	return m.StateMachine.Hash()
}

// panickingApplication is a user-defined application whose session or state machine panics.
type panickingApplication struct {
	workload.KV
	part string
}

func (a panickingApplication) NewMachine() statemachine.StateMachine {
	return panickingMachine{a.KV.NewMachine(), a.part, new(int)}
}

func (a panickingApplication) AppendChoice(dst []byte, choice int64) []byte {
	if a.part == "AppendChoice" {
		panic("no words")
	}
	return a.KV.AppendChoice(dst, choice)
}

func (a panickingApplication) CheckChoice(p workload.Plan, choice int64) error {
	if a.part == "CheckChoice" {
		panic("no choice")
	}
	return a.KV.CheckChoice(p, choice)
}

func (a panickingApplication) NewSession() workload.Session {
	return panickingSession{a.KV.NewSession(), a.part}
}

type panickingSession struct {
	workload.Session
	part string
}

func (s panickingSession) fails(part string) {
	if s.part == part {
		panic("raft: a text like one of a server")
	}
}

func (s panickingSession) Reset(p workload.Plan) error { s.fails("Reset"); return s.Session.Reset(p) }
func (s panickingSession) Draw(w *sim.Words) int64     { s.fails("Draw"); return s.Session.Draw(w) }

func (s panickingSession) Asked(id, seq uint64) client.ReadKind {
	s.fails("Asked")
	return s.Session.Asked(id, seq)
}

func (s panickingSession) Judge(order []checker.Execution, budget uint64) workload.Judgement {
	s.fails("Judge")
	return s.Session.Judge(order, budget)
}

// panickingTracer is a tracer that panics while a server is on the stack.
type panickingTracer struct{ part string }

func (l panickingTracer) fails(part string) {
	if l.part == part {
		panic("raft: a text like one of a server")
	}
}

func (l panickingTracer) Step(uint64, sim.Event, []byte, uint64) {}
func (l panickingTracer) State(sim.State, []byte)                { l.fails("State") }
func (l panickingTracer) Disturbed(_ sim.Time, line []byte) {
	if strings.Contains(string(line), "app-resp") { // this line is written while a server sends
		l.fails("Disturbed")
	}
}
func (l panickingTracer) Tell(line []byte) {
	if strings.Contains(string(line), "commits") {
		l.fails("Tell")
	}
}

// A panic is attributed to the code that panicked: a violation for the system under test, an error
// for a user-defined application, and a panic for the simulator. The text of the panic does not
// matter.
func TestPanicsAreBlamedOnTheCodeThatPanicked(t *testing.T) {
	core := func(part string) func(*Config) {
		return func(c *Config) {
			c.NewCore = func(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
				core, err := raft.New(cfg, now, initial)
				return panickingCore{core, part}, err
			}
		}
	}
	application := func(part string) func(*Config) {
		return func(c *Config) { c.Application = panickingApplication{part: part} }
	}
	for _, tc := range []struct {
		name  string
		setup func(*Config)
		want  string // the kind of attribution, and a part of the text
	}{
		{"the core, when the server calls it", core("Step"), "finding CRASH/panic-world-a-text-like-one-of-the-harness"},
		{"the core, when a judge reads it", core("ConfState"), "finding CRASH/panic-world-a-text-like-one-of-the-harness"},
		{"the core, when the harness reads it between events", core("Deadline"), "finding CRASH/panic-world-a-text-like-one-of-the-harness"},
		{"a message to a server that does not exist", core("Messages"), "finding CRASH/panic-sends-a-message-of-type-to-server-there"},
		{"the state machine", application("Apply"), "finding CRASH/panic-checker-a-text-like-one-of-the-harness"},
		{"the state machine's hash", application("Hash"), "finding CRASH/panic-no-hash"},
		{"a user's session before the run", application("Reset"), "application Reset of its session panicked: raft: a text"},
		{"a user's session in a client", application("Draw"), "application Draw of its session panicked: raft: a text"},
		{"a user's session below a server", application("Asked"), "application Asked of its session panicked: raft: a text"},
		{"a user's judge", application("Judge"), "application Judge of its session panicked: raft: a text"},
		{"a user's text of an operation", func(c *Config) { application("AppendChoice")(c); c.Narrator = panickingTracer{} }, "application AppendChoice panicked: no words"},
		{"a user's check of an operation", func(c *Config) {
			application("CheckChoice")(c)
			c.Overrides = append(c.Overrides, sim.Disturbance{
				Key: sim.MakeKey(workload.PurposeOperation, sim.Subject{A: stage.ClientBase + 1, Epoch: 3}), Value: sim.Value{N: 3, For: 5},
			})
		}, "application CheckChoice panicked: no choice"},
		{"a tracer that hears of states", func(c *Config) { c.Tracer = panickingTracer{"State"} }, "harness raft: a text"},
		{"a tracer that hears of faults", func(c *Config) { c.Tracer = panickingTracer{"Disturbed"} }, "harness raft: a text"},
		{"a narrator", func(c *Config) { c.Narrator = panickingTracer{"Tell"} }, "harness raft: a text"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			got := ""
			func() {
				defer func() {
					if cause := recover(); cause != nil {
						got = fmt.Sprint("harness ", cause)
					}
				}()
				p := newPlay(t, nil, "late n2>n1 app-resp t1 #3 = 12ms")
				p.config.Noisy, p.config.Tracer = true, nil
				tc.setup(&p.config)
				o, err := p.Run(playVocabulary(t), p.config)
				var broken *workload.ApplicationError
				switch {
				case errors.As(err, &broken):
					got = "application " + broken.Problem
				case err != nil:
					got = err.Error()
				case len(o.Violations) == 0:
					got = "pass"
				default:
					for _, v := range o.Violations {
						if v.Property == checker.Crash {
							got = "finding " + v.Signature()
							break
						}
					}
				}
			}()
			if !strings.HasPrefix(got, tc.want) {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}

// watcherBreaker is a core that breaks the watchers of its host once it has committed something.
type watcherBreaker struct {
	*raft.Raft
	host *node
}

func (c watcherBreaker) Ready() *raft.Ready {
	if c.Raft.Status().Commit > 5 {
		c.host.watch = new(watch.Server)
	}
	return c.Raft.Ready()
}

// A panic of a judge is a panic of the simulator, even while a server is on the stack.
func TestPanicOfAJudgeIsNoFinding(t *testing.T) {
	p := newPlay(t, nil)
	p.config.NewCore = func(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
		core, err := raft.New(cfg, now, initial)
		return watcherBreaker{core, p.nodes[cfg.ID-1]}, err
	}
	defer func() {
		if recover() == nil {
			t.Error("a panic of a judge was taken for one of a server")
		}
	}()
	p.run()
}
