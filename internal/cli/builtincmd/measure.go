package builtincmd

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/document"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/target"
	"raftsim/internal/cli/usage"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/measure"
	"raftsim/scenarios"
)

// wanFlags are the flags of the table wan.
type wanFlags struct {
	sites, plot string
	force       bool
}

// NewMeasure returns the command measure.
func NewMeasure(con *console.Console) *cobra.Command {
	a := &app{con}
	var seed string
	var wan wanFlags
	var help strings.Builder
	var names []string
	for _, t := range measure.Tables() {
		fmt.Fprintf(&help, "  %-10s%s\n", t.Name, t.Doc)
		names = append(names, t.Name)
	}
	cmd := &cobra.Command{
		Use:   "measure [TABLE...]",
		Short: "Compare designs by latency and throughput in virtual time",
		Long: `Links, disks and servers need time for each byte or event. Each table states these costs. The figures are the same on every machine. Without arguments, the command prints all tables:

` + help.String() + `
The file of --sites has the round trips between 3 to 7 sites in milliseconds, as a full table or as one triangle. If the two directions differ, their mean counts. Raft's leader and the sequencer of SDPaxos begin at the first site:

  ,Paris,Virginia,Tokyo
  Paris,,80,220
  Virginia,,,150
`,
		RunE: func(cmd *cobra.Command, args []string) error {
			n, err := usage.OneSeed(cmd, seed)
			if err != nil {
				return err
			}
			if len(args) == 0 {
				args = names
			}
			if err := wan.check(cmd, args); err != nil {
				return err
			}
			return a.measure(args, n, &wan)
		},
	}
	cmd.Flags().StringVar(&seed, "seed", "1", "`seed` of the runs")
	cmd.Flags().StringVar(&wan.sites, "sites", "", "take the sites of the table wan and their round trips from a CSV `FILE`")
	cmd.Flags().StringVar(&wan.plot, "plot", "", "draw the table wan into an SVG `FILE`")
	cmd.Flags().BoolVar(&wan.force, "force", false, "let --plot replace a file that is not such a plot")
	usage.AddSeedNames(cmd, "seed")
	return cmd
}

// check refuses flags that would have no effect on these tables, and a plot that cannot be written.
func (f *wanFlags) check(cmd *cobra.Command, tables []string) error {
	for _, name := range []string{"sites", "plot"} {
		if cmd.Flags().Changed(name) && !slices.Contains(tables, measure.WAN) {
			return fmt.Errorf("--%s is only for the table %s", name, measure.WAN)
		}
	}
	switch {
	case f.plot == "" && f.force:
		return errors.New("--force is only for --plot")
	case f.plot == "":
		return nil
	}
	if info, err := os.Stat(f.plot); err == nil && info.Mode().IsRegular() && info.Size() > 0 && !f.force {
		if old, err := os.ReadFile(f.plot); err != nil || !measure.IsPlot(old) {
			return fmt.Errorf("%s: it exists, and is not a plot of this command: --force replaces it", f.plot)
		}
	}
	return usage.CheckTarget("--plot", f.plot)
}

func (a *app) measure(names []string, seed uint64, wan *wanFlags) (err error) {
	sites := measure.PaperSites()
	if wan.sites != "" {
		if sites, err = measure.ReadSites(wan.sites); err != nil {
			return err
		}
	}
	var tables []*measure.Table
	for _, name := range names {
		t, err := sites.Make(name, seed)
		if err != nil {
			return err
		}
		if name == measure.WAN && wan.plot != "" {
			if err := campaign.WriteFile(wan.plot, sites.Plot(t), true); err != nil {
				return err
			}
		}
		tables = append(tables, t)
	}
	if a.IsJSON() {
		return a.WriteJSON("measure", &document.Report{
			Tested: target.BuiltinProtocols, Seed: scenarios.FormatSeed(seed), Tables: tables, File: wan.plot, Counts: map[string]uint64{"tables": uint64(len(tables))},
		})
	}
	w := bufio.NewWriter(a.Out())
	for i, t := range tables {
		if i > 0 {
			fmt.Fprintln(w)
		}
		if err := t.WriteText(w); err != nil {
			return exit.Unwritten(err)
		}
	}
	layout.Tested(w, "", target.BuiltinProtocols)
	return exit.Unwritten(w.Flush())
}
