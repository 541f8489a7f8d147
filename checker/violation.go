package checker

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/crash/fingerprint"
)

// Property is the property that a violation broke.
type Property uint8

const (
	PropertyNone       Property = iota
	ElectionSafety              // ES: Figure 3, §5.2
	LeaderAppendOnly            // LAO: Figure 3, §5.3
	LogMatching                 // LM: Figure 3, §5.3
	LeaderCompleteness          // LC: Figure 3, §5.4
	StateMachineSafety          // SMS: Figure 3, §5.4.3
	Linearizability             // LIN: no order explains the answers to clients
	ExactlyOnce                 // EO: a client command took effect more than once (§8)
	Durability                  // DUR: acknowledged data is missing
	Liveness                    // LIVE: no progress although no fault prevents it
	Crash                       // CRASH: the system under test panicked or gave up
	Bound                       // BOUND: a bound on steps, queues or sizes was exceeded
	// CFG: two configurations can decide without each other (§6, thesis §4)
	ConfigurationSafety
	SessionOrder // SESS: a client saw an order that its session rules out
	// LOCK: a lock had two owners, or an old fencing token was accepted.
	LockSafety
	// ROUTE: a server or front sent a request elsewhere than its knowledge of the leader allows.
	Routing
	Test // TEST: a Go test fails
	propertyCount
)

var propertyTexts = [...]struct{ code, name string }{
	PropertyNone:        {"NONE", "no property"},
	ElectionSafety:      {"ES", "election safety"},
	LeaderAppendOnly:    {"LAO", "leader append-only"},
	LogMatching:         {"LM", "log matching"},
	LeaderCompleteness:  {"LC", "leader completeness"},
	StateMachineSafety:  {"SMS", "state machine safety"},
	Linearizability:     {"LIN", "linearizability"},
	ExactlyOnce:         {"EO", "exactly-once"},
	Durability:          {"DUR", "durability"},
	Liveness:            {"LIVE", "liveness"},
	Crash:               {"CRASH", "crash"},
	Bound:               {"BOUND", "bound"},
	ConfigurationSafety: {"CFG", "configuration safety"},
	SessionOrder:        {"SESS", "session order"},
	LockSafety:          {"LOCK", "lock safety"},
	Routing:             {"ROUTE", "request routing"},
	Test:                {"TEST", "a Go test"},
}

// String returns the short code used in signatures, "ES".
func (p Property) String() string {
	if int(p) < len(propertyTexts) {
		return propertyTexts[p].code
	}
	return fmt.Sprintf("PROPERTY(%d)", uint8(p))
}

// Name returns the name in words, "election safety".
func (p Property) Name() string {
	if int(p) < len(propertyTexts) {
		return propertyTexts[p].name
	}
	return p.String()
}

// ParseProperty is the inverse of String. It returns false for an unknown code.
func ParseProperty(code string) (Property, bool) {
	for p := ElectionSafety; p < propertyCount; p++ {
		if p.String() == code {
			return p, true
		}
	}
	return PropertyNone, false
}

