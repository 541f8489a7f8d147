package cluster

import (
	"fmt"
	"slices"
	"time"

	"raftsim/faults"
	"raftsim/internal/paxos"
	"raftsim/internal/paxos/server"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/stage"
	"raftsim/network"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// The kinds of messages of clients follow those of servers.
const (
	kindRequest = uint8(paxos.OrderOK) + 1 + iota
	kindReply
)

// KindNames returns the names of the kinds of messages, by number. Those of the other protocol are "".
func (p Protocol) KindNames() []string {
	all := allKinds()
	if p == EPaxos {
		clear(all[paxos.Prepare:kindRequest])
	} else {
		clear(all[paxos.PreAccept:paxos.Prepare])
	}
	return all
}

func allKinds() []string { return append(paxos.KindNames(), "request", "reply") }

// NewVocabulary returns the vocabulary of these runs. extra has user-defined purposes.
func NewVocabulary(extra ...sim.Spec) (*sim.Vocabulary, error) {
	machines := slices.DeleteFunc(append(faults.Specs(server.MomentNames()), disk.Specs()...), func(s sim.Spec) bool { return !survived(s.Purpose) })
	specs := slices.Concat(network.Specs(allKinds()), machines, workload.Specs(workload.KV{}))
	plain, err := sim.NewVocabulary(stage.ProcNames(), slices.Clone(specs)...)
	if err != nil {
		return nil, err
	}
	addWords(specs, plain)
	return sim.NewVocabulary(stage.ProcNames(), append(specs, extra...)...)
}

// survived reports whether the servers must survive a fault. They assume that a disk keeps what it has synced.
// Clocks decide only when they try again.
func survived(p sim.Purpose) bool {
	switch p {
	case faults.PurposeIsolate, faults.PurposeSplit, faults.PurposeCut, faults.PurposePartition, faults.PurposeHold, faults.PurposeRotation,
		faults.PurposeCrashAt, faults.PurposePowerAt, faults.PurposeBlackout, faults.PurposeCrash, faults.PurposePower, faults.PurposeCrashLoop,
		faults.PurposePause, faults.PurposeStall, faults.PurposeReadErrors, faults.PurposeClock, faults.PurposeClockStep, faults.PurposeClockRate,
		faults.PurposeAimIsolate, faults.PurposeAimCrash, faults.PurposeAimPower, faults.PurposeAimPause, faults.PurposeAimStall,
		disk.Torn, disk.SlowSync, disk.Names, disk.Landed, disk.SyncFails, disk.NoSpace:
		return true
	}
	return false
}

// noise returns the function that says how often and how purposes depart from calm.
func (w *World) noise() func(sim.Purpose) sim.Noise {
	c := &w.config
	who := faults.Population{
		Present:       stage.Present(c.Servers, c.Plan.Clients),
		MomentWeights: stage.MomentWeights(len(server.MomentNames()), server.MomentBegun, server.MomentRemoved),
	}
	who.MomentWeights[server.MomentRecovered] = 200 // it is rare, and it leaves the next recovery the most to find out
	return func(p sim.Purpose) sim.Noise {
		if p == workload.PurposeOperation {
			pause := int64(2 * c.Pace.Pause)
			return sim.Noise{Chance: sim.Ratio{Num: 1, Den: 1}, Draw: func(words *sim.Words) sim.Value {
				choice := w.session.Draw(words)
				return sim.Value{N: choice, For: words.Between(0, pause)}
			}}
		}
		if n := c.MachineNoise(p); n.Draw != nil {
			return n
		}
		return c.Faults.Noise(p, &who)
	}
}

// CheckDisturbance returns an error if a disturbance is invalid in a run with these servers and clients.
func CheckDisturbance(v *sim.Vocabulary, d sim.Disturbance, servers int, plan workload.Plan) error {
	s, spec := d.Key.Subject(), v.Spec(d.Key.Purpose())
	present := stage.Present(servers, plan.Clients)
	for i, id := range [...]sim.ProcID{s.A, s.B} {
		if spec.Fields&[...]sim.Fields{sim.FieldA, sim.FieldB}[i] != 0 && !present.Has(id) {
			return fmt.Errorf("%s does not exist: there are servers n1..n%d and clients c1..c%d", stage.NameOf(id), servers, plan.Clients)
		}
	}
	fromClient, toClient := s.A > stage.ClientBase, s.B > stage.ClientBase
	switch p := d.Key.Purpose(); {
	case network.Owns(p) && (s.A == s.B || fromClient != (s.Kind == kindRequest) || toClient != (s.Kind == kindReply)):
		return fmt.Errorf("no message of kind %s goes from %s to %s", allKinds()[s.Kind], stage.NameOf(s.A), stage.NameOf(s.B))
	case disk.Owns(p) && fromClient:
		return fmt.Errorf("%s is a client: %s is about servers", stage.NameOf(s.A), spec.Name)
	case p == workload.PurposeOperation && !fromClient:
		return fmt.Errorf("%s is a server: op is about clients", stage.NameOf(s.A))
	case p == workload.PurposeOperation && !d.Value.Calm():
		if err := (workload.KV{}).CheckChoice(plan, d.Value.N); err != nil {
			return err
		}
		if (workload.KV{}).NewSession().Read(d.Value.N) != 0 {
			return fmt.Errorf("operation %s: these servers read only through their logs, so write get", workload.KV{}.AppendChoice(nil, d.Value.N))
		}
	}
	return faults.Check(d, present)
}

// Disturb implements sim.World.
func (w *World) Disturb(d sim.Disturbance) {
	if w.config.Narrator != nil {
		w.narrate("!", w.stage.Vocabulary.Line(d))
	}
	w.stage.Engine.Disturb(d)
}

// The methods below implement faults.World, together with those of links.

func (w *World) server(id sim.ProcID) *node { return w.nodes[id-1] }

func (w *World) Up(id sim.ProcID) bool { return w.server(id).up }

func (w *World) Members() (voters, learners faults.Side) { return faults.SideOf(w.stage.Servers...), 0 }

// Leader returns the server that aimed faults strike: the sequencer of the highest view, or in EPaxos the server
// that began the last recovery.
func (w *World) Leader() (id sim.ProcID) {
	if w.protocol == EPaxos && w.recoverer != 0 && w.Up(w.recoverer) {
		return w.recoverer
	}
	var view uint32
	for _, n := range w.nodes {
		if n.leads() && n.replica().View > view {
			id, view = n.Proc, n.replica().View
		}
	}
	return id
}

func (w *World) Crash(id sim.ProcID, down time.Duration) { w.server(id).kill(stage.Crashed, down) }

func (w *World) PowerLoss(id sim.ProcID, down time.Duration) {
	w.server(id).kill(stage.PowerLost, down)
}

func (w *World) Pause(id sim.ProcID) { w.server(id).Pause() }

func (w *World) Resume(id sim.ProcID) {
	if n := w.server(id); n.Resume() {
		n.arm()
	}
}

func (w *World) SetClockRate(id sim.ProcID, ppm int64) {
	w.server(id).clock.SetRate(w.stage.Kernel.Now(), ppm)
	w.server(id).arm()
}

func (w *World) StepClock(id sim.ProcID, by time.Duration) {
	w.server(id).clock.Step(w.stage.Kernel.Now(), int64(by))
	w.server(id).arm()
}

func (w *World) StallDisk(id sim.ProcID, d time.Duration) {
	w.server(id).Disk.Stall(w.stage.Kernel.Now().Add(d))
}

func (w *World) FailReads(id sim.ProcID, what faults.ReadErrors, length time.Duration) bool {
	return stage.FailReads(w.server(id).Disk, what, w.stage.Kernel.Now().Add(length))
}
