// Package carryover has what real servers and Go tests share for their older cases.
package carryover

import (
	"errors"

	"raftsim/internal/run/behaviour"
	"raftsim/scenarios"
	"raftsim/sim"
)

// BehaviourIn returns the behaviour of the case in a seed file, so that a system can compile the right programs first. The
// command reports the mistakes of the file later.
func BehaviourIn(text string, ofSystem ...scenarios.Scenario) behaviour.Behaviour {
	if cat, err := scenarios.NewCatalogue(ofSystem...); err == nil {
		if file, err := cat.ParseSeedFile("", []byte(text)); err == nil {
			return file.Case.Behaviour()
		}
	}
	return behaviour.Current()
}

// Renaming is a sim.SubjectListener with which a run of runtime 1 learns what its lines about places are in runtime 2.
type Renaming map[sim.Key]sim.Disturbance

// Asked implements sim.SubjectListener.
func (Renaming) Asked(sim.Key, sim.Time, uint64) {}

// ToRuntime2 implements scenarios.Description.CarryOver. It deletes the lines about places that the run does not reach.
func ToRuntime2(r *scenarios.Runner, c *scenarios.Case, isAboutPlace func(sim.Key) bool) (*scenarios.Case, error) {
	if !c.Behaviour().Runtime1 {
		return nil, errors.New("the case has runtime 2 already")
	}
	renamed := Renaming{}
	if _, err := r.Run(c, scenarios.RunOptions{Subjects: renamed}); err != nil {
		return nil, err
	}
	next, has := *c, map[sim.Key]bool{}
	next.Options.Run.Runtime, next.Overrides = behaviour.LastRuntime, nil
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
