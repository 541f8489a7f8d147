package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"raftsim/internal/recordfile"
	"raftsim/scenarios"
	"raftsim/scenarios/campaign"
	"raftsim/scenarios/record"
)

// namedRecord returns the record that an argument names: a saved one, or that of a run of a seed file or
// a scenario. seed and set are for a scenario. w may be nil.
func (a *app) namedRecord(cmd *cobra.Command, name, seed string, set []string, w *record.Writer) (*record.Record, error) {
	if _, unknown := a.cat.Lookup(name); unknown != nil && recordfile.Is(name) {
		if cmd.Flags().Changed("seed") || len(set) > 0 {
			return nil, fmt.Errorf("%s: a record is a run that is over, so --seed and --set do not apply", name)
		}
		return recordfile.Read(name)
	}
	c, text, err := a.namedCase(cmd, name, seed, set)
	if err != nil {
		return nil, err
	}
	r, err := campaign.GuardedRecord(a.cat, c, w, campaign.DefaultHang)
	if err != nil {
		return nil, err
	}
	campaign.AddNotes(r, scenarios.LogNotesIn(string(text)))
	r.CutShort = campaign.CutShort(&scenarios.SeedFile{Human: string(text)})
	if a.needs || !a.cat.IsBuiltin(c.Scenario) {
		r.Command = a.program()
	}
	return r, nil
}
