package campaign

import (
	"cmp"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/run/origin"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Record runs c again and records its disturbances.
func Record(cat *scenarios.Catalogue, c *scenarios.Case, hang time.Duration) (*scenarios.Result, error) {
	return Guarded(cat, c, scenarios.RunOptions{Record: true, CheckOnce: true}, hang)
}

// TextOf is Text for a seed file that is named after a certain rule or finding, if the run has several.
// signature may be an identity.
func TextOf(cat *scenarios.Catalogue, c *scenarios.Case, res *scenarios.Result, signature, file string, h Hints) ([]byte, error) {
	return Text(cat, c, namedAfter(res, signature), file, h)
}

// namedAfter returns a result in which a rule or finding comes first, if the run has it.
func namedAfter(res *scenarios.Result, signature string) *scenarios.Result {
	at := slices.IndexFunc(res.Violations, func(v checker.Violation) bool {
		return v.Signature() == signature || names.Has(v, signature)
	})
	if at < 0 {
		return res
	}
	named := *res
	named.Signature = res.Violations[at].Signature()
	named.Violations = append([]checker.Violation{res.Violations[at]}, slices.Delete(slices.Clone(res.Violations), at, at+1)...)
	return &named
}

// Text returns the seed file of a case. res is its recorded result. file is the future path of the
// file, for the commands in it, and h has the programs for them.
func Text(cat *scenarios.Catalogue, c *scenarios.Case, res *scenarios.Result, file string, h Hints) ([]byte, error) {
	return Written{Case: c, Result: res}.Text(cat, file, h)
}

// Written is what a seed file has.
type Written struct {
	Case    *scenarios.Case
	Result  *scenarios.Result // of its recorded run
	Similar scenarios.Share   // see scenarios.Expect
}

// Text is the function [Text] with the share of similar runs.
func (w Written) Text(cat *scenarios.Catalogue, file string, h Hints) ([]byte, error) {
	c, res := w.Case.Renewed(), w.Result
	v, err := cat.Vocabulary(c.Scenario)
	if err != nil {
		return nil, err
	}
	program, _ := cat.BuildOf(c) // the run has reported an error
	expect := scenarios.Expect{Verdict: res.Verdict, Signature: res.Signature, Digest: res.Digest, Steps: res.Steps, Program: program, Similar: w.Similar}
	primary, _ := res.Primary()
	expect.Cause = names.OfTrials(primary)
	if at := slices.IndexFunc(res.Violations, func(v checker.Violation) bool { return v.Signature() == res.Signature }); at >= 0 {
		found := res.Violations[at]
		expect.Identity, expect.Test, expect.Tests = found.Identity(), found.Test, found.Tests
		if found.Property == checker.Test && found.Mark == "" { // see sightings.note
			expect.Identity = ""
		}
	}
	if shrink.Reseeds(cat, c.Scenario) { // other runs are the same on each architecture
		expect.Architecture = runtime.GOARCH
	}
	if res.Signature == signatureOfHang {
		// The run did not end, so there is no result to compare with.
		expect = scenarios.Expect{Verdict: scenarios.Unstated, Test: expect.Test, Tests: expect.Tests}
	}
	f := scenarios.SeedFile{Human: human(cat.Traits(c.Scenario), v, c, res, file, h), Case: c, Expect: expect, Recorded: res.Recorded}
	f.Human += origin.Title + origin.OfScenarios(cat, c.Scenario).String() + "\n"
	return cat.FormatSeedFile(&f)
}

// Stem returns the name of a case's seed file without its extension:
// "mixed-LC-missing-commitment-42".
func Stem(c *scenarios.Case, res *scenarios.Result) string {
	what := cmp.Or(res.Signature, res.Verdict.String())
	return plainName(c.Scenario+"-"+what) + "-" + scenarios.FormatSeed(c.Seed)
}

// plainName returns text as a part of a file's name.
func plainName(text string) string {
	return strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '_' || r == '.' {
			return r
		}
		return '-'
	}, text)
}

// aboutFinding returns the path of the first seed file about a finding among these names in a folder, or "".
// It reads only files that Stem has named after the rule. A file without an identity is about every finding
// of its rule.
func aboutFinding(cat *scenarios.Catalogue, dir string, names []string, run Run) string {
	for _, name := range names {
		_, seed, ok := strings.Cut(name, "-"+plainName(run.Signature)+"-")
		if !ok || seed == "" || seed[0] < '0' || seed[0] > '9' || !strings.HasSuffix(seed, ".seed") {
			continue
		}
		path := filepath.Join(dir, name)
		if f, err := Read(cat, path); err == nil && (f.Expect.Identity == "" || f.Expect.Identity == sim.Printable(run.Identity)) {
			return path
		}
	}
	return ""
}

// Keep writes the seed file of a recorded run to dir and returns its path.
func Keep(cat *scenarios.Catalogue, c *scenarios.Case, res *scenarios.Result, dir string, h Hints) (path string, err error) {
	return Written{Case: c, Result: res}.Keep(cat, dir, h)
}

// Keep is the function [Keep] with the share of similar runs.
func (w Written) Keep(cat *scenarios.Catalogue, dir string, h Hints) (path string, err error) {
	return WriteNew(dir, Stem(w.Case, w.Result), func(path string) ([]byte, error) { return w.Text(cat, path, h) })
}
