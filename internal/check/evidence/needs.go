package evidence

import (
	"cmp"
	"slices"
)

// Need is a kind of [Work] without which a check has nothing to check, such as a response with a position. Its texts are those of
// the [Gap] for runs that have never met it, so they are the same in all runs.
type Need struct {
	Name string `json:"name"`
	Text string `json:"text"`
	Help string `json:"help,omitempty"`
	Met  uint64 `json:"met"`
	// Optional is for a promise that the user has not declared. Its gap is in Verdict.Off, and the runs can still pass.
	Optional bool `json:"optional,omitempty"`
}

// OfFaultyModel returns the counts for the model of a state machine that has failed its trial.
func OfFaultyModel(problem string) Counts {
	return Counts{Needs: []Need{{Name: "faulty-model", Text: problem}}}
}

// HasRuns reports whether the verdict is about runs of real servers or Go tests, and not only about a model. v may be nil.
func (v *Verdict) HasRuns() bool { return v != nil && (v.Counts.Runs > 0 || len(v.Counts.Tests) > 0) }

// AddNeed adds to the count of a need.
func (c *Counts) AddNeed(n Need) {
	at, found := slices.BinarySearchFunc(c.Needs, n, func(a, b Need) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Text, b.Text), cmp.Compare(a.Help, b.Help))
	})
	if found {
		c.Needs[at].Met += n.Met
	} else {
		c.Needs = slices.Insert(c.Needs, at, n)
	}
}

func (v *Verdict) judgeNeeds(c *Counts) {
	for _, n := range c.Needs {
		switch gap := (Gap{Name: n.Name, Text: n.Text, Help: n.Help}); {
		case n.Met > 0:
		case n.Optional:
			v.Off = append(v.Off, gap)
		default:
			v.missing(gap)
		}
	}
}

// CheckedItems returns Checked for people: "12 positions checked".
func (c *Counts) CheckedItems() (items []string) {
	for _, checked := range c.Checked {
		items = append(items, Counted(checked.Count, checked.Name)+" checked")
	}
	return items
}
