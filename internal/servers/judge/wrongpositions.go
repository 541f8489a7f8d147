package judge

// One wrong counter contradicts many responses. So a run names only its worst conflict across a restart, and its worst
// one without a restart. It does so once for ids, and once for all other numbers. A wrong counter does not change the position
// of a value without a restart, so that has a violation of its own.

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/internal/check/positions"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
)

// Judge adds the conflicts between numbers that the other violations do not explain.
func (ch *Positions) Judge(j *Verdict) {
	if !ch.hasPositions() && !ch.Plan.Has(workplan.Next) && len(ch.versions) == 0 {
		return
	}
	ch.claims = ch.collectClaims()
	ch.addVersions()
	ch.noteLackingPositions()
	conflicts := ch.claims.conflicts()
	for _, o := range ch.History {
		if o.IsRead() {
			conflicts = append(conflicts, ch.claims.disorderIn(o)...)
		}
		conflicts = append(conflicts, ch.overtakersOf(o)...)
	}
	slices.SortStableFunc(conflicts, func(a, b conflict) int {
		return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.harm, b.harm), cmp.Compare(a.wrong.by.Return, b.wrong.by.Return))
	})
	j.Violations = ch.withConflicts(j.Violations, conflicts)
}

// withConflicts adds a violation for the first conflict of each class.
func (ch *Positions) withConflicts(ofModel []checker.Violation, conflicts []conflict) []checker.Violation {
	type class struct {
		isID, isChange, isLoss bool
		restart                history.Restart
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
		isID, at := c.kind == ofIDs, c.wrong.by.Return
		if c.harm == positions.Repeated && ch.restartIn(c) != history.NoRestart {
			brokenAt[isID] = min(at, cmp.Or(brokenAt[isID], at))
		}
	}
	causes := ch.causesOf(ofModel)
	for _, c := range conflicts {
		of := class{isID: c.kind == ofIDs, restart: ch.restartIn(c), isLoss: ch.lostWriteIn(c) != nil}
		of.isChange = c.harm == positions.Changed && of.restart == history.NoRestart
		since, isBroken := brokenAt[of.isID]
		isLater := isBroken && of.restart == history.NoRestart && since <= c.wrong.by.Return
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
func (ch *Positions) overtakersOf(o *history.Operation) (all []conflict) {
	own := ch.claims.placed[placedWrite{write: o, key: o.Key}]
	if o.Verb.Does != workplan.Acquires || own.by == nil {
		return nil
	}
	lock := counter{kind: ofValues, key: o.Key}
	for _, other := range ch.claims.of[lock] {
		overtakes := o.Call < other.Return && other.Return < o.Return && other.Position > own.Position
		if !overtakes {
			continue
		}
		mayHaveExpired := ch.Plan.TTL > 0 && ch.EarliestEnd(o) <= other.by.Ended
		if !mayHaveExpired && !isReleased(o, other.by, ch.History) {
			all = append(all, conflict{counter: lock, harm: positions.Fell, wrong: own, earlier: other})
		}
	}
	return all
}

func (c conflict) isOfOneServer() bool {
	return !slices.ContainsFunc(c.operations(), func(o *history.Operation) bool {
		namesNumber := c.kind == ofValues || o == c.earlier.by
		return namesNumber && o.EndedAt != c.wrong.by.EndedAt
	})
}

// mayMixCounters reports whether one number of a conflict can be from before a restart, or from another server.
func (c conflict) mayMixCounters() bool { return c.earlier.write == nil || !c.isOfOneServer() }

func (ch *Positions) restartIn(c conflict) history.Restart {
	return min(ch.RestartBetween(c.first(), &history.Operation{Return: c.wrong.by.LatestEffect()}), history.AfterRestart)
}

func (c conflict) first() *history.Operation {
	return slices.MinFunc(c.operations(), func(a, b *history.Operation) int { return cmp.Compare(a.Call, b.Call) })
}

func (c conflict) operations() []*history.Operation {
	return history.Distinct([]*history.Operation{c.wrong.by, c.earlier.by, c.wrong.write, c.earlier.write})
}

func (ch *Positions) violationOf(c conflict) checker.Violation {
	noun := nounOf(ch.Plan, c.kind)
	says := func(one claim) string {
		number := fmt.Sprint(one.Position)
		if c.kind == ofVersions {
			number = fmt.Sprintf("%.60q", ch.versions[one.Position].version)
		}
		if one.write != nil && one.write != one.by {
			return fmt.Sprintf("%s saw the value of %s with the %s %s", one.by.Label(), one.write.Label(), noun, number)
		}
		return fmt.Sprintf("%s got the %s %s", one.by.Label(), noun, number)
	}
	v := Contradiction(workplan.WrongPosition, says(c.earlier)+", and then "+says(c.wrong), c.operations())
	switch {
	case c.kind == ofValues && ch.Plan.Model != workplan.LockModel:
		v.Mark = "writes are not in the order of their " + noun + "s"
	case c.harm == positions.Repeated:
		v.Mark = "one " + noun + " was given twice"
	case c.harm == positions.Fell:
		v.Mark = "the " + noun + " went back"
	default:
		v.Mark = "a value changed its " + noun
	}
	v.Mark += " " + ch.restartIn(c).String()
	if ch.restartIn(c) == history.NoRestart {
		v.Detail += history.WithAdvice(ch.adviceOn(c))
	}
	if write := ch.lostWriteIn(c); write != nil {
		return ch.asLoss(v, c, write)
	}
	return v
}

// adviceOn names the mistake in cluster.toml that would give such a conflict with a correct server, or returns "".
func (ch *Positions) adviceOn(c conflict) string {
	first := cmp.Or(c.earlier.write, c.earlier.by)
	isBetween := func(d *history.Operation) bool { return first.Call < d.LatestEffect() && d.Call < c.wrong.by.Return }
	switch {
	case c.kind != ofPositions:
	case c.wrong.by.IsRead() && c.wrong.Write != 0, c.earlier.by.IsRead() && c.earlier.Write != 0:
		return "If the read names the position of the store, and not that of its value, report it as current_position"
	case c.wrong.by.Key != c.earlier.by.Key && ch.Plan.Positions == workplan.OfStore:
		return "These are positions of different keys, and the checker expects one counter for the whole store"
	case ch.Plan.Positions != workplan.OfStore && slices.ContainsFunc(ch.claims.deletes[first.Key], isBetween):
		return "A delete may lie between them, and the checker expects a key to count on after a delete"
	}
	return ""
}
