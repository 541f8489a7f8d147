package storecmd

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/target"
	"raftsim/internal/cli/usage"
	"raftsim/internal/store"
	"raftsim/sim"
)

// NewMerge returns the command merge.
func NewMerge(con *console.Console, t *target.Target) *cobra.Command {
	a := &app{Console: con, Target: t}
	var out string
	var expect store.Expect
	cmd := &cobra.Command{
		Use:   "merge STORE... --out DIR",
		Short: "Merge the stores of shards, and check the last night",
		Long: `Copy the files of each STORE into the store DIR, which may be one of them. The result is the same in any order, and with duplicates. Nothing is deleted. A corrupted file and a STORE that does not exist are named and left out.

If all shards die before they write, the last night of the stores is an earlier one. So name the night with --night, and the number of its shards with --shards. If a cache can lose the store, add --not-first. If it can bring back an older store, count the nights with --number.

The exit code is that of the last night: 0 green, 1 a finding counts, 3 a shard is missing or dead or the store was lost, 4 and 70 as a shard had them. With each of these, DIR is complete. With 2 it is not.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case len(args) == 0:
				return fmt.Errorf("%s needs at least one store", cmd.CommandPath())
			case out == "":
				return errors.New("--out is missing: name the folder for the result, which may be one of the stores")
			}
			return a.merge(args, out, expect)
		},
	}
	cmd.Flags().StringVar(&out, "out", "", "write the result to the store `DIR`")
	cmd.Flags().StringVar(&expect.Night, "night", "", "check the night `NAME`, even if no shard has written a file")
	cmd.Flags().IntVar(&expect.Shards, "shards", 0, "the night must have `N` shards")
	cmd.Flags().BoolVar(&expect.NotFirst, "not-first", false, "without an earlier night, record that the store was lost, so that no report of this night is green")
	cmd.Flags().Uint64Var(&expect.Number, "number", 0, "the night is the `N`th of a series; it is not green if the store has earlier numbers, but lacks N-1")
	cmd.Flags().Uint64Var(&expect.Before, "before", 0, "with --number: the night before has the number `N`, because the series has gaps")
	return cmd
}

// mergeReport is the JSON of merge.
type mergeReport struct {
	Command  string        `json:"command"`
	ExitCode int           `json:"exit_code"`
	Stores   int           `json:"stores"`
	Copied   int           `json:"copied_files"`
	LeftOut  []string      `json:"left_out"` // why a store could not be opened
	Skipped  []skippedFile `json:"skipped"`
	Night    string        `json:"night"`
	Runs     uint64        `json:"runs"`
	Reasons  []string      `json:"reasons"` // why the night is not green
}

type skippedFile struct {
	Path string `json:"path"`
	Why  string `json:"why"`
}

func (a *app) merge(dirs []string, out string, expect store.Expect) error {
	if err := cmp.Or(expect.Check(), usage.CheckOutsideStores("--out", out)); err != nil {
		return err
	}
	r := mergeReport{Command: "merge", LeftOut: []string{}, Reasons: []string{}}
	var from []*store.Store
	for _, dir := range slices.Compact(slices.Sorted(slices.Values(dirs))) {
		s, err := store.Open(dir)
		if err != nil {
			r.LeftOut = append(r.LeftOut, err.Error())
			continue
		}
		defer s.Close()
		from = append(from, s)
	}
	if len(from) == 0 && expect.Night == "" {
		return errors.New(r.LeftOut[0])
	}
	into, err := store.Create(out)
	if err != nil {
		return fmt.Errorf("--out: %w", err)
	}
	defer into.Close()
	merged, err := into.Merge(from, expect)
	if err != nil {
		return err
	}

	verdict := merged.History.Verdict()
	if len(r.LeftOut) > 0 && expect.Night == "" {
		verdict.Add(store.Reason{Code: exit.Inconclusive, Text: "a store was left out, and it may hold a later night: name the night with --night"})
	}
	for _, reason := range verdict.Reasons {
		r.Reasons = append(r.Reasons, reason.Text)
	}
	if last := merged.History.Last(); last != nil {
		r.Night, r.Runs = last.Name, last.Tally.Total().Judged()
	}
	a.SetCode(verdict.Code)
	r.ExitCode, r.Stores, r.Copied, r.Skipped = a.Code(), len(from), merged.Copied, skippedFiles(merged.Skipped, merged.History.Skipped)
	return a.writeStoreResult(r, func(w io.Writer) {
		for _, why := range r.LeftOut {
			layout.Wrap(w, "", "  ", "left out: "+sim.Printable(why))
		}
		writeSkipped(w, r.Skipped)
		layout.Wrap(w, "", "  ", fmt.Sprintf("merged %s into %s: %s", layout.Counted(uint64(r.Stores), "store"), sim.Printable(out), layout.Counted(uint64(r.Copied), "new file")))
		result := "green"
		if a.Code() != exit.Pass {
			result = "not green"
		}
		layout.Wrap(w, "", "  ", a.Paint(console.VerdictColour(a.Code()), fmt.Sprintf("night %s: %s, %s", sim.Printable(cmp.Or(r.Night, "unknown")), layout.Counted(r.Runs, "run"), result)))
		for _, reason := range r.Reasons {
			layout.Wrap(w, "  ", "    ", sim.Printable(reason))
		}
	})
}

// skippedFiles returns each file of the lists once.
func skippedFiles(lists ...[]store.Skipped) []skippedFile {
	files, have := []skippedFile{}, make(map[string]bool)
	for _, k := range slices.Concat(lists...) {
		if !have[k.Path] {
			files, have[k.Path] = append(files, skippedFile{k.Path, k.Why}), true
		}
	}
	return files
}

func writeSkipped(w io.Writer, files []skippedFile) {
	for _, k := range files {
		fmt.Fprintln(w, "skipped:", sim.Printable(k.Path))
		layout.Wrap(w, "  ", "  ", sim.Printable(k.Why))
	}
}

// writeStoreResult prints the result of merge or prune.
func (a *app) writeStoreResult(report any, text func(io.Writer)) error {
	if a.IsJSON() {
		return a.Encode(report)
	}
	w := bufio.NewWriter(a.Out())
	text(w)
	return exit.Unwritten(w.Flush())
}
