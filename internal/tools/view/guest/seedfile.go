package guest

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/internal/check/names"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// Focus prepares the record of a seed file's run for a page or an export. It puts the finding first that the file expects,
// because the command explain is about that one too.
func Focus(rec *record.Record, file *scenarios.SeedFile) {
	rec.CutShort = campaign.CutShort(file)
	campaign.RenameByRecord(file, rec)
	at := slices.IndexFunc(rec.Findings, func(f record.Finding) bool { return isExpected(&f, file.Expect) })
	if at < 0 {
		at = slices.IndexFunc(rec.Findings, func(f record.Finding) bool { return names.Breaks(f.Violation, file.Expect.Signature) })
	}
	if at > 0 {
		expected := rec.Findings[at]
		copy(rec.Findings[1:], rec.Findings[:at])
		rec.Findings[0] = expected
	}
}

func isExpected(f *record.Finding, expect scenarios.Expect) bool {
	if expect.Identity == "" {
		return names.Breaks(f.Violation, expect.Signature)
	}
	return names.Has(f.Violation, expect.Identity)
}

// IsRecorded reports whether a run has the result that its seed file records. Call Focus first.
func IsRecorded(rec *record.Record, expect scenarios.Expect) bool {
	isSameRun := rec.Digest == expect.Digest || expect.Digest == 0 // 0 is from the middle of a run
	return isSameRun && rec.Verdict == expect.Verdict.String() && (len(rec.Findings) == 0 || isExpected(&rec.Findings[0], expect))
}

// Difference says how a run differs from the one that its seed file records, or returns "". Call Focus first.
func Difference(rec *record.Record, expect scenarios.Expect) string {
	if expect.Verdict == scenarios.Unstated || IsRecorded(rec, expect) {
		return ""
	}
	then, now := "the verdict "+expect.Verdict.String(), "the verdict "+rec.Verdict
	if expect.Verdict == scenarios.Violation {
		then = "the violation " + cmp.Or(expect.Identity, expect.Signature)
	}
	if len(rec.Findings) > 0 {
		now = "the violation " + rec.Findings[0].Identity()
	}
	if len(rec.Findings) > 0 && isExpected(&rec.Findings[0], expect) {
		now = "the same violation"
	}
	return sim.Printable(fmt.Sprintf("This is not the recorded run. The seed file records %s, and the digest %s. This run has %s, and the digest %s.",
		then, scenarios.FormatDigest(expect.Digest), now, scenarios.FormatDigest(rec.Digest)))
}

// NameFinding makes the seed file in a record expect the first finding of that record.
func NameFinding(cat *scenarios.Catalogue, rec *record.Record) error {
	file, err := cat.ParseSeedFile("the case of the record", []byte(rec.Case))
	if err != nil {
		return err
	}
	file.Human, file.Expect.Program = scenarios.SeedFileTitle, rec.Build
	if len(rec.Findings) > 0 {
		f, expect := &rec.Findings[0], &file.Expect
		expect.Signature, expect.Identity, expect.Cause, expect.Test = f.Signature(), f.Identity(), f.MissingSync.Identity, f.Test
	}
	text, err := cat.FormatSeedFile(file)
	rec.Case = string(text)
	return err
}
