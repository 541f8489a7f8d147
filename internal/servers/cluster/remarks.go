package cluster

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/internal/engine/linux/files"
	"raftsim/internal/run/contract"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/servers/workload"
	"raftsim/sim"
)

// One of these ends the text of a violation that the disk model posix may have caused. The run with ext4 can
// take another course, so a mistake that it does not show may well show on ext4 in another case.
const (
	needsPOSIX  = ` (this case needs the disk model posix: with ext4 it does not break this rule. Other cases may)`
	otherOnExt4 = ` (this case needs the disk model posix for this finding: with ext4 it gives another one, %q)`
	alsoOnExt4  = ` (this case does not need the disk model posix: with ext4 it breaks this rule, too)`
)

// These end the text of a violation that raftsim's own additions to the workload may have caused. They name no setting:
// one that switches the addition off would also hide each real bug that needs it.
const (
	needsBulk = ` (this case does not break this rule without its bulk writes)`
	needsJump = ` (this case does not break this rule without its time jumps, which add up to %v)`
)

// addRemarks makes a failing run again on ext4, without bulk writes, and without time jumps, and adds the results to each violation.
// The models differ only in a power loss and on a full disk. The search for a smaller case sets Until, and does not read the text.
func (w *world) addRemarks(v *sim.Vocabulary, c contract.Config, o *contract.Outcome, trials *supervised) error {
	isRead := c.Until == "" && !c.NoRemarks
	if len(o.Violations) == 0 || !isRead || w.overLimit {
		return nil
	}
	c = forFurtherRun(c)
	c.EarlyEnd = false // another violation could end that run
	hasPOSIX := w.model != files.Ext4 || w.laterPOSIX
	needsRemark := slices.ContainsFunc(o.Violations, mayBeIntended)
	for _, e := range []struct {
		applies bool
		differs difference
		remark  func(found checker.Violation, others []checker.Violation, decided bool) string
	}{
		{hasPOSIX && o.Counts.PowerLosses+o.Counts.Disk.NoSpace > 0, difference{onlyExt4: true}, noteOnModel},
		{needsRemark && w.workload.Bulk.Works(), difference{leftOut: nemesis.PurposeBulk}, noteIfGone(needsBulk)},
		{needsRemark && w.bulk.jumps > 0, difference{leftOut: nemesis.PurposeTimeJump}, noteIfGone(fmt.Sprintf(needsJump, w.bulk.skipped))},
	} {
		if !e.applies || c.BeginRemarkRun != nil && !c.BeginRemarkRun() || !trials.next("trying a changed case", 0) {
			continue
		}
		other, err := w.changed(e.differs).Run(v, c)
		if err != nil {
			return err
		}
		for i := range o.Violations {
			found := &o.Violations[i]
			if found.MissingSync.InTrial {
				continue
			}
			remark := e.remark(*found, other.Violations, hasVerdict(other))
			found.Parts.OnCase += remark
			found.Detail += remark
		}
	}
	return nil
}

// mayBeIntended is false for a violation whose cause is a mistake with any workload.
func mayBeIntended(v checker.Violation) bool {
	return v.MissingSync == checker.MissingSync{} && !v.Harm.Deadlock
}

// supervised asks contract.Config.BeginTrials before the further runs for one outcome.
type supervised struct {
	begin   func(*contract.Outcome) contract.Trials
	outcome *contract.Outcome
	trials  contract.Trials // nil before the first question
}

func (s *supervised) next(doing string, most int) bool {
	if s.begin == nil {
		return true
	}
	if s.trials == nil {
		s.trials = s.begin(s.outcome)
	}
	return s.trials.Next(doing, most)
}

func (s *supervised) end() {
	if s.trials != nil {
		s.trials.End()
	}
}

// forFurtherRun returns the configuration of a run that only gives a verdict, and that has no further runs itself.
func forFurtherRun(c contract.Config) contract.Config {
	c.Tracer, c.Events, c.Narrator, c.Subjects, c.Meter, c.Record = nil, nil, nil, nil, nil, false
	c.NoRemarks, c.NoDigest, c.BeginTrials = true, true, nil
	return c
}

// difference is what a further run does differently.
type difference struct {
	onlyExt4  bool
	leftOut   sim.Purpose // its lines have no effect
	trial     *syncTrial
	clocks    clockTrial
	holdTrial *holdTrial
	livesOn   lifeID // no kill ends its grace time

	diversion *workload.Diversion
}

// repeater returns workload.Config.Repeat. The name of a violation depends on it, so also further runs have it.
func (w *world) repeater(v *sim.Vocabulary, c contract.Config) func(*workload.Diversion) {
	const mostRepeats = 4
	repeats := 0
	return func(d *workload.Diversion) {
		repeats++
		if repeats > mostRepeats || w.overLimit {
			return
		}
		differs := w.difference
		differs.diversion = d
		if t := w.trial; t != nil {
			differs.trial = &syncTrial{border: t.border, durable: t.durable, losable: t.losable, until: t.until, hasStacks: t.hasStacks}
		}
		renewLimit(c)
		if _, err := w.changed(differs).Run(v, forFurtherRun(c)); errors.As(err, new(*sim.StoppedError)) {
			w.err = err
		}
	}
}

// renewLimit gives a further run as much real time as the first one.
func renewLimit(c contract.Config) {
	if limit, ok := c.Bounds.Stop.(sim.RenewedStopper); ok {
		limit.Renew()
	}
}

// changed returns the world for a further run.
func (w *world) changed(d difference) *world {
	if w.further == nil {
		w.further = &world{system: w.system, file: w.file, worker: w.worker}
	}
	w.further.difference, w.further.model = d, w.model
	if d.onlyExt4 {
		w.further.model = files.Ext4
	}
	return w.further
}

// noteIfGone returns a function like noteOnModel. That gives the remark if the further run does not break the rule.
func noteIfGone(remark string) func(checker.Violation, []checker.Violation, bool) string {
	return func(found checker.Violation, others []checker.Violation, decided bool) string {
		if decided && mayBeIntended(found) && !slices.ContainsFunc(others, func(v checker.Violation) bool { return v.Signature() == found.Signature() }) {
			return remark
		}
		return ""
	}
}

// noteOnModel returns the end of the text of a violation. decided says whether the run on ext4 has a verdict.
func noteOnModel(found checker.Violation, onExt4 []checker.Violation, decided bool) string {
	sameRule := slices.IndexFunc(onExt4, func(v checker.Violation) bool { return v.Signature() == found.Signature() })
	switch {
	case slices.ContainsFunc(onExt4, func(v checker.Violation) bool { return v.Identity() == checker.WithoutClock(found.Identity()) }):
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
