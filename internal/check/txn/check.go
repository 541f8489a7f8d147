// Package txn checks a history of transactions against an isolation level. The anomalies are those of Adya
// (Weak Consistency, 1999). Dependencies follow from values as in Elle (Kingsbury and Alvaro, VLDB 2020).
//
// A check has four stages, and ends after the first one that finds an anomaly:
//
//  1. versions.go finds the write that each read saw;
//  2. graph.go and cycle.go look for a cycle of the dependencies that the values show;
//  3. infer.go orders more writes, and looks again;
//  4. search.go tries all orders of each independent part (parts.go).
//
// Each anomaly is real. The first three stages take O(n log n) time, and can miss one: the problem is NP-complete.
package txn

import (
	"cmp"
	"slices"
)

// Result is the verdict on a history.
type Result struct {
	Anomalies []Anomaly // at most one of each type, the worst first

	Committed, Unknown, Aborted int // transactions
	Keys                        int

	Reads     int // of committed transactions; without any, nothing was checked
	Observed  int // of them, those that returned a value of another transaction
	Ambiguous int // reads that fit several writes or deletes; only the search checks them
	Refusals  int // steps of the kind Differs; the same holds for them

	Exact   bool // there is an anomaly, or the search found a legal order
	Skipped int  // transactions in parts that are too long for the search
}

// Check checks the history. The search of a part gives up after the given number of steps; a million decide most short histories.
func (h *History) Check(level Level, steps uint64) Result {
	c := &check{History: h, level: level}
	c.result.Keys = len(h.keys)
	c.findVersions()
	if !c.failed() {
		c.buildGraph()
	}
	if !c.failed() {
		c.findCycle()
	}
	if !c.failed() {
		c.searchOrder(steps)
	}
	slices.SortFunc(c.result.Anomalies, func(a, b Anomaly) int { return cmp.Compare(a.Type, b.Type) })
	c.result.Exact = c.result.Exact || c.failed()
	return c.result
}

// check is the state of one call of Check.
type check struct {
	*History
	graph
	tables
	level  Level
	result Result

	versions  []version // the first ones are the initial states, by key
	ofValue   []int32   // by value: its last version
	ofKey     []int32   // by key: its last version
	ofStep    []int32   // the version that a step wrote, or read from another transaction; or none, or ambiguous
	effective []bool    // by transaction: it committed, or a client saw its effect
	unread    []int32   // effective transactions whose reads have no versions yet

	byEnd    []int32 // effective transactions
	byClient []int32 // the same, by client; only for levels with sessions
}

func (c *check) failed() bool { return len(c.result.Anomalies) > 0 }

// report keeps the first anomaly of each type.
func (c *check) report(a Anomaly) {
	if !slices.ContainsFunc(c.result.Anomalies, func(b Anomaly) bool { return a.Type == b.Type }) {
		c.result.Anomalies = append(c.result.Anomalies, a)
	}
}