// Violation is one broken property at one place of a run.
type Violation struct {
	Property Property
	Rule     string // stable name of the broken rule: "two-leaders-in-term"
	Step     uint64 // kernel step
	At       int64  // virtual nanoseconds since the start of the run; 0 if only the step is known
	Node     uint64 // the node at which it was found, or 0
	Detail   string // one line with the values
	Against  Evidence
	// Mark tells this violation from others of its rule in a few words: "put answered too much". It has no
	// values that vary between runs of one bug, such as times, indexes, servers or lines. It may be empty.
	Mark string
	// Bare is the identity by the log or by the missed deadline alone, if the simulator knows more: a file that a power loss broke,
	// a signal, or the locks of a standstill. Otherwise it is "".
	Bare string `json:",omitempty"`
	// Older has the names that a release gave to this violation, if they differ. Each line has a commit, a tab and an identity.
	Older string `json:",omitempty"`
	// MissingSync is the cause, if an experiment with real servers has found one.
	MissingSync MissingSync `json:",omitzero"`
	// Race is the cause, if such an experiment has found that the violation needs a held goroutine.
	Race Race `json:",omitzero"`
	// Callers has a line for each stack that led to the call of a missing sync, or to the locks that stop a cluster:
	// "main.store < main.put". OtherCallers has the similar stacks that the program also has.
	Callers      string `json:",omitempty"`
	OtherCallers string `json:"-"`
	// Harm says what a violation of real servers shows.
	Harm Harm `json:",omitzero"`
	// Parts has the pieces of Detail that tools need alone.
	Parts Parts `json:",omitzero"`
	// Test is the Go test or subtest that has failed, or "". If a run does not end, spaces separate the tests that it is in.
	Test string `json:",omitempty"`
	// Message is the text of a Go test's failure for people, with its line and without its test. It is printable.
	Message string `json:"-"`
	// Cause is the same for the findings of Go tests that one line of code has failed. It may be empty.
	Cause string `json:"-"`
	// Fingerprint tells apart the runs of one finding. Only real servers and Go tests have one.
	Fingerprint fingerprint.Fingerprint `json:"-"`
	// Repeats has the Detail of each later violation of this finding that was not stored, with a zero byte after each.
	// A list of known violations must cover these too. An empty one stands for those that found no room.
	Repeats string `json:"-"`
	// Tests has the Go tests that began before the violation, because each may have left its cause. "TestA TestB/3" means
	// TestA, and TestB with three subtests. "TestB/3+skips" has further subtests that skip. Tests that skip are left out.
	Tests string `json:"-"`
	// Limitations has a line for each kind of thing that the simulated kernel ignored or refused during a failing Go test,
	// or before the crash of a server with C. A line can also name a known defect of a Raft library, or quote the log of a
	// failed start. It is not part of the identity.
	Limitations string `json:"-"`
}

// Parts has pieces of the Detail of a violation, each as it stands there, or "".
type Parts struct {
	Operations string `json:"operations,omitempty"` // the list of the clients' operations, with its colon
	Advice     string `json:"advice,omitempty"`     // on a key of cluster.toml that may be wrong
	OnCase     string `json:"on_case,omitempty"`    // a remark on the whole case, at the very end
	Failure    string `json:"failure,omitempty"`    // all that follows the name of a Go test
	Headline   string `json:"headline,omitempty"`   // what is wrong with a response, if the checker can tell: "get saw an old value"
	Locks      string `json:"locks,omitempty"`      // the goroutines that hold and wait in a standstill, at the very start
	Line       string `json:"line,omitempty"`       // of the failing call in that test: "a_test.go:12"
	// IsCutShort says that a limit or an interrupt has ended the experiment for a missing sync or a wrong clock, so that may be the cause.
	IsCutShort bool `json:"cut_short,omitempty"`
}

// WithoutRemark returns the violation without Parts.OnCase.
func (v Violation) WithoutRemark() Violation {
	v.Detail = strings.TrimSuffix(v.Detail, v.Parts.OnCase)
	v.Parts.OnCase, v.Parts.IsCutShort = "", false
	return v
}

// MissingSync is a call that a power loss has undone. If it survives, the violation goes away.
type MissingSync struct {
	Identity string `json:"identity,omitempty"` // of the finding; "" if no such call was found
	Call     string `json:"call,omitempty"`     // write, mapped write, resize, creation, rename or removal
	Path     string `json:"path,omitempty"`     // of its file
	// OtherPaths is set if the trials have not shown which file matters. It has further files of such calls, for people.
	OtherPaths string `json:"other_paths,omitempty"`
	Needs      string `json:"needs,omitempty"`    // a sync of the "file", or of its "folder"
	Function   string `json:"function,omitempty"` // that makes the call; "" in a program without symbols
	File       string `json:"file,omitempty"`     // of that function
	Line       int    `json:"line,omitempty"`     // of the call; 0 outside Go
	Stack      string `json:"stack,omitempty"`    // the innermost call and its main callers, for people
	Callers    string `json:"callers,omitempty"`  // a checksum for each stack of such a lost call, with spaces between them
	Node       uint64 `json:"node,omitempty"`     // the server that has lost power
	At         int64  `json:"at_ns,omitempty"`    // the time of that, in virtual nanoseconds
	Trials     int    `json:"trials,omitempty"`   // the further runs until it was known
	Symptom    string `json:"symptom,omitempty"`  // the kind of harm, as a known entry lists it
	// IsRecovery says that no sync can help, because the violation also shows if the server is killed just before the call.
	// Identity and Needs are then "".
	IsRecovery bool `json:"recovery,omitempty"`
	// IsUnchecked says that the trial in which all such calls were durable has no verdict.
	IsUnchecked bool `json:"unchecked,omitempty"`
	// InTrial says that the violation is from a trial in which other calls were durable. It need not have a cause.
	InTrial bool `json:"in_trial,omitempty"`
}

