package native

import (
	"errors"

	"raftsim/internal/run/seedflags"
	"raftsim/scenarios"
	"raftsim/sim"
)

// IsRuntime1 reports whether a value of the option run.runtime selects runtime 1.
func IsRuntime1(option int) bool { return option < seedflags.NewestRuntime }

// Renaming is a sim.SubjectListener with which a run of runtime 1 learns what its lines about places are in runtime 2.
type Renaming map[sim.Key]sim.Disturbance

// Asked implements sim.SubjectListener.
func (Renaming) Asked(sim.Key, sim.Time, uint64) {}

// CarryOver implements scenarios.Description.CarryOver. It deletes the lines about places that the run does not reach.
func CarryOver(r *scenarios.Runner, c *scenarios.Case, isAboutPlace func(sim.Key) bool) (*scenarios.Case, error) {
	if !IsRuntime1(c.Options.Run.Runtime) {
		return nil, errors.New("the case has runtime 2 already")
	}
	renamed := Renaming{}
	if _, err := r.Run(c, scenarios.RunOptions{Subjects: renamed}); err != nil {
		return nil, err
	}
	next, has := *c, map[sim.Key]bool{}
	next.Options.Run.Runtime, next.Overrides = seedflags.NewestRuntime, nil
	for _, d := range c.Overrides {
		line, isReached := renamed[d.Key]
		if !isAboutPlace(d.Key) {
			line, isReached = d, true
		}
		if isReached && !has[line.Key] {
			has[line.Key] = true
			next.Overrides = append(next.Overrides, line)
		}
	}
	sim.SortDisturbances(next.Overrides)
	return &next, nil
}
