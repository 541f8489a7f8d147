// Package leases checks the history of one lock that expires.
//
// Each operation takes effect at one moment between its call and its return. An acquire succeeds if the lock is free, and a
// release or a renew if its client holds it. From Operation.Until on the lease may end, but it may also last longer. The server
// may then refuse its holder before it frees the lock.
//
// An operation with an unknown outcome takes effect at most once, at any time after its call. Its client was promised
// nothing, so such a lease may end at once.
package leases

import (
	"cmp"
	"slices"

	"raftsim/sim"
)

// Verb is a kind of operation.
type Verb uint8

const (
	Acquire Verb = iota
	Release
	Renew
)

// Operation is a request that has had an effect or was refused, or whose outcome is unknown.
type Operation struct {
	Verb         Verb
	Client       int   // from 1
	Call, Return int64 // distinct positions among all calls and returns; Return is 0 if the outcome is unknown
	Refused      bool
	Ended        sim.Time // the time of Return
	Until        sim.Time // the earliest end of the lease that it acquires or renews
}

// Conflict is a response that fits into no order. Its fields are positions in the history.
type Conflict struct {
	Wrong int
	Lease int // the acquire or renew whose lease has ended early, or NoLease if that does not explain the response
}

// NoLease is a value of Conflict.Lease.
const NoLease = -1

// Check returns the conflicts by the time of their responses. It accepts each of them, and goes on. It is undecided if it needs
// more steps. These are linear in the history, and at worst exponential in the clients.
func Check(history []Operation, steps uint64) (all []Conflict, decided bool) {
	s := search{history: history, steps: steps}
	states := []state{{}}
	for _, e := range eventsOf(history) {
		switch o := history[e.operation]; {
		case o.Return == 0:
			s.unknown = append(s.unknown, request{verb: o.Verb, client: o.Client})
		case e.position == o.Call:
			s.open = append(s.open, e.operation)
		default:
			s.now = o.Ended
			next := s.finish(states, e.operation)
			if s.steps == 0 {
				return all, false
			}
			if len(next) == 0 {
				conflict := Conflict{Wrong: e.operation}
				next, conflict.Lease = s.accept(states, e.operation)
				all = append(all, conflict)
			}
			states, s.open = next, without(s.open, e.operation)
		}
	}
	return all, true
}

type event struct {
	position  int64
	operation int
}

func eventsOf(history []Operation) (all []event) {
	for at, o := range history {
		all = append(all, event{position: o.Call, operation: at})
		if o.Return != 0 {
			all = append(all, event{position: o.Return, operation: at})
		}
	}
	slices.SortStableFunc(all, func(a, b event) int { return cmp.Compare(a.position, b.position) })
	return all
}

// search lets each operation take effect as late as it can, because more leases may have ended by then.
type search struct {
	history []Operation
	open    []int     // operations that have begun, and whose responses are yet to come
	unknown []request // operations that have begun, and never get one
	now     sim.Time
	steps   uint64 // that are left
}

type request struct {
	verb   Verb
	client int
}

// state is the end of a legal order. States share their slices.
type state struct {
	holder int // 0 if the lock is free
	lease  int // the operation that has set until
	until  sim.Time
	done   []int // those of search.open that have taken effect, sorted
	used   []int // the positions in search.unknown that have
}

// finish returns the states that can follow, and in which an open operation has taken effect.
func (s *search) finish(states []state, last int) (finished []state) {
	var seen []state
	for queue := slices.Clone(states); len(queue) > 0 && s.steps > 0; queue = queue[1:] {
		s.steps--
		from := s.withRefusals(queue[0])
		if slices.ContainsFunc(seen, from.needsAllOf) {
			continue
		}
		seen = append(seen, from)
		if slices.Contains(from.done, last) {
			from.done = without(from.done, last)
			finished = slices.DeleteFunc(finished, func(other state) bool { return other.needsAllOf(from) })
			finished = append(finished, from)
			continue
		}
		for _, at := range s.open {
			if !slices.Contains(from.done, at) {
				queue = append(queue, s.apply(from, at)...)
			}
		}
	}
	return finished
}

// needsAllOf reports whether all that can follow a state can also follow another one.
func (a state) needsAllOf(b state) bool {
	isAlike := a.holder == b.holder && a.until >= b.until && slices.Equal(a.done, b.done)
	return isAlike && !slices.ContainsFunc(b.used, func(at int) bool { return !slices.Contains(a.used, at) })
}

// withRefusals adds the refusals that the state explains. They change nothing, so their order does not matter.
func (s *search) withRefusals(st state) state {
	for _, at := range s.open {
		o := s.history[at]
		fits := st.holder != o.Client || st.until <= s.now
		if o.Verb == Acquire {
			fits = st.holder != 0
		}
		if o.Refused && fits && !slices.Contains(st.done, at) {
			st.done = with(st.done, at)
		}
	}
	return st
}

// apply returns the states after an operation that withRefusals has left. Unknown ones take effect only if it needs them.
func (s *search) apply(st state, at int) []state {
	o, fits := s.history[at], true
	st.done = with(st.done, at)
	switch {
	case o.Refused && o.Verb == Acquire:
		return s.unknownHolders(st)
	case o.Refused, o.Verb == Acquire:
		fits = s.free(&st)
	case st.holder != o.Client:
		fits = s.free(&st) && s.use(&st, request{verb: Acquire, client: o.Client})
	}
	switch {
	case !fits:
		return nil
	case o.Refused, o.Verb == Release:
		st.holder, st.until = 0, 0
	default:
		st.holder, st.until, st.lease = o.Client, o.Until, at
	}
	return []state{st}
}

// unknownHolders returns a state for each client that may have taken a free lock.
func (s *search) unknownHolders(free state) (all []state) {
	for at, r := range s.unknown {
		if r.verb != Acquire || slices.Index(s.unknown, r) < at {
			continue
		}
		held := free
		held.holder = r.client
		fits := s.use(&held, r)
		if fits {
			all = append(all, held)
		}
	}
	return all
}

// free reports whether the lock can become free. It uses an unknown release if it must.
func (s *search) free(st *state) bool {
	return st.until <= s.now || s.use(st, request{verb: Release, client: st.holder})
}

// use lets an unknown operation take effect, if one is left.
func (s *search) use(st *state, r request) bool {
	for at, other := range s.unknown {
		if other == r && !slices.Contains(st.used, at) {
			st.used = with(st.used, at)
			return true
		}
	}
	return false
}

// accept is finish for a wrong response. It ends the lease, or else gives the lock to the client of that operation.
func (s *search) accept(states []state, wrong int) (next []state, lease int) {
	lease = NoLease
	for _, st := range states {
		st.until = 0
		after := s.finish([]state{st}, wrong)
		if len(after) > 0 {
			next, lease = append(next, after...), st.lease
		}
	}
	if lease != NoLease {
		return next, lease
	}
	for _, st := range states {
		next = append(next, st) // the operation may have changed nothing
		st.holder, st.until = s.history[wrong].Client, 0
		next = append(next, s.finish([]state{st}, wrong)...)
	}
	return next, NoLease
}

func with(sorted []int, n int) []int {
	at, _ := slices.BinarySearch(sorted, n)
	return slices.Insert(slices.Clip(sorted), at, n)
}

func without(all []int, n int) []int {
	return slices.DeleteFunc(slices.Clone(all), func(other int) bool { return other == n })
}
