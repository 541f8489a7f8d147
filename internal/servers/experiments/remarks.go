package experiments

import (
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/internal/servers/nemesis"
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
func (r *Run) addRemarks() error {
	o := r.Outcome
	c := r.Config
	isRead := c.Until == "" && !c.NoRemarks
	if len(o.Violations) == 0 || !isRead || r.IsOverLimit {
		return nil
	}
	c = ForFurtherRun(c)
	c.EarlyEnd = false // another violation could end that run
	needsRemark := slices.ContainsFunc(o.Violations, mayBeIntended)
	for _, e := range []struct {
		applies bool
		differs Change
		remark  func(found checker.Violation, others []checker.Violation, decided bool) string
	}{
		{r.HadPOSIX && o.Counts.PowerLosses+o.Counts.Disk.NoSpace > 0, Change{OnlyExt4: true}, noteOnModel},
		{needsRemark && r.HadBulkWrites, Change{LeftOut: nemesis.PurposeBulk}, noteIfGone(needsBulk)},
		{needsRemark && r.TimeJumps > 0, Change{LeftOut: nemesis.PurposeTimeJump}, noteIfGone(fmt.Sprintf(needsJump, r.Skipped))},
	} {
		if !e.applies || c.BeginRemarkRun != nil && !c.BeginRemarkRun() || !r.mayTry("trying a changed case", 0, false) {
			continue
		}
		other, err := r.Repeat(c, e.differs)
		if err != nil {
			return err
		}
		for i := range o.Violations {
			found := &o.Violations[i]
			if found.MissingSync.InTrial {
				continue
			}
			remark := e.remark(*found, other.Outcome.Violations, hasVerdict(other.Outcome))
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
