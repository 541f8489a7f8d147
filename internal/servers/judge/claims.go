package judge

// This file turns the positions in a history into claims for package positions. If a number can have several meanings, it
// gets the weakest one: the server has reached it.

import (
	"math"
	"slices"

	"raftsim/internal/check/positions"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
)

// counter names the numbers that must fit together.
type counter struct {
	kind counterKind
	key  string // "" for the whole store
	life int    // the earlier deletes of the key, if they let it count anew
}

type counterKind uint8

const (
	ofPositions counterKind = iota
	ofVersions
	ofValues // the position of the value that a key has: reads must show its writes in the order of their positions
	ofIDs
)

// claim is a positions.Claim with its operations.
type claim struct {
	positions.Claim
	by    *history.Operation // whose response makes it
	write *history.Operation // that it is about, or nil
}

// claims has those of a history.
type claims struct {
	plan     *workplan.Plan
	counters []counter // in the order of their first claims
	of       map[counter][]claim
	writers  map[string]*history.Operation   // by value
	deletes  map[string][]*history.Operation // by key: all that may have taken effect
	placed   map[placedWrite]claim           // the first claim about each write
	real     map[*history.Operation]bool     // the deletes that have certainly found a value
}

// placedWrite is the write of one key by an operation.
type placedWrite struct {
	write *history.Operation
	key   string
}

func (ch *Positions) collectClaims() *claims {
	c := &claims{
		plan: ch.Plan, of: map[counter][]claim{}, writers: map[string]*history.Operation{}, deletes: map[string][]*history.Operation{},
		placed: map[placedWrite]claim{}, real: map[*history.Operation]bool{},
	}
	for _, o := range ch.History {
		if o.Outcome == history.Failed || o.Refused() {
			continue
		}
		for _, value := range o.WrittenValues() {
			c.writers[value] = o
		}
		for _, s := range o.Steps {
			if s.Write && s.Value == "" {
				c.deletes[s.Key] = append(c.deletes[s.Key], o)
			}
		}
		if o.Verb.Does == workplan.Deletes {
			c.deletes[o.Key] = append(c.deletes[o.Key], o)
		}
	}
	for at, o := range ch.History {
		if o.Outcome != history.Answered {
			continue
		}
		if o.Verb.Does == workplan.Deletes {
			c.real[o] = c.findsValue(o, ch.History[:at])
		}
		c.addResponse(o)
	}
	for _, o := range ch.History {
		c.addRead(o)
	}
	return c
}

// findsValue reports whether a delete follows a write that no other delete can have removed. Otherwise it may take no position.
func (c *claims) findsValue(o *history.Operation, earlier []*history.Operation) bool {
	for _, write := range slices.Backward(earlier) {
		givesValue := c.writeOf(write) == write && len(write.WrittenValues()) > 0
		if givesValue && write.Return < o.Call && slices.Contains(write.WrittenKeys(), o.Key) {
			return !slices.ContainsFunc(c.deletes[o.Key], func(other *history.Operation) bool {
				return other != o && other.Call < o.Return && c.mayRemove(other, write)
			})
		}
	}
	return false
}

// mayRemove reports whether the time and the position of a delete let it follow a write.
func (c *claims) mayRemove(removal, write *history.Operation) bool {
	at, written := removal.Results.Position, write.Results.Position
	areKnown := at != nil && written != nil && removal.Outcome == history.Answered
	if areKnown && c.plan.Positions != workplan.OfKeyTilDelete && *at <= *written {
		return false
	}
	return write.Call < removal.LatestEffect()
}

// writeOf returns the write whose position the response to an operation names, or nil.
func (c *claims) writeOf(o *history.Operation) *history.Operation {
	switch {
	case o.Outcome != history.Answered, o.Refused():
	case o.Is(workplan.Next), o.Verb.Does == workplan.Acquires, c.real[o], len(o.WrittenValues()) > 0:
		return o
	case len(o.List) > 0 && o.IsRead():
		return c.writerOf(o.List[len(o.List)-1], o)
	case o.IsRead():
		return c.writerOf(o.Seen, o)
	}
	return nil
}

// writerOf returns the write of a value that an operation has seen, or nil if there can be none. The model reports that.
func (c *claims) writerOf(value string, o *history.Operation) *history.Operation {
	if write := c.writers[value]; write != nil && write.Call < o.LatestEffect() {
		return write
	}
	return nil
}

func claimAbout(write, by *history.Operation, position uint64) claim {
	about := positions.Claim{Write: write.Call, Position: position, Call: write.Call, Return: by.LatestEffect()}
	return claim{Claim: about, by: by, write: write}
}

func (c *claims) addResponse(o *history.Operation) {
	switch position, write := o.Results.Position, c.writeOf(o); {
	case position == nil:
	case o.Is(workplan.Next):
		ids := counter{kind: ofIDs}
		if c.plan.CountsIDsByKey() {
			ids.key = o.Key
		}
		c.add(ids, claimAbout(o, o, *position))
	case write == nil:
		c.addReached(o, *position, history.Beginning)
	case write == o:
		c.addWrite(claimAbout(o, o, *position), o.WrittenKeys()...)
	default:
		c.addWrite(claimAbout(write, o, *position), o.Key)
	}
	hasNoKnownEffect := o.Verb.Does == workplan.Unjudged && len(o.WrittenValues()) == 0
	mayBeOld := hasNoKnownEffect || o.IsRead() && c.plan.Weak()
	if o.Is(workplan.Scan) {
		mayBeOld = !c.plan.Isolation.RealTime()
	}
	switch current := o.Results.CurrentPosition; {
	case current == nil:
	case mayBeOld:
		c.addReached(o, *current, history.Beginning)
	default:
		c.addReached(o, *current, o.Call)
	}
}

