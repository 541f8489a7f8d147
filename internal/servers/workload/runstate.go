package workload

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/checker/recorded"
	"raftsim/internal/check/evidence"
	"raftsim/internal/check/leases"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// runState is what the Workload and all checks share: the history, and what has happened to the servers meanwhile.
type runState struct {
	plan        *Plan
	config      Config
	clients     []client
	history     []*operation // by invocation
	Bulk        *bulkCheck
	bulkHistory []*operation // of the keys of bulk writes that had a wrong response
	isInParts   bool         // see inParts
	events      int64        // beginnings and ends of operations so far
	once        []onceKey
	involved    []involved // the newest last
	counts      counts
	outages     evidence.OutageMeter // of the operations that a record has

	serves    bool
	final     bool
	finalAt   sim.Time
	settledAt sim.Time // since then no client waits for another one; see planFinal

	ends      []serverEnd
	disks     diskFacts
	foundLoss bool     // see evidence.Counts.WithLoss
	rereadAt  sim.Time // see keyCheck.planRereads
	wipes     []int64  // of disks, each like serverEnd.after
	retired   []bool   // by position in Config.Servers
	clocks    leases.Clocks
	jumps     []timeJump

	unchecked     string   // why a response could not be checked
	undecidedKeys []string // whose search for a legal order gave up during the run
	cutOff        string   // why the run has no verdict, although no program is wrong
	mistake       error
}

func (run *runState) now() sim.Time { return run.config.Run.Kernel.Now() }

// clientOf returns the client on a machine, or nil.
func (run *runState) clientOf(who sim.ProcID) *client {
	if id := int(who) - int(stage.ClientBase); id >= 1 && id <= len(run.clients) {
		return &run.clients[id-1]
	}
	return nil
}

func (run *runState) sendsOf(client sim.ProcID) uint64 {
	if run.config.CountSends == nil {
		return 0
	}
	return run.config.CountSends(client)
}

// isSilentSince reports whether a client has surely sent nothing since a result of sendsOf.
func (run *runState) isSilentSince(client sim.ProcID, sends uint64) bool {
	return run.config.CountSends != nil && run.sendsOf(client) == sends
}

// Serves reports whether a client has had an answer.
func (run *runState) Serves() bool { return run.serves }

// HasAnswered reports whether a client has had an answer from a server.
func (run *runState) HasAnswered(server sim.ProcID) bool {
	name := stage.NameOf(server)
	return slices.ContainsFunc(run.history, func(o *operation) bool { return o.outcome == answered && o.endedAt == name })
}

// faults returns the number of faults so far.
func (run *runState) faults() uint64 {
	if run.config.Struck == nil {
		return 0
	}
	return run.config.Struck()
}

// owing returns the first client that still owes an answer, or nil.
func (run *runState) owing() *client {
	for i := range run.clients {
		if c := &run.clients[i]; !c.finished {
			return c
		}
	}
	return nil
}

func (run *runState) violation(p checker.Property, rule string, node uint64, detail string) checker.Violation {
	return checker.Violation{Property: p, Rule: rule, Step: run.config.Run.Kernel.Steps(), At: int64(run.now()), Node: node, Detail: detail}
}

// Mistake says how a program misuses package simclient, or is nil. The workload has then ended the run,
// which has no outcome.
func (run *runState) Mistake() error { return run.mistake }

func (run *runState) misuse(who sim.ProcID, format string, args ...any) {
	if run.mistake == nil {
		run.mistake = fmt.Errorf("the program of %s %s", stage.NameOf(who), fmt.Sprintf(format, args...))
		run.config.Run.End()
	}
}

// neverAnswered returns the first operation with a verb, unless a client has had an answer to one with that verb.
func (run *runState) neverAnswered(verb int) (first *operation) {
	for _, o := range run.history {
		if o.verb != &run.plan.verbs[verb] {
			continue
		} else if o.outcome == answered {
			return nil
		}
		first = cmp.Or(first, o)
	}
	return first
}

// unanswered names an operation that every run needs an answer to, and that got none.
func (run *runState) unanswered() string {
	if !run.serves {
		return "operation"
	}
	for _, at := range run.plan.final {
		v := &run.plan.verbs[at]
		if !slices.ContainsFunc(run.history, func(o *operation) bool { return o.verb == v && o.outcome == answered }) {
			return v.name
		}
	}
	return ""
}

// note adds an event to the record, and tells it to the narrator. Test listens before, to save the text.
func (run *runState) note(who sim.ProcID, kind, text string, values ...any) (event uint64) {
	if e := run.config.Run.Events; e != nil {
		event = e.Add(who, kind, text, values...)
	}
	if run.config.Tell != nil {
		run.config.Tell(who, "%s", sim.Printable(text))
	}
	return event
}

func (run *runState) listens() bool { return run.config.Run.Events != nil || run.config.Tell != nil }

// gone reports whether a server owes no answers.
func (run *runState) gone(server sim.ProcID) bool {
	return server != 0 && run.config.Gone != nil && run.config.Gone(server)
}

// lacksMajority reports whether most members owe no answers. The others cannot learn what is committed then.
func (run *runState) lacksMajority() bool {
	var members, gone int
	for at, id := range run.config.Servers {
		if run.retired[at] {
			continue
		}
		members++
		if run.gone(id) {
			gone++
		}
	}
	return 2*gone > members
}

func (run *runState) budget() uint64 { return cmp.Or(run.config.Budget, recorded.DefaultSteps) }

// keyNames returns the keys in the order of their first operations.
func (run *runState) keyNames() []string {
	var all []string
	for _, o := range run.history {
		all = append(all, o.Key)
	}
	return distinct(all)
}

// VerbOf returns the verb of an operation of a client, or "" if the run has no such operation.
func (run *runState) VerbOf(client, number uint64) string {
	if o := run.numbered(client, number); o != nil {
		return o.verb.name
	}
	return ""
}

// Span has the times of a request and of its response.
type Span struct{ Began, Ended sim.Time }

// WritesOf returns the acknowledged writes that a violation names. A loss in a set stands for all lost elements.
func (run *runState) WritesOf(v checker.Violation) (all []Span) {
	for key := 0; key < run.config.Keys && run.plan.model == setModel && IsLoss(v); key++ {
		k := run.keyHistory(fmt.Sprint("k", key), 0)
		lastRead := slices.MaxFunc(append(k.readsAfter(nil), new(operation)), byAnswer)
		for _, add := range k.lostAt(lastRead) {
			all = append(all, Span{Began: add.began, Ended: add.ended})
		}
	}
	for _, named := range v.Against.Operations {
		if o := run.numbered(named.Client, named.Seq); o != nil && o.outcome == answered && !o.isRead() {
			all = append(all, Span{Began: o.began, Ended: o.ended})
		}
	}
	return all
}

// Read says which server has responded to a read, and between which steps.
type Read struct {
	Server       sim.ProcID
	Began, Ended uint64
}

// WrongRead returns the wrong operation of a violation, if that is a read.
func (run *runState) WrongRead(v *checker.Violation) (_ Read, found bool) {
	wrong := v.Against.Operations[0]
	o := run.numbered(wrong.Client, wrong.Seq)
	if o == nil || !o.isRead() {
		return Read{}, false
	}
	return Read{Server: sim.ProcID(numberAfter("n", o.endedAt)), Began: o.beganStep, Ended: o.endedStep}, true
}

// numbered returns an operation of a client, or nil.
func (run *runState) numbered(client, number uint64) *operation {
	for _, o := range slices.Concat(run.history, run.bulkHistory) {
		if o.client == client && o.Number == number {
			return o
		}
	}
	return nil
}
