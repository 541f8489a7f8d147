package enginecmd

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"raftsim/internal/run/realfile"
	"raftsim/internal/servers/cluster"
	"raftsim/internal/tools/campaign"
)

// covering is the flags --cover and --cover-packages.
type covering struct {
	profile, packages string
}

// check refuses the flags before the builds and the runs take their time.
func (c *covering) check(cmd *cobra.Command) error {
	switch {
	case c.profile == "" && c.packages != "":
		return errors.New("--cover-packages needs --cover, like --cover cover.out")
	case c.profile == "" || !makesRuns(cmd):
		return nil
	case cmd.Name() == "bisect":
		return errors.New("--cover does not work with bisect, which builds many programs")
	}
	if info, err := os.Stat(c.profile); err == nil && info.IsDir() {
		return fmt.Errorf("--cover %s: must be a file, not a folder", c.profile)
	} else if info, err := os.Stat(filepath.Dir(c.profile)); err != nil || !info.IsDir() {
		return fmt.Errorf("--cover %s: the folder %s does not exist", c.profile, filepath.Dir(c.profile))
	}
	if err := realfile.CheckOutsideStores(c.profile); err != nil {
		return fmt.Errorf("--cover %w", err)
	}
	return c.checkContent()
}

// checkContent refuses to replace a file that is not a profile, as in "replay --cover a.seed b.seed".
func (c *covering) checkContent() error {
	if info, err := os.Stat(c.profile); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	file, err := os.OpenFile(c.profile, os.O_RDWR, 0)
	if err != nil {
		return fmt.Errorf("--cover: %w", err)
	}
	defer file.Close()
	const begin = "mode: "
	if head, _ := io.ReadAll(io.LimitReader(file, int64(len(begin)))); len(head) > 0 && string(head) != begin {
		return fmt.Errorf("--cover %s: the file exists, and is not a coverage profile: name a new file, like --cover cover.out", c.profile)
	}
	return nil
}

// arguments returns the flags for the commands of reports. A run needs the same build again, but must not replace the profile.
func (c *covering) arguments() (words []string) {
	if c.profile != "" {
		words = []string{"--cover", os.DevNull}
	}
	if c.packages != "" {
		words = append(words, "--cover-packages", c.packages)
	}
	return words
}

// report writes the profile and the gaps. If the command may have written a document to stdout, the gaps go to stderr.
func (c *covering) report(cmd *cobra.Command, system *cluster.System) error {
	if c.profile == "" || c.profile == os.DevNull {
		return nil
	}
	result, err := system.Coverage()
	if err == nil {
		err = os.WriteFile(c.profile, result.Profile(), 0o644)
	}
	if err != nil {
		return fmt.Errorf("--cover: %w", err)
	}
	out := cmd.OutOrStdout()
	if cmd.Name() == "export" || cmd.Flags().Changed("format") {
		out = cmd.ErrOrStderr()
	}
	fmt.Fprintln(out)
	if system.CoversUpgrade() {
		fmt.Fprintln(out, "The coverage is that of the new build, which runs only after an upgrade.")
	} else if system.SkipsUpgrade() {
		fmt.Fprintln(out, "The coverage is that of the first build, because the fault upgrade is not permitted.")
	}
	result.WriteGaps(out)
	fmt.Fprintf(out, "\nall functions: go tool cover -func=%s\nall lines:     go tool cover -html=%[1]s\n", campaign.Quoted(c.profile))
	return nil
}
