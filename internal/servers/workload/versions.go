package workload

// A client that sends ${version} takes each version for one value. If the server breaks that, the model sees only wrong
// outcomes of cas. This file names their cause. A version is any text, and may come again after a delete.

import (
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/sim"
)

// seenVersion is a version that a client has seen during an operation.
type seenVersion struct {
	by             *operation
	value, version string
}

// TakeVersion takes a note of the client of package requests: a value, a space, and its version.
func (ch *positionCheck) TakeVersion(who sim.ProcID, note string) {
	if c := ch.clientOf(who); c != nil && c.current != nil {
		value, version, _ := strings.Cut(note, " ")
		ch.versions = append(ch.versions, seenVersion{by: c.current, value: value, version: version})
	}
}

// addVersions adds their claims. The position of a version is its first index in positionCheck.versions.
func (ch *positionCheck) addVersions() {
	first := map[string]int{}
	for at, seen := range slices.Backward(ch.versions) {
		first[seen.version] = at
	}
	for _, seen := range ch.versions {
		write := ch.claims.writerOf(seen.value, seen.by)
		if write != nil && seen.by.outcome == answered && slices.Contains(write.writtenKeys(), seen.by.Key) {
			ch.claims.add(counter{kind: ofVersions, key: seen.by.Key}, claimAbout(write, seen.by, uint64(first[seen.version])))
		}
	}
}

// blameVersions takes the violations of the keys in which only conditions of cas are wrong, and gives them the name of their cause.
func (ch *positionCheck) blameVersions(all []checker.Violation, cause checker.Violation) (others, blamed []checker.Violation) {
	for _, v := range all {
		wrong := v.Against.Operations[0]
		at := slices.IndexFunc(ch.history, func(o *operation) bool { return o.client == wrong.Client && o.Number == wrong.Seq })
		mayFollow := len(ch.versions) > 0 && v.Rule == "not-linearizable" && at >= 0
		if !mayFollow || !ch.isLegalWithoutConditions(ch.history[at].Key) {
			others = append(others, v)
			continue
		}
		named := cause
		named.Detail += ". So a cas went wrong: " + v.Detail
		blamed = append(blamed, named)
	}
	return others, blamed
}

func (ch *positionCheck) isLegalWithoutConditions(key string) bool {
	k := ch.keyHistory(key, ch.budget())
	k.replace((*operation).withoutCondition)
	return k.refusal(historyOf(k.ops, ch.plan.weak())) == nil && !k.undecided
}
