package judge

// A client that sends ${version} takes each version for one value. If the server breaks that, the model sees only wrong
// outcomes of cas. This file names their cause. A version is any text, and may come again after a delete.

import (
	"slices"

	"raftsim/checker"
	"raftsim/internal/servers/history"
)

// seenVersion is a version that a client has seen during an operation.
type seenVersion struct {
	by             *history.Operation
	value, version string
}

// SawVersion takes the version of a value that a client has seen during an operation.
func (ch *Positions) SawVersion(by *history.Operation, value, version string) {
	ch.versions = append(ch.versions, seenVersion{by: by, value: value, version: version})
}

// addVersions adds their claims. The position of a version is its first index in Positions.versions.
func (ch *Positions) addVersions() {
	first := map[string]int{}
	for at, seen := range slices.Backward(ch.versions) {
		first[seen.version] = at
	}
	for _, seen := range ch.versions {
		write := ch.claims.writerOf(seen.value, seen.by)
		if write != nil && seen.by.Outcome == history.Answered && slices.Contains(write.WrittenKeys(), seen.by.Key) {
			ch.claims.add(counter{kind: ofVersions, key: seen.by.Key}, claimAbout(write, seen.by, uint64(first[seen.version])))
		}
	}
}

// blameVersions takes the violations of the keys in which only conditions of cas are wrong, and gives them the name of their cause.
func (ch *Positions) blameVersions(all []checker.Violation, cause checker.Violation) (others, blamed []checker.Violation) {
	for _, v := range all {
		wrong := v.Against.Operations[0]
		at := slices.IndexFunc(ch.History, func(o *history.Operation) bool { return o.ClientID == wrong.Client && o.Number == wrong.Seq })
		mayFollow := len(ch.versions) > 0 && v.Rule == "not-linearizable" && at >= 0
		if !mayFollow || !ch.isLegalWithoutConditions(ch.History[at].Key) {
			others = append(others, v)
			continue
		}
		named := cause
		named.Detail += ". So a cas went wrong: " + v.Detail
		blamed = append(blamed, named)
	}
	return others, blamed
}

func (ch *Positions) isLegalWithoutConditions(key string) bool {
	k := ch.keyHistory(key, ch.budget())
	k.replace(withoutCondition)
	return k.refusal(historyOf(k.ops, ch.Plan.Weak())) == nil && !k.undecided
}
