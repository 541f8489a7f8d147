// Package cluster runs EPaxos or SDPaxos in the simulator, with the key-value clients of Raft, and judges them.
//
// decisions.go judges what servers commit and execute, promises.go what they have stored when they answer, and
// referee.go their progress. The clients' history must be linearizable.
package cluster

import (
	"fmt"
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/cores/watch"
	"raftsim/internal/cores/world"
	"raftsim/internal/paxos"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/stage"
	"raftsim/raft/client"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// Protocol is one of the two protocols.
type Protocol uint8

const (
	EPaxos Protocol = 1 << iota
	SDPaxos
)

func (p Protocol) String() string {
	if p == EPaxos {
		return "epaxos"
	}
	return "sdpaxos"
}

// World runs cases of one protocol, one at a time, and reuses its memory.
type World struct {
	faults.Basic // for the faults that these servers do not have
	links

	protocol  Protocol
	config    world.Config
	options   paxos.Config // without Self
	stage     stage.Run
	setup     stage.Setup
	nodes     []*node // of this run, by id - 1; more may follow up to the capacity
	clients   []*workload.Client
	session   session
	decisions decisions
	referee   referee
	process   stage.Referee
	counts    counts
	recoverer sim.ProcID // the server that began the last recovery of a command
	message   paxos.Message
	line      []byte
}

type links = stage.Links

// NewWorld returns a world for a protocol.
func NewWorld(p Protocol) *World { return &World{protocol: p} }

// Run runs one case. It returns an error if the configuration is invalid.
func (w *World) Run(v *sim.Vocabulary, c world.Config) (*contract.Outcome, error) {
	w.stage.Code = sim.HarnessCode
	if err := w.assemble(v, c); err != nil {
		return nil, err
	}
	w.process.Schedule(c.Window)
	w.stage.Engine.Lay()
	for _, n := range w.nodes {
		n.start()
	}
	for _, cl := range w.clients {
		cl.Start()
	}
	if err := w.stage.RunUntil(sim.Time(c.Window + c.Liveness)); err != nil {
		return nil, err
	}
	return w.conclude(), nil
}

func (w *World) assemble(v *sim.Vocabulary, c world.Config) error {
	for _, d := range c.Overrides {
		if err := CheckDisturbance(v, d, c.Servers, c.Plan); err != nil {
			return err
		}
	}
	w.config, w.counts, w.recoverer = c, counts{}, 0
	w.options = paxos.Config{
		Servers: c.Servers, Timeout: c.Raft.ElectionTimeout, Resend: c.Raft.HeartbeatInterval,
		Window: max(c.Raft.MaxUncommitted, 1), Retain: c.Raft.RetainEntries, Sequencer: int(c.InitialLeader),
	}
	if err := w.session.reset(w); err != nil {
		return err
	}
	w.setup = c.Setup(w.noise())
	if err := w.stage.Reset(v, w, w.setup); err != nil {
		return err
	}
	w.links = stage.LinksOf(&w.stage)
	w.decisions.reset(w)
	w.startRecord()
	w.nodes = resize(w.nodes, c.Servers)
	for i, n := range w.nodes {
		n.reset(w, sim.ProcID(i+1))
		w.stage.Host(n.Proc, n)
	}
	if err := w.addClients(); err != nil {
		return err
	}
	w.referee = referee{world: w}
	w.process = stage.Referee{Run: &w.stage, Rules: &w.referee}
	w.stage.Kernel.Host(stage.RefereeProc, &w.process)
	w.stage.Hazards.Reset(&w.stage.Fates)
	w.stage.Engine.Reset(&w.stage.Kernel, w, c.Faults)
	return nil
}

// resize returns n objects, and reuses those of earlier runs.
func resize[T any](all []*T, n int) []*T {
	all = all[:cap(all)]
	all = append(all, make([]*T, max(0, n-len(all)))...)[:n]
	for i := range all {
		if all[i] == nil {
			all[i] = new(T)
		}
	}
	return all
}

func (w *World) addClients() error {
	c := &w.config
	session := watch.MeterSession(&w.session, c.Meter, w.stage.Kernel.Now)
	cfg := c.Client
	for _, n := range w.nodes {
		cfg.Servers = append(cfg.Servers, uint64(n.Proc))
	}
	kinds := workload.EventKinds{Message: stage.EventMessage, Timer: stage.EventTimer, Final: stage.EventLastOperations}
	c.Pace.Walk = min(max(c.Pace.Pause, w.unit()/50), w.unit()/2) // the pause in the last phase
	w.clients = resize(w.clients, c.Plan.Clients)
	for i, cl := range w.clients {
		proc := stage.ClientBase + sim.ProcID(i+1)
		cfg.Client = uint64(i + 1)
		if err := cl.Reset(&w.stage.Kernel, &w.stage.Network, session, proc, cfg, c.Pace, kinds, kindRequest); err != nil {
			return err
		}
		cl.Records(w.stage.Events)
		w.stage.Host(proc, cl)
	}
	return nil
}

// conclude judges the answers of clients, and adds the final states to the digest.
func (w *World) conclude() *contract.Outcome {
	k := &w.stage.Kernel
	watch.MeterClients(w.config.Meter, w.clients)
	for _, cl := range w.clients {
		if err := cl.Err(); err != nil {
			w.stage.AddFinding(checker.Linearizability, "answer-makes-no-sense", 0, err.Error())
		}
	}
	var order []checker.Execution
	if w.referee.converged { // otherwise SDPaxos may have answered a write that it has not yet executed
		order = w.decisions.order(&w.session)
	}
	o := &contract.Outcome{Steps: k.Steps(), End: k.Now(), Unfinished: w.stage.Unfinished, Judgement: w.session.Judge(order, w.config.Budget)}
	if !w.referee.converged && !w.stage.Ended() {
		o.CutOff = "the servers still made progress when the last phase ended. Use a larger run.liveness_timeouts"
	}
	o.Broken = o.Judgement.Contradiction
	o.Violations = append(append(o.Violations, w.stage.Findings.All()...), o.Judgement.Violations...)
	o.Counts, o.Own = w.counts.Counts, w.counts.own(w.protocol)
	for _, n := range w.nodes {
		n.foldState(k.Digest())
		stats := n.Disk.Stats()
		o.Counts.Disk.Add(&stats)
		o.Counts.Delayed += n.Delayed
	}
	for _, cl := range w.clients {
		cl.FoldState(k.Digest())
	}
	o.Digest = k.Digest().Sum()
	o.Evidence.Outage = w.session.outages.Longest(int64(o.End))
	o.Counts.Operations, o.Counts.Network, o.Counts.Faults = w.session.Operations(), w.stage.Network.Stats(), w.stage.Engine.Counts()
	o.Counts.Faults.Add(w.stage.Hazards.Counts())
	o.Fates, o.Recorded, o.Hits = w.stage.Disturbances(&w.setup)
	o.Exemptions.Add(checker.ExemptOnlyAfterFaults)
	if !w.config.DecodeDisks {
		o.Exemptions.Add(checker.ExemptUndecodedDisks)
	}
	return o
}

// Accounts implements workload.Accountant.
func (w *World) Accounts() []checker.Account {
	return w.session.Session.(workload.Accountant).Accounts()
}

// violate reports a violation of a server, or of all if server is 0.
func (w *World) violate(p checker.Property, rule string, server int, against checker.Evidence, format string, values ...any) {
	k := &w.stage.Kernel
	w.stage.Findings.Add(checker.Violation{
		Property: p, Rule: rule, Step: k.Steps(), At: int64(k.Now()), Node: uint64(server), Against: against, Detail: fmt.Sprintf(format, values...),
	})
}

// unit is the unit of time for the operator and the referee.
func (w *World) unit() time.Duration { return w.options.Timeout }

// describePacket appends a line about a message to a server.
func (w *World) describePacket(handle uint32, dst []byte) []byte {
	dst = append(w.stage.Network.Describe(handle, dst, w.stage.Vocabulary), "  "...)
	p := w.stage.Network.Packet(handle)
	if p.Changed() {
		return dst
	}
	var r client.Request
	if p.Label.Kind == kindRequest && client.DecodeRequest(p.Bytes, &r) == nil {
		return fmt.Appendf(dst, "%v c%d#%d, attempt %d", r.Kind, r.Client, r.Seq, r.Attempt)
	}
	var m paxos.Message
	paxos.DecodeMessage(p.Bytes, &m)
	return append(dst, m.String()...)
}
