package shrink

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/run/seedflags"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Size counts the parts of a case that a reader has to understand.
type Size struct {
	Servers    int
	Clients    int
	Faults     int // disturbances of the class sim.ClassFault
	Elections  int // election timeouts that are not the calm ones, and disturbances without a class
	Operations int
	Options    int // that do not have their defaults
	Deliveries int // messages that arrive until the violation; with Config.Fewest == Deliveries
	Timings    int // other disturbances of the class sim.ClassTiming
	Settings   int // disturbances of the class sim.ClassSetting
}

// String names the parts of the case that there are: "1 disturbance, 3 servers, 1 client".
func (s Size) String() string {
	var words []string
	for i, part := range [...]struct {
		n    int
		noun string
	}{
		{s.Deliveries, "delivered message"}, {s.Faults, "fault"}, {s.Elections, "election timeout"},
		{s.Timings, "timing"}, {s.Settings, "setting"}, {s.Operations, "operation"},
		{s.Servers, "server"}, {s.Clients, "client"}, {s.Options, "changed option"},
	} {
		switch {
		case part.n == 1:
			words = append(words, "1 "+part.noun)
		case part.n > 1 || i == 1:
			words = append(words, fmt.Sprintf("%d %ss", part.n, part.noun))
		}
	}
	return strings.Join(words, ", ")
}

// Readable reports whether a reader takes in the faults and operations of the case at a glance.
func (s Size) Readable() bool {
	return s.Faults <= readableFaults && s.Operations <= readableOperations
}

// size measures a case.
func (s *search) size(c *scenarios.Case) Size {
	if s.delays != nil { // its other lines and its options say nothing to a reader
		return Size{Faults: len(slices.DeleteFunc(slices.Clone(c.Overrides), func(d sim.Disturbance) bool { return !s.is(d, sim.ClassFault) }))}
	}
	size := Size{Servers: c.Options.Cluster.Nodes + c.Options.Cluster.Spares, Clients: c.Options.Workload.Clients}
	for _, d := range c.Options.Differences() {
		if !slices.Contains([]string{"cluster.nodes", "cluster.spares", "workload.clients", "run.window"}, d.Key) && !seedflags.IsImplied(d.Key) {
			size.Options++
		}
	}
	for _, d := range c.Overrides {
		switch spec := s.vocabulary.Spec(d.Key.Purpose()); {
		case spec.Class == sim.ClassFault:
			size.Faults++
		case spec.Class == sim.ClassOperation:
			size.Operations++
		case spec.Class == sim.ClassSetting:
			size.Settings++
		case spec.Class == sim.ClassTiming && spec.Name != "election":
			size.Timings++
		default:
			size.Elections++
		}
	}
	return size
}

// serverParts is what each server after the third costs a reader, who can follow three at a glance.
const serverParts = 2 * fewDisturbances

// compare orders cases by how hard they are to understand.
func (s Size) compare(t Size) int {
	cost := func(s Size) int { return s.parts() + serverParts*max(0, s.Servers-3) }
	return cmp.Or(
		cmp.Compare(cost(s), cost(t)),
		cmp.Compare(s.parts(), t.parts()),
		cmp.Compare(s.Operations, t.Operations),
		cmp.Compare(s.Servers, t.Servers), cmp.Compare(s.Options, t.Options), cmp.Compare(s.Clients, t.Clients),
	)
}

// parts counts the lines that a reader has to follow. Four operations are as easy as one
// disturbance.
func (s Size) parts() int { return s.disturbances() + s.Operations/4 }

// disturbances counts all lines but operations.
func (s Size) disturbances() int { return s.Faults + s.Elections + s.Timings + s.Settings }

// is reports whether a disturbance has a class.
func (s *search) is(d sim.Disturbance, c sim.Class) bool { return s.vocabulary.Class(d) == c }

// timed reports whether a disturbance has a time of its own.
func (s *search) timed(d *sim.Disturbance) bool { return s.vocabulary.Spec(d.Key.Purpose()).Timed }

// simpler reports whether a case has fewer parts than another one, or as many and rounder times.
func (s *search) simpler(c, than *scenarios.Case) bool {
	return cmp.Or(
		s.size(c).compare(s.size(than)), cmp.Compare(c.Options.Workload.Keys, than.Options.Workload.Keys), cmp.Compare(digits(c), digits(than)),
	) < 0
}

// digits counts the digits of all times and lengths in a case, without the zeros at their ends.
func digits(c *scenarios.Case) (n int) {
	count := func(ns int64) {
		for ns > 0 && ns%10 == 0 {
			ns /= 10
		}
		for ; ns > 0; ns /= 10 {
			n++
		}
	}
	count(int64(c.Options.Run.Window))
	for _, d := range c.Overrides {
		count(d.Value.At)
		count(d.Value.For)
	}
	return n
}
