package shrink

// The passes of this file make a chaotic case plainer, each with a few runs.

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/scenarios"
	"raftsim/sim"
)

// tryFewerServers tries each smaller number of servers that the system can have, with so many choices of those that stay.
// Servers that the faults and the violation name stay first.
func (s *search) tryFewerServers(choices int) {
	from := s.pinned()
	servers := upTo(from.Options.Cluster.Nodes)
	mentions := make([]int, len(servers)+1)
	for _, n := range servers {
		name := fmt.Sprint("n", n)
		for _, d := range from.Overrides {
			if s.is(d, sim.ClassFault) && has(s.vocabulary.Line(d), name) {
				mentions[n] += 2
			}
		}
		mentions[n] += boolean(has(s.course.violation.Detail, name))
	}
	slices.SortStableFunc(servers, func(a, b int) int { return cmp.Compare(mentions[b], mentions[a]) })
	var cases []*scenarios.Case
	for count := 1; count < len(servers); count++ {
		for i := range min(choices, count+1) {
			keep := slices.Clone(servers[:count])
			if count == 1 {
				keep[0] = servers[i]
			}
			if slices.Sort(keep); count > 1 { // another one may have to lead
				keep = slices.Concat(keep[i%count:], keep[:i%count])
			}
			cases = append(cases, s.onServers(from, keep))
		}
	}
	s.try(cases...)
}

// onServers returns a case with only some of its servers. They get the operations of the others.
func (s *search) onServers(from *scenarios.Case, keep []int) *scenarios.Case {
	c := *from
	c.Overrides = slices.Clone(from.Overrides)
	names := renaming{'n', func(n int) int {
		if slices.Contains(keep, n) {
			return n
		}
		return keep[n%len(keep)]
	}}
	for i, d := range c.Overrides {
		if moved, err := s.vocabulary.ParseLine(names.in(s.vocabulary.Line(d))); err == nil && s.is(d, sim.ClassOperation) {
			c.Overrides[i] = moved
		}
	}
	return s.renumber(&c, "n", keep)
}

// onlyActiveClients takes away the clients without operations, or at least those after the last one that has some.
func (s *search) onlyActiveClients() {
	from := s.pinned()
	active := slices.DeleteFunc(upTo(from.Options.Workload.Clients), func(n int) bool {
		return !slices.ContainsFunc(from.Overrides, func(d sim.Disturbance) bool {
			return s.is(d, sim.ClassOperation) && string(s.vocabulary.AppendProc(nil, d.Key.Subject().A)) == fmt.Sprint("c", n)
		})
	})
	if len(active) == 0 {
		active = upTo(1)
	}
	var cases []*scenarios.Case
	for _, keep := range [...][]int{active, upTo(slices.Max(active))} {
		if len(keep) < from.Options.Workload.Clients {
			cases = append(cases, s.renumber(from, "c", keep))
		}
	}
	s.try(cases...)
}

// simplerFaults replaces each fault by the simplest one that shows the bug, if there are few.
func (s *search) simplerFaults() {
	var asked []sim.Key
	for s.simpleFaults != nil && s.size(s.best).Faults <= fewDisturbances && !s.over() {
		from := s.pinned()
		at := slices.IndexFunc(from.Overrides, func(d sim.Disturbance) bool {
			return s.is(d, sim.ClassFault) && !slices.Contains(asked, d.Key)
		})
		if at < 0 {
			return
		}
		d := from.Overrides[at]
		asked = append(asked, d.Key)
		var cases []*scenarios.Case
		for _, simple := range s.simpleFaults(from, d, s.course.struck[d.Key]) {
			c := withoutKeys(from, []sim.Key{d.Key})
			c.Overrides = append(c.Overrides, simple)
			sim.SortDisturbances(c.Overrides)
			cases = append(cases, c)
		}
		if s.try(cases...) { // the fault may have needed another one as its cue
			if d.Key.Purpose() == s.course.bulk { // half as many writes may still be too many
				asked = asked[:len(asked)-1]
			}
			faults := s.faults()
			s.failed = slices.DeleteFunc(s.failed, func(piece []sim.Key) bool {
				return slices.ContainsFunc(piece, func(key sim.Key) bool { return slices.Contains(faults, key) })
			})
		}
	}
}

// defaultOptions gives the options their defaults. The limits of time stay, because they fit the servers.
func (s *search) defaultOptions() {
	c := s.pinned()
	for _, d := range s.unusual() {
		if !slices.Contains([]string{"faults.timeout", "workload.operation_timeout", "run.liveness_timeouts"}, d.Key) {
			c.Options.Reset(d.Key)
		}
	}
	if len(c.Options.Differences()) < len(s.best.Options.Differences()) {
		s.try(c)
	}
}

// closeGaps shortens each long time in which no line begins and no fault lasts.
func (s *search) closeGaps() {
	c, longest := s.pinned(), sim.Time(2*s.best.Options.Faults.Timeout)
	var timed []*sim.Disturbance
	for i := range c.Overrides {
		if d := &c.Overrides[i]; s.is(*d, sim.ClassFault) || s.is(*d, sim.ClassOperation) {
			timed = append(timed, d)
		}
	}
	began := func(d *sim.Disturbance) sim.Time {
		at, _ := s.course.began(*d)
		return at
	}
	slices.SortStableFunc(timed, func(a, b *sim.Disturbance) int { return cmp.Compare(began(a), began(b)) })
	busyUntil, saved := longest/2, sim.Time(0)
	for _, d := range timed {
		at := began(d)
		saved += max(0, at-busyUntil-longest) / sim.Time(cutUnit) * sim.Time(cutUnit)
		busyUntil = max(busyUntil, at.Add(time.Duration(d.Value.For)))
		d.Value.At = max(0, d.Value.At-int64(saved))
	}
	if saved > longest/2 {
		c.Options.Run.Window -= time.Duration(saved)
		s.keepCounts = true
		s.try(c)
		s.keepCounts = false
	}
}

// roundTimes rounds all times and lengths at once.
func (s *search) roundTimes() {
	var cases []*scenarios.Case
	for _, unit := range [...]time.Duration{10 * time.Millisecond, 100 * time.Microsecond} {
		c := s.pinned()
		for i := range c.Overrides {
			for _, ns := range [...]*int64{&c.Overrides[i].Value.At, &c.Overrides[i].Value.For} {
				*ns = cmp.Or(int64(time.Duration(*ns).Round(unit)), *ns)
			}
		}
		if slices.Equal(c.Overrides, s.best.Overrides) {
			break
		}
		cases = append(cases, c)
	}
	s.try(cases...)
}
