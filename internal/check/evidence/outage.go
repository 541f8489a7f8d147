package evidence

import (
	"cmp"
	"time"
)

// Outage is a part of a run in which clients waited or failed, and no operation succeeded. Its times are virtual
// nanoseconds of the simulator, which a time jump does not move.
type Outage struct {
	Length int64 `json:"length_ns"` // without the idle time between From and To
	From   int64 `json:"from_ns"`
	To     int64 `json:"to_ns"`
	// A campaign sets these.
	Scenario string `json:"scenario,omitempty"`
	Seed     uint64 `json:"seed,string"`
}

// Keep makes o the longer one of o and other. The order of calls does not matter.
func (o *Outage) Keep(other Outage) {
	order := cmp.Or(cmp.Compare(o.Length, other.Length), cmp.Compare(other.Scenario, o.Scenario), cmp.Compare(other.Seed, o.Seed),
		cmp.Compare(other.From, o.From), cmp.Compare(other.To, o.To))
	if order < 0 {
		*o = other
	}
}

// longestRetry is the longest pause between two failures that belongs to an outage. All other pauses are idle time.
const longestRetry = int64(time.Second)

// OutageMeter finds the longest outage of a run. The time before the first success is the start of the cluster, and
// counts only if no operation ever succeeds. The zero value is ready to use.
type OutageMeter struct {
	waiting          int   // operations under way
	pause            int64 // after the last failure; it counts when the next operation fails too
	hasServed        bool
	isFailing        bool // the last operation that ended has not succeeded
	current, longest Outage
}

// Begin notes that an operation begins.
func (m *OutageMeter) Begin(now int64) {
	switch {
	case m.waiting > 0:
	case !m.isFailing:
		m.current.From = now
	default:
		m.pause += now - m.current.To
	}
	m.advance(now)
	m.waiting++
}

// End notes that an operation ends.
func (m *OutageMeter) End(now int64, hasSucceeded bool) {
	m.advance(now)
	if hasSucceeded {
		if m.hasServed && m.current.Length > m.longest.Length {
			m.longest = m.current
		}
		m.current, m.hasServed = Outage{From: now, To: now}, true
	} else if m.pause <= longestRetry {
		m.current.Length += m.pause
	}
	m.waiting = max(0, m.waiting-1) // a long record can lack the beginning
	m.pause, m.isFailing = 0, !hasSucceeded
}

// Succeed is End for a client that can succeed without a server, such as an operator that restarts one. Such an
// operation takes no time, and does not end an outage.
func (m *OutageMeter) Succeed(began, now int64) {
	if began == now {
		m.waiting = max(0, m.waiting-1)
		return
	}
	m.End(now, true)
}

// Longest returns the longest outage until now, which may still last.
func (m *OutageMeter) Longest(now int64) Outage {
	if m.waiting > 0 {
		m.advance(now)
	}
	longest := m.longest
	longest.Keep(m.current)
	return longest
}

func (m *OutageMeter) advance(now int64) {
	if m.waiting > 0 {
		m.current.Length += now - m.current.To
	}
	m.current.To = now
}
