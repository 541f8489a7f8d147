package clusterfile

// The placeholder ${env:NAME} is a variable of the user's environment. Only runs need its value, so the reader does not ask for it.

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/run/variables"
	"raftsim/scenarios"
)

const wordEnv = "env"

// usedVariable is a variable, and the first line of the file that has its placeholder.
type usedVariable struct {
	name string
	line int
}

func variablesOf(file table) (all []usedVariable) {
	for _, name := range variables.Names(textsIn(file.values)...) {
		line := file.find(1, func(line string) bool { return strings.Contains(line, ":"+name) })
		all = append(all, usedVariable{name: name, line: line})
	}
	return all
}

// textsIn returns all texts in a value of TOML.
func textsIn(value any) (texts []string) {
	var parts []any
	switch v := value.(type) {
	case string:
		return []string{v}
	case []any:
		parts = v
	case map[string]any:
		parts = slices.Collect(maps.Values(v))
	case []map[string]any:
		for _, table := range v {
			parts = append(parts, table)
		}
	}
	for _, part := range parts {
		texts = append(texts, textsIn(part)...)
	}
	return texts
}

// Variables returns those of the file and of its flags.
func (f *File) Variables() (names []string) {
	for _, v := range f.variables {
		names = append(names, v.name)
	}
	return append(names, variables.Names(f.Choices.Flags()...)...)
}

// CheckVariables refuses a variable of the file that is not set. Its error is a *scenarios.FileError.
func (f *File) CheckVariables() error {
	for _, v := range f.variables {
		if err := variables.Check(v.name); err != nil {
			return &scenarios.FileError{File: f.Path, Line: v.line, Problem: err.Error()}
		}
	}
	return nil
}

func (p Place) variable(name, rest string) (string, error) {
	switch {
	case !variables.IsName(name) || rest != "":
		return "", errors.New("the placeholder of a variable must be like ${env:LICENCE_KEY}, with letters, digits and _ in the name")
	case p.IsTrial:
		return sampleValue, nil
	}
	return variables.Value(name), nil
}

// withVariables returns the value of a setting for a program.
func (p Place) withVariables(value string) string {
	if p.IsTrial {
		return value
	}
	return variables.Expand(value)
}
