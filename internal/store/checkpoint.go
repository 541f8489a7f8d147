package store

import "time"

// Checkpoint is the state of one shard after its first Next runs.
type Checkpoint struct {
	Plan    Plan
	Shard   int           // from 1 to Plan.Shards
	Started time.Time     // first start of the shard; the store keeps whole seconds
	Next    uint64        // index of the next run; the tally has all runs before it
	Used    time.Duration // by all attempts of the shard; it must not decrease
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
	Detail   string  `json:"detail,omitempty"` // the violation's sentence, or the error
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
	Unreadable Outcome = "unreadable"
)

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
