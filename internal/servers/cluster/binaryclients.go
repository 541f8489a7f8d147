package cluster

import (
	"errors"
	"strings"

	"raftsim/internal/engine/native"
	"raftsim/sim"
)

// errorOfClient explains the end of a client that is a binary. Its last lines have the place of an exception, in any language.
func (n *node) errorOfClient(exit native.Exit) error {
	const mostLines = 20
	text := "the client ended with " + howOf(exit) + ", so the run says nothing about the servers."
	if output := strings.TrimRight(n.life.output.Tail(), "\n"); output != "" {
		text += " Its last lines are:"
		lines := strings.Split(output, "\n")
		for _, line := range lines[max(0, len(lines)-mostLines):] {
			text += "\n  " + sim.Printable(line)
		}
	}
	programs := n.world.programs
	if advice := programs.includeAdvice(programs.binaries[n.role]...); advice != "" {
		text += "\n" + advice
	}
	return errors.New(text)
}

func (n *node) isBinaryClient() bool { return n.isClient() && n.isBinary() }
