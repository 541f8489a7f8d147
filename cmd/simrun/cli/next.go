package cli

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/internal/report/summary"
	"raftsim/internal/tools/campaign"
	"raftsim/sim"
)

// nextCommand returns what a user most likely wants after a campaign, or "".
func (a *app) nextCommand(s *campaign.Summary, f *campaignFlags) string {
	budget := []string{"seed", "seeds", "first-seed", "count", "runs", "time", "shard"}
	switch {
	case f.night != nil:
		return a.program() + " report " + campaign.Quoted(f.store.dir)
	case len(s.Findings) > 0 && a.isBrief(): // each has its command
		return ""
	case len(s.Findings) > 0:
		worst := slices.MinFunc(entriesOf(s), func(x, y entry) int { return x.ranked().Compare(y.ranked()) })
		return a.nextForFinding(worst.Kept, f).Line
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

// nextForFinding returns the one command for a finding, or the zero value.
func (a *app) nextForFinding(k campaign.Kept, f *campaignFlags) campaign.Command {
	command := func(name, file string) campaign.Command {
		if f.night != nil && name != "shrink" { // the report names the copy in the store; shrink would write beside it
			file = cmp.Or(f.night.FileOf(k.Identity, k.Scenario, k.Seed), file)
		}
		return campaign.Command{What: name, Line: a.program() + " " + name + " " + campaign.Quoted(file)}
	}
	switch v, _ := k.Result.Primary(); {
	case k.Diagnosis.Class == summary.Limit, k.File == "" && a.subject.Reporter != nil:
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

// again returns the command line without some flags, and with further words.
func (a *app) again(without []string, more string) string {
	words := []string{campaign.Program(cmp.Or(a.command, a.name))}
	if a.source == nil { // otherwise the arguments have what selects the subject
		words[0] = a.program()
	}
	add := func(arguments []string) {
		for _, word := range arguments {
			words = append(words, shellWord(word))
		}
	}
	rest := a.args
	for len(rest) > 0 && !slices.Contains([]string{"-args", "--args", "--"}, rest[0]) {
		name, length := a.flagAt(rest)
		if !slices.Contains(without, name) {
			add(rest[:length])
		}
		rest = rest[length:]
	}
	words = append(words, more)
	add(rest)
	return sim.Printable(strings.Join(words, " "))
}

// flagAt returns the declared name of the flag with which some arguments begin, or "", and how many of them belong together.
func (a *app) flagAt(arguments []string) (name string, length int) {
	written, _, hasValue := strings.Cut(strings.TrimLeft(arguments[0], "-"), "=")
	if !strings.HasPrefix(arguments[0], "-") || written == "" {
		return "", 1
	}
	flag := a.flags.Lookup(written)
	for i := 0; i < len(written) && a.flags.Lookup(written) == nil; i++ { // in a group of letters, the rest can be a value
		flag = a.flags.ShorthandLookup(written[i : i+1])
		if flag == nil || flag.NoOptDefVal == "" {
			hasValue = hasValue || i+1 < len(written)
			break
		}
	}
	switch {
	case flag == nil:
		return "", 1
	case hasValue, flag.NoOptDefVal != "":
		return flag.Name, 1
	}
	return flag.Name, min(2, len(arguments))
}

// shellWord quotes an argument, but not the dashes of a flag.
func shellWord(word string) string {
	rest := strings.TrimLeft(word, "-")
	if rest == "" && word != "" {
		return word
	}
	return strings.TrimSuffix(word, rest) + campaign.Quoted(rest)
}

// folded breaks a long next command into lines. That of a pass stays one line, like the command that it repeats.
func (a *app) folded(command string) string {
	if a.code == ExitPass {
		return command
	}
	return strings.TrimPrefix(foldCommand(summary.NextTitle, "    ", command), summary.NextTitle)
}
