package cluster

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/internal/engine/linux/files"
	runs "raftsim/scenarios/world"
	"raftsim/sim"
)

// One of these ends the text of a violation that the disk model posix may have caused. The run with ext4 can
// take another course, so a mistake that it does not show may well show on ext4 in another case.
const (
	needsPOSIX  = ` (this case needs the disk model posix: with ext4 it does not break this rule. Other cases may: to find out, run a campaign with model = "ext4" under [disk] in cluster.toml)`
	otherOnExt4 = ` (this case needs the disk model posix for this finding: with ext4 it gives another one, %q)`
	alsoOnExt4  = ` (this case does not need the disk model posix: with ext4 it breaks this rule, too)`
)

// judgeModel makes a failing run again on ext4, and adds the result to each violation. The models differ only
// in a power loss and on a full disk. The search for a smaller case sets Until, and does not read the text.
func (w *world) judgeModel(v *sim.Vocabulary, c runs.Config, o *runs.Outcome) error {
	if w.model == files.Ext4 && !w.laterPOSIX || len(o.Violations) == 0 || o.Counts.PowerLosses+o.Counts.Disk.NoSpace == 0 || c.Until != "" || c.NoRemarks || w.overLimit {
		return nil
	}
	isWanted := c.BeginRemarkRun == nil || c.BeginRemarkRun()
	if !isWanted {
		return nil
	}
	if w.onExt4 == nil {
		w.onExt4 = &world{system: w.system, file: w.file, model: files.Ext4, onlyExt4: true, worker: w.worker}
	}
	c.Tracer, c.Events, c.Narrator, c.Subjects, c.Record = nil, nil, nil, nil, false
	c.EarlyEnd = false // another violation could end that run
	other, err := w.onExt4.Run(v, c)
	if err != nil {
		return err
	}
	decided := other.Unfinished == nil && other.Judgement.Inconclusive == 0
	for i := range o.Violations {
		found := &o.Violations[i]
		found.Parts.OnCase = noteOnModel(*found, other.Violations, decided)
		found.Detail += found.Parts.OnCase
	}
	return nil
}

// noteOnModel returns the end of the text of a violation. decided says whether the run on ext4 has a verdict.
func noteOnModel(found checker.Violation, onExt4 []checker.Violation, decided bool) string {
	sameRule := slices.IndexFunc(onExt4, func(v checker.Violation) bool { return v.Signature() == found.Signature() })
	switch {
	case slices.ContainsFunc(onExt4, func(v checker.Violation) bool { return v.Identity() == found.Identity() }):
		return alsoOnExt4
	case sameRule >= 0:
		return fmt.Sprintf(otherOnExt4, onExt4[sameRule].Identity())
	case decided:
		return needsPOSIX
	}
	return ""
}

// Words implements scenarios.Wording.
func (w *world) Words(d sim.Disturbance) string {
	return cmp.Or(w.nemesis.Words(d), w.workload.Words(d))
}
