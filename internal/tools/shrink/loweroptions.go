package shrink

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftsim/scenarios"
	"raftsim/sim"
)

// lowerOptions lowers limits of the servers, if the best case has more operations than a reader can
// follow at a glance. If the log keeps two old entries and not a hundred, a follower needs a
// snapshot after fewer operations. So each lower limit is tried together with fewer operations:
// without any, and without each half of them.
func (s *search) lowerOptions() {
	for !s.over() && s.size(s.best).Operations > fewOperations {
		settings, operations := s.lowerNumbers(), s.operations()
		if len(operations.keys) == 0 {
			return // the search is over
		}
		half := len(operations.keys) / 2
		pieces := [...][]sim.Key{operations.keys, operations.keys[:half], operations.keys[half:]}
		if _, ok := s.first(len(pieces)*len(settings), func(i int) *scenarios.Case {
			c := *s.best
			if c.Options.Set(settings[i%len(settings)]) != nil {
				return nil
			}
			return operations.without(pieces[i/len(settings)], &c)
		}); !ok {
			return
		}
	}
}

// lowerNumbers returns settings that lower a limit of the servers in the best case. Only values that
// the scenario uses count: with lower ones, a correct server could be too slow for the judges.
func (s *search) lowerNumbers() (settings []string) {
	if s.limits == nil {
		s.limits = s.usualLimits()
	}
	unusual := s.unusual()
	for _, o := range s.limits {
		value := o.standard
		for _, d := range unusual {
			if d.Key == o.key {
				value, _ = strconv.Atoi(d.Value)
			}
		}
		for _, lower := range o.values {
			if lower < value {
				settings = append(settings, fmt.Sprintf("%s=%d", o.key, lower))
			}
		}
	}
	return settings
}

// serverLimit is an option of the servers that is a whole number.
type serverLimit struct {
	key      string
	standard int
	values   []int // the lowest ones that the scenario uses
}

// usualLimits looks at cases of the scenario.
func (s *search) usualLimits() (limits []serverLimit) {
	const cases, lowest = 64, 3
	for _, o := range scenarios.ListOptions() {
		standard, err := strconv.Atoi(o.Default)
		if err == nil && strings.HasPrefix(o.Key, "cluster.") && !slices.Contains([]string{"cluster.nodes", "cluster.spares", "cluster.initial_leader"}, o.Key) {
			limits = append(limits, serverLimit{key: o.Key, standard: standard})
		}
	}
	for seed := uint64(1); seed <= cases; seed++ {
		c, err := s.config.Catalogue.Case(s.best.Scenario, seed)
		if err != nil {
			continue
		}
		differences := c.Options.Differences()
		for i := range limits {
			at := slices.IndexFunc(differences, func(d scenarios.Difference) bool { return d.Key == limits[i].key })
			if at < 0 {
				continue
			}
			if value, err := strconv.Atoi(differences[at].Value); err == nil {
				limits[i].values = append(limits[i].values, value)
			}
		}
	}
	for i := range limits {
		slices.Sort(limits[i].values)
		limits[i].values = slices.Compact(limits[i].values)
		limits[i].values = limits[i].values[:min(lowest, len(limits[i].values))]
	}
	return limits
}
