package builtincmd

import (
	"bufio"
	"fmt"
	"runtime/debug"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/checker"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/document"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/target"
	"raftsim/internal/cli/usage"
	"raftsim/internal/tools/powerloss"
	"raftsim/scenarios"
)

// NewPowerLoss returns the command powerloss.
func NewPowerLoss(con *console.Console) *cobra.Command {
	a := &app{con}
	var o powerloss.Options
	var seed string
	cmd := &cobra.Command{
		Use:   "powerloss",
		Short: "Test whether the write-ahead log survives every power loss",
		Long: `The command first records a workload of the built-in Raft's log: appends, truncations, compactions, snapshots sent and received, and restarts. Then
it cuts the power before and after every change and sync of the disk. For each power loss it creates the states that the disk may be
in: every subset of the unsynced sectors if there are at most 6, selected subsets if there are more, old and new file sizes, and
every subset of the unsynced names. In each state it opens the log again. The log must still contain all acknowledged data.

Exit codes: 0 the log survived every power loss; 1 it did not survive one, and the report describes it.`,
		Args: usage.Exactly(0, ""),
		RunE: func(cmd *cobra.Command, _ []string) error {
			n, err := usage.OneSeed(cmd, seed)
			if err != nil {
				return err
			}
			if o.Operations < 1 || o.Operations > 100_000 {
				return fmt.Errorf("--operations %d: must be 1 to 100000", o.Operations)
			}
			if o.PerPoint < 0 {
				return fmt.Errorf("--per-point %d: must be at least 0", o.PerPoint)
			}
			if o.Sector < 16 || o.Sector > 4096 || o.Sector&(o.Sector-1) != 0 {
				return fmt.Errorf("--sector %d: must be a power of two from 16 to 4096", o.Sector)
			}
			o.Seed = n
			return a.powerLoss(o)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&seed, "seed", "1", "`seed` of the workload")
	usage.AddSeedNames(cmd, "seed")
	flags.IntVar(&o.Operations, "operations", 200, "number of operations in the workload")
	flags.IntVar(&o.Sector, "sector", 64, "size of a sector in bytes")
	flags.IntVar(&o.PerPoint, "per-point", 0, "try about this many disk states per power loss; 0 for all")
	return cmd
}

func (a *app) powerLoss(o powerloss.Options) error {
	const gcPercent = 800 // each state is garbage at once, and little else is in memory
	defer debug.SetGCPercent(debug.SetGCPercent(gcPercent))
	begun := time.Now()
	r, failure := powerloss.Enumerate(o)
	report := document.Report{Verdict: scenarios.Pass.String(), Tested: "the log of " + target.BuiltinRaft, Seed: scenarios.FormatSeed(o.Seed), Counts: map[string]uint64{
		"operations": uint64(r.Operations), "power_losses": uint64(r.Points), "states_tried": uint64(r.Tried),
		"states_different": uint64(r.States), "states_after_a_second_loss": uint64(r.Nested), "states_with_a_torn_tail": uint64(r.Torn),
		"unsynced_sectors_at_most": uint64(r.MaxSectors), "unsynced_names_at_most": uint64(r.MaxNames),
	}}
	for i, name := range powerloss.OpNames() {
		report.Counts["operations_"+strings.ReplaceAll(name, " ", "_")] = uint64(r.Kinds[i])
	}
	if failure != nil {
		a.SetCode(exit.Violation)
		report.Verdict, report.Signature = scenarios.Violation.String(), "DUR/power-loss-not-survived"
		report.Violations = []document.Violation{{Property: checker.Durability.String(), Signature: report.Signature, Detail: failure.Error()}}
	}
	if a.IsJSON() {
		return a.WriteJSON("powerloss", &report)
	}
	w := bufio.NewWriter(a.Out())
	layout.Wrap(w, "", "  ", fmt.Sprintf("power loss: %d states of the disk tried, %d of them different, for %d losses in %d operations", r.Tried, r.States, r.Points, r.Operations))
	fmt.Fprintf(w, "  %d more states after a second loss, during recovery\n", r.Nested)
	fmt.Fprintf(w, "  %d states with a torn tail; at most %d sectors and %d names were not synced\n", r.Torn, r.MaxSectors, r.MaxNames)
	layout.Tested(w, "", report.Tested)
	if failure != nil {
		fmt.Fprintf(w, "not survived: %v\n", failure)
	} else {
		fmt.Fprintf(w, "all survived, in %v\n", time.Since(begun).Round(time.Millisecond))
	}
	return exit.Unwritten(w.Flush())
}
