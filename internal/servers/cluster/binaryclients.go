package cluster

import (
	"errors"

	"raftsim/internal/engine/native"
)

// errorOfClient explains the end of a client that is a binary.
func (n *node) errorOfClient(exit native.Exit) error {
	text := n.life.watch.ExplainClient(exit)
	built := n.world.programs
	if advice := built.IncludeAdvice(built.Of(n.role)...); advice != "" {
		text += "\n" + advice
	}
	return errors.New(text)
}

func (n *node) isBinaryClient() bool { return n.isClient() && n.isBinary() }
