package workload

// This file turns the positions in a history into claims for package positions. If a number can have several meanings, it
// gets the weakest one: the server has reached it.

import (
	"cmp"
	"math"
	"slices"

	"raftsim/internal/check/positions"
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
	by    *operation // whose response makes it
	write *operation // that it is about, or nil
}

// claims has those of a history.
type claims struct {
	plan     *Plan
	counters []counter // in the order of their first claims
	of       map[counter][]claim
	writers  map[string]*operation   // by value
	deletes  map[string][]*operation // by key: all that may have taken effect
	placed   map[placedWrite]claim   // the first claim about each write
	real     map[*operation]bool     // the deletes that have certainly found a value
}

// placedWrite is the write of one key by an operation.
type placedWrite struct {
	write *operation
	key   string
}

func (ch *positionCheck) collectClaims() *claims {
	c := &claims{
		plan: ch.plan, of: map[counter][]claim{}, writers: map[string]*operation{}, deletes: map[string][]*operation{},
		placed: map[placedWrite]claim{}, real: map[*operation]bool{},
	}
	for _, o := range ch.history {
		if o.outcome == failed || o.refused() {
			continue
		}
		for _, value := range o.writtenValues() {
			c.writers[value] = o
		}
		for _, s := range o.steps {
			if s.Write && s.Value == "" {
				c.deletes[s.Key] = append(c.deletes[s.Key], o)
			}
		}
		if o.verb.does == deletes {
			c.deletes[o.Key] = append(c.deletes[o.Key], o)
		}
	}
	for at, o := range ch.history {
		if o.outcome != answered {
			continue
		}
		if o.verb.does == deletes {
			c.real[o] = c.findsValue(o, ch.history[:at])
		}
		c.addResponse(o)
	}
	for _, o := range ch.history {
		c.addRead(o)
	}
	return c
}

// latestEffect returns the time by which an operation has taken effect, if it ever does.
func (o *operation) latestEffect() int64 { return cmp.Or(o.ret, math.MaxInt64) }

// findsValue reports whether a delete follows a write that no other delete can have removed. Otherwise it may take no position.
func (c *claims) findsValue(o *operation, earlier []*operation) bool {
	for _, write := range slices.Backward(earlier) {
		givesValue := c.writeOf(write) == write && len(write.writtenValues()) > 0
		if givesValue && write.ret < o.call && slices.Contains(write.writtenKeys(), o.Key) {
			return !slices.ContainsFunc(c.deletes[o.Key], func(other *operation) bool {
				return other != o && other.call < o.ret && c.mayRemove(other, write)
			})
		}
	}
	return false
}

// mayRemove reports whether the time and the position of a delete let it follow a write.
func (c *claims) mayRemove(removal, write *operation) bool {
	at, written := removal.results.Position, write.results.Position
	areKnown := at != nil && written != nil && removal.outcome == answered
	if areKnown && c.plan.positions != ofKeyTilDelete && *at <= *written {
		return false
	}
	return write.call < removal.latestEffect()
}

// writeOf returns the write whose position the response to an operation names, or nil.
func (c *claims) writeOf(o *operation) *operation {
	switch {
	case o.outcome != answered, o.refused():
	case o.is(Next), o.verb.does == acquires, c.real[o], len(o.writtenValues()) > 0:
		return o
	case len(o.list) > 0 && o.isRead():
		return c.writerOf(o.list[len(o.list)-1], o)
	case o.isRead():
		return c.writerOf(o.seen, o)
	}
	return nil
}

// writerOf returns the write of a value that an operation has seen, or nil if there can be none. The model reports that.
func (c *claims) writerOf(value string, o *operation) *operation {
	if write := c.writers[value]; write != nil && write.call < o.latestEffect() {
		return write
	}
	return nil
}

func claimAbout(write, by *operation, position uint64) claim {
	about := positions.Claim{Write: write.call, Position: position, Call: write.call, Return: by.latestEffect()}
	return claim{Claim: about, by: by, write: write}
}

func (c *claims) addResponse(o *operation) {
	switch position, write := o.results.Position, c.writeOf(o); {
	case position == nil:
	case o.is(Next):
		ids := counter{kind: ofIDs}
		if c.plan.countsIDsByKey() {
			ids.key = o.Key
		}
		c.add(ids, claimAbout(o, o, *position))
	case write == nil:
		c.addReached(o, *position, beginning)
	case write == o:
		c.addWrite(claimAbout(o, o, *position), o.writtenKeys()...)
	default:
		c.addWrite(claimAbout(write, o, *position), o.Key)
	}
	hasNoKnownEffect := o.verb.does == unjudged && len(o.writtenValues()) == 0
	mayBeOld := hasNoKnownEffect || o.isRead() && c.plan.weak()
	if o.is(Scan) {
		mayBeOld = !c.plan.isolation.RealTime()
	}
	switch current := o.results.CurrentPosition; {
	case current == nil:
	case mayBeOld:
		c.addReached(o, *current, beginning)
	default:
		c.addReached(o, *current, o.call)
	}
}

func (c *claims) addWrite(one claim, keys ...string) {
	if c.plan.positions == ofStore {
		c.add(counter{}, one)
	}
	for _, key := range keys {
		if c.plan.positions != ofStore {
			c.add(counter{key: key}, one)
		}
		if at := (placedWrite{write: one.write, key: key}); c.placed[at].by == nil {
			c.placed[at] = one
			c.add(counter{kind: ofValues, key: key}, one)
		}
	}
}

// addReached adds that the server was at a position between a time and the return of an operation.
func (c *claims) addReached(o *operation, position uint64, since int64) {
	one := claim{Claim: positions.Claim{Position: position, Call: since, Return: o.ret}, by: o}
	if position == 0 { // it can mean "none", so the first write may still get it
		one.Return = math.MaxInt64
	}
	switch {
	case c.plan.positions == ofStore:
		c.add(counter{}, one)
	case o.verb.does != unjudged: // others need not use their key
		c.add(counter{key: o.Key}, one)
	}
}

// addRead adds that a key was at the position of the value that a linearizable read has seen.
func (c *claims) addRead(o *operation) {
	known := c.placed[placedWrite{write: c.writeOf(o), key: o.Key}]
	if o.isRead() && !c.plan.weak() && known.by != nil {
		seen := positions.Claim{Position: known.Position, Call: o.call, Return: o.ret}
		c.add(counter{kind: ofValues, key: o.Key}, claim{Claim: seen, by: o, write: known.write})
	}
}

// beginsAgain reports whether a delete lets a counter do so.
func (c *claims) beginsAgain(name counter) bool {
	return name.kind == ofVersions || name.kind != ofIDs && c.plan.positions == ofKeyTilDelete
}

// add leaves out a claim that may be from before or after an acknowledged delete, if that lets its counter begin again.
func (c *claims) add(to counter, one claim) {
	if c.beginsAgain(to) {
		until := one.by.latestEffect()
		if one.Write != 0 {
			until = min(until, one.write.latestEffect())
		}
		for _, d := range c.deletes[to.key] {
			if d.latestEffect() < one.Call {
				to.life++
			} else if d.outcome == answered && d.call < until {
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
		if d.outcome != answered && d.call < found.wrong.Return && !slices.Contains(used, excuse) {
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
func (c *claims) disorderIn(read *operation) []conflict {
	var last claim
	for _, value := range read.list {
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
		hasCall := slices.ContainsFunc(of, func(one claim) bool { return one.Call != beginning })
		if name.kind == kind && len(of) > 1 && hasCall {
			count += uint64(len(of))
		}
	}
	return count
}
