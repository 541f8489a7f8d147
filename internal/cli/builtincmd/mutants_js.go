package builtincmd

import (
	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
)

// NewMutants replaces mutants.go, which would add the parser of Go to each page.
func NewMutants(*console.Console) *cobra.Command { return new(cobra.Command) }
