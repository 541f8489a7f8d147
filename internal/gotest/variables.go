package gotest

// A variable of Flags.Env gets its value from the environment if it has only a name, and a part of it for each ${env:NAME}. That
// value may be a secret. So it goes to the tests and into checksums, but into no file and no printed command.

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

var reference = regexp.MustCompile(`\$\{env:(\w+)\}`)

// shortestSecret keeps words like "true" from being taken for the value of another variable.
const shortestSecret = 8

// WithoutInheritedValue replaces what a shell has put into a variable. KEY=$KEY becomes KEY, and KEY=a-$TOKEN becomes KEY=a-${env:TOKEN}.
func WithoutInheritedValue(variable string) string {
	name, value, _ := strings.Cut(variable, "=")
	switch {
	case value == "", reference.MatchString(value):
		return variable
	case value == os.Getenv(name):
		return name
	}
	longestFirst := slices.SortedFunc(slices.Values(os.Environ()), func(a, b string) int {
		return cmp.Or((len(b)-len(variableName(b)))-(len(a)-len(variableName(a))), strings.Compare(a, b))
	})
	var pairs []string
	for _, inherited := range longestFirst {
		source, text, _ := strings.Cut(inherited, "=")
		placeholder := "${env:" + source + "}"
		if len(text) >= shortestSecret && !filepath.IsAbs(text) && reference.FindString(placeholder) == placeholder {
			pairs = append(pairs, text, placeholder)
		}
	}
	return name + "=" + strings.NewReplacer(pairs...).Replace(value)
}

// inherited returns the names of the variables that the tests need from the environment.
func (f *Flags) inherited() (names []string) {
	for _, variable := range f.Env {
		if variable == variableName(variable) {
			names = append(names, variable)
		}
		for _, match := range reference.FindAllStringSubmatch(variable, -1) {
			names = append(names, match[1])
		}
	}
	return names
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
		kept = append(kept, WithoutInheritedValue(variable))
	}
	f.Env = kept
	return nil
}

// CheckEnvironment refuses a variable that has no value. Only a command that makes runs needs them.
func (f *Flags) CheckEnvironment() error {
	for _, name := range f.inherited() {
		if _, isSet := os.LookupEnv(name); !isSet {
			return fmt.Errorf("the tests need the variable %q (--env), which is not set: set it in your shell", name)
		}
	}
	return nil
}

// withValues returns the flags with each variable as NAME=VALUE.
func (f *Flags) withValues() *Flags {
	all := *f
	all.Env = slices.Clone(f.Env)
	for i, variable := range all.Env {
		if variable == variableName(variable) {
			all.Env[i] += "=" + os.Getenv(variable)
			continue
		}
		all.Env[i] = reference.ReplaceAllStringFunc(variable, func(placeholder string) string {
			return os.Getenv(reference.FindStringSubmatch(placeholder)[1])
		})
	}
	return &all
}

func variableName(variable string) string {
	name, _, _ := strings.Cut(variable, "=")
	return name
}
