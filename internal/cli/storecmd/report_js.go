package storecmd

import (
	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/target"
)

// NewReport replaces report.go, which would add the templates of HTML to each page.
func NewReport(*console.Console, *target.Target) *cobra.Command { return new(cobra.Command) }
