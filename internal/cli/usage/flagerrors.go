package usage

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/layout"
	"raftsim/sim"
)

// FlagError says what is wrong with a flag, and what would be right.
func FlagError(cmd *cobra.Command, err error) error {
	var value *pflag.InvalidValueError
	var missing *pflag.ValueRequiredError
	var unknown *pflag.NotExistError
	text := err.Error()
	switch {
	case errors.As(err, &value):
		text = fmt.Sprintf("--%s %s: must be %s", value.GetFlag().Name, value.GetValue(), allowedValue(value))
	case errors.As(err, &missing):
		text = fmt.Sprintf("--%s needs a value", missing.GetFlag().Name)
	case errors.As(err, &unknown) && unknown.GetSpecifiedShortnames() != "":
		text = "unknown flag: -" + unknown.GetSpecifiedName()
		if name := withOneDash(cmd, unknown.GetSpecifiedShortnames()); name != "" {
			text = fmt.Sprintf("-%[1]s needs two dashes: write --%[1]s", name)
		}
	case errors.As(err, &unknown):
		var names []string
		cmd.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, f.Name) })
		if near := sim.Nearest(unknown.GetSpecifiedName(), names); near != "" {
			text += ": did you mean --" + near + "?"
		}
	}
	return fmt.Errorf("%s (see %s --help)", text, cmd.CommandPath())
}

// withOneDash returns the long flag that the parser has taken for a group of letters, or "". rest lacks a first letter
// that is a flag of its own, as in -verbose.
func withOneDash(cmd *cobra.Command, rest string) (name string) {
	rest, _, _ = strings.Cut(rest, "=")
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Name == rest || f.Name[1:] == rest && cmd.Flags().ShorthandLookup(f.Name[:1]) != nil {
			name = f.Name
		}
	})
	return name
}

// allowedValue says which values the flag takes.
func allowedValue(e *pflag.InvalidValueError) string {
	smaller := ""
	if _, err := strconv.ParseUint(e.GetValue(), 0, 0); err == nil || errors.Is(err, strconv.ErrRange) {
		smaller = "smaller "
	}
	switch kind := e.GetFlag().Value.Type(); kind {
	case "bool":
		return "true or false, or no value"
	case "duration":
		return "a duration with its unit, like 30s, 5m or 2h"
	case "time":
		return "a time like 30s, off, or all"
	case "int", "int64":
		return "a " + smaller + "whole number"
	case "uint", "uint64":
		return "a " + smaller + "whole number, 0 or above"
	case "stringSlice":
		return "names with commas between them"
	default:
		return "another " + kind
	}
}

// FormatsOf returns the values of --format that a command takes.
func FormatsOf(cmd *cobra.Command) []string {
	switch cmd.Name() {
	case "explain":
		return []string{console.Text, console.JSON, console.Markdown}
	case "report":
		return []string{console.Text, console.JSON, console.Markdown, console.GitHub, console.JUnit, console.HTML}
	case "run", "campaign", "replay", "test":
		return []string{console.Text, console.JSON, console.GitHub, console.JUnit}
	}
	return []string{console.Text, console.JSON}
}

// CheckFlags refuses values that no command takes.
func CheckFlags(con *console.Console, cmd *cobra.Command) error {
	if formats := FormatsOf(cmd); !slices.Contains(formats, con.Format()) {
		return fmt.Errorf("--format %q: must be one of %s", con.Format(), layout.List(formats))
	}
	if err := checkEmpty(cmd); err != nil {
		return err
	}
	for _, name := range [...]string{"trace", "story"} {
		if f := cmd.Flags().Lookup(name); f != nil && f.Changed && con.Format() == console.GitHub {
			return fmt.Errorf("--%s does not work with --format github: GitHub could read lines of the run as commands", name)
		}
	}
	if con.Verbose() && con.Quiet() {
		return errors.New("--verbose and --quiet exclude each other: use one of them")
	}
	if f := cmd.Flags().Lookup("workers"); f != nil && f.DefValue == "0" {
		if n, err := strconv.Atoi(f.Value.String()); err != nil || n < 0 || n > 4096 {
			return fmt.Errorf("--workers %s: must be 1 to 4096, or 0 for as many as there are cores", f.Value)
		}
	}
	return nil
}

// checkEmpty refuses an empty value of a flag whose default is empty, as in --out "$OUT" without
// OUT. The command would do the same as without the flag.
func checkEmpty(cmd *cobra.Command) (err error) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		empty := f.Value.Type() == "string" && f.Value.String() == "" || f.Value.Type() == "stringSlice" && f.Value.String() == "[]"
		if !f.Changed || !empty || f.DefValue != f.Value.String() || f.Name == "good" || f.Name == "model" {
			return // --good and --model say themselves what they need
		}
		switch what, _ := pflag.UnquoteUsage(f); strings.ToLower(what) {
		case "file", "folder":
			err = fmt.Errorf("--%s: must be the name of a %s", f.Name, strings.ToLower(what))
		default:
			err = fmt.Errorf("--%s: the value is empty: give it one, or leave the flag out", f.Name)
		}
	})
	return err
}
