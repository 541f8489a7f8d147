package workload

// One wrong counter contradicts many responses. So a run names only its worst conflict across a restart, and its worst
// one without a restart. It does so once for ids, and once for all other numbers. A wrong counter does not change the position
// of a value without a restart, so that has a violation of its own.

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/internal/check/positions"
)

// WrongPosition is the rule for positions, ids and versions.
const WrongPosition = "wrong-position"

func (ch *positionCheck) judge(j *verdict) {
	if !ch.hasPositions() && !ch.plan.has(Next) && len(ch.versions) == 0 {
		return
	}
	ch.claims = ch.collectClaims()
	ch.addVersions()
	ch.noteLackingPositions()
	conflicts := ch.claims.conflicts()
	for _, o := range ch.history {
		if o.isRead() {
			conflicts = append(conflicts, ch.claims.disorderIn(o)...)
		}
		conflicts = append(conflicts, ch.overtakersOf(o)...)
	}
	slices.SortStableFunc(conflicts, func(a, b conflict) int {
		return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.harm, b.harm), cmp.Compare(a.wrong.by.ret, b.wrong.by.ret))
	})
	j.Violations = ch.withConflicts(j.Violations, conflicts)
}

// withConflicts adds a violation for the first conflict of each class.
func (ch *positionCheck) withConflicts(ofModel []checker.Violation, conflicts []conflict) []checker.Violation {
	type class struct {
		isID, isChange, isLoss bool
		restart                restart
	}
	var found []checker.Violation
	named := map[class]bool{}
	if len(conflicts) > 0 && conflicts[0].kind <= ofVersions {
		ofModel, found = ch.blameVersions(ofModel, ch.violationOf(conflicts[0]))
		named[class{restart: ch.restartIn(conflicts[0]), isLoss: ch.lostWriteIn(conflicts[0]) != nil}] = len(found) > 0
	}
	conflicts = slices.DeleteFunc(conflicts, func(c conflict) bool { // a read may name the version of the store, or of its server
		return c.kind == ofVersions && (c.harm == positions.Changed || !c.isOfOneServer())
	})
	brokenAt := map[bool]int64{} // by isID: the first repetition across a restart, which explains later conflicts
	for _, c := range conflicts {
		isID, at := c.kind == ofIDs, c.wrong.by.ret
		if c.harm == positions.Repeated && ch.restartIn(c) != noRestart {
			brokenAt[isID] = min(at, cmp.Or(brokenAt[isID], at))
		}
	}
	causes := ch.causesOf(ofModel)
	for _, c := range conflicts {
		of := class{isID: c.kind == ofIDs, restart: ch.restartIn(c), isLoss: ch.lostWriteIn(c) != nil}
		of.isChange = c.harm == positions.Changed && of.restart == noRestart
		since, isBroken := brokenAt[of.isID]
		isLater := isBroken && of.restart == noRestart && since <= c.wrong.by.ret
		if named[of] || isLater && c.mayMixCounters() {
			continue
		}
		if !slices.ContainsFunc(causes, func(by cause) bool { return ch.explains(by, c) }) {
			found = append(found, ch.violationOf(c))
			named[of] = true
		}
	}
	return append(ofModel, found...)
}

// overtakersOf returns the conflicts of an acquire with those that got the lock while it waited, and yet got a higher token.
func (ch *positionCheck) overtakersOf(o *operation) (all []conflict) {
	own := ch.claims.placed[placedWrite{write: o, key: o.Key}]
	if o.verb.does != acquires || own.by == nil {
		return nil
	}
	lock := counter{kind: ofValues, key: o.Key}
	for _, other := range ch.claims.of[lock] {
		overtakes := o.call < other.Return && other.Return < o.ret && other.Position > own.Position
		if !overtakes {
			continue
		}
		mayHaveExpired := ch.plan.TTL > 0 && ch.earliestEnd(o) <= other.by.ended
		if !mayHaveExpired && !isReleased(o, other.by, ch.history) {
			all = append(all, conflict{counter: lock, harm: positions.Fell, wrong: own, earlier: other})
		}
	}
	return all
}

func (c conflict) isOfOneServer() bool {
	return !slices.ContainsFunc(c.operations(), func(o *operation) bool {
		namesNumber := c.kind == ofValues || o == c.earlier.by
		return namesNumber && o.endedAt != c.wrong.by.endedAt
	})
}

// mayMixCounters reports whether one number of a conflict can be from before a restart, or from another server.
func (c conflict) mayMixCounters() bool { return c.earlier.write == nil || !c.isOfOneServer() }

func (ch *positionCheck) restartIn(c conflict) restart {
	return min(ch.restartBetween(c.first(), &operation{ret: c.wrong.by.latestEffect()}), afterRestart)
}

func (c conflict) first() *operation {
	return slices.MinFunc(c.operations(), func(a, b *operation) int { return cmp.Compare(a.call, b.call) })
}

func (c conflict) operations() []*operation {
	return distinct([]*operation{c.wrong.by, c.earlier.by, c.wrong.write, c.earlier.write})
}

func (ch *positionCheck) violationOf(c conflict) checker.Violation {
	noun := ch.plan.nounOf(c.kind)
	says := func(one claim) string {
		number := fmt.Sprint(one.Position)
		if c.kind == ofVersions {
			number = fmt.Sprintf("%.60q", ch.versions[one.Position].version)
		}
		if one.write != nil && one.write != one.by {
			return fmt.Sprintf("%s saw the value of %s with the %s %s", one.by.name(), one.write.name(), noun, number)
		}
		return fmt.Sprintf("%s got the %s %s", one.by.name(), noun, number)
	}
	v := contradiction(WrongPosition, says(c.earlier)+", and then "+says(c.wrong), c.operations())
	switch {
	case c.kind == ofValues && ch.plan.model != lockModel:
		v.Mark = "writes are not in the order of their " + noun + "s"
	case c.harm == positions.Repeated:
		v.Mark = "one " + noun + " was given twice"
	case c.harm == positions.Fell:
		v.Mark = "the " + noun + " went back"
	default:
		v.Mark = "a value changed its " + noun
	}
	v.Mark += " " + ch.restartIn(c).String()
	if ch.restartIn(c) == noRestart {
		v.Detail += withAdvice(ch.adviceOn(c))
	}
	if write := ch.lostWriteIn(c); write != nil {
		return ch.asLoss(v, c, write)
	}
	return v
}

// adviceOn names the mistake in cluster.toml that would give such a conflict with a correct server, or returns "".
func (ch *positionCheck) adviceOn(c conflict) string {
	first := cmp.Or(c.earlier.write, c.earlier.by)
	isBetween := func(d *operation) bool { return first.call < d.latestEffect() && d.call < c.wrong.by.ret }
	switch {
	case c.kind != ofPositions:
	case c.wrong.by.isRead() && c.wrong.Write != 0, c.earlier.by.isRead() && c.earlier.Write != 0:
		return "If the read names the position of the store, and not that of its value, report it as current_position"
	case c.wrong.by.Key != c.earlier.by.Key && ch.plan.positions == ofStore:
		return "These are positions of different keys, and the checker expects one counter for the whole store"
	case ch.plan.positions != ofStore && slices.ContainsFunc(ch.claims.deletes[first.Key], isBetween):
		return "A delete may lie between them, and the checker expects a key to count on after a delete"
	}
	return ""
}
