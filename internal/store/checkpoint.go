package store

import (
	"cmp"
	"time"
)

// Checkpoint is the state of one shard after its first Next runs.
type Checkpoint struct {
	Plan    Plan
	Shard   int           // from 1 to Plan.Shards
	Started time.Time     // first start of the shard; the store keeps whole seconds
	Saved   time.Time     // when the shard wrote this checkpoint; Resume does not return it
	Next    uint64        // index of the next run; the tally has all runs before it
	Used    time.Duration // by all attempts of the shard; it must not decrease
	// BeforeSeeds is the part of Used before the first new seed.
	BeforeSeeds time.Duration
	// Ended says that the shard has nothing left to do. An interrupted shard has not ended.
	Ended bool
	// Code is the exit code of a campaign that could not do its work (2, 4 or 70), and Problem is
	// its error. Other codes follow from the tally.
	Code    int
	Problem string
	Tally   Tally
	Replays []Replay
	// Words describe the counters and exemptions. They are stored once for each night, and Resume
	// does not return them.
	Words []Word
	// State is what the campaign needs to resume. The store does not look into it.
	State []byte
}

// Replay is the result of a stored case at the start of a night.
type Replay struct {
	Case     string  `json:"case"`     // Case.ID
	Identity string  `json:"identity"` // Case.Identity
	Scenario string  `json:"scenario"`
	Outcome  Outcome `json:"outcome"`
	Shows    string  `json:"shows,omitempty"`  // with Another: the identity that the case shows now
	Known    string  `json:"known,omitempty"`  // Place of the entry that accepts what the case shows
	Test     string  `json:"test,omitempty"`   // checker.Violation.Test
	Detail   string  `json:"detail,omitempty"` // the violation's sentence, the error, or why Go tests are undecided
	// SamePrograms says that the case is from the real servers of this build. It is the only sign of that
	// in older stores, which have no Build.Programs.
	SamePrograms bool `json:"-"`
	// Similar is set if a case of real servers or Go tests has lost its finding with another build.
	Similar Similar `json:"similar,omitzero"`
	Search  Search  `json:"search,omitzero"`
}

// Similar says how many similar runs of a case showed its finding when it was stored, and how many do now.
type Similar struct {
	Before Share `json:"before,omitzero"` // zero if they were never counted
	Now    Share `json:"now,omitzero"`
}

// Share is a scenarios.Share.
type Share struct {
	Failed int `json:"failed"`
	Runs   int `json:"runs"`
}

// Outcome says what a stored case did.
type Outcome string

// These are the outcomes of a replay.
const (
	Reproduced Outcome = "reproduced"
	Moved      Outcome = "moved"           // the same finding at another place of the run
	Another    Outcome = "another finding" // see Replay.Shows
	Passes     Outcome = "passes"
	OtherPath  Outcome = "another path" // the run no longer reaches the situation
	CannotTell Outcome = "cannot tell"  // the run passes, but the similar runs do not rule out luck, or have not all been made
	Unreadable Outcome = "unreadable"
)

// LacksTests reports whether a case of Go tests has not run each test that its failure may need.
func (r *Replay) LacksTests() bool { return r.Outcome == OtherPath && r.Detail != "" }

// shown returns the identity that the case has shown, or "".
func (r *Replay) shown() string {
	switch r.Outcome {
	case Reproduced, Moved:
		return r.Identity
	case Another:
		return r.Shows
	}
	return ""
}

// Failure is the sentence for the outcome Unreadable.
func (r *Replay) Failure() string {
	return "the stored case seed-" + r.Case + ".seed of " + r.Identity + " could not be replayed: " + r.Detail
}

// Save writes a checkpoint, its plan and its words. If it returns nil, they are on the disk.
func (s *Store) Save(c *Checkpoint) error {
	p := part{
		Night: c.Plan.Night, Plan: c.Plan.ID(), Of: c.Plan.Shards, Shards: []int{c.Shard}, Start: unixOf(c.Started), Saved: unixOf(c.Saved),
		Next: c.Next, Ended: c.Ended, Used: c.Used, BeforeSeeds: c.BeforeSeeds, Tally: c.Tally, Replays: c.Replays, state: c.State,
	}
	if c.Code != 0 {
		p.Failures = []Failure{{Shard: c.Shard, Code: c.Code, Problem: c.Problem}}
	}
	if err := cmp.Or(CheckNight(p.Night), p.check()); err != nil {
		return err
	}
	// The checkpoint is first: it dates the night, and it counts even without the other files.
	if _, err := s.add(p.Night, p.file(kindShard), p.encode(kindShard)); err != nil {
		return err
	}
	_, err := s.add(p.Night, file{kind: kindPlan}, encode(kindPlan, &c.Plan))
	if err == nil && len(c.Words) > 0 {
		_, err = s.add(p.Night, file{kind: kindWords}, encode(kindWords, c.Words))
	}
	return err
}

// Resume returns the newest readable checkpoint of a shard, or nil. After [Store.Prune] has summed
// the shard, it returns nil too, and the sum counts in place of new checkpoints.
func (s *Store) Resume(plan *Plan, shard int) (c *Checkpoint, _ []Skipped) {
	d, id := s.folder(plan.Night), plan.ID()
	d.visit(func() {
		var p part
		for _, f := range d.ofKind(kindShard) {
			if f.plan != id || f.shard != uint64(shard) || !d.part(f, &p) {
				continue
			}
			c = &Checkpoint{Plan: *plan, Shard: shard, Started: timeOf(p.Start), Next: p.Next, Used: p.Used, BeforeSeeds: p.BeforeSeeds, Ended: p.Ended, Replays: p.Replays}
			var t total
			t.add(&p)
			c.Tally = t.sum().Tally
			if len(p.state) > 0 {
				c.State = p.state
			}
			if len(p.Failures) > 0 {
				c.Code, c.Problem = p.Failures[0].Code, p.Failures[0].Problem
			}
			return
		}
	})
	return c, d.skips()
}

// LastNight returns the name of the night that has started last, or "".
func (s *Store) LastNight() string {
	folders, _ := s.ordered()
	if len(folders) == 0 {
		return ""
	}
	return folders[len(folders)-1].night
}

// Start returns the start of a shard that begins now. It is after the start of every other night, so a
// new night is the last one, also within one second or after a machine with a wrong clock.
func (s *Store) Start(night string, now time.Time) time.Time {
	folders, _ := s.ordered()
	for _, d := range folders {
		if after := timeOf(plus(d.start, 1)); d.night != night && after.After(now) {
			now = after
		}
	}
	return now
}

func unixOf(t time.Time) uint64 { return uint64(max(t.Unix(), 0)) }

func timeOf(unix uint64) time.Time {
	if unix == 0 {
		return time.Time{}
	}
	return time.Unix(int64(min(unix, 253402300799)), 0).UTC() // JSON has no year after 9999
}
