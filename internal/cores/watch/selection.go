package watch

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
	// OnlyClients: answers are judged by nothing that clients do not see. The order of the log is left
	// out, and the log indexes in the answers are judged instead.
	OnlyClients bool
	// No situation is counted, nor how old the answers to reads are, nor what optimisations do. No
	// judge needs these counts. Servers are looked at only when their core returns a Ready.
	NoSituations bool
}

// SelectionFor returns the fewest watchers that see each violation of the rule with this signature
// in the same step as all watchers do.
func SelectionFor(signature string) Selection {
	rule, ok := checker.RuleOf(signature)
	if !ok {
		return Selection{} // a judge of an application or of another protocol may report it
	}
	few := Selection{NoRequests: true, NoPromises: true, NoReactions: true, NoStates: true, NoDisks: true, NoRecoveries: true, NoAnswers: true, NoSituations: true}
	answers := few
	answers.NoStates, answers.NoAnswers, answers.NoSecondJudge = false, false, true
	if comparesWithTruth(rule.Name) {
		return Selection{NoDisks: true, NoRecoveries: true, NoAnswers: true}
	}
	switch rule.Property {
	case checker.ElectionSafety:
		few.NoPromises = rule.Name == "two-leaders-in-term" || rule.Name == "elected-again"
	case checker.LeaderCompleteness:
		switch rule.Name {
		case "commit-without-quorum":
			few.NoPromises, few.NoDisks = false, false
		case "vote-for-older-log":
			few.NoPromises, few.NoReactions = false, false
		}
	case checker.LogMatching:
		few.NoStates = rule.Name != "entry-differs" // the data may have changed when they are applied
	case checker.StateMachineSafety:
		few.NoStates = false
		if rule.Name == "commit-went-back" { // not only with a Ready
			few.NoRequests, few.NoSituations = false, false
		}
	case checker.ExactlyOnce:
		if rule.Name == "ordered-twice" {
			return answers
		}
		few.NoStates = false
	case checker.Durability:
		switch rule.Name {
		case "acknowledged-uncommitted", "acknowledged-unapplied", "acknowledged-unexecuted":
			few.NoRequests, few.NoStates = false, false
		case "acknowledged-not-committed":
			return answers
		case "image-not-recovered", "image-damaged", "image-differs":
			few.NoDisks, few.NoRecoveries = false, false
		case "acknowledged-before-durable", "acknowledged-entry-lost", "vote-not-on-disk", "term-not-on-disk":
			few.NoPromises, few.NoDisks = false, false
		default:
			few.NoDisks = false
		}
	case checker.Linearizability:
		switch rule.Name {
		case "read-behind-commit", "read-confirmed-by-deposed-leader":
			few.NoRequests, few.NoDuties = false, true
		case "read-without-quorum":
			few.NoRequests, few.NoPromises, few.NoReactions, few.NoDuties = false, false, false, true
		case "not-linearizable", "out-of-contract":
			// A search finds out whether there is a legal order. So it does not matter if servers
			// that disagree about the log make the order in which commands took effect unclear.
			answers.NoLogs = true
			return answers
		case "index-went-back", "index-taken-twice", "states-differ-at-index", "index-without-state":
			answers.OnlyClients = true
			return answers
		case "lease-overlaps-leader", "answer-makes-no-sense":
		default:
			return answers
		}
	case checker.ConfigurationSafety:
		if rule.Name == "member-counted-anew" {
			few.NoPromises, few.NoReactions = false, false
		}
	case checker.Crash:
		few.NoPromises = rule.Name != "message-differs"
	case checker.SessionOrder:
		switch rule.Name {
		case "session-limit-missed":
			few.NoRequests, few.NoStates, few.NoPromises, few.NoReactions = false, false, false, false
		case "out-of-order":
			few.NoStates = false
		case "number-skipped", "log-time-leapt", "read-ahead-of-state", "session-ended-early":
			few.NoRequests, few.NoStates = false, false
		default:
			return answers
		}
	case checker.LockSafety:
		return answers
	case checker.Routing, checker.Liveness, checker.Bound:
		if rule.Name == "quorum-without-answer" {
			few.Waits, few.NoStates, few.NoLogs = true, false, true
			return few
		}
		few.NoRequests, few.NoStates = false, rule.Name != "request-swallowed"
		switch rule.Name {
		case "election-without-need", "vote-against-leader", "later-term-ignored", "leads-without-disk", "stepped-down-without-need", "transfer-not-begun", "transfer-without-effect",
			"transfer-too-long", "leader-forgotten", "election-missing", "early-append-lost", "needless-refusal", "refusal-disregarded", "refused-again", "loss-not-noticed", "entries-held-back",
			"read-rounds-without-answer", "joint-not-left", "member-left-behind", "needless-snapshot", "appends-without-answer",
			"lease-missing", "repeated-too-often", "entries-sent-again", "messages-without-need":
			few.NoPromises, few.NoReactions, few.NoSituations = false, false, false // these need every message and every change of the status
		case "reply-missing", "read-left-open", "message-without-answer", "leads-without-quorum", "leads-without-answers", "stopped-below-limit",
			"leader-without-effect", "commit-held-back", "waiting-misreported", "limit-exceeded", "snapshot-too-early", "snapshot-missing":
			few.NoPromises, few.NoReactions, few.NoSituations, few.NoStates = false, false, false, false // and what servers apply
		case "no-convergence":
			few.NoPromises, few.NoReactions = false, false // parts of snapshots may be progress
		}
	}
	return few
}
