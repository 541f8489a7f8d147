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

	ruleTermNotStored, ruleVoteNotStored, ruleLogNotStored = "term-not-stored", "vote-not-stored", "log-not-stored"
	ruleFewVotes, ruleFewCopies                            = "elected-without-quorum", "commit-without-quorum"
)

// The other rules of checker.Cluster need messages, or a state can break them without harm.
var (
	// ownRules hold for each server, whatever the others have forgotten.
	ownRules = []string{
		ruleTwoVotes, ruleVoteForgotten, "term-went-back", "leader-overwrites", "leader-truncates", ruleOlderLog, "old-term-commit",
		ruleEntryLost, ruleTermNotStored, ruleVoteNotStored, ruleLogNotStored, ruleFewVotes,
	}
	// sharedRules rely on the votes and entries of all servers.
	sharedRules = []string{
		"two-leaders-in-term", "prefix-differs", "entry-differs", "term-decreases", "missing-commitment", "commitment-behind-leader",
		ruleFewCopies, "commit-differs", "committed-truncated", "snapshot-differs", "snapshot-of-no-entry", ruleEntryRemoved,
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
