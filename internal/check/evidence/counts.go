// Package evidence counts what runs have tested, and decides whether that is enough for a pass. A run without a
// violation proves nothing by itself: its faults may have missed the cluster, or its tests may not have run.
//
// Runs of real servers and of Go tests return [Counts]. Campaigns and stores add them up, and ask [Judge].
package evidence

// Counts says what runs have tested. The zero value has no runs.
type Counts struct {
	// WithRace counts the runs of servers or tests that had the race detector.
	WithRace uint64 `json:"runs_with_race_detector,omitempty"`
	// WithC counts those with cgo or a binary, and WithBinary only the latter.
	WithC      uint64 `json:"runs_with_c,omitempty"`
	WithBinary uint64 `json:"runs_with_binary,omitempty"`

	States States `json:"reported_states,omitzero"`

	// Outage is the longest one. Runs of Raft cores have it too.
	Outage Outage `json:"longest_outage,omitzero"`

	// These count runs of real servers.
	Runs        uint64 `json:"runs,omitempty"`
	ManyServers uint64 `json:"runs_of_several_servers,omitempty"`
	Formed      uint64 `json:"runs_formed,omitempty"`      // the cluster formed before the faults ended
	WithFaults  uint64 `json:"runs_with_faults,omitempty"` // their scenario draws faults
	Struck      uint64 `json:"runs_struck,omitempty"`      // a fault struck the formed cluster
	Faults      ByName `json:"faults,omitempty"`           // the same, by each kind of fault that can strike
	// Disturbed counts the runs whose scenario draws no faults, and in which a fault of --set has struck.
	Disturbed uint64 `json:"runs_disturbed,omitempty"`
	// Unable has the faults that the user has named and the cluster cannot have: the name, and the reason in brackets.
	Unable ByName `json:"cannot_strike,omitempty"`
	// SameBuilds is not empty if upgrades are permitted and change nothing. It says what helps.
	SameBuilds string `json:"same_builds,omitempty"`
	// These count the runs with faults in which upgrades are permitted, and those of them in which a server has started the new build.
	WithUpgrade uint64 `json:"runs_with_upgrade,omitempty"`
	Upgraded    uint64 `json:"runs_of_new_build,omitempty"`
	// DiskCalls has the first mostDiskCalls crash points that the servers have reached during the faults. It counts the power
	// losses while a goroutine was paused there, or the kills if the file permits no power loss.
	DiskCalls ByName `json:"disk_calls,omitempty"`
	// Holds has as many gaps in their code, each by a short hash. It counts the holds in each.
	Holds ByName `json:"holds,omitempty"`
	// Unreached has the functions whose writes to the disk no run has reached, in the order of their names.
	Unreached []Unreached `json:"unreached,omitempty"`
	Snapshots Snapshots   `json:"snapshots,omitzero"`
	// Waited is the virtual nanoseconds by which fault windows began later, because they waited for the cluster.
	Waited uint64 `json:"waited_ns,omitempty"`

	// These count operations from the first answer on.
	Asked      ByName `json:"asked,omitempty"`       // by operation
	Answered   ByName `json:"answered,omitempty"`    // by operation
	AnsweredBy ByName `json:"answered_by,omitempty"` // by each server that clients ask
	InFaults   uint64 `json:"answered_in_faults,omitempty"`
	// The calm ones began in the formed cluster, and ended before any fault had struck.
	CalmAsked    uint64 `json:"calm_asked,omitempty"`
	CalmAnswered uint64 `json:"calm_answered,omitempty"`
	CalmError    Quote  `json:"calm_error,omitzero"`

	// Writes counts the acknowledged writes of values in built-in models. ReadBack counts the acknowledged operations of any
	// model whose value came back in an answer, with a fault between the two.
	Writes   uint64 `json:"writes,omitempty"`
	ReadBack uint64 `json:"read_back,omitempty"`
	// WithLoss counts the runs in which the checker has found a write to be lost after a restart.
	WithLoss uint64 `json:"runs_with_lost_write,omitempty"`
	// WritesAtRisk counts those of Writes that were acknowledged before a fault.
	WritesAtRisk uint64 `json:"writes_before_fault,omitempty"`
	// UnreadEnds is for runs without random faults. It counts the kills and power losses after which no earlier write was read.
	UnreadEnds uint64 `json:"unread_ends,omitempty"`
	// Unfelt is for such runs too. It has the kinds of faults that have begun, and that no server has felt.
	Unfelt ByName `json:"unfelt,omitempty"`

	// Followed counts the values that take-holders has looked for on the disks, after a client had seen them.
	Followed uint64 `json:"values_followed,omitempty"`
	// BeforeHolders is for one run in which that setup has begun. It has the events until then; see Demands.
	BeforeHolders Work `json:"-"`
	// These count the setups by the names of their lines.
	SetupsBegun     ByName `json:"setups_begun,omitempty"`
	SetupsCompleted ByName `json:"setups_completed,omitempty"`

	// These count the runs that look for a leader, and those that have found one.
	WatchedLeader uint64 `json:"runs_with_leads,omitempty"`
	WithoutLeads  uint64 `json:"runs_that_find_the_leader,omitempty"` // those of them without the key leads
	Leaderless    uint64 `json:"runs_with_leads_false,omitempty"`
	NoFailover    uint64 `json:"runs_with_failover_false,omitempty"`
	HadLeader     uint64 `json:"runs_with_leader,omitempty"`
	LeaderChanges uint64 `json:"leader_changes,omitempty"` // to another server, in the formed cluster
	// LoggedTerms has each Raft cluster of several servers whose key leads has ${term}, by its first kind of server. It
	// counts the terms with a leader. CheckedTerms counts those of them that had no exemption when their leader won.
	LoggedTerms  ByName `json:"terms_logged,omitempty"`
	CheckedTerms uint64 `json:"terms_checked,omitempty"`
	// LoneTerms counts the runs of several servers in which one has ${term}, and shares its terms with no other.
	LoneTerms uint64 `json:"runs_with_lone_terms,omitempty"`

	// These count the runs in which the table [operator] can replace servers, and the replacements that it has completed.
	WithOperator uint64 `json:"runs_with_operator,omitempty"`
	Replaced     uint64 `json:"members_replaced,omitempty"`
	// WithoutFind counts those runs without the request find. Unconfirmed counts their replacements in which a server has
	// responded to remove or add without any other server. They are not in Replaced.
	WithoutFind uint64 `json:"runs_without_find,omitempty"`
	Unconfirmed uint64 `json:"unconfirmed_replacements,omitempty"`
	// Operated counts the answers to its other operations, if a run has asked for them.
	Operated      ByName `json:"operated,omitempty"`
	OperatorError Quote  `json:"operator_error,omitzero"`

	// Compared has each server that the key inspect covers. It counts its states that were compared with another one.
	Compared        ByName `json:"compared,omitempty"`
	InspectionError Quote  `json:"inspection_error,omitzero"`

	// Checked has what the checks beside the model have checked, by a noun in the singular: "position".
	Checked ByName `json:"checked,omitempty"`
	Needs   []Need `json:"needs,omitempty"`
	// Rules has the signature of each rule whose check can be idle. It counts the runs in which that check had work.
	Rules ByName `json:"runs_that_checked,omitempty"`
	// WithoutOrder counts the runs in which the search for a legal order of the transactions gave up.
	WithoutOrder uint64 `json:"runs_without_transaction_order,omitempty"`

	// These are for the trial of the judge of a client program. Falsified has the false histories that it got, by the operation
	// whose records were false. Objected counts the operations for which it objected to one. It accepted all those of Ignored, and
	// of IgnoredReads: the operation that reads the state after the faults.
	Falsified    ByName `json:"falsified,omitempty"`
	Objected     uint64 `json:"runs_with_objection,omitempty"`
	Ignored      ByName `json:"ignored_by_judge,omitempty"`
	IgnoredReads ByName `json:"reads_ignored_by_judge,omitempty"`

	// These are by package. A package that has a run is in Tests, if only with 0.
	Tests     ByName `json:"tests,omitempty"`      // tests that ran to their end, and were not skipped
	TestsLeft ByName `json:"tests_left,omitempty"` // tests that should have run, and did not run to their end
	// TestsPutLast counts those of TestsLeft that were slow, and still waited when the campaign was stopped.
	TestsPutLast uint64 `json:"tests_put_last,omitempty"`
	// Passed has the runs in which each test or subtest has passed, by its scenario, a space and its name. A store
	// needs it to confirm a fix. A sum has only the first mostTests names.
	Passed ByName `json:"passed,omitempty"`
	// Skipped has the first MostSkipped tests that have skipped: the name as in Passed, a colon and the reason.
	Skipped ByName `json:"skipped,omitempty"`
	// Leaked has the runs in which tests have left a goroutine that can never go on, for the first MostLeaks places: the scenario, a
	// space, the test, a colon and the wait.
	Leaked ByName `json:"leaked,omitempty"`
	// Timing has the runs with each failure that --allow-timing has let pass: the name as in Passed, a colon and the wait.
	Timing ByName `json:"timing,omitempty"`
	// WholeSuites counts the runs in which a suite of Ginkgo was one test.
	WholeSuites uint64 `json:"runs_with_whole_suite,omitempty"`
	// Unpassed has the skips that name a variable which the caller has set and not passed: the name as in Passed, a space and
	// the variable.
	Unpassed ByName `json:"unpassed,omitempty"`
	// Symptoms and Callers have the names.Limits of the findings; see ByName.About. A store has them in its tally.
	Symptoms ByName `json:"-"`
	Callers  ByName `json:"-"`
	// AfterRefusal counts the runs with each RefusedTest. Stores do not need it.
	AfterRefusal ByName `json:"-"`
	// NotBegun counts the runs with each [EarlyExit]. A sum has only the first MostSkipped.
	NotBegun ByName `json:"not_begun,omitempty"`

	// Refused has the system calls that the simulator has refused to servers, and counts the runs with each.
	Refused ByName `json:"refused_calls,omitempty"`

	// WithUnwatchedEnd counts the runs in which the real kernel hid accesses past the end of a mapped file.
	WithUnwatchedEnd uint64 `json:"runs_with_unwatched_file_end,omitempty"`
}

