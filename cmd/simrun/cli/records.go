package cli

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/run/recordfile"
	"raftsim/scenarios"
	"raftsim/scenarios/campaign"
	"raftsim/scenarios/record"
	"raftsim/scenarios/view/guest"
)

// namedRecord returns the record that an argument names: a saved one, or that of a run of a seed file or
// a scenario. seed and set are for a scenario. w may be nil.
func (a *app) namedRecord(cmd *cobra.Command, name, seed string, set []string, hang time.Duration, w *record.Writer) (*record.Record, error) {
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
	file, err := a.cat.ParseSeedFile(name, text)
	if err != nil {
		return nil, err
	}
	r, err := campaign.GuardedRecord(a.cat, c, w, a.hangFor(file, hang))
	if err != nil {
		return nil, err
	}
	campaign.AddNotes(r, scenarios.LogNotesIn(string(text)))
	guest.Focus(r, file)
	if a.needs || !a.cat.IsBuiltin(c.Scenario) {
		r.Command = a.program()
	}
	return r, nil
}
