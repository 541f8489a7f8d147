package store

import (
	"time"

	"raftsim/internal/check/names"
)

// History is what a store knows, up to its last night.
type History struct {
	Nights   []Night    // oldest first
	Findings []Finding  // those that count first, then by State and identity
	Renamed  []Finding  // those of earlier versions that have other identities now
	Entries  []EntryUse // the known entries of the last night
	Words    []Word     // of the latest night that has any
	// NeverReached has the counters of the latest night with runs that are 0 in all nights, sorted.
	NeverReached []string
	Skipped      []Skipped // sorted by path
}

// Expect names the night that must be in a store. The zero value expects nothing.
type Expect struct {
	Night  string // the history ends with this night, even if no shard has written a file
	Shards int    // a plan of the last night must have so many shards; 0: any number
	// NotFirst says that a night must come before the last one. Only [Store.Merge] reads it.
	NotFirst bool
	// Number is the place of the night in a series 1, 2, 3 ..., or 0. Only [Store.Merge] reads it.
	Number uint64
	// Before is the Number of the night before, in a series with gaps. 0 stands for Number-1.
	Before uint64
	// Now is the time of a report. Without Night, an old last night is not green. Only [HistoryOf] reads it.
	Now time.Time
}

// Night has the results of all plans with the same name of a night.
type Night struct {
	Name    string
	Started time.Time // of its first shard; zero if no shard has started
	Latest  time.Time // the start of the campaign that began last
	Saved   time.Time // of the latest checkpoint
	Plans   []PlanResult
	// Absent is the number of shards of an expected plan of which no file exists. It is 1 if the
	// number is not known.
	Absent  int
	Lost    bool   // a merge has expected an earlier night, and the store still has none
	Gap     uint64 // nights that its series has right before it, and that the store lacks
	Tally   Tally
	Replays []Replay // without duplicates
	Verdict Verdict
}

// PlanResult says what the shards of a plan did.
type PlanResult struct {
	Plan
	Missing    []int         // shards without a readable checkpoint
	Unfinished []int         // shards that have not ended: they died, or still run
	Failures   []Failure     // by shard
	Used       time.Duration // by all shards
	Tally      Tally
	Replays    []Replay
}

// Failure is a shard that could not do its work. See [Checkpoint.Code].
type Failure struct {
	Shard   int    `json:"shard"`
	Code    int    `json:"code"`
	Problem string `json:"problem"`
}

// Verdict says whether a night is green.
type Verdict struct {
	Code    int      // exit code of merge and report; 0 is green
	Reasons []Reason // why it is not green, the gravest first
}

// Reason is one fact that keeps a night from being green.
type Reason struct {
	Code     int
	Identity string // of the finding, if the reason is one
	Text     string // "shard 2 of 3 is missing"
}

// State is the state of a finding in a night.
type State string

// These are the states, in the order of a report. The package comment defines them.
const (
	New       State = "new"
	BackAgain State = "back again"
	Known     State = "known"
	NotSeen   State = "not seen"
	Gone      State = "gone"
	Fixed     State = "fixed"
)

// Words returns the state for people, to whom "known" means: in the list of known violations.
func (s State) Words() string {
	if s == Known {
		return "seen before"
	}
	return string(s)
}

// Finding is the history of one identity.
type Finding struct {
	Identity string
	Rule     string // the signature: the identity without its mark
	State    State  // in the last night
	Counts   bool   // it keeps the last night from being green
	// Entry is the known entry that accepted it when it was last seen. It is nil if a run or a case
	// of that night counted. Entry.Finding is "" if only a broad entry hides the finding.
	Entry       *Entry
	First, Last Seen
	FixedIn     Seen // the night in which it last became fixed; zero if it never did, or was gone later
	GoneIn      Seen // the same for the state Gone
	// UpgradedIn is the night in which its programs got a newer runtime, if since then it was not seen and they have not changed.
	UpgradedIn string
	// Its rate is Hits of Runs. Both count its scenarios only, since it was new or back again, and
	// without the clean runs.
	Hits, Runs uint64
	// Clean counts the runs of its scenarios that passed on other builds since it was last seen.
	// It is fixed after Needed of them. Then all four numbers stay as they are.
	Clean, Needed uint64
	// Lacking says why runs of the last night were not clean: these parts of their [Scope] are weaker. It is sorted.
	Lacking []string
	// Changed names the [Checks] that were different in some clean runs. It is sorted, and empty for a fixed finding.
	Changed   []string
	Scenarios []string
	Nights    []FindingNight // by index of History.Nights
	// Scenario, Seed, Set and Detail describe a run that showed it, from the latest night with one.
	// If only the replay of a case has shown it, Hits is 0 and Seed means nothing.
	Scenario string
	Seed     uint64
	Set      []string
	Detail   string
	// Case is the smallest, or the latest if the smallest no longer shows the finding. It may be nil.
	// If it has no page, Case.Page is the page of another case of the finding.
	Case    *Case
	Others  []Case // small cases that need other things than Case
	Further []FurtherCase
	Replays []Replay // of its cases in the last night, and of other cases that showed it

	Callers string       // the checksums of a missing sync, in all nights
	Limits  names.Limits // that cover its last night, and its entries
	News    string       // what that night has shown beyond an entry for it, or ""
	Cause   string       // see Tally.Causes

	Earlier []string // its symptoms, and its names in earlier releases

	// Growth is set if the finding is known, and has become clearly more frequent in the last night. It then counts.
	Growth *Growth

	Naming int // the Tally.Naming of its first night

	// IsSearched says that a Search for it is pending.
	IsSearched bool
	Searches   map[string]SearchedCase // by Case.ID

	IsOfWebAssembly bool // it was last seen in a WebAssembly program, which no command can run
}

// FurtherCase is a whole run of a finding that may show another bug than Finding.Case.
type FurtherCase struct {
	Case
	Differs string // what tells it from another run of the finding, see fingerprint.Fingerprint.Beside
}

// Seen is a night and a build.
type Seen struct {
	Night string
	Build Build
}

// FindingNight is a finding in one night.
type FindingNight struct {
	State State  // "" before it was first seen
	Runs  uint64 // that showed it
}

// EntryUse says which findings a known entry hides.
type EntryUse struct {
	Entry
	Runs  uint64   // in the last night
	Hides []string // identities that it has accepted in any night, sorted
	New   []string // those that are new in the last night
}

// Skipped is a file that could not be used.
type Skipped struct {
	Path  string // with the folder of its store
	Night string // "" if it belongs to no night
	Why   string
}

// Last returns the last night, or nil if there is none.
func (h *History) Last() *Night {
	if len(h.Nights) == 0 {
		return nil
	}
	return &h.Nights[len(h.Nights)-1]
}

// Verdict returns the verdict of the last night. A store without nights is not green.
func (h *History) Verdict() Verdict {
	if last := h.Last(); last != nil {
		return last.Verdict
	}
	return Verdict{Code: codeIncomplete, Reasons: []Reason{{Code: codeIncomplete, Text: "the store has no nights"}}}
}
