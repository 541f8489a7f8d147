package checker

import (
	"fmt"
	"slices"
)

// DefaultBudget is the number of model steps per key that usually decides the histories of a
// simulation, in well under a second.
const DefaultBudget = 200_000

// Verdict is the result for a key or a history. A higher value is worse.
type Verdict uint8

const (
	Linearizable Verdict = iota
	Inconclusive         // neither the witness nor the search found the answer
	NotLinearizable
)

// String returns the verdict in words.
func (v Verdict) String() string {
	switch v {
	case Linearizable:
		return "linearizable"
	case Inconclusive:
		return "inconclusive"
	}
	return "not linearizable"
}

// KeyReport is the result for one key. It does not cover stale reads.
type KeyReport struct {
	Key        uint64
	Operations int
	Dropped    int // operations with an unknown outcome that the search left out
	Tightened  int // operations with an unknown outcome whose effect an answer shows
	Witness    WitnessFault
	Search     Answer
	Steps      uint64 // model steps of the search, without those for an explanation
	// OutOfContract says that no order explains the history with its reads out of contract.
	// Witness, Search and Verdict are about the other operations.
	OutOfContract bool
	Verdict       Verdict
}

// Report is the result for a history.
type Report struct {
	Keys       []KeyReport // by ascending key
	Verdict    Verdict     // the worst verdict of all keys
	Violations []Violation
	// Observations are not violations. LIN/out-of-contract marks a key whose history is
	// linearizable only without its reads out of contract.
	Observations []Violation
	// Contradictions lists the keys for which the witness and the search disagree. One of them is
	// wrong, so this is a bug in this package and not in the system under test.
	Contradictions []string

	WitnessYes, WitnessNo                     int
	SearchLegal, SearchIllegal, SearchUnknown int
	Steps                                     uint64

	CurrentReads, StaleReads, SequentialReads int // completed reads outside the log, by guarantee
	OutOfContractReads                        int // part of CurrentReads
}

// Err returns an error if the witness and the search contradict each other.
func (r *Report) Err() error {
	if len(r.Contradictions) == 0 {
		return nil
	}
	return fmt.Errorf("checker: internal failure: the witness and the search contradict each other: %s", r.Contradictions[0])
}

// Checker judges histories, one at a time, and reuses its memory. The zero value is ready.
type Checker struct {
	// TrustOrder leaves the second judge out for keys whose answers the order explains. This saves
	// time, but nothing then shows whether the judges contradict each other.
	TrustOrder bool

	witness  witness
	pruner   pruner
	search   search
	zones    zones
	cellOf   pairTable // (cell, 0) -> its number for zones
	numbered []placed  // items with these numbers
	items    []placed
	kept     []int32 // operations of a key without the reads out of contract
	byKey    []int32 // positions in the history grouped by key
	from     []int32 // by dense key number: start in byKey
	sorted   []uint32
}

// Check judges the history of a key-value store with a new Checker.
func Check(h *History, order []Execution, budget uint64) *Report {
	var c Checker
	return c.Check(h, order, budget)
}

// Check judges the history of a key-value store key by key, because linearizability is local
// (Herlihy and Wing, theorem 1). Two judges look at each key. The first one checks in linear time
// whether order, in which the operations took effect, explains the answers. Pass
// [Cluster.Executions], or nil if the order is not known. The other judge looks for any legal
// order. It needs no search for most keys (see pruner and zones). For the others, Porcupine
// searches within budget model steps per key. If budget is 0, the second judge does nothing. See
// DefaultBudget. A key is linearizable if one of the judges finds an order. It is not if the search
// has tried all orders without success.
//
// With an order, Check also tests these promises: a command takes effect at most once (EO). A write
// is in the order if its client was told that it is done (DUR). A stale read returns the state of
// its key after the index that the answer names (SESS). With or without an order, it tests that a
// client with Invocation.Session never reads a state older than one that it has seen (SESS).
//
// Reads out of contract cannot make a history illegal: see Report.Observations.
func (c *Checker) Check(h *History, order []Execution, budget uint64) *Report {
	r := &Report{Keys: make([]KeyReport, 0, len(h.keys))}
	c.group(h)
	if order != nil {
		c.witness.run(h, order)
	}
	for _, key := range c.sorted {
		ops := c.byKey[c.from[key]:c.from[key+1]]
		k := KeyReport{Key: h.keys[key], Operations: len(ops), Witness: WitnessUnavailable}
		within := WitnessUnavailable
		if order != nil {
			k.Witness, within = c.witness.keys[key].all.fault, c.witness.keys[key].within.fault
		}
		if !c.TrustOrder || k.Witness != WitnessFits {
			c.decide(h, ops, never, budget, &k)
		}
		c.conclude(h, c.within(h, ops, within, budget, &k, r), budget, &k, r)
		if order != nil {
			c.judgeOrder(h, ops, key, r)
		}
		r.Keys = append(r.Keys, k)
	}
	if h.unlogged > 0 {
		c.judgeReads(h, r)
	}
	return r
}

