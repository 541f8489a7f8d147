package kind

// Raft writes these. Their values are term, peer (a process), and index, or first and last. An event
// about one operation also has client and number. For entries, term is that of the last one.
const (
	// Elections. Term is that of the election, and peer is the candidate.
	TimedOut       = "timed-out" // becomes a pre-candidate
	AskedPreVotes  = "asked-pre-votes"
	GrantedPreVote = "granted-pre-vote"
	Stood          = "stood"
	Voted          = "voted"
	RefusedVote    = "refused-vote" // also a pre-vote, and also by silence
	Led            = "led"          // a core adds the votes that it has got: votes (processes), vote-terms and vote-times (of their arrival)
	SteppedDown    = "stepped-down" // term is the one that the server is in now
	Followed       = "followed"
	EnteredTerm    = "entered-term" // as a follower
	CountedVote    = "counted-vote" // by the library of a real server; values: voter (its id there), term
	HandedOver     = "handed-over"

	// Logs.
	Appended      = "appended" // by the leader
	Replicated    = "replicated"
	Stored        = "stored"         // by a follower
	RefusedAppend = "refused-append" // also a snapshot; values: on (the leader's last request, in words), end (of the log, like 4/t1)
	Removed       = "removed"        // a core adds entries (like 4-5/t1) and on (the message that it has handled, in words; may be "")
	Committed     = "committed"      // by the first server that does
	NotCommitted  = "not-committed"
	Learned       = "learned" // that entries are committed
	Applied       = "applied"
	RefusedChange = "refused-change"

	// Snapshots.
	TookSnapshot = "took-snapshot"
	SentSnapshot = "sent-snapshot"
	Installed    = "installed"

	// Reads that bypass the log.
	AskedReadIndex = "asked-read-index"
	GaveReadIndex  = "gave-read-index"
	ConfirmedRead  = "confirmed-read"
	UsedLease      = "used-lease"

	RefusedStart = "refused-start" // value: error
	KeptDown     = "kept-down"     // value: servers

	// A drill, which makes a new cluster from copies of disks, and the end of a run before its last deadline.
	DrillGivenUp   = "drill-given-up"
	DrillRecovered = "drill-recovered" // values: peer (whose log or backup is used), index and term (its last entry), complete (1 or 0)
	DrillPassed    = "drill-passed"
	EndedEarly     = "ended-early"
)

// A Raft that reports its state has the events of elections, logs and snapshots too.
const (
	// OfReport is a further value of these events. It is the number of their cluster in the run, from 1.
	OfReport = "reported"
	// Breach follows the events of a report that breaks a rule. It has no text. Values: detail (of the violation), servers (of the cluster).
	Breach = "breach"
)

// The register writes these. Their values are key, index (the position of the key, from 1), and the
// timestamp: term is its counter, and peer its writer.
const (
	Kept    = "kept"    // a replica has a new version
	Stamped = "stamped" // a client takes a timestamp for its write
)
