package campaign

import (
	"cmp"
	"runtime/debug"
	"slices"
	"strings"

	"raftsim/scenarios"
)

// Command is a command for a shell, with its purpose.
type Command struct {
	What string `json:"what"`
	Line string `json:"line"`
}

// Hints are the commands that can run the cases of a catalogue.
type Hints struct {
	Program string // the command-line program: "simrun"; "": none
	Test    string // the Go test that runs its seeds: "go test ./scenarios -run Seeds"; "": none
	// Call is the beginning of a shell command that starts Program, if that takes more than its
	// name: "simrun --cluster ./etcd".
	Call string
	// Paths covers those of the seed files. It may be nil.
	Paths PathMask
}

// PathMask takes the values of the user's variables out of the paths in a text. Package variables implements it.
type PathMask interface{ Text(string) string }

func masked(paths PathMask, text string) string {
	if paths == nil {
		return text
	}
	return paths.Text(text)
}

// call returns the beginning of each command that starts the program.
func (h Hints) call() string {
	return cmp.Or(h.Call, Program(h.Program))
}

// HintsFor returns the hints for a scenario. program is the running command. test is the Go test
// that the program knows. If test is empty, built-in scenarios have a default test, if the program
// was built from this source tree.
func HintsFor(cat *scenarios.Catalogue, scenario, program, test string) Hints {
	if test == "" && cat.IsBuiltin(scenario) {
		if info, ok := debug.ReadBuildInfo(); ok && fromSource(info) {
			test = "go test ./scenarios -run Seeds"
		}
	}
	return Hints{Program: program, Test: test}
}

// Program returns the name of a program as part of a command. It leaves "go run PACKAGE" unquoted.
func Program(name string) string {
	if strings.HasPrefix(name, "go run ") {
		return name
	}
	return Quoted(name)
}

const houseModule = "raftsim"

// File returns the commands for a seed file.
func (h Hints) File(file string) (commands []Command) {
	file = masked(h.Paths, Quoted(file))
	if h.Program != "" {
		replay := h.call() + " replay " + file
		commands = append(commands, Command{"reproduce", replay}, Command{"trace", replay + " --trace"})
		commands = append(commands, h.view(file)...)
	}
	if h.Test != "" {
		commands = append(commands, Command{"go test", h.Test + " -sim.replay=" + file})
	}
	return commands
}

// Small returns the commands for the smallest case of a finding, which is easiest to understand.
func (h Hints) Small(file string) (commands []Command) {
	if h.Program == "" {
		return nil
	}
	file = masked(h.Paths, Quoted(file))
	return append([]Command{{"explain", h.call() + " explain " + file}}, h.view(file)...)
}

// Finding returns the commands for the seed file of a finding and for that of its smallest case, ""
// for none.
func (h Hints) Finding(file, small string) []Command {
	commands := h.File(file)
	if small == "" || h.Program == "" {
		return commands
	}
	const understood = 2 // after the commands that reproduce and trace it
	rest := slices.DeleteFunc(commands[understood:], func(c Command) bool { return c.What == "view" })
	return slices.Concat(commands[:understood], h.Small(small), rest)
}

// view returns the command that shows a run in the browser.
func (h Hints) view(arguments string) []Command {
	return []Command{{"view", h.call() + " view " + arguments}}
}

// Seed returns the commands for a seed of a scenario without a seed file.
func (h Hints) Seed(scenario string, seed uint64, set []string) (commands []Command) {
	if h.Program != "" {
		arguments := Quoted(scenario) + " --seed " + scenarios.FormatSeed(seed)
		for _, assignment := range set {
			arguments += " --set " + Quoted(assignment)
		}
		run := h.call() + " run " + arguments
		commands = append(commands, Command{"reproduce", run}, Command{"trace", run + " --trace"})
		commands = append(append(commands, h.view(arguments)...), Command{"keep", run + " --out simrun-out"})
	}
	if h.Test != "" && len(set) == 0 {
		commands = append(commands, Command{"go test",
			h.Test + "/" + Quoted(scenario) + " -sim.seed=" + scenarios.FormatSeed(seed) + " -sim.runs=1"})
	}
	return commands
}

// Quoted returns s quoted as one word for a shell.
func Quoted(s string) string {
	plain := s != "" && !strings.HasPrefix(s, "-")
	for _, r := range s {
		plain = plain && (r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || strings.ContainsRune("_-./=,:+@%", r))
	}
	if plain {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}
