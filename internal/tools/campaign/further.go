package campaign

import (
	"context"
	"slices"

	"raftsim/internal/check/names"
	"raftsim/internal/crash/fingerprint"
	"raftsim/scenarios"
)

// Several bugs can have one identity. So a campaign chooses a few runs of each finding whose fingerprints differ. A later
// run can take the place of an earlier one, so their seed files are written at the end. They get the lasting form only
// within the time of the campaign.

// furtherJournal is a Journal that keeps these runs.
type furtherJournal interface {
	// KeepFurther gets each chosen run, also the first one of a finding. k.Result is not recorded.
	KeepFurther(k Kept, f fingerprint.Fingerprint) error
}

// hit is a run that shows a finding, with the essence of its result.
type hit struct {
	Run      Run
	Result   scenarios.Result
	IsBehind bool // see found
}

func (h hit) fingerprint() fingerprint.Fingerprint {
	v, _ := h.Result.Primary()
	return v.Fingerprint
}

// split returns the fingerprint of a hit. The runs until now decide which of its lines are rare.
func (c *collector) split(h hit) fingerprint.Fingerprint { return c.usual.Split(h.fingerprint()) }

// choose gives a further run of the finding at a position of Summary.Findings its chance of a seed file.
func (c *collector) choose(at int, run Run, res *scenarios.Result) {
	if names.IsOfTrials(run.Identity) { // its runs differ in their symptoms, and have one cause
		return
	}
	c.hits[at] = fingerprint.Choose(append(c.hits[at], hit{Run: run, Result: essence(res)}), c.split)
}

// keepFurther writes the seed files of the chosen runs, and gives them to the journal.
func (c *collector) keepFurther(ctx context.Context) {
	config := &c.team.config
	if config.Time > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, c.team.timeLeft())
		defer cancel()
	}
	if slices.ContainsFunc(config.Scenarios, c.team.endsAtOnce) {
		c.team.cancel() // the files get no further runs
	}
	journal, _ := c.journal.(furtherJournal)
	for _, hits := range c.hits {
		if !slices.ContainsFunc(hits, func(h hit) bool { return h.fingerprint() != fingerprint.Fingerprint{} }) {
			continue
		}
		for i, h := range fingerprint.Choose(hits, c.split) { // later runs may have made some lines usual
			k := Kept{Finding: Finding{Run: h.Run, Count: 1}, Result: &h.Result, Differs: c.split(h).Beside(c.split(hits[0]))}
			k.MayBeUsual = c.summary.cannotTellApart(h.fingerprint(), hits[0].fingerprint())
			k.Unconfirmed = config.isShared(h.Run.Scenario) && ctx.Err() != nil || c.team.endsAtOnce(h.Run.Scenario)
			hasFile := slices.ContainsFunc(c.summary.Kept, func(o Kept) bool { return o.IsCheaper && o.Run == h.Run })
			if i > 0 && config.Out != "" && !hasFile {
				k.File, k.Problem = config.writeFurther(ctx, h)
				c.summary.Further = append(c.summary.Further, k)
			}
			if journal != nil && c.unsaved == nil {
				c.lose(journal.KeepFurther(k, c.split(h)))
			}
		}
	}
}

// cannotTellApart reports whether two fingerprints differ only in log lines, while no run has passed. Each line then
// looks rare, also one that follows any fault.
func (s *Summary) cannotTellApart(a, b fingerprint.Fingerprint) bool {
	return s.Verdicts[scenarios.Pass] == 0 && a.Calls == b.Calls && a.Operation == b.Operation
}

func (c *Config) writeFurther(ctx context.Context, h hit) (file string, err error) {
	made, err := CaseOfRun(c.Catalogue, h.Run, c.Set, &h.Result)
	if err != nil {
		return "", err
	}
	file, err = Written{Case: made, Result: &h.Result}.Lasting(ctx, c.repeating(ctx, &h.Result).catalogueFor(ForPinning), c.Hang).Keep(c.Catalogue, c.Out, c.hints(h.Run.Scenario))
	if err != nil {
		return "", &WriteError{Folder: c.Out, Err: err}
	}
	return file, nil
}
