package shrink

import (
	"fmt"
	"slices"

	"raftsim/network"
	"raftsim/scenarios"
	"raftsim/sim"
)

// fewestDeliveries looks for the run with the fewest messages that arrive until the violation. Each
// message that the bug does not need is lost, so the case gets a line for it. The small case is
// shrunk again from the beginning, until that leads to nothing better.
func (s *search) fewestDeliveries() {
	if !s.count() {
		return
	}
	better := s.fewerDeliveries(true)
	for better && !s.over() {
		s.unheard(func() {
			found := *s
			s.counting = false
			if s.beginAgain() != nil || !s.count() { // the search is over
				*s, better = found, false
				return
			}
			better = s.fewerDeliveries(false)
		})
		if better {
			s.tell()
		}
	}
}

// fewerDeliveries shrinks the best case once. If that does not lead to fewer deliveries, the best
// case stays, and it returns false.
func (s *search) fewerDeliveries(first bool) bool {
	best, deliveries := s.best, s.deliveries
	s.counting, s.deliveries = false, 0
	s.fewestDisturbances()
	if !s.count() && first {
		return false // the search is over, and the best case has fewer disturbances at least
	}
	s.quieterOptions()
	s.drawRuns()
	s.hurry()
	s.loseMessages()
	s.tidy()
	if s.deliveries == 0 || s.deliveries >= deliveries {
		s.best, s.deliveries = best, deliveries
		return false
	}
	return true
}

// count begins to count deliveries: from then on a candidate must have fewer than the best case. It
// returns false if the search is over.
func (s *search) count() bool {
	s.counting, s.deliveries = true, ^uint64(0)
	_, ok := s.first(1, func(int) *scenarios.Case { return s.best })
	if !ok {
		s.deliveries = 0
	}
	return ok
}

// tidy makes the case easier to read, with as many deliveries as it has.
func (s *search) tidy() {
	s.ties = true
	s.deleteLines()
	s.calmOptions()
	s.simplifyValues()
	s.ties = false
}

// quieterOptions tries options with which servers and clients say less.
func (s *search) quieterOptions() {
	settings := []string{
		"network.delay=1ms", "network.spread=0s", "workload.attempt_timeout=10s", "workload.operation_timeout=30s", "workload.pause=0s",
		"cluster.pre_vote=false", "cluster.heartbeat_interval=900ms", "cluster.heartbeat_interval=500ms", "cluster.keep_alive=1m",
	}
	for n := 1; n <= s.best.Options.Cluster.Nodes; n++ {
		settings = append(settings, fmt.Sprintf("cluster.initial_leader=%d", n))
	}
	for _, setting := range settings {
		s.first(1, func(int) *scenarios.Case {
			c := *s.best
			if c.Options.Set(setting) != nil {
				return nil
			}
			return &c
		})
	}
}

// hurry halves the times of disturbances, and the pauses of clients: of all together, and of each
// alone.
func (s *search) hurry() {
	halved := func(which func(i int) bool) *scenarios.Case {
		c := *s.best
		c.Overrides = slices.Clone(s.best.Overrides)
		for i := range c.Overrides {
			d := &c.Overrides[i]
			if !which(i) {
				continue
			}
			if d.Value.At > 0 {
				d.Value.At /= 2
			} else if s.is(*d, sim.ClassOperation) {
				d.Value.For /= 2
			}
		}
		if slices.Equal(c.Overrides, s.best.Overrides) {
			return nil
		}
		return &c
	}
	for {
		if _, ok := s.first(1, func(int) *scenarios.Case { return halved(func(int) bool { return true }) }); !ok {
			break
		}
	}
	s.first(len(s.best.Overrides), func(i int) *scenarios.Case { return halved(func(k int) bool { return k == i }) })
}

// loseMessages loses as many of the messages that arrive as it can.
func (s *search) loseMessages() {
	arrived := make(subjects)
	_, err := s.runners[0].Run(s.best, scenarios.RunOptions{CheckOnce: true, Until: s.until, Subjects: arrived, Stop: stopper{s.ctx}})
	if err != nil {
		return
	}
	var keys []sim.Key
	for k := range arrived { // in any order: they are sorted
		if k.Purpose() == network.PurposeLost && !slices.ContainsFunc(s.best.Overrides, func(d sim.Disturbance) bool { return d.Key == k }) {
			keys = append(keys, k)
		}
	}
	slices.SortFunc(keys, sim.Key.Compare)
	reduce(s, keys, func(lost []sim.Key) *scenarios.Case {
		c := *s.best
		c.Overrides = slices.Clone(s.best.Overrides)
		for _, k := range lost {
			c.Overrides = append(c.Overrides, sim.Disturbance{Key: k, Value: sim.Value{N: 1}, Alias: arrived[k]})
		}
		sim.SortDisturbances(c.Overrides)
		return &c
	})
}
