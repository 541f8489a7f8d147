package campaign

// This file gives today's names to the findings of older seed files.

import (
	"slices"

	"raftsim/checker"
	"raftsim/internal/past/oldnames"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// HasOldNames reports whether a seed file is from a release whose names package oldnames translates.
func HasOldNames(f *scenarios.SeedFile) bool {
	return oldnames.MayBeOld(f.Case.Options.Run.Behaviour, f.Expect.Identity)
}

// Rename takes the violations of a run of a seed file. If one is its finding under today's name, f gets that name.
func Rename(f *scenarios.SeedFile, shown []checker.Violation) {
	stored := oldnames.Stored{Name: f.Expect.Identity, Text: f.Human}
	if v, isRenamed := stored.Find(shown); isRenamed && HasOldNames(f) {
		f.Expect.Signature, f.Expect.Identity = sim.Printable(v.Signature()), sim.Printable(v.Identity())
	}
}

// MayShow reports whether a violation may be the finding of a seed file, under a name that cannot be translated.
func MayShow(f *scenarios.SeedFile, shown []checker.Violation) bool {
	return HasOldNames(f) && slices.ContainsFunc(shown, func(v checker.Violation) bool { return oldnames.MayBe(f.Expect.Identity, v) })
}

// RenameByRecord is Rename for the record of that run.
func RenameByRecord(f *scenarios.SeedFile, r *record.Record) {
	var shown []checker.Violation
	for _, finding := range r.Findings {
		shown = append(shown, finding.Violation)
	}
	Rename(f, shown)
}
