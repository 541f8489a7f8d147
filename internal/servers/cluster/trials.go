package cluster

// This file makes the trials that package experiments chooses, and has what they change in a run.

import (
	"errors"
	"time"

	"raftsim/checker"
	"raftsim/internal/engine/linux/files"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/machinecopy"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/experiments"
	"raftsim/internal/servers/judge"
	"raftsim/sim"
)

// difference is what a further run does differently.
type difference struct {
	trial     experiments.Change
	livesOn   lifeID // no kill ends its grace time
	diversion *judge.Diversion
}

// changed returns the world for a further run.
func (w *world) changed(d difference) *world {
	if w.further == nil {
		w.further = &world{system: w.system, built: w.built, file: w.file, worker: w.worker}
	}
	w.further.difference, w.further.model = d, w.model
	if d.trial.OnlyExt4 {
		w.further.model = files.Ext4
	}
	return w.further
}

// explain adds what further runs tell about the violations of a run.
func (w *world) explain(v *sim.Vocabulary, c contract.Config, o *contract.Outcome) error {
	run := &experiments.Run{
		Config: c, Outcome: o, Events: w.stage.Events, Timeout: w.file.Timeout, Cache: &w.system.experiments, Mask: w.system.mask, Date: w.date,
		PowerLosses: w.counts.powerLossTimes, Trace: w.syncs, LostFiles: w.lostFiles, Held: w.holds.Caught(), TimeJumps: int(w.bulk.jumps), Skipped: w.bulk.skipped,
		HadWrongClock: w.hasClockFault && !w.steering.HasTrueClocks(), HadPOSIX: w.model != files.Ext4 || w.laterPOSIX, HadBulkWrites: w.workload.Bulk.Works(),
		EndsEarly: w.config.EarlyEnd, IsOverLimit: w.overLimit, IsDebugged: w.debugStop != nil, Restarts: w.counts.restarts,
	}
	run.Repeat = func(c contract.Config, change experiments.Change) (experiments.Result, error) {
		defer experiments.Measure(c)()
		further := w.changed(difference{trial: change})
		o, err := further.Run(v, c)
		if err != nil {
			return experiments.Result{}, err
		}
		return experiments.Result{Outcome: o, Shown: further.date(o.Violations), Outlasted: further.outlasted, Restarts: further.counts.restarts}, nil
	}
	defer run.End()
	if err := run.Explain(); err != nil {
		return err
	}
	if err := w.addHangs(v, c, o); err != nil { // the further runs above do not look for hangs
		return err
	}
	return run.NameRace()
}

// date is experiments.Run.Date for the last run.
func (w *world) date(violations []checker.Violation) (all []experiments.Shown) {
	for _, v := range violations {
		at, isInFaults := w.workload.When(v)
		all = append(all, experiments.Show(v, at, isInFaults, w.workload.WritesOf(v), w.file.Timeout))
	}
	return all
}

// repeater returns workload.Config.Repeat. The name of a violation depends on it, so also further runs have it.
func (w *world) repeater(v *sim.Vocabulary, c contract.Config) func(*judge.Diversion) {
	const mostRepeats = 4
	repeats := 0
	return func(d *judge.Diversion) {
		repeats++
		if repeats > mostRepeats || w.overLimit {
			return
		}
		differs := w.difference
		differs.diversion = d
		differs.trial.Syncs = w.trial.Syncs.Again()
		experiments.RenewLimit(c)
		defer experiments.Measure(c)()
		if _, err := w.changed(differs).Run(v, experiments.ForFurtherRun(c)); errors.As(err, new(*sim.StoppedError)) {
			w.err = err
		}
	}
}

// endTrial ends a trial at its time.
func (w *world) endTrial() {
	if w.trial.IsOver(w.stage.Kernel.Now()) && !w.closing {
		w.endedEarly = true
		w.finish()
	}
}

// callers returns the files.Config.Caller of a machine.
func (n *node) callers() func() int {
	t := n.world.syncs
	if t == nil || n.isClient() {
		return nil
	}
	return func() int {
		if !t.HasStacks() || !n.up() {
			return 0
		}
		return t.AddStack(n.life.process)
	}
}

func (n *node) losePower() {
	t, now := n.world.syncs, n.world.stage.Kernel.Now()
	n.world.counts.powerLossTimes = append(n.world.counts.powerLossTimes, now)
	if t == nil {
		n.EndProcess()
		return
	}
	if !t.LosePower(n.Proc, n.files, n.EndProcess, now) {
		return
	}
	n.takePlacebo()
	if n.placebo > 0 { // these faults count the syncs, so each spared call moves them to another place
		n.Disk.SpareSyncs()
	}
}

// diesInTrial is called before each change of a file. It kills the process at the crash point of a trial.
func (n *node) diesInTrial() bool {
	if !n.world.syncs.Kills(n.Proc, n.files.Moments(), n.world.stage.Kernel.Now()) {
		return false
	}
	n.Death, n.Downtime = stage.Crashed, n.world.file.Timeout/10
	n.takePlacebo()
	return true
}

// takePlacebo lets the next start of a server go another way, in a placebo trial.
func (n *node) takePlacebo() {
	var delay time.Duration
	n.placebo, delay = n.world.syncs.Placebo()
	n.Downtime += delay
}

// noteLostFile keeps a loss for a bug report.
func (w *world) noteLostFile(l disk.Loss) {
	if machinecopy.Of(w.stage.Events) == nil {
		return
	}
	if w.lostFiles == nil {
		w.lostFiles = experiments.LostFiles{}
	}
	w.lostFiles.Add(l)
}
