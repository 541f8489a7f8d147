package document

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/layout"
	"raftsim/internal/report/summary"
	"raftsim/internal/run/stage"
	"raftsim/internal/tools/campaign"
	"raftsim/sim"
)

// check is one result as CI systems list them: a run, a seed file, or a kind of violation.
type check struct {
	group    string   // a scenario or a command
	name     string   // identifies the check in its group, also in the next campaign
	code     int      // exit code
	title    string   // the rule, or what went wrong; "" for a pass
	text     string   // what happened, in lines
	class    string   // of the failure of a Go test
	long     []string // more lines, which only JUnit has room for
	notes    []string // what limits a pass, see Report.Notes
	commands []campaign.Command
	told     bool // a GitHub annotation was written before
	more     int  // later seed files that break the same rule
	// again marks a kind of violation that another check is about, too, in another scenario. Only
	// JUnit lists it.
	again bool
}

// checks returns what a report of run, campaign, replay or report has found. There is at least one check.
func (r *Report) checks() (all []check) {
	switch {
	case r.listed != nil:
		return r.listed
	case r.Campaign != nil:
		return r.Campaign.checks(r)
	case len(r.Files) > 0:
		first := make(map[string]int) // by finding
		for _, file := range r.Files {
			c := file.checks()[0]
			if at, told := first[c.title]; c.code == exit.Violation && told {
				all[at].more++
				c.told = true // GitHub shows few annotations
			} else if c.code == exit.Violation {
				first[c.title] = len(all)
			}
			all = append(all, c)
		}
		return all
	}
	c := check{group: cmp.Or(r.Scenario, r.Command), name: "seed " + r.Seed, code: r.ExitCode, commands: r.Commands, notes: r.Notes}
	if r.Command == "replay" {
		c.name = r.SeedFile
	}
	var lines []string
	rule := cmp.Or(r.finding, r.Signature)
	if at := slices.IndexFunc(r.Violations, func(v Violation) bool { return cmp.Or(v.Identity, v.Signature) == rule }); at >= 0 {
		lines = append(lines, r.Violations[at].line())
	}
	if r.Replay != nil {
		lines = append(lines, "Replay: "+r.Replay.Outcome)
	}
	if r.Problem != "" {
		lines = append(lines, strings.Split(r.Problem, "\n")...)
	}
	c.text = layout.Lines(lines)
	switch r.ExitCode {
	case exit.Pass:
	case exit.Violation:
		c.title = rule
	case exit.Inconclusive:
		c.title = "inconclusive"
	case exit.NotDeterministic:
		c.title = "not deterministic"
	default:
		c.title = "no result"
		c.told = true // as an error
	}
	return []check{c}
}

func (c *CampaignReport) checks(r *Report) (all []check) {
	for i := range c.Findings {
		all = append(all, c.Findings[i].checks(len(c.Scenarios) > 1)...)
	}
	for _, f := range c.Failures {
		if !slices.ContainsFunc(c.Findings, func(o FindingReport) bool { return o.Scenario == f.Scenario && o.Seed == f.Seed }) {
			all = append(all, check{
				group: f.Scenario, name: "seed " + f.Seed, code: exit.Internal, title: "no result", text: layout.Lines([]string{f.Problem}),
			})
		}
	}
	whole := check{group: "campaign", name: strings.TrimSpace("seeds " + c.Seeds + " " + c.Shard), code: r.ExitCode, notes: r.Notes}
	switch {
	case c.Interrupted:
		whole.title = "interrupted"
	case r.ExitCode == exit.Inconclusive:
		whole.title = "inconclusive"
		whole.text = fmt.Sprintf("inconclusive: %d of %s", c.Inconclusive, layout.Counted(c.Runs, "run"))
		if r.Evidence.Lacks() {
			whole.text = "inconclusive: " + r.Evidence.Missing[0].String()
		}
	case len(all) > 0:
		return all
	}
	return append(all, whole)
}

// checks returns the check of the first scenario in which a violation occurred, and those of the
// others. several says that the campaign had several scenarios.
func (f *FindingReport) checks(several bool) []check {
	all := []check{f.check()}
	for i := range f.Scenarios {
		p := &f.Scenarios[i]
		if several {
			all[0].text += "\n" + sim.Printable("In "+p.Words())
		}
		if p.Scenario != f.Scenario {
			all = append(all, check{
				group: p.Scenario, name: f.Identity, code: exit.Violation, title: f.Identity, commands: p.Commands, told: true, again: true,
				class: f.Class, text: layout.Lines([]string{fmt.Sprintf("First in %s seed %s", p.Scenario, p.Seed), "In " + p.Words()}),
			})
		}
	}
	return all
}

func (f *FindingReport) check() check {
	lines := []string{fmt.Sprintf("First in %s seed %s", f.Scenario, f.Seed), f.Violation.line()}
	if f.Class != "" {
		lines = append(lines, strings.TrimSuffix("Class "+f.Class+": "+f.Reason, ": "))
	}
	if f.State != "" {
		lines = append(lines, "In the store: "+f.State)
	}
	if f.Before != "" {
		lines = append(lines, summary.KnownBefore(f.Before))
	}
	if len(f.Also) > 0 && f.Class == "" { // each failure of a Go test has its own check
		lines = append(lines, AlsoWords(f.Also, false))
	}
	if f.Earlier != "" {
		lines = append(lines, "Found before: "+f.Earlier)
	}
	if f.ShrinkCutShort {
		lines = append(lines, "The search for a smaller case was cut short")
	}
	if f.Page != "" {
		lines = append(lines, "Page: "+f.Page)
	}
	if f.Problem != "" {
		lines = append(lines, strings.Split(f.Problem, "\n")...)
	}
	return check{
		group: f.Scenario, name: f.Identity, code: exit.Violation, title: f.Identity, text: layout.Lines(lines), commands: f.Commands, told: true,
		class: f.Class,
	}
}

// line says where a violation occurred, and what it is.
func (v *Violation) line() string {
	var where []string
	if v.Node != 0 {
		where = append(where, stage.NameOf(sim.ProcID(v.Node)))
	}
	if v.AtNS != 0 {
		where = append(where, "at "+layout.Seconds(time.Duration(v.AtNS)))
	}
	if v.Step != 0 {
		where = append(where, fmt.Sprintf("step %d", v.Step))
	}
	return strings.TrimPrefix(strings.Join(where, ", ")+": "+v.Detail, ": ") + strings.TrimSuffix("\n"+names.Cause(checker.Violation{MissingSync: v.MissingSync, Race: v.Race}), "\n") + strings.TrimSuffix("\n"+v.Limitations, "\n")
}
