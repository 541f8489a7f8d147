package hosted

import (
	"fmt"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/engine/linux/files"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/stage"
	"raftsim/network"
	"raftsim/scenarios"
	"raftsim/scenarios/hosted/wasi"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// config has everything that a run depends on, besides the program.
type config struct {
	Servers, Clients, Keys int
	// Pause: in the calm world, the time from an answer to the next operation.
	Pause                            time.Duration
	AttemptTimeout, OperationTimeout time.Duration
	Window, Liveness                 time.Duration
	RecordCalm                       bool
	Network                          network.Config
	Disk                             disk.Options
	Budget                           uint64
	Narrator                         contract.Narrator
}

// World runs cases, one at a time, and reuses its memory. It implements scenarios.World.
type World struct {
	faults.Basic // for the faults that these runs do not have
	stage.Links

	program *Program
	runtime *wasi.Runtime
	mistake error  // how the program misuses package guest, or nil
	alone   *Alone // the run of one process, or nil
	exit    error  // with alone: why the process ended
	config  config
	model   files.Model
	stage   stage.Run
	setup   stage.Setup
	nodes   []*node
	clients []*client
	referee stage.Referee
	history checker.History
	checker checker.Checker
	judge   judge
	hangs   bool       // the disk of the leader is to hang after the faults
	hung    sim.ProcID // the server whose disk does, or 0
	// silentInFaults: the faults ended before any client had an answer.
	silentInFaults bool
	// The process that asks for changes of the membership, and for transfers and snapshots.
	operator operator
	counts   counts
	// The settings that the program has asked for, by name, and in their order.
	settings []setting
	// records are those of this run, and earlier those of the run before. They are nil if no case before
	// had masks or overrides. Only such cases are made again and again, with small changes.
	records, earlier map[life]*wasi.Record
	changed          bool // a case has had masks or overrides
	stopped          bool // the run is over, and its processes were ended
	line             []byte
}

// Accounts implements workload.Accountant.
func (w *World) Accounts() []checker.Account { return workload.AccountsOf(&w.history) }

// life is one life of a server.
type life struct {
	server sim.ProcID
	number uint64
}

// Run implements scenarios.World.
func (w *World) Run(v *sim.Vocabulary, t scenarios.Task) (*contract.Outcome, error) {
	c := t.Config
	if err := w.assemble(v, &c); err != nil {
		return nil, err
	}
	defer w.stop()
	w.referee.Schedule(w.config.Window)
	w.stage.Engine.Lay()
	if f := &w.stage.Fates; f.Active(PurposeHang) {
		w.hangs = f.Ask(sim.MakeKey(PurposeHang, sim.Subject{}), 0, 0).N != 0
	}
	for _, n := range w.nodes {
		if !w.stage.Ended() {
			n.start()
			n.run()
		}
	}
	for _, cl := range w.clients {
		cl.start()
	}
	if w.mistake != nil {
		return nil, w.mistake
	}
	if err := w.stage.RunUntil(sim.Time(w.config.Window + patience*w.config.Liveness + lookEvery)); err != nil {
		return nil, err
	}
	if w.mistake != nil {
		return nil, w.mistake
	}
	return w.conclude(), nil
}

// maxClients and maxServers bound the clients and servers of a run.
const (
	maxClients = 30
	maxServers = 31
)

func (w *World) assemble(v *sim.Vocabulary, c *contract.Config) (err error) {
	if c.Servers < 1 || c.Servers > maxServers || c.Plan.Clients < 1 || c.Plan.Clients > maxClients || c.Plan.Keys < 1 || c.Plan.Keys > maxKeys {
		return fmt.Errorf("hosted: a run has 1 to %d servers, 1 to %d clients and 1 to %d keys, not %d, %d and %d",
			maxServers, maxClients, maxKeys, c.Servers, c.Plan.Clients, c.Plan.Keys)
	}
	if w.runtime == nil {
		runtime, err := w.program.code.NewRuntime()
		if err != nil {
			return err
		}
		w.runtime, runtime.Stalls = runtime, true
	}
	w.config = config{
		Servers: c.Servers, Clients: c.Plan.Clients, Keys: c.Plan.Keys, Pause: c.Pace.Pause, RecordCalm: c.Pace.RecordCalm,
		AttemptTimeout: c.AttemptTimeout, OperationTimeout: c.OperationTimeout,
		Window: c.Window, Liveness: c.Liveness, Network: c.Network, Disk: c.Disk, Budget: c.Budget, Narrator: c.Narrator,
	}
	for _, d := range c.Overrides {
		if err := checkDisturbance(v, d, w.config.Servers, w.config.Clients, w.config.Keys); err != nil {
			return err
		}
	}
	w.setup = c.Setup(w.noise(c))
	if err := w.stage.Reset(v, w, w.setup); err != nil {
		return err
	}
	w.model, err = w.diskModel()
	if err != nil {
		return err
	}
	w.Links = stage.LinksOf(&w.stage)
	w.history.Reset()
	w.history.Limit = checker.MaxLimit
	w.earlier, w.records = w.records, nil
	isChange := func(d sim.Disturbance) bool { return d.Key.Purpose() != purposeDiskModel }
	changed := len(c.Masks) > 0 || slices.ContainsFunc(c.Overrides, isChange)
	// A program that follows a record does not run, so it has no stacks to show at a standstill.
	if w.changed && changed && w.stage.Events == nil {
		w.records = make(map[life]*wasi.Record)
	}
	w.changed = changed
	w.counts, w.settings, w.hangs, w.hung, w.mistake = counts{}, w.settings[:0], false, 0, nil
	w.silentInFaults, w.stopped = false, false
	w.judge.reset(w)
	w.addProcesses()
	if e := w.stage.Events; e != nil {
		e.AfterStep(w.noteStates)
	}
	w.referee = stage.Referee{Run: &w.stage, Rules: rules{w}}
	w.stage.Kernel.Host(stage.RefereeProc, &w.referee)
	w.operator.reset(w)
	w.stage.Kernel.Host(operatorProc, &w.operator)
	w.stage.Hazards.Reset(&w.stage.Fates)
	w.stage.Engine.Reset(&w.stage.Kernel, w, c.Faults)
	return nil
}

func (w *World) addProcesses() {
	w.nodes, w.clients = w.nodes[:0], w.clients[:0]
	for i := range w.config.Servers {
		n := w.newNode(sim.ProcID(i + 1))
		w.stage.Host(n.Proc, n)
		w.nodes = append(w.nodes, n)
	}
	for i := range w.config.Clients {
		c := new(client)
		c.reset(w, i+1)
		w.stage.Host(c.proc, c)
		w.clients = append(w.clients, c)
	}
}

// noise returns how often purposes depart from calm.
func (w *World) noise(c *contract.Config) func(sim.Purpose) sim.Noise {
	who := faults.Population{Present: stage.Present(c.Servers, c.Plan.Clients), MomentWeights: momentWeights()}
	keys, pause := uint64(c.Plan.Keys), int64(2*c.Pace.Pause)
	hangs := sim.Ratio{}
	if c.Faults.Stall.Count+c.Faults.AimStall.Count > 0 {
		hangs = sim.Ratio{Num: 1, Den: 15}
	}
	machines := c.MachineNoise
	knobs := c.Faults
	return func(p sim.Purpose) sim.Noise {
		switch p {
		case PurposeOperation:
			return sim.Noise{Chance: sim.Ratio{Num: 1, Den: 1}, Draw: func(w *sim.Words) sim.Value {
				o := operation{set: w.Below(2) == 1, key: w.Below(keys)}
				return sim.Value{N: o.number(), For: w.Between(0, pause)}
			}}
		case PurposeSetting:
			return sim.Noise{Chance: sim.Ratio{Num: 1, Den: 1}, Draw: func(w *sim.Words) sim.Value { return sim.Value{N: w.Between(0, settingSteps)} }}
		case PurposeHome:
			return sim.Noise{Chance: sim.Ratio{Num: 1, Den: 2}, Draw: func(w *sim.Words) sim.Value { return sim.Value{N: w.Between(1, int64(c.Servers))} }}
		case PurposeHang:
			return sim.Noise{Chance: hangs, Draw: func(*sim.Words) sim.Value { return sim.Value{N: 1} }}
		case PurposeSchedule:
			return schedules(p)
		}
		if n := machines(p); n.Draw != nil {
			return n
		}
		return knobs.For(p, who)
	}
}

// stop ends the processes that still run.
func (w *World) stop() {
	if w.stage.Events != nil {
		w.noteStates()
	}
	w.stopped = true
	for _, n := range w.nodes {
		if n.up() {
			n.sockets.PowerLost() // so that nothing is sent any more
			n.process.noteLine(n.process.line, false)
			n.process.instance.Kill()
			n.gone()
		}
	}
}

// conclude judges the answers.
func (w *World) conclude() *contract.Outcome {
	o := &contract.Outcome{Steps: w.stage.Kernel.Steps(), End: w.stage.Kernel.Now(), Unfinished: w.stage.Unfinished}
	o.Judgement = workload.JudgementOf(w.checker.Check(&w.history, nil, w.config.Budget))
	w.reword(o.Judgement.Violations)
	o.Broken = o.Judgement.Contradiction
	o.Violations = append(w.stage.Findings.All(), o.Judgement.Violations...)
	w.noteExemptions()
	o.Exemptions, o.Unanswered = w.stage.Exemptions, w.counts.unanswered()
	d := w.stage.Kernel.Digest()
	for _, n := range w.nodes {
		n.Disk.Fold(d)
		stats := n.Disk.Stats()
		w.counts.Disk.Add(&stats)
		w.counts.Delayed += n.Delayed
	}
	o.Digest = d.Sum()
	w.counts.Network = w.stage.Network.Stats()
	w.counts.Faults = w.stage.Engine.Counts()
	w.counts.Faults.Add(w.stage.Hazards.Counts())
	o.Counts, o.Own = w.counts.counts(), w.counts.own()
	o.Fates, o.Recorded, o.Hits = w.stage.Disturbances(&w.setup)
	return o
}

// tell tells an action of a process to the narrator.
func (w *World) tell(who sim.ProcID, format string, args ...any) {
	if w.config.Narrator != nil {
		w.tellOf(string(w.stage.Vocabulary.AppendProc(nil, who)), format, args...)
	}
}

func (w *World) tellOf(who, format string, args ...any) {
	if w.config.Narrator == nil {
		return
	}
	micros := w.stage.Kernel.Now() / 1000
	w.line = fmt.Appendf(w.line[:0], "%3d.%06d  %-11s ", micros/1_000_000, micros%1_000_000, who)
	w.line = fmt.Appendf(w.line, format, args...)
	w.config.Narrator.Tell(w.line)
}
