package world

import (
	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/cores/watch"
	"raftsim/internal/crash/fingerprint"
	"raftsim/raft/client"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// Outcome is the result of a run.
type Outcome struct {
	Digest     uint64
	Steps      uint64
	End        sim.Time
	Violations []checker.Violation // in the order of their steps
	// Results that would be violations if the case kept to the contract.
	Observed   []checker.Violation
	Unfinished *sim.BoundError // the bound that ended the run early, or nil
	Judgement  workload.Judgement
	Broken     string // a contradiction within the simulator itself; "" if there is none
	Counts     Counts
	// Counts that only a protocol other than Raft has, always in the same order.
	Own      []OwnCount
	Fates    [256]sim.Count // by purpose
	Recorded []sim.Disturbance
	Hits     []uint32 // by override
	Untried  Untried  // left out because the core cannot do it
	// Exemptions says what the judges have left out or excused.
	Exemptions checker.Exemptions
	// Unanswered names operations of which clients got no answer in the whole run, such as "command";
	// "" if there are none. Such a run does not pass.
	Unanswered string
	// CutOff says which limit has kept the run from a verdict, and what to change; or it is "".
	CutOff     string
	InOrder    bool   // Violations are in the order in which they happened, and the first one names the run
	EndedEarly bool   // the run ended soon after its first violation; see scenarios.Description.EndsEarly
	Output     []byte // of Go tests, if the command wants it
	// Evidence says what a run of real servers or of Go tests has tested.
	Evidence evidence.Counts
	// Logged has the templates of log lines of real servers, one on each line.
	Logged string
	// Lines has the first line of each kind that real servers have logged. It is nil for other systems.
	Lines []fingerprint.Line
}

// applicationFailure returns the error of the application's own code, or nil. After such an error
// the run has no outcome.
func (w *World) applicationFailure(o *Outcome) error {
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
func (w *World) finish() *Outcome {
	o := &Outcome{Steps: w.stage.Kernel.Steps(), End: w.stage.Kernel.Now(), Unfinished: w.stage.Unfinished}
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
func (w *World) addCounts(o *Outcome) {
	struck := w.stage.Engine.Counts()
	struck.Add(w.stage.Hazards.Counts())
	o.Counts = w.watch.Counts(watch.RunCounts{Network: w.stage.Network.Stats(), Faults: struck, Operations: w.session.Operations()})
	o.Evidence.Outage = w.outages.meter.Longest(int64(o.End))
	o.Fates, o.Recorded, o.Hits = w.stage.Disturbances(&w.setup)
	o.Untried, o.Exemptions, o.Unanswered = w.untried, w.watch.Exemptions(), w.unanswered()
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
func (w *World) outcomeOfPanic(cause any) (*Outcome, error) {
	if broken, own := cause.(*workload.ApplicationError); own {
		return nil, broken
	}
	w.reportPanic(0, cause, "")
	o := &Outcome{Steps: w.stage.Kernel.Steps(), End: w.stage.Kernel.Now(), Digest: w.stage.Kernel.Digest().Sum()}
	o.Violations = w.watch.Violations(w.stage.Findings.All(), nil)
	w.adviseOnStates(o.Violations)
	w.addCounts(o)
	return o, nil
}
