package register

import (
	"fmt"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/register/abd"
	"raftsim/internal/run/stage"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// World runs cases, one at a time, and reuses its memory. The zero value is ready to use. It is not
// safe for concurrent use: parallel runs need one world each.
type World struct {
	faults.Basic // for the faults that a register does not have
	links

	config   Config
	stage    stage.Run
	setup    stage.Setup
	history  history
	nodes    []*node // by id - 1
	clients  []*client
	replicas []uint64
	referee  stage.Referee
	counts   Counts
	events   *record.Writer // nil unless the run writes its own events
	line     []byte         // buffer for the narrator
}

type links = stage.Links

// Outcome is the result of a run.
type Outcome struct {
	Digest     uint64
	Steps      uint64
	End        sim.Time
	Unfinished *sim.BoundError     // the limit that ended the run early; nil if it was not too long
	Violations []checker.Violation // findings of the protocol's own judges, by step
	Report     *checker.Report     // on the answers of clients
	Counts     Counts
	Fates      [256]sim.Count // by purpose
	Recorded   []sim.Disturbance
	Hits       []uint32 // by override
}

// Run runs one case. It returns an error if the configuration is invalid. Failures of the system
// under test are in the outcome.
func (w *World) Run(v *sim.Vocabulary, c Config) (*Outcome, error) { return w.RunOn(v, c, c.setup()) }

// RunOn is Run with a setup from the caller, whose noise is that of messages and disks. It ignores
// the fields of c that the setup has too, and c.Unit does not set the grace of faults.
func (w *World) RunOn(v *sim.Vocabulary, c Config, s stage.Setup) (*Outcome, error) {
	c.Noise, c.Window = s.Noise, s.Window
	w.stage.Code = sim.HarnessCode
	if err := w.assemble(v, c, s); err != nil {
		return nil, err
	}
	w.begin()
	if err := w.stage.RunUntil(sim.Time(c.Window + c.Liveness)); err != nil {
		return nil, err
	}
	return w.conclude(), nil
}

func (w *World) assemble(v *sim.Vocabulary, c Config, s stage.Setup) error {
	if c.Servers < 1 || c.Servers > maxServers || c.Clients < 1 || c.Clients > maxClients || c.Keys < 1 || c.Keys > abd.MaxKeys {
		return fmt.Errorf("register: 1 to %d servers, 1 to %d clients and 1 to %d keys, not %d, %d and %d",
			maxServers, maxClients, abd.MaxKeys, c.Servers, c.Clients, c.Keys)
	}
	w.config = c
	for _, d := range s.Overrides {
		if err := CheckDisturbance(v, d, c.Servers, c.Clients, c.Keys); err != nil {
			return err
		}
	}
	w.setup = s
	w.setup.Noise = c.noise()
	if err := w.stage.Reset(v, w, w.setup); err != nil {
		return err
	}
	w.startRecord()
	w.links = stage.LinksOf(&w.stage)
	w.history.reset()
	w.counts = Counts{}
	w.addServers()
	if err := w.addClients(); err != nil {
		return err
	}
	w.referee = stage.Referee{Run: &w.stage, Rules: &referee{world: w}}
	w.stage.Kernel.Host(stage.RefereeProc, &w.referee)
	w.stage.Hazards.Reset(&w.stage.Fates)
	w.stage.Engine.Reset(&w.stage.Kernel, w, c.Faults)
	return nil
}

func (w *World) addServers() {
	w.replicas = w.replicas[:0]
	for i := range w.config.Servers {
		id := sim.ProcID(i + 1)
		if i == len(w.nodes) {
			w.nodes = append(w.nodes, new(node))
		}
		n := w.nodes[i]
		*n = node{Machine: n.Machine, world: w, told: n.told[:0]}
		n.Machine.Reset(&w.stage, id, w.config.Disk)
		w.stage.Host(id, n)
		w.replicas = append(w.replicas, uint64(id))
	}
}

func (w *World) addClients() error {
	for i := range w.config.Clients {
		if i == len(w.clients) {
			w.clients = append(w.clients, new(client))
		}
		c := w.clients[i]
		if err := c.reset(w, i+1); err != nil {
			return err
		}
		w.stage.Host(c.proc, c)
	}
	return nil
}

// begin starts all processes at time 0.
func (w *World) begin() {
	w.referee.Schedule(w.config.Window)
	w.stage.Engine.Lay()
	for _, n := range w.nodes[:w.config.Servers] {
		n.start()
	}
	for _, c := range w.clients[:w.config.Clients] {
		c.start()
	}
}

// conclude judges the answers and adds the final states to the digest.
func (w *World) conclude() *Outcome {
	o := &Outcome{Steps: w.stage.Kernel.Steps(), End: w.stage.Kernel.Now(), Unfinished: w.stage.Unfinished, Report: w.history.judge(w.config.Budget)}
	o.Violations = append(o.Violations, w.stage.Findings.All()...)
	d, c := w.stage.Kernel.Digest(), &w.counts
	for _, n := range w.nodes[:w.config.Servers] {
		n.foldState(d)
		stats := n.Disk.Stats()
		c.Disk.Add(&stats)
		c.Delayed += n.Delayed
		if n.up() {
			c.addReplica(n.replica.Stats())
		}
	}
	for _, cl := range w.clients[:w.config.Clients] {
		cl.foldState(d)
		s := cl.core.Stats()
		c.Repeats += s.Repeats
		c.LateAnswers += s.Late
	}
	o.Digest = d.Sum()
	n := &w.history.count
	c.Invoked, c.Completed, c.Abandoned, c.Reads, c.Writes = n.invoked, n.completed, n.abandoned, n.reads, n.writes
	c.ReadsAgreed, c.ReadsWrittenBack, c.WritesHelped = n.agreed, n.wroteBack, n.helped
	c.Network = w.stage.Network.Stats()
	c.Faults = w.stage.Engine.Counts()
	c.Faults.Add(w.stage.Hazards.Counts())
	o.Counts = *c
	o.Fates, o.Recorded, o.Hits = w.stage.Disturbances(&w.setup)
	return o
}

// send sends a message.
func (w *World) send(from, to sim.ProcID, m *abd.Message) {
	w.counts.Sent[m.Kind]++
	w.stage.Network.Send(from, to, label(m), abd.AppendMessage(w.stage.Network.Buffer(), m))
}

func (w *World) describePacket(handle uint32, dst []byte) []byte {
	var m abd.Message
	dst = w.stage.Network.Describe(handle, dst, w.stage.Vocabulary)
	if abd.DecodeMessage(w.stage.Network.Packet(handle).Bytes, &m) == nil {
		dst = m.AppendText(append(dst, "  "...))
	}
	return dst
}
