package cluster

// A control shows whether a setup can fail. A timeout after the cluster has formed, each disk makes all its data durable for
// the last time. At the end of the window all servers lose power, and start again from the disks of that moment. No
// system survives that, so the judges must object.

import (
	"slices"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/report/summary"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/judge"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/servers/programs"
	"raftsim/internal/store/plaindata"
	"raftsim/scenarios"
	"raftsim/sim"
)

// control is the state of a run with the line "control".
type control struct {
	keptAt   sim.Time // the moment to which the disks go back
	lostStep uint64   // in which they did, or 0
}

// ControlCase returns the case of the control.
func (s *System) ControlCase() *scenarios.Case {
	const pausesOfClients = 8 // so that each client writes after the moment to which the disks go back
	f := s.File
	c := nemesis.ControlCase(f, 1)
	c.Scenario, c.Seed = "calm", 1
	c.Options.Workload.Application = s.Name()
	c.Options.Run.Window = f.Timeout + max(f.Timeout, pausesOfClients*f.Plan.Pause)
	if f.Operator != nil { // it would meet members that the disks have forgotten
		c.Options.Workload.Clients--
	}
	return c
}

// ControlResult returns the result of ControlCase, before known violations are accepted. It calls run unless the cache has
// that result. The cache keeps only a loss that the checkers have noticed, because a slow machine can cause other results.
func (s *System) ControlResult(run func() (*scenarios.Result, error)) (*scenarios.Result, error) {
	entry := programs.EntryOf[[]byte](s.Set, "control") // a result has unexported fields, which only package plaindata keeps
	if earlier := entry.Load(); earlier != nil {
		return plaindata.Decode[scenarios.Result](*earlier)
	}
	res, err := run()
	if err == nil && JudgeControl(res).Result == evidence.Noticed {
		entry.Save(new(plaindata.Encode(res)))
	}
	return res, err
}

// beginControl is for the beginning of the window.
func (w *world) beginControl() error {
	if !w.switches.Control || !w.window.formed() {
		return nil
	}
	err := w.stage.RunUntil(min(w.stage.Kernel.Now().Add(w.file.Timeout), sim.Time(w.config.Window)-1))
	w.control.keptAt = w.stage.Kernel.Now()
	w.tell(0, "the disks make nothing durable from now on")
	for _, n := range w.servers() {
		n.files.SyncForTheLastTime()
	}
	return err
}

// putDisksBack is for the end of the window.
func (w *world) putDisksBack() {
	if w.control.keptAt == 0 {
		return
	}
	w.control.lostStep = w.stage.Kernel.Steps()
	for _, n := range w.servers() {
		if n.up() {
			n.kill(stage.PowerLost, 0)
		} else {
			n.Disk.PowerLoss()
		}
	}
}

// concludeControl leaves only the violations that the loss may have caused.
func (w *world) concludeControl(o *contract.Outcome) {
	lostStep := w.control.lostStep
	o.Violations = slices.DeleteFunc(slices.Clone(o.Violations), func(v checker.Violation) bool { return lostStep == 0 || v.Step < lostStep })
	if o.CutOff == "" && (lostStep == 0 || !w.workload.HasChangedSince(w.control.keptAt)) {
		o.Violations, o.CutOff = nil, "the clients changed nothing that could be taken away"
	} else if o.CutOff == "" && len(o.Violations) == 0 && o.Counts.Disk.BytesWritten == 0 && w.workload.Outlived(w.control.keptAt, lostStep, w.sendsRequests) {
		o.CutOff = "no server has written to its disk, and the servers still had the data after the power loss"
	}
}

// sendsRequests reports whether the answers of a client come from the servers. A client in Go may answer from its own memory.
func (w *world) sendsRequests(client sim.ProcID) bool { return w.node(client).role.Requests != nil }

// JudgeControl returns what the result of the control says, after the known violations were accepted.
func JudgeControl(res *scenarios.Result) evidence.Control {
	hidden := slices.IndexFunc(res.Known, judge.IsLoss) // a smaller loss may show under this name alone
	if at := slices.IndexFunc(res.Violations, showsLoss); at >= 0 && hidden < 0 {
		return evidence.Control{Result: evidence.Noticed, Finding: res.Violations[at].Identity()}
	}
	if hidden < 0 {
		hidden = slices.IndexFunc(res.Known, showsLoss)
	}
	if hidden >= 0 {
		finding := res.Known[hidden].Identity()
		return evidence.Control{Result: evidence.Missed, Finding: finding, Why: "a known entry hides " + finding}
	}
	if others := slices.Concat(res.Violations, res.Known); len(others) > 0 {
		finding := others[0].Identity()
		return evidence.Control{Result: evidence.CouldNotTell, Finding: finding, Why: "the servers did not get over the loss: " + finding}
	}
	if res.Verdict != scenarios.Pass {
		return evidence.Control{Result: evidence.CouldNotTell, Why: res.Undecided}
	}
	return evidence.Control{Result: evidence.Missed, Why: "check that reads go to the servers, and that the checker compares them with the writes"}
}

// showsLoss reports whether a judge objects to answers or states. A crash or a standstill says nothing about that.
func showsLoss(v checker.Violation) bool { return summary.HarmOf(v.Signature()) == summary.WrongData }
