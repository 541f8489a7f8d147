package gotest

// A variable of Flags.Env that has only a name gets its value from the environment. That value may be a secret. So it goes to
// the tests and into checksums, but into no file and no printed command.

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
)

// WithoutInheritedValue returns only the name of a variable whose value is that of the environment, as after --env KEY=$KEY.
func WithoutInheritedValue(variable string) string {
	name, value, _ := strings.Cut(variable, "=")
	if value != "" && value == os.Getenv(name) {
		return name
	}
	return variable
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
	for _, variable := range f.Env {
		if _, isSet := os.LookupEnv(variable); !isSet && variable == variableName(variable) {
			return fmt.Errorf("the tests need the variable %q (--env), which is not set: set it in your shell", variable)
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
		}
	}
	return &all
}

func variableName(variable string) string {
	name, _, _ := strings.Cut(variable, "=")
	return name
}