// Race is a goroutine that was held while its server changed. Without that hold, the violation goes away.
type Race struct {
	Identity  string `json:"identity,omitempty"`  // of the finding; "" if the symptom names it
	Node      uint64 `json:"node,omitempty"`      // the server
	Function  string `json:"function,omitempty"`  // in which it was held
	Position  string `json:"position,omitempty"`  // its file, with its package, and the line
	Gap       string `json:"gap,omitempty"`       // for people: "before it takes a lock in main.f (main.go:12)"
	Meanwhile string `json:"meanwhile,omitempty"` // for people: "n2 won an election"
}

// Harm has the facts behind the mark and the detail of a violation.
type Harm struct {
	LostWrite    bool `json:",omitempty"` // an acknowledged write is gone for good
	OldRead      bool `json:",omitempty"` // a weaker promise for reads would permit the run
	Deadlock     bool `json:",omitempty"` // goroutines wait for each other, or for a lock that is never released
	Costly       bool `json:",omitempty"` // a Go test hangs while other goroutines work, so each further run takes long
	MissesWrite  bool `json:",omitempty"` // a response fits a state without some acknowledged write
	WrongValue   bool `json:",omitempty"` // a response has a value that no lost write explains
	WrongCas     bool `json:",omitempty"` // a cas has succeeded or was refused wrongly
	AfterRestart bool `json:",omitempty"` // a server has restarted or got an empty disk in between, so it may be back at an older state
}

// Notes returns the Limitations as lines of a report.
func (v Violation) Notes(indent string) (text string) {
	for line := range strings.Lines(v.Limitations) {
		text += indent + "note: " + line
	}
	return text
}

// Evidence names what a violation contradicts, so that tools find it in the record of the run. The zero
// value names nothing.
type Evidence struct {
	// Kind is that of an earlier event: "voted". Spaces separate several kinds. The newest event counts
	// that fits the next four fields, and one of an earlier step if it has the same term. A field that is 0
	// fits every event.
	Kind string
	Node uint64 // the server that acted
	// Term and Peer are the values "term" and "peer" of the event. Index is its value "index", or lies
	// between its values "first" and "last".
	Term, Peer, Index uint64
	// Operations are those of clients that contradict each other, or that got no answer. The wrong answer
	// comes first. The list ends where Client is 0.
	Operations [6]struct{ Client, Seq uint64 }
}

// Signature identifies the kind of the violation without its values: "LC/missing-commitment".
// Violations of the same rule have the same signature, with any terms and indexes.
func (v Violation) Signature() string { return v.Property.String() + "/" + v.Rule }

// CurrentSignature returns the current name of a signature from any release. Seed files and scripts
// may contain old names.
func CurrentSignature(signature string) string {
	switch signature {
	// Depended on the answers that clients happened to see, not on the bug.
	case "LIN/answers-differ-from-model":
		return "LIN/not-linearizable"
	case "LM/entry-of-no-leader": // depended on whether the server's term had a leader yet
		return "LM/entry-not-of-leader"
	}
	return signature
}

// SameSignature reports whether two signatures may name the same bug. recorded may come from any
// release, and found must be a current one.
func SameSignature(recorded, found string) bool {
	if recorded = CurrentSignature(recorded); recorded == found {
		return true
	}
	switch found {
	// Former name, by the consequence, if the data of a stored entry had changed.
	case "LM/entry-differs":
		return recorded == "SMS/state-differs" || recorded == "LM/entry-not-of-leader"
	case "LIVE/server-answers-no-reads": // former name, if a client waited for the server
		return recorded == "LIVE/no-final-reads"
	case "BOUND/message-storm": // former names, by the limit that the run reached first
		return recorded == "BOUND/steps-per-run" || recorded == "BOUND/run-without-end"
	}
	return false
}

// String returns the violation as one line.
func (v Violation) String() string {
	return fmt.Sprintf("%s step %d at %dns n%d: %s", v.Signature(), v.Step, v.At, v.Node, v.Detail)
}

// A judge continues after the first violation, and a broken rule often breaks again at every later
// step. These limits restrict how many violations are stored. With the second one, many violations
// of one rule do not hide another rule. They hold only for repetitions, because a list of known violations
// must see each finding: see Findings.Add.
const (
	MaxViolations        = 64 // stored in total
	MaxViolationsOfARule = 8  // stored per signature
)

