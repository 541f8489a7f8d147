package world

import (
	"raftsim/internal/cores/watch"
	"raftsim/internal/run/contract"
	"raftsim/raft/client"
	"raftsim/scenarios/workload"
)

// applicationFailure returns the error of the application's own code, or nil. After such an error
// the run has no outcome.
func (w *World) applicationFailure(o *contract.Outcome) error {
	broken := w.applicationError
	for _, cl := range w.clients[:w.config.Plan.Clients] {
		if broken == nil {
			broken = cl.Broken()
		}
	}
	if broken == nil && o.Judgement.Broken != "" {
		broken = &workload.ApplicationError{Problem: o.Judgement.Broken}
	}
	if broken == nil {
		return nil
	}
	return &workload.ApplicationError{Application: w.config.Application.Name(), Problem: broken.Problem}
}

// finish makes the final checks and completes the digest with the final states.
func (w *World) finish() *contract.Outcome {
	o := &contract.Outcome{Steps: w.stage.Kernel.Steps(), End: w.stage.Kernel.Now(), Unfinished: w.stage.Unfinished}
	clients := w.clients[:w.config.Plan.Clients]
	watch.MeterClients(w.config.Meter, clients)
	o.Judgement = w.watch.Conclude()
	o.Broken, o.Observed = o.Judgement.Contradiction, o.Judgement.Observations
	o.Violations = w.watch.Violations(w.stage.Findings.All(), o.Judgement.Violations)
	w.adviseOnStates(o.Violations)
	if !w.config.NoDigest {
		d := w.stage.Kernel.Digest()
		for _, n := range w.nodes[:w.slots()] {
			n.foldState(d)
		}
		for _, cl := range clients {
			cl.FoldState(d)
		}
		w.foldFronts(d)
		o.Digest = d.Sum()
	}
	w.addCounts(o)
	return o
}

// addCounts adds the counters and the recorded disturbances.
func (w *World) addCounts(o *contract.Outcome) {
	struck := w.stage.Engine.Counts()
	struck.Add(w.stage.Hazards.Counts())
	o.Counts = w.watch.Counts(watch.RunCounts{Network: w.stage.Network.Stats(), Faults: struck, Operations: w.session.Operations()})
	o.Evidence.Outage = w.outages.meter.Longest(int64(o.End))
	o.Fates, o.Recorded, o.Hits = w.stage.Disturbances(&w.setup)
	o.Untried, o.Exemptions, o.Unanswered = w.untried, w.watch.Exemptions(), w.unanswered()
	o.Requests = w.requestUse()
}

// unanswered names the first kind of operations of which no client has got an answer. Every run asks for
// commands, at least after the faults. A kind of reads counts if a client has asked for it, unless
// the run has lost its final reads: the faults may then have met all reads of that kind.
func (w *World) unanswered() string {
	for kind := client.ReadLog; kind <= client.ReadSequential; kind++ {
		asked, answered := kind == client.ReadLog, false
		for _, cl := range w.clients[:w.config.Plan.Clients] {
			asked, answered = asked || cl.Asked(kind) && !w.lostFinalReads, answered || cl.Counters().Answered[kind] > 0
		}
		switch {
		case !asked || answered:
		case kind == client.ReadLog:
			return "command"
		default:
			return kind.String() + " read"
		}
	}
	return ""
}

// outcomeOfPanic returns the outcome of a run that a panic has ended.
func (w *World) outcomeOfPanic(cause any) (*contract.Outcome, error) {
	if broken, own := cause.(*workload.ApplicationError); own {
		return nil, broken
	}
	w.reportPanic(0, cause, "")
	o := &contract.Outcome{Steps: w.stage.Kernel.Steps(), End: w.stage.Kernel.Now(), Digest: w.stage.Kernel.Digest().Sum()}
	o.Violations = w.watch.Violations(w.stage.Findings.All(), nil)
	w.adviseOnStates(o.Violations)
	w.addCounts(o)
	return o, nil
}
