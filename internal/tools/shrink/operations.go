package shrink

import (
	"cmp"
	"slices"
	"time"

	"raftsim/scenarios"
	"raftsim/sim"
)

// operation is one that a client did in the run of the best case.
type operation struct {
	line  sim.Disturbance
	ready int64 // when the client had finished the one before, ns
	start int64 // when it began this one, ns
}

// times keeps when a run asks about subjects.
type times map[sim.Key]sim.Time

// Asked implements sim.SubjectListener.
func (t times) Asked(k sim.Key, at sim.Time, _ uint64) { t[k] = at }

// history is what clients did in the run of a case.
type history struct {
	vocabulary *sim.Vocabulary
	clients    [][]operation // by client, in the order in which it does them
	keys       []sim.Key     // of all operations, the last one first
}

// operations returns the operations of the best case.
func (s *search) operations() (h history) {
	asked := make(times)
	if _, err := s.runners[0].Run(s.best, scenarios.RunOptions{Until: s.until, Subjects: asked, Stop: stopper{s.ctx}}); err != nil {
		return history{vocabulary: s.vocabulary}
	}
	return s.historyOf(asked)
}

// historyOf returns the operations of the best case, from the times at which its run has asked about them.
func (s *search) historyOf(asked times) (h history) {
	h.vocabulary = s.vocabulary
	for _, d := range s.best.Overrides { // sorted by key
		if !s.is(d, sim.ClassOperation) {
			continue
		}
		at, done := asked[d.Key]
		if !done { // the run ends before
			at = sim.Time(1 << 62)
		}
		if n := len(h.clients); n == 0 || h.clients[n-1][0].line.Key.Subject().A != d.Key.Subject().A {
			h.clients = append(h.clients, nil)
		}
		last := &h.clients[len(h.clients)-1]
		*last = append(*last, operation{line: d, ready: int64(at), start: int64(at) + d.Value.For})
		h.keys = append(h.keys, d.Key)
	}
	slices.SortStableFunc(h.keys, func(a, b sim.Key) int { return cmp.Compare(asked[b], asked[a]) })
	return h
}

// without returns a case without some of its operations. The others still begin when they did in
// this history: their clients pause for longer. Otherwise a bug that needs an operation at the right
// moment would keep all operations before that.
func (h *history) without(gone []sim.Key, from *scenarios.Case) *scenarios.Case {
	c := *from
	kept := make(map[sim.Key]bool, len(h.keys))
	c.Overrides = make([]sim.Disturbance, 0, len(from.Overrides))
	for _, d := range from.Overrides {
		if h.vocabulary.Class(d) == sim.ClassOperation {
			kept[d.Key] = true
		} else {
			c.Overrides = append(c.Overrides, d)
		}
	}
	for _, k := range gone {
		delete(kept, k)
	}
	for _, list := range h.clients {
		ready := list[0].ready
		for i, o := range list {
			if !kept[o.line.Key] {
				continue
			}
			o.line.Value.For = max(0, o.start-ready)
			c.Overrides = append(c.Overrides, o.line)
			if i+1 < len(list) {
				ready = list[i+1].ready
			}
		}
	}
	sim.SortDisturbances(c.Overrides)
	return &c
}

// thinOperations deletes operations of clients. What came last may go first.
func (s *search) thinOperations() {
	all := s.operations()
	reduce(s, all.keys, func(gone []sim.Key) *scenarios.Case { return all.without(gone, s.best) })
}

// advance makes everything happen earlier: the time in which the run only waits is cut out.
func (s *search) advance() {
	for !s.over() {
		earliest := time.Duration(1 << 62)
		first := make(map[sim.ProcID]int) // the first operation of each client
		for i, d := range s.best.Overrides {
			at := time.Duration(d.Value.At)
			if s.is(d, sim.ClassOperation) {
				client := d.Key.Subject().A
				if k, there := first[client]; there && s.best.Overrides[k].Key.Lo < d.Key.Lo {
					continue
				}
				first[client], at = i, time.Duration(d.Value.For)
			}
			if at > 0 {
				earliest = min(earliest, at)
			}
		}
		if earliest > time.Hour || earliest < time.Millisecond {
			return
		}
		steps := [...]time.Duration{earliest, earliest - 2*s.best.Options.Cluster.ElectionTimeout, earliest / 2, earliest / 4, earliest / 8}
		if _, ok := s.first(len(steps), func(n int) *scenarios.Case {
			if steps[n] < time.Millisecond {
				return nil
			}
			c := *s.best
			c.Overrides = slices.Clone(s.best.Overrides)
			for i := range c.Overrides {
				d := &c.Overrides[i]
				if at, there := first[d.Key.Subject().A]; d.Value.At > 0 {
					d.Value.At = max(0, d.Value.At-int64(steps[n]))
				} else if there && at == i {
					d.Value.For = max(0, d.Value.For-int64(steps[n]))
				}
			}
			return &c
		}); !ok {
			return
		}
	}
}
