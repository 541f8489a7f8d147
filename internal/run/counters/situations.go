package counters

// Situation is an event in a cluster that its users have to understand. Situations are counted in
// every run with watchers, and do not affect it.
type Situation uint8

// Situations, in the order of a report.
const (
	SituationCommitted Situation = iota
	SituationCommitLearnt
	SituationForwarded
	SituationOwnLogAnswer

	SituationNoMajorityWrite // stories mention the situations from here on
	SituationCommittedAfterReturn
	SituationUncommittedLost
	SituationUncommittedSurvives
	SituationLeaderLostBeforeMajority
	SituationLeaderLostBeforeCommit
	SituationLeaderLostBeforeTelling
	SituationOldTermNotCounted
	SituationOldTermCommitted
	SituationHeadOfLineBlocked
	SituationOutcomeUnknown

	SituationTwoLeaders
	SituationCutOffLeaderWrite
	SituationOldLeaderDeposed
	SituationLeaderGaveUp
	SituationSurplusOverwritten
	SituationSplitVote
	SituationOlderLogRefused
	SituationVoteTaken
	SituationTermsSkipped

	SituationExLeaderReached
	SituationHeldForLeader
	SituationReforwarded
	SituationDuplicateSuppressed
	SituationEarlyHeld

	SituationRemovedStands
	SituationChangeRefused

	situationEnd
)

// SituationSpec describes a situation.
type SituationSpec struct {
	Name string // does not change
	Doc  string // one sentence
	Calm bool   // it can happen without any disturbance, though rarely
}

// Situations returns all situations, by number.
func Situations() [situationEnd]SituationSpec {
	return [situationEnd]SituationSpec{
		SituationCommitted:    {"committed", "a leader commits entries of its own term that a majority has (C9.1)", true},
		SituationCommitLearnt: {"commit-learnt", "a server learns from a message that another server has committed an entry (C9.1)", true},
		SituationForwarded:    {"forwarded", "a follower forwards a request to the leader that it knows (A2)", true},
		SituationOwnLogAnswer: {"own-log-answer", "a server that is not the leader answers a command that it accepted, after it has applied the entry (A3)", true},

		SituationNoMajorityWrite:          {"write-without-majority", "a leader appends an operation to its log while it cannot reach a majority (C9.2)", false},
		SituationCommittedAfterReturn:     {"committed-after-majority-returns", "an operation that a leader accepted without a majority is committed later (C9.2)", false},
		SituationUncommittedLost:          {"uncommitted-lost", "an operation in a leader's log is lost, because another entry is committed in its place (C2, C9.3)", false},
		SituationUncommittedSurvives:      {"uncommitted-survives", "an operation that was not committed when its leader died or was deposed is committed later (C9.3, C9.4)", false},
		SituationLeaderLostBeforeMajority: {"leader-lost-before-majority", "a leader dies or is deposed while less than a majority has an operation of its term (C9.3)", false},
		SituationLeaderLostBeforeCommit:   {"leader-lost-before-commit", "a leader dies or is deposed while a majority has an operation of its term and no server has committed it (C9.4)", false},
		SituationLeaderLostBeforeTelling:  {"leader-lost-before-telling", "a leader dies that was the only server to know that an entry is committed (C9.5)", false},
		SituationOldTermNotCounted:        {"old-term-not-counted", "a leader knows that a majority has an entry of an earlier term, and does not commit it by counting (C9.4, Figure 8)", false},
		SituationOldTermCommitted:         {"old-term-committed-with-own", "a leader commits an operation of an earlier term together with an entry of its own term (C9.4)", false},
		SituationHeadOfLineBlocked:        {"head-of-line-blocked", "an operation is in a log after one of another client that cannot reach a majority (C12)", false},
		SituationOutcomeUnknown:           {"outcome-unknown", "a client gives up an operation and does not know whether it succeeded (C9.2)", true},

		SituationTwoLeaders:         {"two-leaders-at-once", "a server becomes leader while that of an earlier term still believes that it leads (A6, C9.6)", false},
		SituationCutOffLeaderWrite:  {"write-to-cut-off-leader", "a leader appends an operation to its log although a later term already has a leader (C9.6)", false},
		SituationOldLeaderDeposed:   {"old-leader-deposed", "a leader hears of a larger term and becomes a follower (C4, C9.6)", false},
		SituationLeaderGaveUp:       {"leader-gave-up", "a leader that is still a voter steps down within its term", false},
		SituationSurplusOverwritten: {"surplus-overwritten", "a follower loses the entries by which its log was longer than that of its leader at the election (C9.7)", false},
		SituationSplitVote:          {"split-vote", "a term ends without a leader, although several servers were candidates in it (C7)", true},
		SituationOlderLogRefused:    {"older-log-refused", "a server refuses its vote to a candidate with an older log (C6)", true},
		SituationVoteTaken:          {"vote-taken", "a server refuses its vote after it has voted for another candidate in this term (C6)", true},
		SituationTermsSkipped:       {"terms-skipped", "a server misses a term that had a leader (A6)", false},

		SituationExLeaderReached:     {"forward-met-no-leader", "a forwarded request reaches a server that is not the leader, or no longer (A4)", false},
		SituationHeldForLeader:       {"held-for-leader", "a follower that knows no leader keeps a request until it knows one (A2)", false},
		SituationReforwarded:         {"re-forwarded", "a follower forwards a request to a new leader after it has kept or forwarded it before (A4)", false},
		SituationDuplicateSuppressed: {"duplicate-suppressed", "a second copy of an operation is committed and not executed, counted at each server", false},
		SituationEarlyHeld:           {"early-held", "an operation that arrived before the previous one waits in the state machine, counted at each server (B5)", true},

		SituationRemovedStands: {"removed-server-stands", "a server asks for votes although it is not a voter in the newest committed configuration, counted at each request", false},
		SituationChangeRefused: {"change-before-own-commit-refused", "a leader refuses to change the membership because it has not committed an entry of its own term (thesis section 4.1, as corrected in 2015)", false},
	}
}
