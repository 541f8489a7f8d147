// Package history is the record of what the clients of real servers have done in one run: each operation with its times and its
// response, and the restarts, power losses and clocks of the servers. Package workload writes it, and package judge reads it.
// It answers questions about that record, and gives no verdict.
package history

import (
	"cmp"
	"slices"
	"strconv"

	"raftsim/checker"
	"raftsim/internal/check/leases"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// Log has the operations of one run, and what has happened to its servers meanwhile.
type Log struct {
	Plan        *workplan.Plan
	History     []*Operation // by invocation
	BulkHistory []*Operation // of the keys of bulk writes that had a wrong response
	Events      int64        // beginnings and ends of operations so far

	run       *stage.Run
	servers   []sim.ProcID
	keys      int
	isInParts bool // see InParts
	ends      []serverEnd
	disks     diskFacts
	wipes     []int64 // of disks, each like serverEnd.after
	clocks    leases.Clocks
	jumps     []timeJump
}

// New returns the empty log of a run with so many keys.
func New(p *workplan.Plan, run *stage.Run, servers []sim.ProcID, keys int) *Log {
	return &Log{Plan: p, run: run, servers: servers, keys: keys}
}

// WithHistory returns a copy with other operations, which it sorts by their calls. None may be a transaction.
func (log *Log) WithHistory(ops []*Operation) *Log {
	other := *log
	other.History, other.isInParts = ops, true
	slices.SortStableFunc(ops, func(a, b *Operation) int { return cmp.Compare(a.Call, b.Call) })
	return &other
}

// Beginning is the position before all operations.
const Beginning = 0

// Now returns the time of the run.
func (log *Log) Now() sim.Time { return log.run.Kernel.Now() }

// Violation returns one at the present step.
func (log *Log) Violation(p checker.Property, rule string, node uint64, detail string) checker.Violation {
	return checker.Violation{Property: p, Rule: rule, Step: log.run.Kernel.Steps(), At: int64(log.Now()), Node: node, Detail: detail}
}

// KeyNames returns the keys in the order of their first operations.
func (log *Log) KeyNames() []string {
	var all []string
	for _, o := range log.History {
		all = append(all, o.Key)
	}
	return Distinct(all)
}

// TransactionKeys is more than the keys of the run if a case has only one key.
func (log *Log) TransactionKeys() int { return max(log.keys, log.Plan.FewestKeys()) }

// HasKey reports whether a key is one of those that the simulator chooses.
func (log *Log) HasKey(name string) bool {
	key := workplan.NumberAfter("k", name)
	return key >= 0 && key < log.TransactionKeys()
}

// Numbered returns an operation of a client, or nil.
func (log *Log) Numbered(client, number uint64) *Operation {
	for _, o := range slices.Concat(log.History, log.BulkHistory) {
		if o.ClientID == client && o.Number == number {
			return o
		}
	}
	return nil
}

// VerbOf returns the verb of an operation of a client, or "" if the run has no such operation.
func (log *Log) VerbOf(client, number uint64) string {
	if o := log.Numbered(client, number); o != nil {
		return o.Verb.Name
	}
	return ""
}

// HasAnswered reports whether a client has had an answer from a server.
func (log *Log) HasAnswered(server sim.ProcID) bool {
	name := stage.NameOf(server)
	return slices.ContainsFunc(log.History, func(o *Operation) bool { return o.Outcome == Answered && o.EndedAt == name })
}

// Read says which server has responded to a read, and between which steps.
type Read struct {
	Server       sim.ProcID
	Began, Ended uint64
}

// WrongRead returns the wrong operation of a violation, if that is a read.
func (log *Log) WrongRead(v *checker.Violation) (_ Read, found bool) {
	wrong := v.Against.Operations[0]
	o := log.Numbered(wrong.Client, wrong.Seq)
	if o == nil || !o.IsRead() {
		return Read{}, false
	}
	return Read{Server: sim.ProcID(workplan.NumberAfter("n", o.EndedAt)), Began: o.BeganStep, Ended: o.EndedStep}, true
}

// NeverAnswered returns the first operation with a verb, unless a client has had an answer to one with that verb.
func (log *Log) NeverAnswered(verb int) (first *Operation) {
	for _, o := range log.History {
		if o.Verb != &log.Plan.Verbs[verb] {
			continue
		} else if o.Outcome == Answered {
			return nil
		}
		first = cmp.Or(first, o)
	}
	return first
}

// Distinct returns a list without duplicates and zero values.
func Distinct[T comparable](all []T) (kept []T) {
	for _, one := range all {
		if one != *new(T) && !slices.Contains(kept, one) {
			kept = append(kept, one)
		}
	}
	return kept
}

// KeyName returns a name like k0.
func KeyName(key int) string { return "k" + strconv.Itoa(key) }
