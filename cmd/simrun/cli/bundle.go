package cli

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/bundle"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/usage"
	"raftsim/internal/run/origin"
	"raftsim/sim"
)

func newBundle(a *app) *cobra.Command {
	var out, listed string
	cmd := &cobra.Command{
		Use:   "bundle",
		Short: "Build once, for machines without Go and without the source",
		Long: `Write a tar.gz with this program and what it tests. Unpack it into a folder DIR on another machine, and
begin each command there with DIR/simrun --bundle DIR.`,
		Args: usage.Exactly(0, ""),
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case out != "" && listed == "":
				return a.writeBundle(cmd, out)
			case out == "" && listed != "" && len(args) == 0:
				return a.listBundle(listed)
			}
			return errors.New("bundle needs either -o FILE, or only --list FILE")
		},
	}
	cmd.Flags().StringVarP(&out, "out", "o", "", "write the bundle to this `file`")
	cmd.Flags().StringVar(&listed, "list", "", "check the bundle in this `file` or folder, and print its origin and content")
	return cmd
}

func (a *app) writeBundle(cmd *cobra.Command, path string) error {
	w, err := bundle.NewWriter(path)
	if err != nil {
		return fmt.Errorf("-o %s: %w", path, err)
	}
	w.Paths = a.Paths()
	w.Subject = "only the scenarios that are built into " + a.Name()
	if a.Source() != nil {
		if err := a.Source().Pack(cmd, w); err != nil {
			return err
		}
	}
	w.Origin = cmp.Or(w.Origin, origin.OfProgram())
	if err := w.Write(); err != nil {
		return fmt.Errorf("-o %s: %w", path, err)
	}
	if a.IsJSON() {
		return a.WriteJSON("bundle", &Report{List: w.Manifest})
	}
	_, err = fmt.Fprintf(a.Out(), "wrote %s: %s\n", path, w.Subject)
	return exit.Unwritten(err)
}

func (a *app) listBundle(path string) error {
	m, err := bundle.List(path)
	if err != nil {
		return fmt.Errorf("--list %s: %w", path, err)
	}
	if a.IsJSON() {
		return a.WriteJSON("bundle", &Report{List: m})
	}
	var text strings.Builder
	fmt.Fprintf(&text, "content: %s\norigin:  %s\nformat:  %d, for %s\n\n",
		sim.Printable(m.Subject), sim.Printable(m.Origin.String()), m.Format, sim.Printable(m.Platform))
	for _, f := range m.Files {
		fmt.Fprintf(&text, "%10d  %.12s  %s\n", f.Size, f.Hash, sim.Printable(f.Name))
	}
	_, err = fmt.Fprint(a.Out(), text.String())
	return exit.Unwritten(err)
}

// checkBundle refuses a wrong --bundle before a command begins.
func (a *app) checkBundle(cmd *cobra.Command) error {
	if a.Bundle().Path != "" && slices.Contains([]string{"bisect", "bundle", "init"}, cmd.Name()) {
		return fmt.Errorf("%s needs the source: run it without --bundle", cmd.Name())
	}
	_, err := a.Bundle().Open()
	return err
}
