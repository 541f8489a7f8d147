package explain

// This file has the run with which a command shows the violation of a seed file. It ends at that violation, and has no experiments.

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/further"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// Shown says what the run of OneRun has shown.
type Shown struct {
	IsCut    bool // it has the finding of the file, but not its digest, because it has ended there or the build is another one
	HasCause bool // that finding has got its cause from the file
}

// OneRun calls run with a catalogue whose runs end at the finding of a seed file, and have the cause that the file has.
//
// It calls run again only if the first run lacks that finding: with the recorded lines of the file, which then become its case,
// or with the experiments, if the run is the recorded one and so only they can show the finding.
func OneRun[T any](cat *scenarios.Catalogue, file *scenarios.SeedFile, run func(*scenarios.Catalogue, *scenarios.SeedFile) (T, error)) (T, Shown, error) {
	system, _ := cat.Describe(file.Case.Scenario) // the run reports the error
	try := func(c *scenarios.Case) (*onlooker, T, error) {
		o := &onlooker{file: *file, endsByItself: system.EndsEarly && c.Options.Run.EarlyEnd}
		o.file.Case, o.file.Recorded = c, nil
		result, err := run(cat.Observed(o), &o.file)
		return o, result, err
	}
	o, result, err := try(file.Case)
	switch {
	case err != nil:
		return result, Shown{}, err
	case o.hasFinding, file.Expect.Verdict != scenarios.Violation:
	case o.isRecordedRun:
		result, err = run(cat, file)
		return result, Shown{}, err
	case campaign.MayNeedLines(file):
		if other, its, err := try(file.Explicit()); err == nil && other.hasFinding {
			o, result = other, its
			file.Case, file.Recorded = o.file.Case, nil
		}
	}
	file.Expect = o.file.Expect // it may have a newer name
	return result, o.shown, nil
}

// onlooker is the scenarios.RunObserver of such a run.
type onlooker struct {
	further.Halt
	file         scenarios.SeedFile
	endsByItself bool // one timeout after its first violation, with the digest of the file

	shown         Shown
	hasFinding    bool
	isRecordedRun bool
}

// Configure is called before the run.
func (o *onlooker) Configure(c *contract.Config) {
	c.NoCauses, c.NoRemarks = true, true
	if want := &o.file.Expect; want.Verdict == scenarios.Violation && !o.endsByItself {
		c.Until = cmp.Or(want.Identity, checker.CurrentSignature(want.Signature))
	}
}

// Conclude is called after it.
func (o *onlooker) Conclude(outcome *contract.Outcome) {
	want := &o.file.Expect
	campaign.Rename(&o.file, outcome.Violations)
	at := slices.IndexFunc(outcome.Violations, func(v checker.Violation) bool {
		return names.Has(v, want.Identity) || want.Identity == "" && names.Breaks(v, want.Signature)
	})
	o.hasFinding, o.isRecordedRun = at >= 0, outcome.Digest == want.Digest
	o.shown = Shown{IsCut: o.hasFinding && !o.isRecordedRun}
	if !o.hasFinding || o.file.IsEdited { // the cause is that of another case
		return
	}
	outcome.Violations = slices.Clone(outcome.Violations)
	found := &outcome.Violations[at]
	names.Recall(found, want.Identity, want.Cause, violationIn(o.file.Human))
	o.shown.HasCause = names.Cause(*found) != ""
}

// brokeParagraph is the start of the part of a seed file for people. Its further lines are indented.
var brokeParagraph = regexp.MustCompile(`(?m)^Broke: .*(\n .*)*`)

// violationIn returns the campaign.ViolationLine in that part, or "".
func violationIn(human string) string {
	line := strings.Join(strings.Fields(brokeParagraph.FindString(human)), " ")
	line, _, _ = strings.Cut(line, " All findings: ")
	return line
}
