package target

import (
	"cmp"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"

	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/subject"
	"raftsim/internal/report/summary"
	"raftsim/internal/tools/campaign"
	"raftsim/sim"
)

// MainPackage returns the import path of the running command.
func MainPackage() string {
	if info, ok := debug.ReadBuildInfo(); ok && info.Path != "" && info.Path != "command-line-arguments" {
		return strings.TrimSuffix(info.Path, ".test")
	}
	return "raftsim/cmd/simrun"
}

// GoOnShrinking is the command that continues a search for a smaller case with the case that it has
// found.
func (t *Target) GoOnShrinking(file string) campaign.Command {
	return campaign.Command{What: "not finished; go on with", Line: t.Program() + " shrink " + campaign.Quoted(file)}
}

// Program returns how the program is called in a command to paste.
func (t *Target) Program() string { return t.call }

// BareProgram is Program without the arguments of the subject.
func (t *Target) BareProgram() string { return campaign.Program(cmp.Or(t.command, t.console.Name())) }

// shellCall returns the beginning of a shell command that starts the program.
func shellCall(extra subject.Call, command string) string {
	words := []string{campaign.Program(command)}
	for _, argument := range extra.Arguments {
		if !strings.HasPrefix(argument, "-") {
			argument = campaign.Quoted(argument)
		} else if flag, value, _ := strings.Cut(argument, "="); campaign.Quoted("="+value) != "="+value {
			argument = flag + "=" + campaign.Quoted(value)
		}
		words = append(words, argument)
	}
	return strings.Join(words, " ")
}

// Hints says how to go on with a case of a scenario.
func (t *Target) Hints(scenario string) campaign.Hints {
	h := campaign.HintsFor(t.cat, scenario, cmp.Or(t.command, t.console.Name()), t.test)
	h.Paths = t.console.Paths()
	if t.NeedsCall() {
		h.Call = t.call
	}
	return h
}

// Again returns the command line without some flags, and with further words.
func (t *Target) Again(without []string, more string) string {
	words := []string{t.BareProgram()}
	add := func(arguments []string) {
		for _, word := range arguments {
			words = append(words, shellWord(word))
		}
	}
	rest := t.args
	for len(rest) > 0 && !slices.Contains([]string{"-args", "--args", "--"}, rest[0]) {
		name, length := t.flagAt(rest)
		if !slices.Contains(without, name) {
			add(rest[:length])
		}
		rest = rest[length:]
	}
	words = append(words, more)
	add(rest)
	return sim.Printable(strings.Join(words, " "))
}

// flagAt returns the declared name of the flag with which some arguments begin, or "", and how many of them belong together.
func (t *Target) flagAt(arguments []string) (name string, length int) {
	written, _, hasValue := strings.Cut(strings.TrimLeft(arguments[0], "-"), "=")
	if !strings.HasPrefix(arguments[0], "-") || written == "" {
		return "", 1
	}
	flag := t.flags.Lookup(written)
	for i := 0; i < len(written) && t.flags.Lookup(written) == nil; i++ { // in a group of letters, the rest can be a value
		flag = t.flags.ShorthandLookup(written[i : i+1])
		if flag == nil || flag.NoOptDefVal == "" {
			hasValue = hasValue || i+1 < len(written)
			break
		}
	}
	switch {
	case flag == nil:
		return "", 1
	case hasValue, flag.NoOptDefVal != "":
		return flag.Name, 1
	}
	return flag.Name, min(2, len(arguments))
}

// shellWord quotes an argument, but not the dashes of a flag.
func shellWord(word string) string {
	rest := strings.TrimLeft(word, "-")
	if rest == "" && word != "" {
		return word
	}
	return strings.TrimSuffix(word, rest) + campaign.Quoted(rest)
}

// Folded breaks a long next command into lines. That of a pass stays one line, like the command that it repeats.
func (t *Target) Folded(command string) string {
	if t.console.Code() == exit.Pass {
		return command
	}
	return strings.TrimPrefix(layout.FoldCommand(summary.NextTitle, "    ", command), summary.NextTitle)
}

// PortableHints returns hints whose commands have no path that only this machine has.
func (t *Target) PortableHints(string) campaign.Hints {
	program := t.command
	if program == "" || filepath.IsAbs(program) {
		program = t.console.Name()
	}
	call := t.Call()
	call.Arguments = slices.Clone(call.Arguments)
	for i, argument := range call.Arguments {
		here, _ := filepath.Abs(".")
		if rel, err := filepath.Rel(here, argument); filepath.IsAbs(argument) && err == nil && filepath.IsLocal(rel) {
			call.Arguments[i] = "./" + filepath.ToSlash(rel)
		}
	}
	paths := t.console.Paths()
	return campaign.Hints{Program: program, Call: paths.Text(shellCall(call, program)), Paths: paths}
}
