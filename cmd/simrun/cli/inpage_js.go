package cli

import (
	"github.com/spf13/cobra"

	"raftsim/internal/tools/view/guest"
	"raftsim/scenarios"
)

// inPage says that the program runs in a page of simrun view. There it has no command line, and the
// linker leaves out all commands.
const inPage = true

func serve(cat *scenarios.Catalogue) { guest.Serve(cat) }

// newInit replaces init.go, which would add the files for CI to each page.
func newInit(*app) *cobra.Command { return new(cobra.Command) }
