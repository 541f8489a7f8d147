package workload

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/judge"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// checkKind is a row of checkKinds. If the check has keys in the table [workload], package workplan has a row for them.
type checkKind struct {
	name string
	// rules has the signatures of its violations.
	rules evidence.Rules
	// start returns the check of one run. It is idle if the plan asks nothing of it.
	start func(base idleCheck, earlier []check) check
}

// checkKinds lists all checks. Each sees the violations of the earlier ones, so that it can leave out their consequences.
func checkKinds() []checkKind {
	ofKeys := evidence.Rules{
		"LIN/not-linearizable", "LIN/dropped-took-effect", "SESS/stale-read-of-no-state", "SESS/read-went-back", "DUR/" + judge.WriteLost, "SMS/servers-disagree",
	}
	return []checkKind{
		{name: "keys", rules: ofKeys, start: newKeyCheck},
		{name: "queues", rules: evidence.Rules{"LIN/" + workplan.WrongDelivery}, start: newQueueCheck},
		{name: "transactions", rules: evidence.Rules{"LIN/" + workplan.NotIsolated, "LIN/" + workplan.WrongListing}, start: newTransactionCheck},
		{name: "leases", rules: evidence.Rules{"LIN/" + workplan.LeaseEndedEarly, "LIVE/" + workplan.LeaseNeverEnds}, start: newLeaseCheck},
		{name: "positions", rules: evidence.Rules{"LIN/" + workplan.WrongPosition}, start: newPositionCheck},
		{name: "watches", rules: evidence.Rules{"LIN/" + workplan.WrongWatch}, start: newWatchCheck},
		{name: "own checker", rules: evidence.Rules{"LIN/own-judge"}, start: newOwnCheck},
		{name: "bulk writes", start: newBulkCheck},     // its violations have the rules of the keys
		{name: "assertions", start: newAssertionCheck}, // each has a rule of its own
		{name: "replicas", rules: evidence.Rules{"SMS/" + replicasDiffer, "LIVE/" + replicaBehind}, start: newReplicaCheck},
		{name: "progress", rules: evidence.Rules{"LIVE/quorum-without-answer"}, start: newProgressCheck},
	}
}

// CheckNames returns the name of each check.
func CheckNames() (names []string) {
	for _, k := range checkKinds() {
		names = append(names, k.name)
	}
	return names
}

// check checks one guarantee in one run. It owns its state, its operations, its final reads and its evidence.
type check interface {
	// redraw may replace an operation that a seed has chosen by one that tests the guarantee harder. An operation that is
	// not ordinary already has an aim, such as the moment of a fault.
	redraw(c *client, words *sim.Words, drawn sim.Value, isOrdinary bool) sim.Value
	// begin sets the inputs of an operation. They may depend only on its line, and on the history so far.
	begin(o *history.Operation)
	// takeResults follows each message that has added to o.results.
	takeResults(c *client, o *history.Operation)
	// takeAnswer reads o.answer. If that has a wrong form, it returns the right one in words.
	takeAnswer(c *client, o *history.Operation) (needs string)
	// end takes an operation that has got a response or an error.
	end(c *client, o *history.Operation, m *messages.Message)
	// takeMessage takes a message that any process may send at any time. It reports whether it is for this check.
	takeMessage(who sim.ProcID, m *messages.Message) bool
	// planFinal sets the next operation or wait of a client after the faults. It reports false if it has none in this part.
	planFinal(c *client, part finalPart) bool
	// lags reports whether the client has yet to end the part catchingUp.
	lags(c *client) bool
	// overdue is called if the last deadline comes in that part. when is that of Workload.Overdue.
	overdue(when string)
	// judge adds the violations in the history, or says why it cannot decide.
	judge(*verdicts)
	// addEvidence adds what the check had to check. It is called after judge.
	addEvidence(*evidence.Counts)
	// hadWork reports whether the run could have broken its rules. It is called after addEvidence. idleCheck lacks it, so each check must say.
	hadWork(*evidence.Counts) bool
}

// finalPart is a part of the time after the faults. A client ends one before it begins the next.
type finalPart uint8

const (
	beforeReads finalPart = iota
	finalReads
	afterReads
	catchingUp // all clients have ended the other parts, so none writes any more
)

// idleCheck does nothing. Each check embeds it, and replaces the methods that it needs.
type idleCheck struct{ *runState }

func (idleCheck) redraw(_ *client, _ *sim.Words, drawn sim.Value, _ bool) sim.Value { return drawn }
func (idleCheck) begin(*history.Operation)                                          {}
func (idleCheck) takeResults(*client, *history.Operation)                           {}
func (idleCheck) takeAnswer(*client, *history.Operation) string                     { return "" }
func (idleCheck) end(*client, *history.Operation, *messages.Message)                {}
func (idleCheck) takeMessage(sim.ProcID, *messages.Message) bool                    { return false }
func (idleCheck) planFinal(*client, finalPart) bool                                 { return false }
func (idleCheck) lags(*client) bool                                                 { return false }
func (idleCheck) overdue(string)                                                    {}
func (idleCheck) judge(*verdicts)                                                   {}
func (idleCheck) addEvidence(*evidence.Counts)                                      {}

func (w *Workload) startChecks() {
	for _, k := range checkKinds() {
		w.checks = append(w.checks, k.start(idleCheck{w.runState}, w.checks))
	}
	w.Keys, w.Positions = checkOf[*keyCheck](w.checks), checkOf[*positionCheck](w.checks)
	w.Bulk, w.Queues = checkOf[*bulkCheck](w.checks).writers, checkOf[*queueCheck](w.checks)
	w.Replicas, w.Progress, w.Own = checkOf[*replicaCheck](w.checks), checkOf[*progressCheck](w.checks), checkOf[*ownCheck](w.checks)
}

// checkOf returns the check of a type.
func checkOf[T check](all []check) T {
	for _, ch := range all {
		if found, is := ch.(T); is {
			return found
		}
	}
	panic(fmt.Sprintf("workload: checkKinds has no earlier row for %T", *new(T)))
}

// judge asks all checks for their verdicts on the history.
func (w *Workload) judge() workload.Judgement {
	var v verdicts
	for _, ch := range w.checks {
		ch.judge(&v)
		if v.Contradiction != "" {
			return v.Judgement
		}
	}
	slices.SortStableFunc(v.Violations, func(a, b checker.Violation) int { return cmp.Compare(a.Step, b.Step) })
	w.foundLoss = slices.ContainsFunc(v.Violations, func(v checker.Violation) bool { return judge.IsLoss(v) && v.Harm.AfterRestart })
	v.Violations = append(v.Violations, v.ofClient...)
	return v.Judgement
}

// firstLagging returns the first client that lags for a check, or nil.
func (run *runState) firstLagging(ch check) *client {
	for i := range run.clients {
		if c := &run.clients[i]; ch.lags(c) {
			return c
		}
	}
	return nil
}

// verdicts is what all checks have found.
type verdicts struct {
	judge.Verdict
	ofClient []checker.Violation // of the client program; these keep their order, and come last
}
