package evidence

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Work says what a run has given its checks to do. A name is an event like "failover", an operation with a response like
// "response:get", a Need like "evidence:position", or in the result of Counts.Lacks the signature of a rule. Each count is 1, except for the acknowledged
// bulk writes, because a threshold of the server may need nearly all of them.
type Work ByName

const bulkWrites, responsePrefix, needPrefix = "bulk-writes", "response:", "evidence:"

// events has the names of Work that are the same for all systems. The order of the first eight is that of the bits of Facts.
func (c *Counts) events() []Count {
	s := &c.Snapshots
	return []Count{
		{"fault", c.Struck}, {"failover", c.LeaderChanges}, {"term", c.CheckedTerms}, {"inspection", c.Compared.Sum()},
		{"replacement", c.Replaced}, {"upgrade", c.Faults.Of("upgrade")}, {"test", c.Tests.Sum() + c.Passed.Sum()},
		{"write-before-fault", c.WritesAtRisk}, {"snapshot", s.Done.Of(Take) + s.WithCode}, {"restore", s.Done.Of(Restore)},
		{"install", s.Done.Of(Install)}, {"time-jump", s.TimeJumps}, {"followed-value", c.Followed},
		{"reported-state", c.States.Reports}, {"reported-leader", c.States.Elections}, {"large-state", One(s.hasLargeState())},
	}
}

func eventNames() (names []string) {
	for _, e := range new(Counts).events() {
		names = append(names, e.Name)
	}
	return names
}

// Work returns the work of one run.
func (c *Counts) Work() (w Work) {
	for _, e := range c.events() {
		w.raise(e.Name, min(e.Count, 1))
	}
	for _, operation := range c.Answered {
		w.raise(responsePrefix+operation.Name, min(operation.Count, 1))
	}
	for _, n := range c.Needs {
		w.raise(needPrefix+strings.TrimPrefix(n.Name, "no-"), One(n.Met > 0 && !n.Optional))
	}
	w.raise(bulkWrites, c.Snapshots.BulkWrites)
	return w
}

// Demands returns the work of a failing run that a run after a fix must also do. The setup take-holders begins only if the server
// makes a mistake, so a fix rightly prevents the events that come only with it.
func (c *Counts) Demands() Work {
	caused := []string{"fault", "failover", "term", "write-before-fault", "snapshot", "restore", "install"}
	return slices.DeleteFunc(c.Work(), func(part Count) bool {
		return c.BeforeHolders != nil && slices.Contains(caused, part.Name) && !c.BeforeHolders.Has(part.Name)
	})
}

// RunsThatChecked returns how many runs had something to check for a rule. It reports false for a rule that each run checks.
func (c *Counts) RunsThatChecked(signature string) (runs uint64, needsWork bool) {
	_, needsWork = c.Rules.search(signature)
	return c.Rules.Of(signature), needsWork
}

// Lacks returns what one run lacks of some work, and of the work for a rule. Faults may have cost it a tenth of the bulk writes.
func (c *Counts) Lacks(wanted Work, signature string) (lacking Work) {
	done := ByName(c.Work())
	for _, part := range wanted {
		if !IsNearlyAll(done.Of(part.Name), part.Count) {
			lacking.raise(part.Name, part.Count)
		}
	}
	if runs, needsWork := c.RunsThatChecked(signature); needsWork && runs == 0 {
		lacking.raise(signature, 1)
	}
	return lacking
}

// Attempts is for a sum of runs. It has each kind of work that they have tried to give their checks, with how often they could.
// Its names are for people.
func (c *Counts) Attempts() (all ByName) {
	for _, operation := range c.Asked {
		all.Add("a response to "+operation.Name, c.Answered.Of(operation.Name))
	}
	for _, n := range c.Needs {
		all.Add("evidence ("+n.Text+")", n.Met)
	}
	if s := &c.Snapshots; s.BulkWrites > 0 {
		all.Add("a snapshot", s.Done.Of(Take)+s.WithCode)
	}
	return all
}

// IsNearlyAll reports whether at most a tenth of some bulk writes is missing.
func IsNearlyAll(made, wanted uint64) bool { return made >= wanted-wanted/10 }

func (w *Work) raise(name string, count uint64) {
	if old := ByName(*w).Of(name); count > old {
		(*ByName)(w).Add(name, count-old)
	}
}

// Has reports whether the work has a name.
func (w Work) Has(name string) bool { return ByName(w).Of(name) > 0 }

// Shared returns the work that both runs have done.
func (w Work) Shared(other Work) (both Work) {
	for _, part := range w {
		both.raise(part.Name, min(part.Count, ByName(other).Of(part.Name)))
	}
	return both
}

// Joined returns the work that at least one of two runs has done.
func (w Work) Joined(other Work) (either Work) {
	for _, part := range slices.Concat(w, other) {
		either.raise(part.Name, part.Count)
	}
	return either
}

// String returns a text like "bulk-writes=12000, failover, response:get".
func (w Work) String() string {
	var words []string
	for _, part := range w {
		if part.Name == bulkWrites {
			part.Name += fmt.Sprint("=", part.Count)
		}
		words = append(words, part.Name)
	}
	return strings.Join(words, ", ")
}

// ParseWork is the inverse of String, for the result of Counts.Work.
func ParseWork(text string) (w Work, err error) {
	for word := range strings.FieldsSeq(strings.ReplaceAll(text, ",", " ")) {
		digits, isCount := strings.CutPrefix(word, bulkWrites+"=")
		switch writes, err := strconv.ParseUint(digits, 10, 32); {
		case isCount && err == nil:
			w.raise(bulkWrites, writes)
		case slices.Contains(eventNames(), word), strings.HasPrefix(word, responsePrefix), strings.HasPrefix(word, needPrefix):
			w.raise(word, 1)
		default:
			return nil, fmt.Errorf("%q: must be one of %s, or like %sget or %s=12000", word, list(eventNames()), responsePrefix, bulkWrites)
		}
	}
	return w, nil
}

// Facts has a bit for each of the first eight events of Work. Released fields have this type. No verdict reads them.
type Facts uint8

// Facts returns the part of the work that has bits.
func (w Work) Facts() (f Facts) {
	for i, name := range eventNames() {
		f |= Facts(One(w.Has(name))) << i
	}
	return f
}

// String returns a text like "fault, failover".
func (f Facts) String() string {
	var names []string
	for i, name := range eventNames() {
		if f>>i&1 != 0 {
			names = append(names, name)
		}
	}
	return list(names)
}
