package gotest

// Flags has placeholders for the variables of the user, as package variables explains. A variable of Flags.Env that has only a name
// is one, too.

import (
	"errors"
	"os"
	"slices"
	"strings"

	"raftsim/internal/check/evidence"
	"raftsim/internal/run/variables"
)

// Variables returns those that the tests and their build need from the environment.
func (f *Flags) Variables() []string { return append(f.passed(), f.selectors()...) }

// selectors returns the variables that only select tests and code.
func (f *Flags) selectors() []string {
	return variables.Names(slices.Concat([]string{f.Run, f.Skip, f.Tags}, f.MaySkip)...)
}

// passed returns the variables whose values the tests or the linker get.
func (f *Flags) passed() []string {
	names := variables.Names(slices.Concat(f.Env, f.Args, []string{f.LinkerFlags})...)
	for _, variable := range f.Env {
		if variable == variableName(variable) {
			names = append(names, variable)
		}
	}
	return names
}

// Mask returns the mask for those variables.
func (f *Flags) Mask() *variables.Mask { return variables.NewMask(f.passed(), f.selectors()...) }

// maskNames covers the lists of tests, because a subtest can have any name.
func (s *System) maskNames(c *evidence.Counts) {
	if s.mask == nil {
		return
	}
	for _, list := range []*evidence.ByName{&c.Passed, &c.Skipped, &c.Leaked, &c.Unpassed} {
		var sorted evidence.ByName
		for _, count := range *list {
			s.mask.Fields(&count)
			sorted.Add(count.Name, count.Count)
		}
		*list = sorted
	}
}

// checkVariables keeps the last variable of each name.
func (f *Flags) checkVariables() error {
	var kept []string
	for _, variable := range f.Env {
		name := variableName(variable)
		if name == "" {
			return errors.New("--env: must be NAME or NAME=VALUE, and has no name")
		}
		kept = slices.DeleteFunc(kept, func(earlier string) bool { return variableName(earlier) == name })
		kept = append(kept, variable)
	}
	f.Env = kept
	return nil
}

// withValues returns the flags without placeholders, and with each variable as NAME=VALUE.
func (f *Flags) withValues() *Flags {
	all := *f
	all.Env, all.Args = slices.Clone(f.Env), slices.Clone(f.Args)
	for i, variable := range f.Env {
		if variable == variableName(variable) {
			all.Env[i] += "=" + os.Getenv(variable)
		} else {
			all.Env[i] = variables.Expand(variable)
		}
	}
	for i, argument := range f.Args {
		all.Args[i] = variables.Expand(argument)
	}
	for _, text := range []*string{&all.Run, &all.Skip, &all.Tags, &all.LinkerFlags} {
		*text = variables.Expand(*text)
	}
	return &all
}

func variableName(variable string) string {
	name, _, _ := strings.Cut(variable, "=")
	return name
}