// Findings collects violations in the order in which they were found. The zero value is empty and
// ready.
type Findings struct {
	// Added is called for each violation, stored or not. It may be nil. Reset does not change it.
	Added func(Violation)

	kept  []Violation
	total uint64
	seen  map[finding]int // an index in kept for each finding, once that has maxSearched elements

	repeats     map[int]*repeats // by index in kept
	repeatBytes int
}

// repeats builds a Violation.Repeats.
type repeats struct {
	all  strings.Builder
	last string
}

// finding is the identity of a violation. It needs no allocation.
type finding struct {
	property   Property
	rule, mark string
}

func findingOf(v *Violation) finding {
	return finding{property: v.Property, rule: v.Rule, mark: v.Mark}
}

// Reset empties f and keeps its memory.
func (f *Findings) Reset() {
	f.kept = f.kept[:0]
	f.total = 0
	f.seen, f.repeats, f.repeatBytes = nil, nil, 0
}

// maxSearched bounds the stored violations that Add compares with a new one.
const maxSearched = 4 * MaxViolations

// maxRepeatBytes bounds all Violation.Repeats together.
const maxRepeatBytes = 1 << 20

// Add counts v. It always stores the first violation of a finding. A known entry can select some violations of a
// finding by their text, so Add also stores the first one with another node or other words, among the first maxSearched.
// It stores other repetitions within the limits, and after that only their texts.
func (f *Findings) Add(v Violation) {
	f.total++
	if f.Added != nil {
		f.Added(v)
	}
	if len(f.kept) >= maxSearched {
		f.addIfFirst(&v)
		return
	}
	same, repeated := 0, -1
	for i := range f.kept {
		if old := &f.kept[i]; old.Property == v.Property && old.Rule == v.Rule {
			same++
			if repeated < 0 && old.Mark == v.Mark && old.Node == v.Node && sameWords(old.Detail, v.Detail) {
				repeated = i
			}
		}
	}
	if repeated < 0 || same < MaxViolationsOfARule && len(f.kept) < MaxViolations {
		f.kept = append(f.kept, v)
	} else {
		f.addRepeat(repeated, v.Detail)
	}
}

// addRepeat adds a text to the Repeats of a stored violation.
func (f *Findings) addRepeat(at int, detail string) {
	if detail == f.kept[at].Detail {
		return
	}
	if f.repeatBytes >= maxRepeatBytes {
		detail = ""
	}
	if f.repeats == nil {
		f.repeats = make(map[int]*repeats)
	}
	r := f.repeats[at]
	if r == nil {
		r = new(repeats)
		f.repeats[at] = r
	} else if r.last == detail {
		return
	}
	r.last = detail
	r.all.WriteString(detail)
	r.all.WriteByte(0)
	f.repeatBytes += len(detail) + 1
	f.kept[at].Repeats = r.all.String()
}

func (f *Findings) addIfFirst(v *Violation) {
	if f.seen == nil {
		f.seen = make(map[finding]int)
		for i := range f.kept {
			f.seen[findingOf(&f.kept[i])] = i
		}
	}
	if at, seen := f.seen[findingOf(v)]; seen {
		f.addRepeat(at, v.Detail)
		return
	}
	f.seen[findingOf(v)] = len(f.kept)
	f.kept = append(f.kept, *v)
}

// sameWords reports whether two texts differ only in words that have digits.
func sameWords(a, b string) bool {
	for a != "" || b != "" {
		var x, y string
		x, a = nextWord(a)
		y, b = nextWord(b)
		if x != y {
			return false
		}
	}
	return true
}

// nextWord returns the first word without a digit, or "", and the text after it.
func nextWord(text string) (word, rest string) {
	for text != "" {
		word, text, _ = strings.Cut(text, " ")
		if word != "" && !strings.ContainsAny(word, "0123456789") {
			return word, text
		}
	}
	return "", ""
}

// All returns the stored violations, oldest first. The slice is valid until the next Reset.
func (f *Findings) All() []Violation { return f.kept }

// Total returns the number of all violations, stored or not.
func (f *Findings) Total() uint64 { return f.total }

// Has reports whether a violation with this signature was stored.
func (f *Findings) Has(signature string) bool {
	return slices.ContainsFunc(f.kept, func(v Violation) bool { return v.Signature() == signature })
}
