package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/usage"
	"raftsim/internal/tools/campaign"
)

func newVersion(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the versions of the program, its seed files and Go",
		Args:  usage.Exactly(0, ""),
		RunE:  func(*cobra.Command, []string) error { return a.version() },
	}
}

func (a *app) version() error {
	build := campaign.ReadBuild()
	if a.IsJSON() {
		return a.WriteJSON("version", &Report{Build: &build})
	}
	_, err := fmt.Fprintln(a.Out(), build)
	return exit.Unwritten(err)
}