// within judges a key again without its reads out of contract, if that may change the answer. It
// returns the operations that count.
func (c *Checker) within(h *History, ops []int32, witness WitnessFault, budget uint64, k *KeyReport, r *Report) []int32 {
	if k.Search == AnswerLegal || k.Search == AnswerUnknown && k.Witness == WitnessFits {
		return ops
	}
	c.kept = c.kept[:0]
	for _, at := range ops {
		if !h.ops[at].OutOfContract {
			c.kept = append(c.kept, at)
		}
	}
	if len(c.kept) == len(ops) {
		return ops
	}
	strict := *k
	c.decide(h, c.kept, never, budget, &strict)
	strict.Witness = witness
	strict.Steps += k.Steps
	if strict.Search == AnswerLegal || strict.Search == AnswerUnknown && witness == WitnessFits {
		if k.Search == AnswerIllegal {
			strict.OutOfContract = true
			r.Observations = append(r.Observations, c.explain(h, ops, budget, "out-of-contract"))
		}
	}
	*k = strict
	return c.kept
}

// decide prunes the history of one key up to a position, and looks for a legal order.
func (c *Checker) decide(h *History, ops []int32, until, budget uint64, k *KeyReport) {
	items, settled := c.pruner.reduce(h, ops, until, c.items[:0])
	c.items = items
	k.Dropped, k.Tightened = settled.dropped, settled.tightened
	if settled.impossible {
		k.Search, k.Steps = AnswerIllegal, 0
		return
	}
	if budget > 0 {
		if k.Search, k.Steps = c.withoutSearch(items), 0; k.Search != AnswerUnknown {
			return
		}
	}
	k.Search, k.Steps = c.search.run(items, budget)
}

// withoutSearch uses zones, after it has replaced cells by small numbers. Appends need a search,
// because a value does not show which missing state its first append saw. Ids that were written
// twice need one, too.
func (c *Checker) withoutSearch(items []placed) Answer {
	if !c.pruner.unique {
		return AnswerUnknown
	}
	c.cellOf.reset()
	c.cellOf.put(0, 0, 0)
	cells := uint32(1)
	number := func(cell uint64) uint64 {
		n, known := c.cellOf.find(cell, 0)
		if !known {
			n = cells
			c.cellOf.put(cell, 0, n)
			cells++
		}
		return uint64(n)
	}
	c.numbered = append(c.numbered[:0], items...)
	for i := range c.numbered {
		do := &c.numbered[i].action
		if do.does == doAppend {
			return AnswerUnknown
		}
		do.cell, do.expected = number(do.cell), number(do.expected)
	}
	answer, _ := c.zones.decide(c.numbered, int(cells))
	return answer
}

// conclude sets the verdict of the key and adds it to the report.
func (c *Checker) conclude(h *History, ops []int32, budget uint64, k *KeyReport, r *Report) {
	r.Steps += k.Steps
	switch k.Search {
	case AnswerLegal:
		r.SearchLegal++
	case AnswerIllegal:
		r.SearchIllegal++
	default:
		r.SearchUnknown++
	}
	switch k.Witness {
	case WitnessFits:
		r.WitnessYes++
	case WitnessUnavailable:
	default:
		r.WitnessNo++
	}
	switch {
	case k.Search == AnswerIllegal && k.Witness == WitnessFits:
		k.Verdict = NotLinearizable
		r.Contradictions = append(r.Contradictions, fmt.Sprintf("k%d: the committed order explains all %d operations, the search says none does", k.Key, k.Operations))
	case k.Search == AnswerIllegal:
		k.Verdict = NotLinearizable
		r.Violations = append(r.Violations, c.explain(h, ops, budget, "not-linearizable"))
	case k.Search == AnswerUnknown && k.Witness != WitnessFits:
		k.Verdict = Inconclusive
	}
	r.Verdict = max(r.Verdict, k.Verdict)
}

