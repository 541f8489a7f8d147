package application

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/machinecheck"
	"raftsim/internal/cores/world"
)

// Machines returns a constructor for each version of the state machine.
func (s *Subject) Machines() []machinecheck.New {
	return append([]machinecheck.New{s.app.Machine}, s.app.Upgrades...)
}

// Script returns count commands of a seed. The last read also serves as a query after each command.
func (s *Subject) Script(seed uint64, count int) (script machinecheck.Script) {
	for _, op := range s.draw(seed, count) {
		script.Steps = append(script.Steps, op.Step)
	}
	return script
}

// Seeds in a row have scripts of all lengths, from 24 to 768 commands.
const shortestScript, scriptLengths = 24, 6

// ContractSeeds is the number of seeds for CheckContract that gives each length twice.
const ContractSeeds = 2 * scriptLengths

// CheckContract returns a breach of the contract that the commands of a seed show, with the commands that it needs.
func (s *Subject) CheckContract(seed uint64) error {
	script := s.Script(seed, shortestScript<<(seed%scriptLengths))
	for i, machine := range s.Machines() {
		err := script.Verify(machine)
		if err == nil {
			continue
		}
		short := script.Shortened(machine)
		if again := short.Verify(machine); again != nil { // a breach by chance need not repeat
			script, err = short, again
		}
		return fmt.Errorf("%s%w\n  commands: %s", s.Version(i), err, commandsOf(script))
	}
	return nil
}

// IsKnown reports whether a known violation shows a breach. The check uses no core, so no finding of a core does.
func IsKnown(breach error, known []checker.Violation) bool {
	if p, ok := errors.AsType[*machinecheck.PanicError](breach); ok {
		return slices.ContainsFunc(known, func(v checker.Violation) bool {
			return v.Property == checker.Crash && v.Rule == world.PanicRule(p.Cause)
		})
	}
	return slices.ContainsFunc(known, func(v checker.Violation) bool { return world.SuspectedMethods(v) != "" })
}

// Version returns the beginning of an error about one of Machines.
func (s *Subject) Version(i int) string {
	if len(s.app.Upgrades) == 0 {
		return ""
	}
	return fmt.Sprintf("version %d: ", i+1)
}

func commandsOf(script machinecheck.Script) string {
	const mostShown = 24
	var words []string
	for _, step := range script.Steps[:min(len(script.Steps), mostShown)] {
		words = append(words, step.Name+" "+machinecheck.Text(step.Command))
	}
	if more := len(script.Steps) - mostShown; more > 0 {
		words = append(words, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(words, ", ")
}
