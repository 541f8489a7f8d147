// Package workload has the clients of a simulated cluster, and the applications that they use.
//
// An [Application] is a state machine, with the operations that clients choose from and a judge of
// the answers. [KV] is a key-value map, [Lock] a lock service. [Custom] makes an application from a
// state machine and a model of your own, which can take the place of the map in any scenario.
//
// The choice of an operation is a disturbance like any other: "op c1 t4 = put k1 after 12ms". The
// seed chooses it, or a line of the case.
//
// Clients of the lock service are small state machines, because their next command depends on the
// last answer. So a choice is an intent, such as to do the next step of the recipe, to release the
// lock, or to fall silent. Their answers carry log time, so each promise of the service is judged
// as soon as an answer comes.
package workload

import (
	"fmt"
	"time"

	"raftsim/checker"
	"raftsim/raft/client"
	"raftsim/raft/statemachine"
	"raftsim/sim"
)

// Application is the replicated application of a cluster. An implementation has no state of a run.
type Application interface {
	// Name returns one word, as in options: "kv".
	Name() string
	// NewMachine returns a state machine in its initial state. Each server gets its own.
	NewMachine() statemachine.StateMachine
	// AppendChoice and ParseChoice print and parse the operation that a client chose. It is a
	// positive number below 2^62, whose meaning the application defines. ParseChoice must return c
	// for the text of AppendChoice(c), for every choice that a Session can draw.
	AppendChoice(dst []byte, choice int64) []byte
	ParseChoice(s string) (int64, error)
	// CheckChoice returns an error if a choice is invalid in a run with this plan. It may have been
	// written by hand, or for another plan.
	CheckChoice(p Plan, choice int64) error
	// NewSession returns the memory of one run. It is reused for many runs, and each begins with
	// Reset.
	NewSession() Session
}

// Versioned is an Application with several versions of its state machine. In noisy runs, servers
// change the version when they restart: some are upgraded, and some go back. All versions must give
// the same results and the same hashes for the same log, and read each other's snapshots.
type Versioned interface {
	// Versions returns the number of versions. Version 1 is that of Application.NewMachine.
	Versions() int
	// NewMachineOf returns a state machine of a version, from 1 to Versions().
	NewMachineOf(version int) statemachine.StateMachine
}

// Plan has the options of a case that determine its operations.
type Plan struct {
	Clients int
	Keys    int
	Classes []string  // by key, with names defined by the application; the last one repeats
	Hot     sim.Ratio // fraction of operations on key 0
	Reads   Reads
	// Monotonic: a stale read names the newest state that its client knows.
	Monotonic bool
	// FinalReads: a run ends with reads of every kind by every client, and with reads from every
	// server.
	FinalReads bool
	// TrustOrder: answers that the order of the log explains are not judged in a second way.
	TrustOrder bool
	// LockTTL is the log time after which a silent owner loses its locks.
	LockTTL time.Duration
}

// Reads has the weights of the kinds of reads. With the zero value all reads go through the log.
type Reads struct{ Log, Leader, Lease, Follower, Stale, Sequential uint64 }

// draw chooses a kind of read.
func (r Reads) draw(w *sim.Words) client.ReadKind {
	weights := [...]uint64{
		client.ReadLog: r.Log, client.ReadLeader: r.Leader, client.ReadLease: r.Lease,
		client.ReadFollower: r.Follower, client.ReadStale: r.Stale,
		client.ReadSequential: r.Sequential,
	}
	sum := uint64(0)
	for _, weight := range weights {
		sum += weight
	}
	if sum == 0 {
		return client.ReadLog
	}
	at := w.Below(sum)
	for kind, weight := range weights {
		if at < weight {
			return client.ReadKind(kind)
		}
		at -= weight
	}
	panic("workload: the weights of the kinds of reads do not add up")
}