// judgeOrder reports the violations that the committed order itself shows for a key.
func (c *Checker) judgeOrder(h *History, ops []int32, key uint32, r *Report) {
	w := &c.witness.keys[key]
	if w.stale != 0 {
		// A stale read may return an old state, but only one that existed, because it answers from
		// the state machine (thesis §6.4).
		o := &h.ops[w.stale-1]
		r.Violations = append(r.Violations, Violation{Property: SessionOrder, Rule: o.Read.String() + "-read-of-no-state", Step: o.Return, Detail: string(h.Describe(nil, o)),
			Against: naming(o, w.missed, h.writerSeenBy(o))})
	}
	if w.within.fault == WitnessFits {
		return
	}
	if repeated := w.repeated; repeated != 0 {
		// Exactly once: a command that was executed is not executed again (§8).
		o := &h.ops[repeated-1]
		r.Violations = append(r.Violations, Violation{Property: ExactlyOnce, Rule: "ordered-twice", Step: o.Invoke, Detail: string(h.Describe(nil, o)), Against: naming(o)})
	}
	for _, at := range ops {
		o := &h.ops[at]
		if o.ret == 0 || c.witness.passed[at] || o.reads(never) {
			continue
		}
		// Durability: a client gets its answer once its command is committed and applied (§5.3),
		// and committed entries stay.
		r.Violations = append(r.Violations, Violation{Property: Durability, Rule: "acknowledged-not-committed", Step: o.Return, Detail: string(h.Describe(nil, o)), Against: naming(o)})
		return
	}
}

// judgeReads counts the reads outside the log, and checks the guarantees of their clients'
// sessions.
func (c *Checker) judgeReads(h *History, r *Report) {
	told, last := 0, 0
	for at := range h.ops {
		o := &h.ops[at]
		switch {
		case o.Read == ReadLogged || o.ret == 0:
			continue
		case o.Read == ReadStale:
			r.StaleReads++
		case o.Read == ReadSequential:
			r.SequentialReads++
		default:
			r.CurrentReads++
			if o.OutOfContract {
				r.OutOfContractReads++
			}
		}
		if o.ReadAt < o.floor && told < MaxViolationsOfARule {
			told++
			// Session order: a client never goes back in time. It demands the last index that it
			// has seen, and the server waits until it has applied that index (thesis §6.4, reads at
			// followers).
			r.Violations = append(r.Violations, Violation{Property: SessionOrder, Rule: "read-went-back", Step: o.Return, Against: naming(o, h.answerAt(o.floor, o)),
				Detail: fmt.Sprintf("%s; the client had seen index %d before it sent the read", h.Describe(nil, o), o.floor)})
			last = len(r.Violations) - 1
		} else if o.ReadAt < o.floor {
			r.Violations[last].Repeats = "\x00"
		}
	}
}

// group sorts the operations of the history by key, and keeps the order of invocation. It leaves
// out stale reads.
func (c *Checker) group(h *History) {
	c.from = c.from[:0]
	c.sorted = c.sorted[:0]
	for key := range h.keys {
		c.from = append(c.from, 0)
		c.sorted = append(c.sorted, uint32(key))
	}
	c.from = append(c.from, 0)
	for i := range h.ops {
		if o := &h.ops[i]; !o.Read.own() {
			c.from[o.key+1]++
		}
	}
	for key := range h.keys {
		c.from[key+1] += c.from[key]
	}
	c.byKey = slices.Grow(c.byKey[:0], len(h.ops))[:c.from[len(h.keys)]]
	for i := range h.ops {
		if o := &h.ops[i]; !o.Read.own() {
			c.byKey[c.from[o.key]] = int32(i)
			c.from[o.key]++
		}
	}
	copy(c.from[1:], c.from) // each start has moved to its end, so shift them back
	c.from[0] = 0
	slices.SortFunc(c.sorted, func(a, b uint32) int {
		if h.keys[a] < h.keys[b] {
			return -1
		}
		return 1
	})
}
