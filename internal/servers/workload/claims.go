package workload

// This file turns the positions in a history into claims for package positions. If a number can have several meanings, it
// gets the weakest one: the server has reached it.

import (
	"cmp"
	"math"
	"slices"

	"raftsim/internal/positions"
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

func (w *Workload) collectClaims() *claims {
	c := &claims{
		plan: w.plan, of: map[counter][]claim{}, writers: map[string]*operation{}, deletes: map[string][]*operation{},
		placed: map[placedWrite]claim{}, real: map[*operation]bool{},
	}
	for _, o := range w.history {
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
	for at, o := range w.history {
		if o.outcome != answered {
			continue
		}
		if o.verb.does == deletes {
			c.real[o] = c.findsValue(o, w.history[:at])
		}
		c.addResponse(o)
	}
	for _, o := range w.history {
		c.addRead(o)
	}
	return c
}

// latestEffect returns the time by which an operation has taken effect, if it ever does.
func (o *operation) latestEffect() int64 { return cmp.Or(o.ret, math.MaxInt64) }

// findsValue reports whether a delete follows a write that no other delete can have removed. Otherwise it may take no position.
func (c *claims) findsValue(o *operation, earlier []*operation) bool {
	for _, write := range slices.Backward(earlier) {
		if write.Key == o.Key && c.writers[write.written()] == write && write.latestEffect() < o.call {
			return !slices.ContainsFunc(c.deletes[o.Key], func(other *operation) bool {
				return other != o && other.call < o.ret && write.call < other.latestEffect()
			})
		}
	}
	return false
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
	mayBeOld := o.verb.does == unjudged && len(o.writtenValues()) == 0 || o.isRead() && c.plan.weak()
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

// add leaves out a claim that may be from before or after a delete, if that lets its counter begin again.
func (c *claims) add(to counter, one claim) {
	if to.kind == ofVersions || to.kind != ofIDs && c.plan.positions == ofKeyTilDelete {
		until := one.by.latestEffect()
		if one.Write != 0 {
			until = min(until, one.write.latestEffect())
		}
		for _, d := range c.deletes[to.key] {
			if d.latestEffect() < one.Call {
				to.life++
			} else if d.call < until {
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
	kind           counterKind
	harm           positions.Harm
	wrong, earlier claim
}

func (c *claims) conflicts() (all []conflict) {
	for _, name := range c.counters {
		of := c.of[name]
		plain := make([]positions.Claim, len(of))
		for i := range of {
			plain[i] = of[i].Claim
		}
		check := positions.Check
		if name.kind == ofVersions {
			check = positions.CheckUnordered
		}
		for _, found := range check(plain) {
			all = append(all, conflict{kind: name.kind, harm: found.Harm, wrong: of[found.Wrong], earlier: of[found.Earlier]})
		}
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
			return []conflict{{kind: ofValues, harm: positions.Fell, wrong: next, earlier: last}}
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