func (c *claims) addWrite(one claim, keys ...string) {
	if c.plan.Positions == workplan.OfStore {
		c.add(counter{}, one)
	}
	for _, key := range keys {
		if c.plan.Positions != workplan.OfStore {
			c.add(counter{key: key}, one)
		}
		if at := (placedWrite{write: one.write, key: key}); c.placed[at].by == nil {
			c.placed[at] = one
			c.add(counter{kind: ofValues, key: key}, one)
		}
	}
}

// addReached adds that the server was at a position between a time and the return of an operation.
func (c *claims) addReached(o *history.Operation, position uint64, since int64) {
	one := claim{Claim: positions.Claim{Position: position, Call: since, Return: o.Return}, by: o}
	if position == 0 { // it can mean "none", so the first write may still get it
		one.Return = math.MaxInt64
	}
	switch {
	case c.plan.Positions == workplan.OfStore:
		c.add(counter{}, one)
	case o.Verb.Does != workplan.Unjudged: // others need not use their key
		c.add(counter{key: o.Key}, one)
	}
}

// addRead adds that a key was at the position of the value that a linearizable read has seen.
func (c *claims) addRead(o *history.Operation) {
	known := c.placed[placedWrite{write: c.writeOf(o), key: o.Key}]
	if o.IsRead() && !c.plan.Weak() && known.by != nil {
		seen := positions.Claim{Position: known.Position, Call: o.Call, Return: o.Return}
		c.add(counter{kind: ofValues, key: o.Key}, claim{Claim: seen, by: o, write: known.write})
	}
}

// beginsAgain reports whether a delete lets a counter do so.
func (c *claims) beginsAgain(name counter) bool {
	return name.kind == ofVersions || name.kind != ofIDs && c.plan.Positions == workplan.OfKeyTilDelete
}

// add leaves out a claim that may be from before or after an acknowledged delete, if that lets its counter begin again.
func (c *claims) add(to counter, one claim) {
	if c.beginsAgain(to) {
		until := one.by.LatestEffect()
		if one.Write != 0 {
			until = min(until, one.write.LatestEffect())
		}
		for _, d := range c.deletes[to.key] {
			if d.LatestEffect() < one.Call {
				to.life++
			} else if d.Outcome == history.Answered && d.Call < until {
				return
			}
		}
	}
	if c.of[to] == nil {
		c.counters = append(c.counters, to)
	}
	c.of[to] = append(c.of[to], one)
}

// conflict is a positions.Conflict with its claims.
type conflict struct {
	counter
	harm           positions.Harm
	wrong, earlier claim
}

// conflicts lets each delete with an unknown outcome excuse one new beginning of a counter.
func (c *claims) conflicts() (all []conflict) {
	used := map[counterKind][]placedWrite{}
	for _, name := range c.counters {
		left := c.of[name]
		found := conflictsAmong(name, left)
		for len(found) > 0 {
			first := found[0]
			excuse := c.excuseOf(first, used[name.kind])
			if excuse.write == nil {
				all, found = append(all, first), found[1:]
				continue
			}
			used[name.kind] = append(used[name.kind], excuse)
			left = slices.DeleteFunc(slices.Clone(left), first.mayPrecede)
			found = conflictsAmong(name, left)
		}
	}
	return all
}

// mayPrecede reports whether a claim can be from before the new beginning that a conflict shows.
func (c conflict) mayPrecede(one claim) bool {
	showsIt := one == c.wrong && c.earlier.Return < c.wrong.Call
	return one.Call <= c.wrong.Return && !showsIt
}

// excuseOf returns the last such delete that began in time for a conflict, or the zero value.
func (c *claims) excuseOf(found conflict, used []placedWrite) placedWrite {
	if !c.beginsAgain(found.counter) || found.harm == positions.Changed {
		return placedWrite{}
	}
	for _, d := range slices.Backward(c.deletes[found.key]) {
		excuse := placedWrite{write: d, key: found.key}
		if d.Outcome != history.Answered && d.Call < found.wrong.Return && !slices.Contains(used, excuse) {
			return excuse
		}
	}
	return placedWrite{}
}

func conflictsAmong(name counter, of []claim) (all []conflict) {
	plain := make([]positions.Claim, len(of))
	for i := range of {
		plain[i] = of[i].Claim
	}
	check := positions.Check
	if name.kind == ofVersions {
		check = positions.CheckUnordered
	}
	for _, found := range check(plain) {
		all = append(all, conflict{counter: name, harm: found.Harm, wrong: of[found.Wrong], earlier: of[found.Earlier]})
	}
	return all
}

// disorderIn returns the first two values in a read of a log whose offsets fall, if any.
func (c *claims) disorderIn(read *history.Operation) []conflict {
	var last claim
	for _, value := range read.List {
		next := c.placed[placedWrite{write: c.writers[value], key: read.Key}]
		switch {
		case next.by == nil:
		case next.Position < last.Position:
			next.by = read
			return []conflict{{counter: counter{kind: ofValues, key: read.Key}, harm: positions.Fell, wrong: next, earlier: last}}
		default:
			last = next
		}
	}
	return nil
}

// compared counts the claims of a kind that another one could have contradicted.
func (c *claims) compared(kind counterKind) (count uint64) {
	for _, name := range c.counters {
		of := c.of[name]
		hasCall := slices.ContainsFunc(of, func(one claim) bool { return one.Call != history.Beginning })
		if name.kind == kind && len(of) > 1 && hasCall {
			count += uint64(len(of))
		}
	}
	return count
}
