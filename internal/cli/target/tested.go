package target

import (
	"strings"

	"raftsim/internal/cli/layout"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

const (
	builtinWords     = "the built-in "
	BuiltinRaft      = builtinWords + "Raft"
	BuiltinProtocols = builtinWords + "protocols"
)

// Tested says what the runs of these scenarios test, for reports.
func (t *Target) Tested(names ...string) string {
	if t.subject.Name != "" {
		return sim.Printable(t.console.Paths().Text(t.subject.Name))
	}
	var systems []string
	for _, name := range names {
		systems = layout.AppendNew(systems, t.systemOf(name))
	}
	for i := len(systems) - 1; i > 0; i-- {
		if strings.HasPrefix(systems[i-1], builtinWords) {
			systems[i] = strings.TrimPrefix(systems[i], builtinWords)
		}
	}
	text := sim.Printable(layout.List(systems))
	if t.subject.Unused != "" {
		text += "; " + t.subject.Unused
	}
	return text
}

// systemOf names the code that a scenario of the program's own catalogue runs.
func (t *Target) systemOf(name string) string {
	s, err := t.cat.Lookup(name)
	switch {
	case err != nil:
		return name
	case s.Protocol != nil && t.cat.IsBuiltin(name):
		return builtinWords + s.Protocol.Name()
	case s.Protocol != nil:
		return "the protocol " + s.Protocol.Name() + " of " + MainPackage()
	case s.NewCore != nil:
		return "the Raft core of " + MainPackage()
	case s.Application != nil && !t.cat.IsBuiltin(name):
		return "the state machine " + s.Application.Name() + " on " + BuiltinRaft
	}
	return BuiltinRaft
}

// TestedInRecord is tested for a saved record, which another program may have made.
func TestedInRecord(s *record.Summary) string {
	switch {
	case s.Command != "":
		return "a recorded run of " + sim.Printable(s.Command)
	case s.System == "raft":
		return "a recorded run of " + BuiltinRaft
	}
	return "a recorded run of the protocol " + sim.Printable(s.System)
}
