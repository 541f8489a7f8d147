package facts

import "raftsim/checker"

// Selection says which watchers a run has. The zero value has all of them. The selection changes
// neither the course of a run nor its digest. Rules without a judge are not checked.
type Selection struct {
	None bool // no judge, counter or story; the other fields have no effect
	// No judge follows terms, votes, logs, commitments and memberships. All other judges of servers
	// need this, so only the answers of clients are judged.
	NoLogs bool
	// No judge or counter follows requests, reads, replies and waits of clients. This includes
	// NoSituations.
	NoRequests bool
	// No judge looks at what servers owe: answers, messages to silent followers, and the right way of
	// requests. NoRequests leaves out this judge, too.
	NoDuties bool
	Waits    bool // the judge of how long clients wait looks at them in spite of NoRequests
	// No judge checks that the sender of a message has kept on disk what it promises, that the votes
	// and copies that were sent are those of a majority, or that the encoding keeps all fields.
	NoPromises bool
	// No judge compares what servers do with the messages that they have got: candidacies, votes
	// against a leader or for an older log, transfers, and what leaders send to followers.
	NoReactions bool
	// No judge looks at the entries that state machines apply, and at their states. Answers are not
	// judged either, because that needs the order in which commands took effect.
	NoStates bool
	// No judge decodes the bytes on disks; the others rely on the reports of the servers.
	NoDisks bool
	// The storage does not recover copies of disks, to compare the result with the decoded bytes.
	NoRecoveries bool
	NoAnswers    bool // no judge searches for a legal order of the answers that clients received
	// Answers that the order of the log explains are not judged in a second way.
	NoSecondJudge bool
	// No situation is counted, nor how old the answers to reads are, nor what optimisations do. No
	// judge needs these counts. Servers are looked at only when their core returns a Ready.
	NoSituations bool
}