// Session is an application's record of one run: the operations and their answers.
type Session interface {
	Reset(p Plan) error
	// Draw chooses an operation from random words. It may depend only on the words and the plan.
	Draw(w *sim.Words) int64
	// Calm returns operation k of a client in the calm world. Final returns operation k in the
	// final phase, or ok = false if the client has no more operations. Final operation 0 must be a
	// write, and the run fails if it does not complete.
	Calm(client, k uint64) int64
	Final(client, k uint64) (choice int64, ok bool)
	// Finals returns the number of final operations that must complete, counted from number 0 and
	// at most MaxFinals, and the number of final operations at the usual pace. Later ones come at
	// the slower pace Pace.Walk. They should not add entries to the log, because a server's missing
	// entries are noticed only if nothing new is sent to it.
	Finals() (owed, brisk uint64)
	// Lapse returns the extra pause of a client before it begins its choice. It is 0 for most
	// choices.
	Lapse(choice int64) time.Duration
	// Chosen records that a client has chosen an operation and will be silent until it begins. With
	// a window of one, its earlier operations are over. It is not called for the choices of Final.
	Chosen(client uint64, choice int64)
	// Read returns the kind of read for a choice. It is ReadLog for everything that changes the
	// state.
	Read(choice int64) client.ReadKind
	// Invoke records that operation seq begins, and appends its command to dst.
	Invoke(client, seq uint64, choice int64, step uint64, dst []byte) ([]byte, error)
	// Complete records the answer of a server that had applied the log up to index. It returns an
	// error if the answer is impossible for the operation.
	Complete(client, seq uint64, step, index uint64, result []byte) error
	// Asked returns the kind of read of an operation that was invoked. It is ReadLog if the
	// operation has an entry in the log. Kinds with the same guarantee need not be distinguished.
	Asked(client, seq uint64) client.ReadKind
	// ClocksBroken records that the clocks now exceed their declared error, so that lease reads
	// have no guarantee.
	ClocksBroken()
	// Abandon records that the outcome of an operation stays unknown.
	Abandon(client, seq uint64, step uint64)
	// Judge decides whether the answers are linearizable. order has the commands in the order in
	// which they took effect. budget limits the steps of the search in each part of the history.
	Judge(order []checker.Execution, budget uint64) Judgement
	// Operations returns the numbers of invoked, completed and abandoned operations.
	Operations() Operations
	// Describe appends one line about an operation.
	Describe(dst []byte, client, seq uint64) []byte
}

// Executor is a Session that also records the results of executed commands, even if no client
// received them.
type Executor interface {
	// Executed records the result of a command on one server. Every server reports it, and reports
	// it again after a restart.
	Executed(client, seq uint64, result []byte)
}

// Interpreter is a Session that can explain an answer in words.
type Interpreter interface {
	// Interpret appends the answer to an operation in words. If it cannot, it returns dst
	// unchanged.
	Interpret(dst []byte, client, seq uint64, result []byte) []byte
}

// ApplicationError reports a failure of user code in an application. The run then says nothing
// about the system under test.
type ApplicationError struct{ Application, Problem string }

func (e *ApplicationError) Error() string {
	return fmt.Sprintf("application %s: %s", e.Application, e.Problem)
}

// MaxFinals is the upper limit of the first result of Session.Finals.
const MaxFinals = 16

// Operations counts operations.
type Operations struct{ Invoked, Completed, Abandoned uint64 }

// Judgement is the result of Session.Judge.
type Judgement struct {
	Violations   []checker.Violation
	Observations []checker.Violation // broken rules outside the contract, which are not violations
	Inconclusive uint64              // number of parts of the history that are undecided
	Undecided    string              // why parts are undecided, in one line; may be empty
	// Contradiction: not empty if two stages disagree, which means that the harness is broken.
	Contradiction string
	// Broken: not empty if user code of the application, such as its model, failed.
	Broken string
	Stages Stages
	Locks  LockCounts // for the lock service
}

// Stages counts the parts of the history (keys, for the map) by the result of each stage of the
// check.
type Stages struct {
	Parts                                          uint64
	WitnessYes, WitnessNo                          uint64
	PorcupineYes, PorcupineNo, PorcupineUnknown    uint64
	PorcupineSteps                                 uint64
	OperationsJudged, OperationsDroppedAsUnnoticed uint64
	// CurrentReads, StaleReads, SequentialReads: completed reads outside the log, by guarantee.
	CurrentReads, StaleReads, SequentialReads uint64
	OutOfContractReads                        uint64 // current reads without a guarantee
}

// Add adds o to s.
func (s *Stages) Add(o Stages) {
	s.Parts += o.Parts
	s.WitnessYes += o.WitnessYes
	s.WitnessNo += o.WitnessNo
	s.PorcupineYes += o.PorcupineYes
	s.PorcupineNo += o.PorcupineNo
	s.PorcupineUnknown += o.PorcupineUnknown
	s.PorcupineSteps += o.PorcupineSteps
	s.OperationsJudged += o.OperationsJudged
	s.OperationsDroppedAsUnnoticed += o.OperationsDroppedAsUnnoticed
	s.CurrentReads += o.CurrentReads
	s.StaleReads += o.StaleReads
	s.SequentialReads += o.SequentialReads
	s.OutOfContractReads += o.OutOfContractReads
}
