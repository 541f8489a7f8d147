package cli

import (
	"slices"
	"strings"

	"raftsim/internal/run/origin"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

func (a *app) origin(names ...string) origin.Origin { return origin.OfScenarios(a.cat, names...) }

// originWords returns the origin of the user's code for a summary, or "". For built-in scenarios, --version has it.
func (a *app) originWords(names ...string) string {
	if o := a.origin(slices.DeleteFunc(slices.Clone(names), a.cat.IsBuiltin)...); o.NamesSource() {
		return o.Short()
	}
	return ""
}

// otherOrigin returns a sentence if a seed file is from other source or tools than this build.
func (a *app) otherOrigin(file *scenarios.SeedFile, r *campaign.Replayed) []string {
	then, now := origin.OfSeedFile(file), a.origin(file.Case.Scenario)
	isKeptCase := a.several && a.code == ExitPass && then.Native == now.Native // it is always from an older commit
	switch {
	case then == origin.Origin{}, isKeptCase:
	case then != now:
		text := "The file is from " + then.Short() + ". This build is from " + now.Short() + "."
		if parts := then.Differences(now.Native); len(parts) > 0 {
			text += " They differ in " + strings.Join(parts, " and ") + ", which can change the run."
		}
		return []string{text}
	case then.Changed && !r.SameDigest && !r.Unstated:
		return []string{"The file and this build are from " + now.Short() + ", but their changes can differ."}
	}
	return nil
}
