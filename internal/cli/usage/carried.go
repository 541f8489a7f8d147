package usage

// This file takes the values of the user's variables out of a command line, before anything else reads it.

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftsim/internal/run/variables"
)

// use says what raftsim does with the text of a flag.
type use uint8

const (
	// passedOn is for a text that goes to a program, a build or a script. raftsim gets only placeholders, so this is safe for a new flag.
	passedOn use = iota
	setting      // NAME=TEXT
	variable     // the same, or NAME for the value in the environment
	pattern      // of tests
	opened       // a path
	label        // the name under which a store keeps results
	// parsed is for a number, a time, one of raftsim's words, or a name in the code under test. It says what was tested, so
	// files have it. Any other text gives an error.
	parsed
)

var (
	uses = map[string]use{"setting": setting, "env": variable, "run": pattern, "skip": pattern, "night": label, "build": label, "include": opened}

	parsedTexts = strings.Fields(`seed seeds shard set ignore stop-at max-inconclusive format rule fewest at debug
		faults only-operations disk-model shuffle memory vet mod client
		server-version upgrade-version good bad package cover-packages catalogue binary`)
)

func useOf(cmd *cobra.Command, f *pflag.Flag) use {
	isText := strings.HasPrefix(f.Value.Type(), "string")
	switch {
	case isPath(f):
		return opened
	case !isText, slices.Contains(parsedTexts, f.Name), cmd.Name() == "check": // its flags have the words of a history's conventions
		return parsed
	}
	return uses[f.Name]
}

// Carried is a command line without the values of the variables that its flags have carried.
type Carried struct {
	Args []string
	// Errors is for the values that Args must still have: an error may quote one that cannot be parsed.
	Errors *variables.Mask
}

// TakeVariables reads the arguments of a command, and adds its paths to paths.
func TakeVariables(cmd *cobra.Command, args []string, paths *variables.Paths) (Carried, error) {
	t := taker{env: variables.ReadEnvironment(), paths: paths}
	args = slices.Clone(args)
	for i := 0; i < len(args); i++ {
		flag, start := flagOf(cmd, args[i])
		switch {
		case isArgs(args[i]):
			for i++; i < len(args); i++ {
				args[i] = t.take(passedOn, args[i])
			}
		case !strings.HasPrefix(args[i], "-"):
			args[i] = t.take(useOfOperand(cmd, args[i]), args[i])
		case flag == nil:
			t.take(parsed, args[i])
		case start > 0:
			args[i] = args[i][:start] + t.take(useOf(cmd, flag), args[i][start:])
		case flag.NoOptDefVal == "" && i+1 < len(args):
			i++
			args[i] = t.take(useOf(cmd, flag), args[i])
		}
	}
	return Carried{Args: args, Errors: variables.NewMask(t.parsed)}, t.err
}

// longName returns the name in a flag. The command test also takes Go's spellings.
func longName(flag string) string { return strings.TrimPrefix(strings.TrimLeft(flag, "-"), "test.") }

func isArgs(word string) bool { return strings.HasPrefix(word, "-") && longName(word) == "args" }

// flagOf returns the flag that a word names, or nil. start is the position of its value in that word, or 0.
func flagOf(cmd *cobra.Command, word string) (flag *pflag.Flag, start int) {
	name, _, isJoined := strings.Cut(word, "=")
	if isJoined {
		start = len(name) + len("=")
	}
	flag = cmd.Flag(longName(name))
	if flag != nil || strings.HasPrefix(word, "--") {
		return flag, start
	}
	for at := 1; at < len(name); at++ { // in a group of letters, the rest can be a value
		flag = cmd.Flags().ShorthandLookup(name[at : at+1])
		if flag != nil && flag.NoOptDefVal == "" && at+1 < len(name) {
			return flag, at + 1
		}
	}
	return flag, start
}

// useOfOperand lets the files and stores that a command reads count as paths, because an earlier flag may have named them.
func useOfOperand(cmd *cobra.Command, word string) use {
	takesPaths := strings.Contains(cmd.Use, " STORE") || strings.Contains(cmd.Use, "FILE")
	info, err := os.Stat(variables.ExpandPath(word))
	if !takesPaths || err != nil || word == cmd.Name() {
		return parsed
	}
	if info.IsDir() && strings.Contains(cmd.Use, "SCENARIO") {
		return parsed
	}
	return opened
}

type taker struct {
	env    variables.Environment
	paths  *variables.Paths
	parsed []string // the names of variables
	err    error
}

// take returns the text that the command gets.
func (t *taker) take(u use, text string) string {
	switch u {
	case parsed:
		t.parsed = append(t.parsed, t.env.Carried(text)...)
		return text
	case opened:
		if err := variables.Check(variables.Names(text)...); err != nil {
			t.err = fmt.Errorf("%s: %w", text, err)
		}
		return t.paths.Add(text)
	case label:
		return t.env.Checksums(text)
	case pattern:
		return t.env.HideInPattern(text)
	case setting, variable:
		name, value, _ := strings.Cut(text, "=")
		t.take(parsed, name)
		if u == variable && value != "" && value == os.Getenv(name) {
			return name
		}
		return t.env.HideAfterName(text)
	}
	return t.env.Hide(text)
}
