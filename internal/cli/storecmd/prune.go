package storecmd

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/target"
	"raftsim/internal/cli/usage"
	"raftsim/internal/store"
)

// NewPrune returns the command prune.
func NewPrune(con *console.Console, t *target.Target) *cobra.Command {
	a := &app{Console: con, Target: t}
	var keep int
	cmd := &cobra.Command{
		Use:   "prune STORE",
		Short: "Make a store smaller, and keep its totals and findings",
		Long: `Delete the checkpoints that newer ones have replaced. The last --keep nights stay whole. Older nights keep only the totals of their shards. Of their cases, each finding keeps its smallest, its latest, and one with a page. Totals, findings and their states stay the same.

No other command deletes files of a store. A file that cannot be read is named, and stays. Merge the stores of a night before you prune them.`,
		Args: usage.Exactly(1, "one store"),
		RunE: func(_ *cobra.Command, args []string) error { return a.prune(args[0], keep) },
	}
	cmd.Flags().IntVar(&keep, "keep", 7, "keep the shards and all cases of the last `N` nights")
	return cmd
}

// pruneReport is the JSON of prune.
type pruneReport struct {
	Command  string        `json:"command"`
	ExitCode int           `json:"exit_code"`
	Nights   int           `json:"nights"`
	Sums     int           `json:"new_sums"`
	Deleted  int           `json:"deleted_files"`
	Bytes    int64         `json:"deleted_bytes"`
	Skipped  []skippedFile `json:"skipped"`
}

func (a *app) prune(dir string, keep int) error {
	s, err := store.Open(dir)
	if err != nil {
		return err
	}
	defer s.Close()
	p, err := s.Prune(keep)
	if err != nil {
		return err
	}
	r := pruneReport{Command: "prune", Nights: p.Nights, Sums: p.Summed, Deleted: p.Deleted, Bytes: p.Bytes, Skipped: skippedFiles(p.Skipped)}
	return a.writeStoreResult(r, func(w io.Writer) {
		writeSkipped(w, r.Skipped)
		fmt.Fprintf(w, "pruned the store: kept the totals and findings of %s, deleted %s (%d kB)\n",
			layout.Counted(uint64(r.Nights), "night"), layout.Counted(uint64(r.Deleted), "outdated file"), (r.Bytes+999)/1000)
	})
}
