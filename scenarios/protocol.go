package scenarios

import (
	"fmt"

	"raftsim/internal/cores/world"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/counters"
	"raftsim/sim"
)

// Protocol replaces Raft in a scenario. It has its own processes and judges, under the same kernel,
// with the same cases, files, campaigns and reports. An implementation has no state of a run.
// It should also be a Describer.
type Protocol interface {
	// Name returns one word, which is the value of the option workload.application.
	Name() string
	// Take sets the options that the protocol uses to zero. All other options must have their
	// defaults, so that no option is silently ignored, unless Description.Options names them.
	Take(o *Options)
	// NewVocabulary returns the purposes and names in its runs. extra has user-defined purposes.
	NewVocabulary(extra ...sim.Spec) (*sim.Vocabulary, error)
	// CheckDisturbance returns an error if a disturbance is invalid in a run with these options. It
	// may have been written by hand, or for other options.
	CheckDisturbance(v *sim.Vocabulary, d sim.Disturbance, o *Options) error
	// Counters returns the protocol's own counters, as in Outcome.Own and all zero, for the list of
	// counters.
	Counters() []counters.OwnCount
	// NewWorld returns a world that runs cases, one at a time, and reuses its memory.
	NewWorld() World
}

// Task is one run that a World must make.
type Task struct {
	contract.Config

	source   *Case
	scenario *Scenario
	asked    RunOptions
}

// Cores adds the options of Raft cores to the configuration. Paxos and the register also use some of them.
func (t Task) Cores() world.Config {
	s := t.scenario
	c := t.source.coreConfig(t.Config, s.application())
	c.NewCore, c.Watch = s.NewCore, t.asked.Watch
	if s.Abilities != nil {
		c.Abilities = new(s.Abilities.Promising(t.asked.Promises...))
	}
	return c
}

// World runs cases. It passes contract.Config.Setup on to its stage.Run.
type World interface {
	// Run runs one case. It returns an error if the configuration cannot be run. Failures of the
	// system under test are in the outcome. Outcome.Own has the protocol's own counters. If it is
	// set, the counters of Raft have no meaning.
	Run(v *sim.Vocabulary, t Task) (*contract.Outcome, error)
}

// Wording is a World that knows more about a disturbance after a run than sim.Spec.Words can, such as
// the name that a program gives to a setting.
type Wording interface {
	// Words is like sim.Spec.Words, for the last run. It returns "" if it knows no more.
	Words(d sim.Disturbance) string
}

// checkTaken refuses options that the protocol does not use and that differ from their defaults.
func checkTaken(scenario string, p Protocol, o *Options) error {
	rest, defaults := *o, Defaults()
	p.Take(&rest)
	p.Take(&defaults)
	if fmt.Sprint(rest) == fmt.Sprint(defaults) { // ten times as fast as the comparison by name
		return nil
	}
	lines, own := optionLines(defaults), stated(p)
	for i, l := range optionLines(rest) {
		if _, named := own.option(l.key); !named && l.value != lines[i].value {
			return &OptionError{l.key, fmt.Sprintf("scenario %s does not use it, so it must have the default, %s", scenario, lines[i].value)}
		}
	}
	return nil
}
