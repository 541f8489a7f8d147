package cli

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/internal/report/summary"
	"raftsim/scenarios/campaign"
	"raftsim/sim"
)

// nextCommand returns what a user most likely wants after a campaign, or "".
func (a *app) nextCommand(s *campaign.Summary, f *campaignFlags) string {
	budget := []string{"seed", "seeds", "first-seed", "count", "runs", "time", "shard"}
	switch {
	case f.night != nil:
		return a.program() + " report " + campaign.Quoted(f.store.dir)
	case len(s.Findings) > 0:
		worst := slices.MinFunc(entriesOf(s), func(x, y entry) int { return x.ranked().Compare(y.ranked()) })
		return a.nextForFinding(worst.Kept, f)
	case s.Empty():
		return ""
	case a.code == ExitPass && f.time == 0:
		return a.again(budget, "--seeds random --time 10m")
	case a.code == ExitPass:
		return a.again(budget, "--seeds random --time "+f.time.String())
	case s.Unfinished.Count > 0 && a.subject.Reporter == nil:
		first := s.Unfinished.First
		return a.hints(first.Scenario).Seed(first.Scenario, first.Seed, f.set)[0].Line + " --story"
	}
	return ""
}

func (a *app) nextForFinding(k campaign.Kept, f *campaignFlags) string {
	switch {
	case k.Small != "":
		return a.program() + " explain " + campaign.Quoted(k.Small)
	case k.File != "":
		return a.program() + " shrink " + campaign.Quoted(k.File)
	case a.subject.Reporter != nil:
		return ""
	}
	return a.commands(k, f.set)[0].Line
}

// again returns the command line without some flags, and with further words.
func (a *app) again(without []string, more string) string {
	words := []string{campaign.Program(cmp.Or(a.command, a.name))}
	if a.source == nil { // otherwise the arguments have what selects the subject
		words[0] = a.program()
	}
	end := slices.IndexFunc(a.args, func(word string) bool { return word == "-args" || word == "--args" || word == "--" })
	if end < 0 {
		end = len(a.args)
	}
	for i := 0; i < end; i++ {
		name, _, hasValue := strings.Cut(strings.TrimLeft(a.args[i], "-"), "=")
		if !strings.HasPrefix(a.args[i], "-") || !slices.Contains(without, name) {
			words = append(words, shellWord(a.args[i]))
		} else if !hasValue {
			i++
		}
	}
	words = append(words, more)
	for _, word := range a.args[end:] {
		words = append(words, shellWord(word))
	}
	return sim.Printable(strings.Join(words, " "))
}

// shellWord quotes an argument, but not the dashes of a flag.
func shellWord(word string) string {
	rest := strings.TrimLeft(word, "-")
	if rest == "" && word != "" {
		return word
	}
	return strings.TrimSuffix(word, rest) + campaign.Quoted(rest)
}

// folded breaks a long next command into lines. A pass has no room for that.
func (a *app) folded(command string) string {
	if a.code == ExitPass {
		return command
	}
	return strings.TrimPrefix(foldCommand(summary.NextTitle, "    ", command), summary.NextTitle)
}
