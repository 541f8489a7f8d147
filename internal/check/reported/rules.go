package reported

import (
	"slices"

	"raftsim/checker"
)

const (
	ruleTwoVotes      = "two-votes-in-term"
	ruleVoteForgotten = "vote-forgotten"
	ruleOlderLog      = "vote-for-older-log"
	ruleEntryLost     = "acknowledged-entry-lost"
	ruleEntryRemoved  = "entry-of-term-removed"
	ruleEntryDiffers  = "entry-differs"
	ruleInvalidState  = "invalid-state"

	ruleTermNotStored, ruleVoteNotStored, ruleLogNotStored = "term-not-stored", "vote-not-stored", "log-not-stored"
	ruleFewVotes, ruleFewCopies                            = "elected-without-quorum", "commit-without-quorum"
)

// The other rules of checker.Cluster need messages, or a state can break them without harm.
var (
	// ownRules hold for each server, whatever the others have forgotten.
	ownRules = []string{
		ruleTwoVotes, ruleVoteForgotten, "term-went-back", "leader-overwrites", "leader-truncates", ruleOlderLog, "old-term-commit",
		ruleEntryLost, ruleTermNotStored, ruleVoteNotStored, ruleLogNotStored, ruleFewVotes, "two-changes-at-once", ruleInvalidState,
	}
	// sharedRules rely on the votes and entries of all servers.
	sharedRules = []string{
		"two-leaders-in-term", "prefix-differs", ruleEntryDiffers, "term-decreases", "missing-commitment", "commitment-behind-leader",
		ruleFewCopies, "commit-differs", "committed-truncated", "snapshot-differs", "snapshot-of-no-entry", "snapshot-uncommitted", ruleEntryRemoved,
	}
)

// WithRules appends the rules of reported states that a list lacks.
func WithRules(list []checker.Rule) []checker.Rule {
	for _, rule := range checker.Rules() {
		isListed := slices.ContainsFunc(list, func(r checker.Rule) bool { return r.Signature() == rule.Signature() })
		if !isListed && slices.Contains(slices.Concat(ownRules, sharedRules), rule.Name) {
			list = append(list, rule)
		}
	}
	return list
}

// hasChecked reports whether a rule had work, and was on to the end. Only such a run can show that a finding is fixed.
func (g *group) hasChecked(rule string) bool {
	switch rule {
	case ruleTermNotStored, ruleVoteNotStored, ruleLogNotStored:
		return g.storesAtOnce && g.cluster.Elections() > 0
	case ruleFewVotes:
		return g.hasLedSeen
	case ruleFewCopies:
		return g.hasLedSeen && !g.isExcused
	}
	return g.cluster.Elections() > 0 && !g.isExcused
}

// adviceOn names the causes that a violation does not show, and the mistake in the reports that can break its rule too.
func (s *server) adviceOn(rule string) string {
	switch rule {
	case ruleTermNotStored, ruleVoteNotStored, ruleLogNotStored:
		return ". Each write needs a call of Stored. If the Raft stores later, but before it responds, declare StoresLater"
	case ruleEntryDiffers:
		return ". If a command may differ between servers, let State.Entry return nil in its place"
	case ruleFewVotes, ruleFewCopies:
		const causes = ". A server may have responded before its write, or the leader may have counted an old response"
		if s.members.isReported {
			return causes
		}
		return causes + ". State.Voters is needed only if the members change, or some do not vote"
	case ruleInvalidState:
		return ". Its earlier states were valid. If the Raft is right here, correct the function that Watch gets"
	}
	return ""
}
