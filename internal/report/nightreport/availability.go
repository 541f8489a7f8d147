package nightreport

import (
	"math"
	"slices"
	"strings"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/store"
	"raftsim/scenarios"
	"raftsim/scenarios/campaign"
	"raftsim/sim"
)

// Availability says how well the clients were served in the night.
type Availability struct {
	Operations uint64          `json:"operations"`
	Succeeded  uint64          `json:"succeeded"`
	Share      float64         `json:"share"`                   // from 0 to 1
	Outage     evidence.Outage `json:"longest_outage,omitzero"` // older stores have none
	View       string          `json:"view,omitempty"`          // the command that shows the run of Outage
}

// availability returns nil for a night without operations.
func availability(night *store.Night, words []store.Word, p Place) *Availability {
	a := &Availability{Outage: night.Tally.Evidence.Outage}
	for i := range night.Plans {
		plan := &night.Plans[i]
		counts := &plan.Tally.Evidence
		asked, answered := counts.Asked.Sum(), counts.Answered.Sum() // of real servers, without the probes while they start
		if asked == 0 {
			asked, answered = plan.Tally.Counters["operations"], plan.Tally.Counters["completed"]
		}
		a.Operations += asked
		a.Succeeded += answered
		if a.Outage.Length > 0 && counts.Outage == a.Outage {
			a.View = p.viewCommand(a.Outage, &plan.Plan, words)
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

// viewCommand returns the command that shows the run of an outage, or "" if no command is safe to paste.
func (p Place) viewCommand(o evidence.Outage, plan *store.Plan, words []store.Word) string {
	isOfBuild := func(w store.Word) bool { return w.Group == store.GroupFlags && w.Name == plan.Build.Hash }
	if at := slices.IndexFunc(words, isOfBuild); at >= 0 {
		p.Call = p.Program
		for flag := range strings.SplitSeq(words[at].Doc, "\n") {
			key, value, hasValue := strings.Cut(flag, "=")
			if !hasValue || !slices.Contains(serverFlags, key) {
				return ""
			}
			p.Call += " " + key + "=" + campaign.Quoted(value)
		}
	} else if plan.Build.Servers != "" { // the built-in Raft has scenarios with the same names
		return ""
	}
	for _, c := range p.seedCommands(o.Scenario, o.Seed, plan.Set) {
		if c.What == "view" && len(c.Line) <= longestPaste {
			return sim.Printable(c.Line)
		}
	}
	return ""
}

// words rounds the share down, so that 100 % means all operations.
func (a *Availability) words() string {
	const perMille = 1000
	percent := math.Floor(perMille*float64(a.Succeeded)/float64(a.Operations)) * 100 / perMille
	text := line("%s of %s succeeded (%.1f %%).", number(a.Succeeded), count(a.Operations, "operation"), percent)
	if o := a.Outage; o.Length > 0 {
		text += line(" The longest outage lasted %.3f s of virtual time, from %.3f s in %s seed %s.",
			seconds(o.Length), seconds(o.From), name(o.Scenario), scenarios.FormatSeed(o.Seed))
	}
	return text
}

// seconds cuts a time off after its milliseconds, as the page of a run does.
func seconds(nanoseconds int64) float64 {
	return time.Duration(nanoseconds).Truncate(time.Millisecond).Seconds()
}
