package cli

import (
	"os"

	"github.com/spf13/cobra"

	"raftsim/internal/tools/view/guest"
	"raftsim/scenarios"
)

// inPage says that the program runs in a page of simrun view. There it has no command line, and the
// linker leaves out all commands.
const inPage = true

func serve(cat *scenarios.Catalogue) { guest.Serve(cat) }

// hangup is the signal at the end of a terminal session. A browser has no signals.
var hangup = os.Interrupt

// MutantsReport and newMutants replace mutants.go, which would add the parser of Go to each page.
type MutantsReport struct{}

func newMutants(*app) *cobra.Command { return new(cobra.Command) }

// newReport replaces morning.go, which would add the templates of HTML to each page.
func newReport(*app) *cobra.Command { return new(cobra.Command) }

// newInit replaces init.go, which would add the files for CI to each page.
func newInit(*app) *cobra.Command { return new(cobra.Command) }

// exportFolder replaces exportfolder.go, because a page has no disk.
func (*app) exportFolder(*cobra.Command, string, *exportFlags) error { return nil }
