package cli

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/report/summary"
	"raftsim/internal/run/stage"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Formats of run, campaign and replay for CI systems.
const (
	formatGitHub = "github"
	formatJUnit  = "junit"
)

// formatHTML is a format of report.
const formatHTML = "html"

// document reports whether stdout is for a document, so that text for people goes to stderr.
func (a *app) document() bool { return a.format != formatText }

// writeReport writes a report in the format that was asked for. Text reports are written elsewhere.
func (a *app) writeReport(command string, r *Report) error {
	r.Command, r.ExitCode = command, a.code
	switch a.format {
	case formatGitHub:
		return a.writeGitHub(r)
	case formatJUnit:
		return a.writeJUnit(r)
	}
	return a.writeJSON(command, r)
}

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
			if at, told := first[c.title]; c.code == ExitViolation && told {
				all[at].more++
				c.told = true // GitHub shows few annotations
			} else if c.code == ExitViolation {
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
	c.text = joined(lines)
	switch r.ExitCode {
	case ExitPass:
	case ExitViolation:
		c.title = rule
	case ExitInconclusive:
		c.title = "inconclusive"
	case ExitNotDeterministic:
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
				group: f.Scenario, name: "seed " + f.Seed, code: ExitInternal, title: "no result", text: joined([]string{f.Problem}),
			})
		}
	}
	whole := check{group: "campaign", name: strings.TrimSpace("seeds " + c.Seeds + " " + c.Shard), code: r.ExitCode, notes: r.Notes}
	switch {
	case c.Interrupted:
		whole.title = "interrupted"
	case r.ExitCode == ExitInconclusive:
		whole.title = "inconclusive"
		whole.text = fmt.Sprintf("inconclusive: %d of %s", c.Inconclusive, counted(c.Runs, "run"))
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
			all[0].text += "\n" + sim.Printable("In "+p.words())
		}
		if p.Scenario != f.Scenario {
			all = append(all, check{
				group: p.Scenario, name: f.Identity, code: ExitViolation, title: f.Identity, commands: p.Commands, told: true, again: true,
				class: f.Class, text: joined([]string{fmt.Sprintf("First in %s seed %s", p.Scenario, p.Seed), "In " + p.words()}),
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
		lines = append(lines, alsoWords(f.Also, false))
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
		group: f.Scenario, name: f.Identity, code: ExitViolation, title: f.Identity, text: joined(lines), commands: f.Commands, told: true,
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
		where = append(where, "at "+seconds(time.Duration(v.AtNS)))
	}
	if v.Step != 0 {
		where = append(where, fmt.Sprintf("step %d", v.Step))
	}
	return strings.TrimPrefix(strings.Join(where, ", ")+": "+v.Detail, ": ") + strings.TrimSuffix("\n"+names.Cause(checker.Violation{MissingSync: v.MissingSync, Race: v.Race}), "\n") + strings.TrimSuffix("\n"+v.Limitations, "\n")
}

// joined joins lines. What the application wrote in them stays in its line.
func joined(lines []string) string {
	for i := range lines {
		lines[i] = sim.Printable(lines[i])
	}
	return strings.Join(lines, "\n")
}

// findingReport reports one kind of violation.
func (a *app) findingReport(k campaign.Kept, set []string) FindingReport {
	v, _ := k.Result.Primary()
	r := FindingReport{
		Identity: k.Identity, Signature: k.Signature, Runs: k.Count, Scenario: k.Scenario, Seed: scenarios.FormatSeed(k.Seed),
		Digest: scenarios.FormatDigest(k.Digest), Violation: violation(v), File: k.File, Small: k.Small, Before: k.Before, Earlier: k.Earlier, Commands: a.commands(k, set),
		Class: k.Diagnosis.Class.String(), Reason: k.Diagnosis.Reason, Wait: k.Diagnosis.Wait, Cause: k.Cause,
	}
	if err := errors.Join(k.Problem, k.Unkept); err != nil {
		r.Problem = err.Error()
	}
	r.Problem = strings.TrimSpace(r.Problem + "\n" + campaign.RefutedSentence(k.Shrunk))
	r.Shrunk, r.ShrinkCutShort = shrinkReport(k.Shrunk), k.CutShort
	return r
}
