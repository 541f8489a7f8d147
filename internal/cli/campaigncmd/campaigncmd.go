// Package campaigncmd has the command campaign, its work with a store, and its summary.
package campaigncmd

import (
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/knowntext"
	"raftsim/internal/cli/target"
)

// app is the state of one command.
type app struct {
	*console.Console
	*target.Target
	flags    campaignFlags      // commands of a subject.Source share some
	messages knowntext.Messages // of a campaign with a reporter
}