// MostSkipped bounds Counts.Skipped, because reasons can differ in each run.
const MostSkipped = 100

// MostLeaks bounds Counts.Leaked.
const MostLeaks = 100

// MostRefused bounds Counts.Refused, because a name can have the arguments of its call.
const MostRefused = 32

// mostDiskCalls bounds Counts.DiskCalls.
const mostDiskCalls = 2000

// mostTests bounds Counts.Passed, because the names of subtests can differ in each run.
const mostTests = 50_000

// Quote is the error that was most frequent within one run.
type Quote struct {
	Count uint64 `json:"count"`
	Text  string `json:"text"`
}

// Keep makes q the more frequent one of q and other. The order of calls does not matter.
func (q *Quote) Keep(other Quote) {
	if other.Count > q.Count || other.Count == q.Count && other.Text < q.Text {
		*q = other
	}
}

// HadFaults reports whether a run of real servers had a fault.
func (c *Counts) HadFaults() bool { return c.Struck+c.Disturbed > 0 }

// Add adds other to c. It is commutative and associative. Afterwards c shares no memory with other.
func (c *Counts) Add(other *Counts) {
	c.addUnreached(other)
	c.Snapshots.add(&other.Snapshots)
	c.States.add(other.States)
	c.Outage.Keep(other.Outage)
	c.WithRace += other.WithRace
	c.WithC += other.WithC
	c.WithBinary += other.WithBinary
	c.Runs += other.Runs
	c.ManyServers += other.ManyServers
	c.Formed += other.Formed
	c.WithFaults += other.WithFaults
	c.Struck += other.Struck
	c.Faults.merge(other.Faults)
	c.Disturbed += other.Disturbed
	c.Unable.merge(other.Unable)
	c.SameBuilds = max(c.SameBuilds, other.SameBuilds)
	c.DiskCalls.merge(other.DiskCalls)
	c.DiskCalls = c.DiskCalls[:min(len(c.DiskCalls), mostDiskCalls)]
	c.Holds.merge(other.Holds)
	c.Holds = c.Holds[:min(len(c.Holds), mostDiskCalls)]
	c.WithUpgrade += other.WithUpgrade
	c.Upgraded += other.Upgraded
	c.Waited += other.Waited
	c.Asked.merge(other.Asked)
	c.Answered.merge(other.Answered)
	c.AnsweredBy.merge(other.AnsweredBy)
	c.InFaults += other.InFaults
	c.CalmAsked += other.CalmAsked
	c.CalmAnswered += other.CalmAnswered
	c.CalmError.Keep(other.CalmError)
	c.Writes += other.Writes
	c.WritesAtRisk += other.WritesAtRisk
	c.ReadBack += other.ReadBack
	c.WithLoss += other.WithLoss
	c.UnreadEnds += other.UnreadEnds
	c.Unfelt.merge(other.Unfelt)
	c.Followed += other.Followed
	c.BeforeHolders = c.BeforeHolders.Joined(other.BeforeHolders)
	c.SetupsBegun.merge(other.SetupsBegun)
	c.SetupsCompleted.merge(other.SetupsCompleted)
	c.WatchedLeader += other.WatchedLeader
	c.WithoutLeads += other.WithoutLeads
	c.Leaderless += other.Leaderless
	c.NoFailover += other.NoFailover
	c.HadLeader += other.HadLeader
	c.LeaderChanges += other.LeaderChanges
	c.LoggedTerms.merge(other.LoggedTerms)
	c.CheckedTerms += other.CheckedTerms
	c.LoneTerms += other.LoneTerms
	c.WithOperator += other.WithOperator
	c.Replaced += other.Replaced
	c.WithUnwatchedEnd += other.WithUnwatchedEnd
	c.Refused.merge(other.Refused)
	c.Refused = c.Refused[:min(len(c.Refused), MostRefused)]
	c.WithoutOrder += other.WithoutOrder
	c.WithoutFind += other.WithoutFind
	c.Unconfirmed += other.Unconfirmed
	c.Operated.merge(other.Operated)
	c.OperatorError.Keep(other.OperatorError)
	c.Compared.merge(other.Compared)
	c.InspectionError.Keep(other.InspectionError)
	c.Checked.merge(other.Checked)
	c.Rules.merge(other.Rules)
	for _, n := range other.Needs {
		c.AddNeed(n)
	}
	c.Falsified.merge(other.Falsified)
	c.Objected += other.Objected
	c.Ignored.merge(other.Ignored)
	c.IgnoredReads.merge(other.IgnoredReads)
	c.Tests.merge(other.Tests)
	c.TestsLeft.merge(other.TestsLeft)
	c.TestsPutLast += other.TestsPutLast
	c.Passed.merge(other.Passed)
	c.Passed = c.Passed[:min(len(c.Passed), mostTests)]
	c.Skipped.merge(other.Skipped)
	c.Skipped = c.Skipped[:min(len(c.Skipped), MostSkipped)]
	c.Timing.merge(other.Timing)
	c.Timing = c.Timing[:min(len(c.Timing), mostTests)]
	c.Leaked.merge(other.Leaked)
	c.Leaked = c.Leaked[:min(len(c.Leaked), MostLeaks)]
	c.WholeSuites += other.WholeSuites
	c.Unpassed.merge(other.Unpassed)
	c.Unpassed = c.Unpassed[:min(len(c.Unpassed), mostTests)]
	c.Symptoms.merge(other.Symptoms)
	c.Callers.merge(other.Callers)
	c.AfterRefusal.merge(other.AfterRefusal)
	c.AfterRefusal = c.AfterRefusal[:min(len(c.AfterRefusal), mostTests)]
	c.NotBegun.merge(other.NotBegun)
	c.NotBegun = c.NotBegun[:min(len(c.NotBegun), MostSkipped)]
}

// One returns the count of a run for which something is true or not.
func One(is bool) uint64 {
	if is {
		return 1
	}
	return 0
}
