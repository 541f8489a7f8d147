package workload

import (
	"encoding/json"
	"io"
	"testing"
	"time"

	"raftsim/internal/engine/linux"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/journal"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/network"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// bench runs a workload with two clients. Each does what package simclient does, with a function in the
// place of the cluster. The faults end after benchWindow.
type bench struct {
	t *testing.T
	*Workload
	run     stage.Run
	setup   stage.Setup
	serve   func(o messages.Op) messages.Message
	judge   func(ops []messages.Record) messages.Message // may be nil
	devices [2]linux.Description
	next    [2]messages.Message

	excused func(server sim.ProcID) bool // may be nil
	struck  []string
	turn    Turn
}

const (
	benchWindow = 5 * time.Second
	// benchSeed has all operations, and no slow client.
	benchSeed = 8
)

func newBench(t *testing.T, s workplan.Settings, listed ...string) *bench {
	t.Helper()
	p, err := s.Plan()
	if err != nil {
		t.Fatal(err)
	}
	v, err := sim.NewVocabulary(stage.ProcNames(), append(network.Specs([]string{"packet"}), p.Specs()...)...)
	if err != nil {
		t.Fatal(err)
	}
	b := &bench{t: t, struck: []string{"kill"}, turn: Turn{At: sim.Never}}
	servers := []sim.ProcID{1, 2}
	c := Config{
		Run: &b.run, Journal: journal.New(&b.run, nil), Cluster: b, Nemesis: b, Servers: servers, Clients: []Client{{Asks: servers}, {Asks: servers}},
		Seed: benchSeed, Window: benchWindow, Keys: p.Keys, Timeout: p.Timeout, Pace: workload.Pace{Pause: p.Pause, Listed: listed != nil},
	}
	b.setup = stage.Setup{Noisy: listed == nil, Seed: 1, Record: true, Window: benchWindow, Noise: func(purpose sim.Purpose) sim.Noise {
		if purpose == workplan.PurposeOperation {
			return sim.Noise{Chance: sim.Ratio{Num: 1, Den: 1}, Draw: func(w *sim.Words) sim.Value { return b.Draw(w) }}
		}
		return sim.Noise{}
	}}
	b.setup.Network.Delay = time.Millisecond
	for _, line := range listed {
		d, err := v.ParseLine(line)
		if err != nil {
			t.Fatal(err)
		}
		b.setup.Overrides = append(b.setup.Overrides, d)
	}
	if err := b.run.Reset(v, b, b.setup); err != nil {
		t.Fatal(err)
	}
	b.Workload = New(p, c)
	return b
}

// send writes a message in two pieces, and returns the reply.
func (b *bench) send(d linux.Description, m messages.Message) (r messages.Reply) {
	m.Version = version
	line, _ := json.Marshal(m)
	d.Write(line)
	d.Write([]byte("\n"))
	text, _ := io.ReadAll(reader{d})
	if err := json.Unmarshal(text, &r); err != nil {
		b.t.Fatalf("reply %q: %v", text, err)
	}
	return r
}

type reader struct{ linux.Description }

func (r reader) Read(p []byte) (int, error) {
	if n, _ := r.Description.Read(p); n > 0 {
		return n, nil
	}
	return 0, io.EOF
}

// play runs the clients, and returns the outcome.
func (b *bench) play(serve func(o messages.Op) messages.Message) *contract.Outcome {
	b.serve = serve
	for i := range b.devices {
		proc := b.clients[i].proc
		b.devices[i], b.next[i] = b.Open(proc, clientPath), messages.Message{Is: "run", Judge: b.judge != nil}
		for _, v := range b.Plan.Verbs {
			b.next[i].Operations = append(b.next[i].Operations, v.Name)
		}
		b.run.Kernel.Host(proc, b)
		b.run.Kernel.Schedule(sim.Event{To: proc, Kind: stage.EventTimer})
	}
	if err := b.run.RunUntil(sim.Time(4 * benchWindow)); err != nil {
		b.t.Fatal(err)
	}
	if !b.Done() {
		b.Overdue("in time")
	}
	return b.outcome()
}

func (b *bench) outcome() *contract.Outcome {
	o := &contract.Outcome{Violations: b.run.Findings.All()}
	b.Conclude(o)
	return o
}

func (b *bench) Deliver(ev sim.Event) {
	if ev.At >= sim.Time(benchWindow) {
		b.BeginFinal()
	}
	i := ev.To - stage.ClientBase - 1
	r := b.send(b.devices[i], b.next[i])
	switch b.next[i] = (messages.Message{Is: "next"}); {
	case r.Op != nil:
		b.next[i] = b.serve(*r.Op)
	case r.Judge:
		b.next[i] = b.judge(r.History)
	}
	if b.next[i].Is != "" { // otherwise the client hangs
		b.run.Kernel.Schedule(sim.Event{At: ev.At.Add(max(r.Wait, 20*time.Millisecond)), To: ev.To, Kind: stage.EventTimer})
	}
}

func (*bench) Fold(sim.Event, *sim.Digest)             {}
func (*bench) Describe(_ sim.Event, dst []byte) []byte { return dst }
func (*bench) Disturb(sim.Disturbance)                 {}
func (*bench) Look(uint32)                             {}

func (*bench) Status() Status                       { return Status{} }
func (b *bench) Machine(sim.ProcID) Machine         { return Machine{IsUp: true, Sends: b.run.Kernel.Steps()} }
func (*bench) FaultsSoFar() uint64                  { return 0 }
func (b *bench) StruckFamilies() []string           { return b.struck }
func (b *bench) Excuses(server sim.ProcID) bool     { return b.excused != nil && b.excused(server) }
func (*bench) WaitOfOperation(sim.ProcID) string    { return "" }
func (*bench) Began(sim.ProcID, *history.Operation) {}
func (*bench) Progressed(bool)                      {}
func (*bench) Reached(sim.ProcID, string)           {}
func (b *bench) NextTurn(sim.Time) Turn             { return b.turn }
func (*bench) Leaders() Leaders                     { return Leaders{} }

func ok(answer any) messages.Message {
	text, _ := json.Marshal(answer)
	return messages.Message{Is: "ok", Answer: text}
}

// store is a correct server for all built-in models.
type store struct {
	values map[string]string
	logs   map[string][]string
}

func newStore() *store { return &store{map[string]string{}, map[string][]string{}} }

func (s *store) serve(o messages.Op) messages.Message {
	swap := func(old, value string) messages.Message {
		same := s.values[o.Key] == old
		if same {
			s.values[o.Key] = value
		}
		return ok(same)
	}
	switch o.Name {
	case "get", "read":
		if log := s.logs[o.Key]; log != nil {
			return ok(log)
		} else if value := s.values[o.Key]; value != "" {
			return ok(value)
		}
	case "put", "write":
		s.values[o.Key] = o.Value
	case "delete":
		delete(s.values, o.Key)
	case "cas":
		return swap(o.Old, o.Value)
	case "acquire":
		return swap("", o.Client)
	case "release":
		return swap(o.Client, "")
	case "append":
		s.logs[o.Key] = append(s.logs[o.Key], o.Value)
	case "add": // a set has no order
		s.logs[o.Key] = append([]string{o.Value}, s.logs[o.Key]...)
	}
	return ok(nil)
}
