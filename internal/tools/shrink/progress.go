package shrink

import (
	"errors"
	"math/big"

	"raftsim/sim"
)

// Progress lets a search for a lost finding stop between two runs, and go on in another process. Recheck and Nearby read and
// update it. Their runs depend only on their numbers, so on one build the result is that of a search without a pause. JSON keeps
// the state, and the zero value begins a search.
type Progress struct {
	// A seed file can have two cases: its random faults, and its recorded lines.
	Random tries `json:"random,omitzero"`
	Lines  tries `json:"lines,omitzero"`

	// MustPause is asked before each run, or before the runs that the workers make at the same time. It may be nil.
	MustPause func() bool `json:"-"`
	// IsPaused says that it has ended the search. That is no error, but such a search shows no fix.
	IsPaused bool `json:"-"`
}

// tries has the runs for one case. None of them has shown its finding.
type tries struct {
	Made       int  `json:"made,omitzero"` // by compare, or by Nearby
	IsCompared bool `json:"compared,omitzero"`

	// These are as in a Comparison.
	Passed    int  `json:"passed,omitzero"`
	Unclear   int  `json:"unclear,omitzero"`
	Undecided int  `json:"undecided,omitzero"`
	Hidden    int  `json:"hidden,omitzero"`
	HadOther  bool `json:"other,omitzero"`

	// These are about the runs that have passed.
	Struck     *big.Int      `json:"struck,omitzero"` // a bit for each line of the case that has taken effect
	AskedDisks []sim.Purpose `json:"asked,omitzero"`  // see similarRun

	// These count the runs of lookFurther.
	Fresh          int `json:"fresh,omitzero"`
	OtherStarts    int `json:"other_starts,omitzero"`
	Retimed        int `json:"retimed,omitzero"`
	AfterResponses int `json:"after_responses,omitzero"`
}

func (t *tries) further() int { return t.Fresh + t.OtherStarts + t.Retimed + t.AfterResponses }

// Runs returns the number of runs until now.
func (p *Progress) Runs() int {
	return p.Random.Made + p.Random.further() + p.Lines.Made + p.Lines.further()
}

var errPaused = errors.New("the search has paused")

// tries returns the state of the search for Case.
func (c *Config) tries() *tries {
	switch {
	case c.Progress == nil:
		return new(tries)
	case c.Case.Base.Noisy:
		return &c.Progress.Random
	}
	return &c.Progress.Lines
}

// pauses reports whether the search ends before its next runs.
func (c *Config) pauses() bool {
	p := c.Progress
	if p == nil || p.MustPause == nil {
		return false
	}
	p.IsPaused = p.IsPaused || p.MustPause()
	return p.IsPaused
}
