package showcmd

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/run/recordfile"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/view/guest"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
)

// namedRecord returns the record that an argument names: a saved one, or that of a run of a seed file or
// a scenario. seed and set are for a scenario. The filter of w also applies to a saved record.
func (a *app) namedRecord(cmd *cobra.Command, name, seed string, set []string, hang time.Duration, w *record.Writer) (*record.Record, error) {
	if _, unknown := a.Catalogue().Lookup(name); unknown != nil && recordfile.Is(name) {
		if err := checkNoChanges(cmd, name, set); err != nil {
			return nil, err
		}
		return recordfile.ReadPart(name, func(*record.Summary) record.Filter { return w.Filter })
	}
	c, text, err := a.namedCase(cmd, name, seed, set)
	if err != nil {
		return nil, err
	}
	r, expect, err := a.focusedRecord(c, text, name, hang, w)
	if err != nil {
		return nil, err
	}
	a.noteDifference(name, guest.Difference(r, expect))
	if a.NeedsCall() || !a.Catalogue().IsBuiltin(c.Scenario) {
		r.Command = a.Program()
	}
	return r, nil
}

// checkNoChanges refuses the flags of a scenario for a saved record.
func checkNoChanges(cmd *cobra.Command, name string, set []string) error {
	if cmd.Flags().Changed("seed") || len(set) > 0 {
		return fmt.Errorf("%s: a record is a run that is over, so --seed and --set do not apply", name)
	}
	return nil
}

// focusedRecord records the case of a seed file, with the finding of that file first. It also returns what the file expects.
// If the run is the recorded one, the record has the file itself, with all that a replay needs to confirm a fix.
func (a *app) focusedRecord(c *scenarios.Case, text []byte, name string, hang time.Duration, w *record.Writer) (*record.Record, scenarios.Expect, error) {
	file, err := a.Catalogue().ParseSeedFile(name, text)
	if err != nil {
		return nil, scenarios.Expect{}, err
	}
	r, err := recordOfFile(a.Catalogue(), c, file.Expect, w, a.HangFor(file, hang))
	if err != nil {
		return nil, file.Expect, err
	}
	guest.Focus(r, file)
	r.Searched = campaign.IsSearched(name)
	if guest.IsRecorded(r, file.Expect) {
		r.Case = string(text)
		return r, file.Expect, nil
	}
	err = guest.NameFinding(a.Catalogue(), r)
	campaign.AddNotes(r, scenarios.LogNotesIn(string(text)))
	return r, file.Expect, err
}

func (a *app) noteDifference(name, difference string) {
	if difference != "" {
		a.Note(name + ": " + difference)
	}
}

// recordOfFile records the case of a seed file. If the name of the current build can need programs that the case does not
// start, a run with the file's digest gets the file's build.
func recordOfFile(cat *scenarios.Catalogue, c *scenarios.Case, expect scenarios.Expect, w *record.Writer, hang time.Duration) (*record.Record, error) {
	system, _ := cat.Describe(c.Scenario) // the run reports the error
	if w.NoBuild || expect.Program == "" || system.PrepareRun == nil {
		return campaign.GuardedRecord(cat, c, w, hang)
	}
	w.NoBuild = true
	r, err := campaign.GuardedRecord(cat, c, w, hang)
	if err != nil {
		return nil, err
	}
	r.Build = expect.Program
	if r.Digest != expect.Digest {
		r.Build, _ = cat.BuildOf(c) // an error is about a program that the run has not started
	}
	return r, nil
}
