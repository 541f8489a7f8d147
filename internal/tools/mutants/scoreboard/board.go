package scoreboard

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"raftsim/internal/tools/mutants"
	"raftsim/internal/tools/mutants/results"
)

// Board has the results of all bugs, in the order of their names.
type Board struct {
	Scores []Score       `json:"scores"`
	Bases  int           `json:"bases"`     // number of hunts for each bug
	Time   time.Duration `json:"budget_ns"` // CPU time of each hunt
}

// Score says how fast a bug is found.
type Score struct {
	Bug      string        `json:"bug"`
	Title    string        `json:"title"`
	Scenario string        `json:"scenario"`
	Judge    string        `json:"judge"`     // the rule that ended most hunts; "": not caught
	CaughtIn int           `json:"caught_in"` // number of hunts
	Runs     uint64        `json:"runs"`      // median
	CPU      time.Duration `json:"cpu_ns"`    // median
	// Clients: whether clients can notice the bug: "yes" or "no"; "" if the patch does not say it.
	Clients string `json:"clients"`
	// Alone is the hunt with only those judges that see what clients see; nil if there was none.
	Alone *Alone `json:"alone,omitempty"`
}

// Alone is the result of a hunt with only those judges that see what clients see.
type Alone struct {
	Judge string        `json:"judge"` // "": not caught
	Runs  uint64        `json:"runs"`
	CPU   time.Duration `json:"cpu_ns"`
}

// Caught reports whether at least half of the hunts found the bug.
func (s *Score) Caught() bool { return s.Judge != "" }

// Uncaught returns the names of the bugs that are not caught.
func (b *Board) Uncaught() (names []string) {
	for i := range b.Scores {
		if s := &b.Scores[i]; !s.Caught() {
			names = append(names, s.Bug)
		}
	}
	return names
}

func parseResult(line []byte) (*result, error) {
	r := new(result)
	if err := json.Unmarshal(line, r); err != nil || r.Program == "" || r.Bug == "" {
		return nil, results.ErrOther
	}
	return r, nil
}

func (m *meter) board() *Board {
	board := &Board{Bases: m.config.Bases, Time: m.config.Time}
	for _, b := range m.bugs {
		s := Score{Bug: b.Row, Title: b.Title, Clients: b.Clients, Scenario: cmp.Or(b.Scenario, mutants.DefaultScenario)}
		var found []*result
		for _, h := range m.hunts(b) {
			r := m.find(h)
			switch {
			case !h.clients:
				found = append(found, r)
			case r != nil:
				s.Alone = &Alone{r.Rule, r.Runs, r.CPU}
			}
		}
		s.add(found)
		board.Scores = append(board.Scores, s)
	}
	return board
}

// add summarises the hunts. Those that found nothing count as the longest ones.
func (s *Score) add(hunts []*result) {
	caught := make(map[string]int)
	for _, r := range hunts {
		if r.Rule != "" {
			caught[r.Rule]++
			s.CaughtIn++
		}
	}
	slices.SortStableFunc(hunts, func(a, b *result) int {
		return cmp.Or(missed(a)-missed(b), cmp.Compare(a.CPU, b.CPU))
	})
	middle := hunts[len(hunts)/2]
	s.Runs, s.CPU = middle.Runs, middle.CPU
	if middle.Rule == "" {
		return
	}
	for _, r := range hunts { // the first one of several with the same number
		if caught[r.Rule] > caught[s.Judge] {
			s.Judge = r.Rule
		}
	}
}

func missed(r *result) int {
	if r.Rule == "" {
		return 1
	}
	return 0
}

// Lost returns the bugs that an earlier scoreboard calls caught, and that this one has and does not.
func (b *Board) Lost(caught []string) (names []string) {
	for _, name := range b.Uncaught() {
		if slices.Contains(caught, name) {
			names = append(names, name)
		}
	}
	return names
}

// Missing returns the bugs that an earlier scoreboard calls caught, and that this one does not have.
func (b *Board) Missing(caught []string) (names []string) {
	for _, name := range caught {
		if !slices.ContainsFunc(b.Scores, func(s Score) bool { return s.Bug == name }) {
			names = append(names, name)
		}
	}
	return names
}

// Totals are the figures about all bugs.
type Totals struct {
	Bugs, Caught   int
	Median, Ninety time.Duration // CPU time in which so many of them are caught; 0: fewer are caught
	Noticeable     int           // that clients can notice
	HuntedAlone    int           // of these, with judges of clients only
	Alone          int           // of these, caught
}

// Totals returns the figures about all bugs.
func (b *Board) Totals() (t Totals) {
	var times []time.Duration
	for i := range b.Scores {
		s := &b.Scores[i]
		t.Bugs++
		if s.Caught() {
			t.Caught++
			times = append(times, s.CPU)
		}
		if s.Clients == "yes" {
			t.Noticeable++
		}
		if s.Alone == nil {
			continue
		}
		if t.HuntedAlone++; s.Alone.Judge != "" {
			t.Alone++
		}
	}
	slices.Sort(times)
	at := func(percent int) time.Duration {
		if i := (t.Bugs*percent + 99) / 100; i > 0 && i <= len(times) {
			return times[i-1]
		}
		return 0
	}
	t.Median, t.Ninety = at(50), at(90)
	return t
}
