package cli

import (
	"io"
	"slices"
	"strings"

	"raftsim/scenarios/record"
	"raftsim/sim"
)

const (
	builtinWords     = "the built-in "
	builtinRaft      = builtinWords + "Raft"
	builtinProtocols = builtinWords + "protocols"
)

// tested says what the runs of these scenarios test, for reports.
func (a *app) tested(names ...string) string {
	if a.subject.Name != "" {
		return sim.Printable(a.subject.Name)
	}
	var systems []string
	for _, name := range names {
		systems = appendNew(systems, a.systemOf(name))
	}
	for i := len(systems) - 1; i > 0; i-- {
		if strings.HasPrefix(systems[i-1], builtinWords) {
			systems[i] = strings.TrimPrefix(systems[i], builtinWords)
		}
	}
	text := sim.Printable(list(systems))
	if a.subject.Unused != "" {
		text += "; " + a.subject.Unused
	}
	return text
}

// systemOf names the code that a scenario of the program's own catalogue runs.
func (a *app) systemOf(name string) string {
	s, err := a.cat.Lookup(name)
	switch {
	case err != nil:
		return name
	case s.Protocol != nil && a.cat.IsBuiltin(name):
		return builtinWords + s.Protocol.Name()
	case s.Protocol != nil:
		return "the protocol " + s.Protocol.Name() + " of " + mainPackage()
	case s.NewCore != nil:
		return "the Raft core of " + mainPackage()
	case s.Application != nil && !a.cat.IsBuiltin(name):
		return "the state machine " + s.Application.Name() + " on " + builtinRaft
	}
	return builtinRaft
}

// testedInRecord is tested for a saved record, which another program may have made.
func testedInRecord(s *record.Summary) string {
	switch {
	case s.Command != "":
		return "a recorded run of " + sim.Printable(s.Command)
	case s.System == "raft":
		return "a recorded run of " + builtinRaft
	}
	return "a recorded run of the protocol " + sim.Printable(s.System)
}

func writeTested(w io.Writer, indent, tested string) {
	if tested != "" {
		writeWrapped(w, indent+"tested: ", indent+"  ", tested)
	}
}

func appendNew(all []string, text string) []string {
	if text == "" || slices.Contains(all, text) {
		return all
	}
	return append(all, text)
}
