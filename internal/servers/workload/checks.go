package workload

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// checkKind is a row of checkKinds. All functions but start may be nil.
type checkKind struct {
	name string
	// rules has the signatures of its violations.
	rules evidence.Rules
	// operations returns the optional operations that the check adds to a model.
	operations func(model string) map[string]Answer
	// plan takes the check's keys of the table [workload].
	plan func(*Plan, *Settings) *SettingError
	// promises adds how much these keys demand.
	promises func(*Plan, *evidence.Tested)
	// start returns the check of one run. It is idle if the plan asks nothing of it.
	start func(base idleCheck, earlier []check) check
}

// checkKinds lists all checks. Each sees the violations of the earlier ones, so that it can leave out their consequences.
func checkKinds() []checkKind {
	ofKeys := evidence.Rules{
		"LIN/not-linearizable", "LIN/dropped-took-effect", "SESS/stale-read-of-no-state", "SESS/read-went-back", "DUR/" + writeLost, "SMS/servers-disagree",
	}
	return []checkKind{
		{name: "keys", rules: ofKeys, start: newKeyCheck, promises: (*Plan).readPromises},
		{
			name: "transactions", rules: evidence.Rules{"LIN/" + NotIsolated, "LIN/" + WrongListing},
			start: newTransactionCheck, operations: transactionOperations, plan: (*Plan).planTransactions, promises: (*Plan).isolationPromises,
		},
		{
			name: "leases", rules: evidence.Rules{"LIN/" + LeaseEndedEarly, "LIVE/" + LeaseNeverEnds},
			start: newLeaseCheck, operations: leaseOperations, plan: (*Plan).planLeases, promises: (*Plan).leasePromises,
		},
		{
			name: "positions", rules: evidence.Rules{"LIN/" + WrongPosition},
			start: newPositionCheck, operations: positionOperations, plan: (*Plan).planPositions, promises: (*Plan).positionPromises,
		},
		{
			name: "watches", rules: evidence.Rules{"LIN/" + WrongWatch},
			start: newWatchCheck, operations: watchOperations, plan: (*Plan).planWatches, promises: (*Plan).watchPromises,
		},
		{name: "own checker", rules: evidence.Rules{"LIN/own-judge"}, start: newOwnCheck},
		{name: "bulk writes", start: newBulkCheck},                                          // its violations have the rules of the keys
		{name: "assertions", start: newAssertionCheck, promises: (*Plan).assertionPromises}, // each has a rule of its own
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
	begin(o *operation)
	// takeResults follows each message that has added to o.results.
	takeResults(c *client, o *operation)
	// takeAnswer reads o.answer. If that has a wrong form, it returns the right one in words.
	takeAnswer(c *client, o *operation) (needs string)
	// end takes an operation that has got a response or an error.
	end(c *client, o *operation, m *message)
	// takeMessage takes a message that any process may send at any time. It reports whether it is for this check.
	takeMessage(who sim.ProcID, m *message) bool
	// planFinal sets the next operation or wait of a client after the faults. It reports false if it has none in this part.
	planFinal(c *client, part finalPart) bool
	// lags reports whether the client has yet to end the part catchingUp.
	lags(c *client) bool
	// overdue is called if the last deadline comes in that part. when is that of Workload.Overdue.
	overdue(when string)
	// judge adds the violations in the history, or says why it cannot decide.
	judge(*verdict)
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

// verdict is what the checks have found in a history so far.
type verdict struct {
	workload.Judgement
	wrongKeys []string            // whose operations have no legal order
	ofClient  []checker.Violation // of the client program; these keep their order, and come last
}

// idleCheck does nothing. Each check embeds it, and replaces the methods that it needs.
type idleCheck struct{ *runState }

func (idleCheck) redraw(_ *client, _ *sim.Words, drawn sim.Value, _ bool) sim.Value { return drawn }
func (idleCheck) begin(*operation)                                                  {}
func (idleCheck) takeResults(*client, *operation)                                   {}
func (idleCheck) takeAnswer(*client, *operation) string                             { return "" }
func (idleCheck) end(*client, *operation, *message)                                 {}
func (idleCheck) takeMessage(sim.ProcID, *message) bool                             { return false }
func (idleCheck) planFinal(*client, finalPart) bool                                 { return false }
func (idleCheck) lags(*client) bool                                                 { return false }
func (idleCheck) overdue(string)                                                    {}
func (idleCheck) judge(*verdict)                                                    {}
func (idleCheck) addEvidence(*evidence.Counts)                                      {}

// OptionalOperationsOf returns the operations that a built-in model has only if Settings.Operations names them. Anywhere
// else, such a name is that of an unjudged operation.
func OptionalOperationsOf(model string) map[string]Answer {
	all := map[string]Answer{}
	for _, k := range checkKinds() {
		if k.operations != nil {
			maps.Copy(all, k.operations(strings.ToLower(strings.TrimSpace(model))))
		}
	}
	return all
}

func (w *Workload) startChecks() {
	for _, k := range checkKinds() {
		w.checks = append(w.checks, k.start(idleCheck{w.runState}, w.checks))
	}
	w.Keys, w.Positions = checkOf[*keyCheck](w.checks), checkOf[*positionCheck](w.checks)
	w.Bulk = checkOf[*bulkCheck](w.checks)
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
	var v verdict
	for _, ch := range w.checks {
		ch.judge(&v)
		if v.Contradiction != "" {
			return v.Judgement
		}
	}
	slices.SortStableFunc(v.Violations, func(a, b checker.Violation) int { return cmp.Compare(a.Step, b.Step) })
	w.foundLoss = slices.ContainsFunc(v.Violations, func(v checker.Violation) bool { return IsLoss(v) && v.Harm.AfterRestart })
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
