package nightreport

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Availability says how well the clients were served in the night, or in one of its campaigns.
type Availability struct {
	Operations uint64          `json:"operations"`
	Succeeded  uint64          `json:"succeeded"`
	Share      float64         `json:"share"`                   // from 0 to 1
	Outage     evidence.Outage `json:"longest_outage,omitzero"` // older stores have none
	View       string          `json:"view,omitempty"`          // the command that shows the run of Outage
}

// availability adds up some campaigns of a night. It returns nil if they have no operations.
func availability(plans []store.PlanResult, words []store.Word, p Place) *Availability {
	a := new(Availability)
	for i := range plans {
		plan := &plans[i]
		counts := &plan.Tally.Evidence
		asked, answered := counts.Asked.Sum(), counts.Answered.Sum() // of real servers, without the probes while they start
		if asked == 0 {
			asked, answered = plan.Tally.Counters["operations"], plan.Tally.Counters["completed"]
		}
		a.Operations += asked
		a.Succeeded += answered
		a.Outage.Keep(counts.Outage)
		if a.Outage.Length > 0 && counts.Outage == a.Outage {
			a.View = p.viewCommand(a.Outage, plan, words)
		}
	}
	if a.Operations == 0 {
		return nil
	}
	a.Share = float64(a.Succeeded) / float64(a.Operations)
	return a
}

// serverFlags are the flags that a command takes from a store. Seed files remember the same ones.
var serverFlags = []string{
	"--cluster", "--server-version", "--server-dir", "--upgrade-version", "--setting", "--faults", "--only-operations", "--disk-model", "--race", "--server-arg",
}

// flagsOf returns the flags that select the real servers of a campaign, quoted for a shell. ok is false if the store lacks
// them, or has other flags than serverFlags.
func flagsOf(plan *store.Plan, words []store.Word) (flags []string, ok bool) {
	at := slices.IndexFunc(words, func(w store.Word) bool { return w.Group == store.GroupFlags && w.Name == plan.Build.Hash })
	if at < 0 {
		return nil, plan.Build.Servers == ""
	}
	for flag := range strings.SplitSeq(words[at].Doc, "\n") {
		key, value, hasValue := strings.Cut(flag, "=")
		if !hasValue || !slices.Contains(serverFlags, key) {
			return nil, false
		}
		flags = append(flags, key+"="+campaign.Quoted(value))
	}
	return flags, true
}

// viewCommand returns the command that shows the run of an outage, or "" if no command is safe to paste.
func (p Place) viewCommand(o evidence.Outage, plan *store.PlanResult, words []store.Word) string {
	flags, ok := flagsOf(&plan.Plan, words)
	if !ok || plan.RanWebAssembly() { // the built-in Raft has scenarios with the same names
		return ""
	}
	call := []string{p.Program}
	if p.Bundle != "" {
		call = append(call, "--bundle", campaign.Quoted(p.Bundle))
		flags = slices.DeleteFunc(flags, func(flag string) bool { return strings.HasPrefix(flag, "--cluster=") })
	}
	p.Call = strings.Join(append(call, flags...), " ")
	for _, c := range p.seedCommands(o.Scenario, o.Seed, plan.Set) {
		if c.What == "view" && len(c.Line) <= longestPaste {
			return sim.Printable(c.Line)
		}
	}
	return ""
}

// lowestShare names the campaign whose clients were served worst, because one with many more operations would hide it in
// the share of the night. It returns "" unless several campaigns have operations.
func (r *Report) lowestShare() string {
	served := slices.DeleteFunc(slices.Clone(r.Plans), func(p Plan) bool { return p.Availability == nil })
	if len(served) < 2 {
		return ""
	}
	worst := slices.MinFunc(served, func(a, b Plan) int { return cmp.Compare(a.Availability.Share, b.Availability.Share) })
	return line(" Of the %d campaigns with operations, the lowest share is %.1f %%, in %s on build %s.",
		len(served), worst.Availability.percent(), worst.title(), worst.Build)
}

// percent rounds the share down, so that 100 % means all operations.
func (a *Availability) percent() float64 {
	const perMille = 1000
	return math.Floor(perMille*float64(a.Succeeded)/float64(a.Operations)) * 100 / perMille
}

func (a *Availability) words() string {
	return line("%s of %s succeeded (%.1f %%).", number(a.Succeeded), count(a.Operations, "operation"), a.percent()) + a.outageWords()
}

// outageWords returns "", or a sentence after a blank.
func (a *Availability) outageWords() string {
	o := a.Outage
	if o.Length <= 0 {
		return ""
	}
	return line(" The longest outage lasted %.3f s of virtual time, from %.3f s in %s seed %s.",
		seconds(o.Length), seconds(o.From), name(o.Scenario), scenarios.FormatSeed(o.Seed))
}

// seconds cuts a time off after its milliseconds, as the page of a run does.
func seconds(nanoseconds int64) float64 {
	return time.Duration(nanoseconds).Truncate(time.Millisecond).Seconds()
}