// SelectionFor returns the fewest watchers that see each violation of the rule with this signature
// in the same step as all watchers do. A rule that it does not list gets all watchers, which is only slower.
func SelectionFor(signature string) Selection {
	rule, ok := checker.RuleOf(signature)
	if !ok {
		return Selection{} // a judge of an application or of another protocol may report it
	}
	few := Selection{NoRequests: true, NoPromises: true, NoReactions: true, NoStates: true, NoDisks: true, NoRecoveries: true, NoAnswers: true, NoSituations: true}
	switch rule.Signature() {
	case "ES/two-leaders-in-term", "ES/elected-again", "LAO/leader-overwrites", "LAO/leader-truncates", "LM/log-gap", "LM/prefix-differs",
		"LM/entry-not-of-leader", "LM/term-decreases", "LM/snapshot-of-no-entry", "LC/missing-commitment", "LC/commitment-behind-leader",
		"LC/old-term-commit", "LIN/lease-overlaps-leader", "LIN/answer-makes-no-sense", "CRASH/server-halted", "CRASH/malformed-message",
		"CRASH/panic-of-replica", "CRASH/panic-*", "CFG/two-changes-at-once", "CFG/change-before-own-commit", "CFG/no-common-quorum",
		"CFG/left-otherwise", "CFG/configuration-not-in-force", "CFG/config-differs", "CFG/config-of-no-entry", "CFG/learner-elected",
		"CFG/outsider-elected", "CFG/learner-leads", "CFG/outsider-leads":
	case "ES/elected-without-quorum", "ES/two-votes-in-term", "ES/vote-forgotten", "ES/term-went-back", "CRASH/message-differs":
		few.NoPromises = false
	case "LM/entry-differs", "SMS/commit-differs", "SMS/commit-beyond-log", "SMS/committed-truncated", "SMS/applied-differs",
		"SMS/applied-uncommitted", "SMS/apply-gap", "SMS/apply-repeat", "SMS/applied-went-back", "SMS/state-differs", "SMS/execution-differs",
		"SMS/snapshot-differs", "SMS/snapshot-uncommitted", "SMS/compacted-uncommitted", "SMS/compacted-unapplied", "EO/executed-twice",
		"SESS/out-of-order":
		few.NoStates = false
	case "LM/append-not-from-log", "LC/vote-while-abstaining", "LC/log-overstated", "SMS/commit-of-later-term", "SMS/uncommitted-announced",
		"SMS/wrong-chunk-stored", "LIN/read-before-own-commit", "LIN/read-not-confirmed", "LIN/read-name-repeated", "LIN/vote-after-restart",
		"LIN/vote-during-lease", "LIN/lease-during-transfer", "DUR/acts-during-install", "DUR/incarnation-repeated", "LIVE/transfer-not-as-asked",
		"LIVE/transfer-disregarded", "LIVE/accepted-during-transfer", "LIVE/reason-untrue", "LIVE/snapshot-not-as-asked",
		"LIVE/snapshot-not-finished", "LIVE/leader-not-elected", "LIVE/status-untrue", "LIVE/hard-state-untrue", "LIVE/counter-untrue",
		"LIVE/request-untrue", "LIVE/answer-untrue", "LIVE/match-untrue", "LIVE/commit-understated", "LIVE/commit-not-learned",
		"LIVE/fitting-append-refused", "LIVE/hint-untrue", "LIVE/snapshot-offset-untrue", "LIVE/chunk-held-back",
		"LIVE/vote-refused-without-reason", "LIVE/lost-election-continued", "LIVE/reply-missing", "LIVE/read-left-open",
		"LIVE/message-without-answer", "LIVE/commit-held-back", "LIVE/waiting-misreported", "LIVE/leads-without-quorum",
		"LIVE/leads-without-answers", "LIVE/stopped-below-limit", "LIVE/leader-without-effect", "BOUND/snapshot-too-early",
		"BOUND/snapshot-missing", "BOUND/limit-exceeded", "BOUND/entries-removed-too-early", "BOUND/chunk-without-need", "BOUND/old-snapshot-kept",
		"BOUND/needless-announcement", "CFG/change-differs", "CFG/committed-config-differs", "CFG/answer-as-former-member", "ROUTE/reply-untrue",
		"ROUTE/answered-twice", "ROUTE/members-untrue":
		// These also need what servers apply.
		few.NoRequests, few.NoPromises, few.NoReactions, few.NoStates, few.NoSituations = false, false, false, false, false
	case "LC/vote-for-older-log", "CFG/member-counted-anew":
		few.NoPromises, few.NoReactions = false, false
	case "LC/commit-without-quorum", "DUR/acknowledged-before-durable", "DUR/acknowledged-entry-lost", "DUR/vote-not-on-disk", "DUR/term-not-on-disk":
		few.NoPromises, few.NoDisks = false, false
	case "SMS/commit-went-back":
		// The commit index can fall without a Ready.
		few.NoRequests, few.NoStates, few.NoSituations = false, false, false
	case "LIN/not-linearizable", "LIN/out-of-contract":
		// A search finds out whether there is a legal order, also if servers disagree about the log.
		few.NoStates, few.NoAnswers = false, false
		few.NoLogs, few.NoSecondJudge = true, true
	case "LIN/read-behind-commit", "LIN/read-confirmed-by-deposed-leader":
		few.NoRequests = false
		few.NoDuties = true
	case "LIN/read-without-quorum":
		few.NoRequests, few.NoPromises, few.NoReactions = false, false, false
		few.NoDuties = true
	case "LIN/dropped-took-effect", "LIN/timestamp-taken-twice", "EO/ordered-twice", "DUR/acknowledged-not-committed", "SESS/no-outcome",
		"SESS/read-went-back", "SESS/stale-read-of-no-state", "SESS/sequential-read-of-no-state", "LOCK/two-owners", "LOCK/old-token-honoured",
		"LOCK/resource-went-back", "LOCK/child-outlives-owner", "LOCK/lease-cut-short", "LOCK/number-given-twice":
		few.NoStates, few.NoAnswers = false, false
		few.NoSecondJudge = true
	case "DUR/acknowledged-uncommitted", "DUR/acknowledged-unapplied", "DUR/acknowledged-unexecuted", "SESS/number-skipped",
		"SESS/read-ahead-of-state", "SESS/session-ended-early", "SESS/log-time-leapt", "ROUTE/request-swallowed":
		few.NoRequests, few.NoStates = false, false
	case "DUR/commit-not-on-disk", "DUR/gap-on-disk", "DUR/stored-differs", "DUR/compacted-before-snapshot", "DUR/recovered-differs",
		"DUR/joined-otherwise", "DUR/recovery-failed", "DUR/recovery-misreported", "DUR/recovery-lost-writes", "DUR/damage-not-recognised",
		"DUR/damage-forgotten", "DUR/mark-went-back", "DUR/refused-needlessly", "DUR/server-halted",
		"DUR/returned-without-majority", "DUR/version-forgotten", "DUR/replica-does-not-start", "DUR/replica-halted":
		few.NoDisks = false
	case "DUR/image-not-recovered", "DUR/image-damaged", "DUR/image-differs":
		few.NoDisks, few.NoRecoveries = false, false
	case "LIVE/no-leader", "LIVE/no-progress", "LIVE/no-final-reads", "LIVE/server-answers-no-reads", "LIVE/server-missing",
		"LIVE/membership-not-reached", "LIVE/silent-leader", "LIVE/acknowledgement-forgotten", "LIVE/work-left-over", "LIVE/change-not-begun",
		"LIVE/read-without-answer", "LIVE/proposal-without-commit", "LIVE/refused-without-need", "LIVE/operation-without-end",
		"BOUND/steps-per-run", "BOUND/message-storm", "BOUND/zero-time-loop", "BOUND/turns-without-end", "BOUND/front-queue", "BOUND/log-not-compacted",
		"BOUND/snapshot-removed-too-early", "BOUND/sync-without-need", "BOUND/files-left-open", "BOUND/run-without-end", "ROUTE/forwarded-twice",
		"ROUTE/forwarded-elsewhere", "ROUTE/answered-by-another", "ROUTE/named-elsewhere", "ROUTE/balanced-elsewhere", "ROUTE/left-its-server",
		"ROUTE/request-not-kept", "ROUTE/forwarded-after-answer", "ROUTE/loss-not-reported", "ROUTE/too-many-redirects", "ROUTE/asked-otherwise",
		"ROUTE/member-unknown":
		few.NoRequests = false
	case "LIVE/no-convergence":
		// Parts of snapshots may be progress.
		few.NoRequests, few.NoPromises, few.NoReactions = false, false, false
	case "LIVE/election-without-need", "LIVE/election-missing", "LIVE/leader-forgotten", "LIVE/vote-against-leader", "LIVE/later-term-ignored",
		"LIVE/leads-without-disk", "LIVE/stepped-down-without-need", "LIVE/transfer-not-begun", "LIVE/transfer-without-effect",
		"LIVE/transfer-too-long", "LIVE/lease-missing", "LIVE/joint-not-left", "LIVE/member-left-behind", "LIVE/entries-held-back",
		"LIVE/loss-not-noticed", "LIVE/refused-again", "LIVE/early-append-lost", "BOUND/needless-snapshot", "BOUND/appends-without-answer",
		"BOUND/refusal-disregarded", "BOUND/needless-refusal", "BOUND/read-rounds-without-answer", "BOUND/repeated-too-often",
		"BOUND/entries-sent-again", "BOUND/messages-without-need":
		// These need every message and every change of the status.
		few.NoRequests, few.NoPromises, few.NoReactions, few.NoSituations = false, false, false, false
	case "LIVE/quorum-without-answer":
		few.NoStates = false
		few.NoLogs, few.Waits = true, true
	case "SESS/session-limit-missed":
		few.NoRequests, few.NoPromises, few.NoReactions, few.NoStates = false, false, false, false
	default:
		return Selection{}
	}
	return few
}
