package campaigncmd

import (
	"cmp"
	"slices"

	"raftsim/internal/cli/exit"
	"raftsim/internal/report/summary"
	"raftsim/internal/tools/campaign"
)

// nextCommand returns what a user most likely wants after a campaign, or "".
func (a *app) nextCommand(s *campaign.Summary, f *campaignFlags) string {
	budget := []string{"seed", "seeds", "count", "runs", "time", "shard"}
	switch {
	case f.night != nil:
		return a.Program() + " report " + campaign.Quoted(f.store.dir)
	case len(s.Findings) > 0 && a.isBrief(): // each has its command
		return ""
	case len(s.Findings) > 0:
		worst := slices.MinFunc(entriesOf(s), func(x, y entry) int { return x.ranked().Compare(y.ranked()) })
		return a.nextForFinding(worst.Kept, f).Line
	case s.Empty():
		return ""
	case a.Code() == exit.Pass && f.time == 0:
		return a.Again(budget, "--seeds random --time 10m")
	case a.Code() == exit.Pass:
		return a.Again(budget, "--seeds random --time "+f.time.String())
	case s.Unfinished.Count > 0 && a.Subject().Reporter == nil:
		first := s.Unfinished.First
		return a.Hints(first.Scenario).Seed(first.Scenario, first.Seed, first.Options(f.set))[0].Line + " --story"
	}
	return ""
}

// nextForFinding returns the one command for a finding, or the zero value.
func (a *app) nextForFinding(k campaign.Kept, f *campaignFlags) campaign.Command {
	command := func(name, file string) campaign.Command {
		if f.night != nil && name != "shrink" { // the report names the copy in the store; the small case belongs beside the file of --out
			file = cmp.Or(f.night.FileOf(k.Identity, k.Scenario, k.Seed), file)
		}
		return campaign.Command{What: name, Line: a.Program() + " " + name + " " + campaign.Quoted(file)}
	}
	switch v, _ := k.Result.Primary(); {
	case k.Diagnosis.Class == summary.Limit, k.File == "" && a.Subject().Reporter != nil:
		return campaign.Command{}
	case k.Small != "":
		return command("explain", k.Small)
	case k.File == "":
		return a.commands(k, f.set)[0]
	case v.MissingSync.InTrial, v.Harm.Costly, k.Signature == new(campaign.HangError).Result().Signature: // these are not shrunk
		return command("replay", k.File)
	case k.Unconfirmed:
		return a.workLeft(k)
	}
	return command("shrink", k.File)
}
