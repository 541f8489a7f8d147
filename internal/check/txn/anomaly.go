package txn

import (
	"fmt"
	"slices"
	"strings"
)

// Anomaly shows that a history violates a level.
type Anomaly struct {
	Type         Type
	Transactions []int  // their IDs: in the order of the cycle, or else the reader first
	Cycle        []Edge // a shortest one; in a long history, the shortest that a bounded search finds

	// Without a cycle: what the reader saw, and the value that contradicts it. NoOrder has neither.
	Key          string
	Value, Other Value
}

// Type is a class of anomalies.
type Type uint8

const (
	UnwrittenRead Type = iota
	DuplicateItem
	IncompatibleOrder
	MissingAppend
	G0
	G1a
	G1b
	G1c
	FutureRead
	Internal
	NonRepeatableRead
	LostUpdate
	GSingle
	GNonadjacent
	G2Item
	CyclicVersions
	NoOrder // only the search shows it
)

var typeNames = [...]struct{ harm, code string }{
	UnwrittenRead:     {"read of an unwritten value", "garbage-read"},
	DuplicateItem:     {"append applied twice", "duplicate-elements"},
	IncompatibleOrder: {"diverging lists", "incompatible-order"},
	MissingAppend:     {"append lost or reordered", "missing-append"},
	G0:                {"write cycle", "G0"},
	G1a:               {"aborted read", "G1a"},
	G1b:               {"intermediate read", "G1b"},
	G1c:               {"circular information flow", "G1c"},
	FutureRead:        {"read of an own later write", "future-read"},
	Internal:          {"own write not seen", "internal"},
	NonRepeatableRead: {"non-repeatable read", "P2"},
	LostUpdate:        {"lost update", "P4"},
	GSingle:           {"read skew", "G-single"},
	GNonadjacent:      {"long fork", "G-nonadjacent"},
	G2Item:            {"write skew", "G2-item"},
	CyclicVersions:    {"contradictory orders of writes", "cyclic-versions"},
	NoOrder:           {"reads that fit no order", "no-order"},
}

// String returns the usual name, like "write skew (G2-item)".
func (t Type) String() string { return typeNames[t].harm + " (" + typeNames[t].code + ")" }

// Code returns the short name. As in Elle, it says if the cycle needs real time or sessions: "G-single-realtime".
func (a *Anomaly) Code() string {
	for _, e := range a.Cycle {
		if e.Kind.isOrder() {
			return typeNames[a.Type].code + "-" + e.Kind.String()
		}
	}
	return typeNames[a.Type].code
}

// Name is like [Type.String], with the [Anomaly.Code].
func (a *Anomaly) Name() string {
	harm := typeNames[a.Type].harm
	if a.Type == GSingle && slices.ContainsFunc(a.Cycle, func(e Edge) bool { return e.Kind.isOrder() }) {
		harm = "stale read"
	}
	return harm + " (" + a.Code() + ")"
}

// Explain returns a sentence for each edge, or one for an anomaly without a cycle. name names a transaction.
func (a *Anomaly) Explain(name func(id int) string) (sentences []string) {
	if a.Cycle == nil {
		return []string{a.explainRead(name)}
	}
	for _, e := range a.Cycle {
		sentences = append(sentences, e.Explain(name))
	}
	return sentences
}

func (a *Anomaly) explainRead(name func(id int) string) string {
	read := fmt.Sprintf("%s read %s in key %s", name(a.Transactions[0]), a.Value, a.Key)
	other := name(a.Transactions[len(a.Transactions)-1])
	switch a.Type {
	case UnwrittenRead:
		return read + ", but no transaction wrote that."
	case DuplicateItem:
		return read + " twice in one list."
	case IncompatibleOrder:
		return fmt.Sprintf("%s, but %s read %s at the same place of the list.", read, other, a.Other)
	case MissingAppend:
		return fmt.Sprintf("%s without %s before it, which %s appended first.", read, a.Other, other)
	case G1a:
		return fmt.Sprintf("%s, but its writer, %s, failed.", read, other)
	case G1b:
		return fmt.Sprintf("%s, but its writer, %s, wrote %s before it committed.", read, other, a.Other)
	case FutureRead:
		return read + ", and wrote that only afterwards."
	case Internal:
		return fmt.Sprintf("%s after it wrote %s.", read, a.Other)
	case NonRepeatableRead:
		return fmt.Sprintf("%s after it read %s.", read, a.Other)
	}
	const most = 12
	var names []string
	for _, id := range a.Transactions[:min(most, len(a.Transactions))] {
		names = append(names, name(id))
	}
	if len(a.Transactions) > most {
		names = append(names, fmt.Sprintf("and %d more", len(a.Transactions)-most))
	}
	return "no order of the transactions explains the reads of " + strings.Join(names, ", ") + "."
}

// Edge says why one transaction comes before another one. The last item of a list stands for the list.
type Edge struct {
	From, To int // IDs
	Kind     EdgeKind
	Key      string // not for Session and RealTime
	Value    Value  // what From wrote or read
	Newer    Value  // what To wrote, for WriteWrite and ReadWrite
	Inferred bool   // that Newer is newer follows from other dependencies and the level
}

// EdgeKind is a kind of dependency.
type EdgeKind uint8

const (
	WriteWrite EdgeKind = iota
	WriteRead
	ReadWrite
	Session
	RealTime

	// These occur only in the graph.
	onward         // from a node that is not a transaction
	onwardInferred // the same, from infer.go
	commits        // from the beginning of a transaction to its commit
)

func (k EdgeKind) String() string { return [...]string{"ww", "wr", "rw", "process", "realtime"}[k] }

func (k EdgeKind) isOrder() bool { return k == Session || k == RealTime }

// Explain returns the edge as a sentence.
func (e Edge) Explain(name func(id int) string) string {
	to := name(e.To)
	text := name(e.From) + " comes before " + to + ": "
	verb := "wrote"
	switch e.Kind {
	case Session:
		return text + "one client ran them in this order."
	case RealTime:
		return text + "it ended before " + to + " began."
	case ReadWrite:
		verb = "read"
	}
	first := fmt.Sprintf("%s %s in key %s", verb, e.Value, e.Key)
	if e.Kind != ReadWrite && !e.Value.Present {
		first = "deleted key " + e.Key
	}
	second := "wrote the newer " + e.Newer.Text
	if e.Kind == WriteRead {
		second = "saw that"
	} else if !e.Newer.Present {
		second = "deleted the key later"
	}
	return fmt.Sprintf("%sit %s, and %s %s.", text, first, to, second)
}

// anomalyOf classifies a cycle.
func anomalyOf(cycle []Edge) Anomaly {
	a := Anomaly{Cycle: cycle}
	var count [RealTime + 1]int
	adjacent, inferred := false, false
	for i, e := range cycle {
		a.Transactions = append(a.Transactions, e.From)
		count[e.Kind]++
		adjacent = adjacent || e.Kind == ReadWrite && cycle[(i+1)%len(cycle)].Kind == ReadWrite
		inferred = inferred || e.Inferred
	}
	switch {
	case adjacent:
		a.Type = G2Item
	case count[ReadWrite] > 1:
		a.Type = GNonadjacent
	case count[ReadWrite] == 1:
		a.Type = GSingle
	case inferred:
		a.Type = CyclicVersions
	case count[WriteRead] > 0:
		a.Type = G1c
	default:
		a.Type = G0
	}
	return a
}
