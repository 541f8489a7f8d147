// Package document has the result of a command for programs, and writes it as JSON, as JUnit's XML and for GitHub Actions.
package document

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/cli/layout"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/origin"
	"raftsim/internal/tools/bisect"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/likelihood"
	"raftsim/internal/tools/measure"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Report is the result of a command as JSON: one document on stdout. The first six fields are in
// the report of every command; the others only where they apply. Names do not change; new ones may
// be added.
type Report struct {
	Command   string            `json:"command"`
	Verdict   string            `json:"verdict"`   // pass, violation or inconclusive; "" where nothing was run
	Digest    string            `json:"digest"`    // of the run or of the campaign, 16 hexadecimal digits; "" where nothing was run
	Signature string            `json:"signature"` // of the violation that counts, the first one of a campaign; "" for none
	Counts    map[string]uint64 `json:"counts"`    // what happened, by names as in the text report
	ExitCode  int               `json:"exit_code"`

	// Tested names the code that the runs have tested, for people: "the built-in Raft", "the servers of etcd/cluster.toml".
	Tested string `json:"tested,omitempty"`
	// Origin names the source and the tools of that code. With several origins, only Files or Store have them.
	Origin origin.Origin `json:"origin,omitzero"`

	Scenario   string             `json:"scenario,omitempty"`
	Seed       string             `json:"seed,omitempty"` // decimal: JSON's numbers end at 2^53
	Violations []Violation        `json:"violations,omitempty"`
	File       string             `json:"file,omitempty"` // the seed file, page or plot that was written
	Commands   []campaign.Command `json:"commands,omitempty"`

	// NotJudged has the exemptions that the judges used. Notes says in sentences what limits the
	// verdict: these exemptions, known violations, and why runs are inconclusive.
	NotJudged []ExemptionReport `json:"not_judged,omitempty"`
	Notes     []string          `json:"notes,omitempty"`

	Advice []string     `json:"advice,omitempty"` // of run and replay: see SetupReport.Advice
	Setup  *SetupReport `json:"setup,omitempty"`  // of campaign

	// These are of a campaign of real servers or of Go tests.
	Evidence *evidence.Verdict `json:"evidence,omitempty"` // what its runs have tested
	Control  *evidence.Control `json:"control,omitempty"`  // whether its judges notice lost writes

	Replay   *ReplayReport   `json:"replay,omitempty"`
	Campaign *CampaignReport `json:"campaign,omitempty"`

	Store any `json:"store,omitempty"` // of report: a *morning.Report

	Shrunk *ShrinkReport `json:"shrunk,omitempty"`

	Likelihood *likelihood.Result `json:"likelihood,omitempty"`
	Bisect     *bisect.Result     `json:"bisect,omitempty"`
	Explain    *ExplainReport     `json:"explain,omitempty"`
	Check      *CheckReport       `json:"check,omitempty"`
	List       any                `json:"list,omitempty"`
	Tables     []*measure.Table   `json:"tables,omitempty"`
	Build      *campaign.Build    `json:"build,omitempty"`

	Files    []*Report `json:"files,omitempty"`     // of replay, if it replayed several
	SeedFile string    `json:"seed_file,omitempty"` // that was replayed, in these
	Problem  string    `json:"problem,omitempty"`   // why it could not be replayed
	SeedText string    `json:"seed_text,omitempty"` // the whole file, if it is of a WebAssembly program

	words   string // the result in one line
	finding string // the identity of the violation that the report is about; "": Signature

	listed  []check // of report: its checks
	summary string  // of report: the summary of the job, in Markdown
}

// SetHeadline gives the formats of CI systems the result in one line.
func (r *Report) SetHeadline(words string) { r.words = words }

// SetFinding names the violation that the report is about.
func (r *Report) SetFinding(identity string) { r.finding = identity }

// Violation is one broken property.
type Violation struct {
	Property  string `json:"property"`
	Signature string `json:"signature"`
	Step      uint64 `json:"step"`
	AtNS      int64  `json:"at_ns"`
	Node      uint64 `json:"node"`
	Detail    string `json:"detail"`
	Identity  string `json:"identity,omitempty"` // the signature, and what tells the violation from others of its rule
	// MissingSync is the cause, if an experiment has found one.
	MissingSync checker.MissingSync `json:"missing_sync,omitzero"`
	// Race is the held goroutine that the violation needs, if an experiment has found one.
	Race checker.Race `json:"race,omitzero"`
	// IsCutShort says that the search for that cause has not come to its end.
	IsCutShort bool `json:"cut_short,omitempty"`
	// Limitations is checker.Violation.Limitations.
	Limitations string `json:"limitations,omitempty"`
}

// ReplayReport compares a run with the file it is of.
type ReplayReport struct {
	Outcome           string `json:"outcome"`
	SameDigest        bool   `json:"same_digest"`
	ExpectedVerdict   string `json:"expected_verdict"`
	ExpectedSignature string `json:"expected_signature"`
	ExpectedDigest    string `json:"expected_digest"`
	Faults            int    `json:"faults"`                // recorded
	Missed            int    `json:"missed"`                // of them, without a subject in this run
	Choices           int    `json:"choices"`               // recorded operations of clients and election timeouts
	Unasked           int    `json:"unasked"`               // of them, not asked for in this run
	OtherBuild        bool   `json:"other_build,omitempty"` // another build of the servers or tests has written the file
	ExpectedIdentity  string `json:"expected_identity,omitempty"`
	Idle              int    `json:"idle"` // faults that had a subject, but changed nothing
	// ExpectedOrigin is missing for a file of an older program.
	ExpectedOrigin origin.Origin `json:"expected_origin,omitzero"`
	// Similar is there for real servers and Go tests, if the file or the command has counted similar runs.
	Similar *SimilarReport `json:"similar,omitempty"`
}

// SimilarReport says how many similar runs show the finding of a seed file.
type SimilarReport struct {
	Before  scenarios.Share `json:"before,omitzero"`   // as the file records it
	Now     scenarios.Share `json:"now,omitzero"`      // of the runs that pass or show the finding
	Unclear int             `json:"unclear,omitempty"` // further runs, which break another rule, are undecided, or lack evidence
	Needed  int             `json:"needed,omitempty"`  // runs that must pass to show a fix; missing if no number does
	Fresh   scenarios.Share `json:"fresh,omitzero"`    // of further runs: with random delays for Go tests, and with other times for real servers
}

// ShrinkReport is the result of the search for a smaller case.
type ShrinkReport struct {
	Runs     uint64     `json:"runs"`     // of candidates
	Finished bool       `json:"finished"` // nothing more can go; false if the search was ended before
	Before   SizeReport `json:"before"`
	After    SizeReport `json:"after"`
	// Similar says how many similar runs of the small case fail, for real servers and Go tests.
	Similar scenarios.Share `json:"similar,omitzero"`
	// Lost names the original and its rare log lines, if the command shrink has lost them.
	Lost string `json:"lost,omitempty"`
}

// SizeReport counts the parts of a case.
type SizeReport struct {
	Servers    int `json:"servers"`
	Clients    int `json:"clients"`
	Faults     int `json:"faults"`            // disturbances of the class fault
	Elections  int `json:"election_timeouts"` // that are not the calm ones
	Operations int `json:"operations"`
	Options    int `json:"options"`              // that do not have their defaults
	Deliveries int `json:"deliveries,omitempty"` // with --fewest deliveries
	Timings    int `json:"timings,omitempty"`    // other than election timeouts
	Settings   int `json:"settings,omitempty"`
}

// CampaignReport is the result of a campaign.
type CampaignReport struct {
	Scenarios      []string          `json:"scenarios"`
	Seeds          string            `json:"seeds"`
	Shard          string            `json:"shard,omitempty"` // "2/3": the part of the seeds that was run
	Workers        int               `json:"workers"`
	Runs           uint64            `json:"runs"`
	Interrupted    bool              `json:"interrupted"`
	Stopped        bool              `json:"stopped"` // at a property of --stop-at
	Passed         uint64            `json:"passed"`
	Inconclusive   uint64            `json:"inconclusive"`
	Unanswered     uint64            `json:"unanswered"` // inconclusive runs in which no command, or no read of a kind, was answered
	Violated       uint64            `json:"violated"`
	WallNS         int64             `json:"wall_ns"`
	Failed         uint64            `json:"failed"` // runs without a result, because the harness failed
	Failures       []FailureReport   `json:"failures"`
	Findings       []FindingReport   `json:"findings"`
	Hidden         []HiddenReport    `json:"hidden,omitempty"`      // findings that the entries of Known cover
	Known          []KnownReport     `json:"known"`                 // entries of --ignore and --known
	OlderFiles     uint64            `json:"older_files"`           // seed files in --out that this campaign did not write
	Broken         []BrokenReport    `json:"broken"`                // every rule that runs broke, also where another one names the run
	NeverFired     []string          `json:"never_fired,omitempty"` // kinds of faults that could have; only in campaigns of 1000 runs and more (real servers: 20)
	SwitchedOff    []string          `json:"switched_off,omitempty"`
	Untried        []string          `json:"untried,omitempty"` // what no run did because the consensus core cannot do it
	FirstRuns      []RunReport       `json:"first_runs"`        // at most the first 1000
	Refused        *RefusedReport    `json:"refused,omitempty"`
	Surplus        []CountedFinding  `json:"surplus,omitempty"` // findings beyond the limit for one rule; they have no seed file
	RunsByScenario map[string]uint64 `json:"runs_by_scenario"`
	Store          *StoreReport      `json:"store,omitempty"`
}

// StoreReport says what a campaign with --store has done there.
type StoreReport struct {
	Night string `json:"night"`
	Build string `json:"build"` // a hash of the system under test
	// Digest does not depend on the order of the runs. The digests of all shards add up to that of the night.
	Digest  string               `json:"digest"`
	Resumed uint64               `json:"resumed_runs"` // runs that were made before this process started
	Replays []StoredReplayReport `json:"replays"`
	Skipped []string             `json:"skipped,omitempty"` // files that could not be used
}

// StoredReplayReport is the result of a stored case.
type StoredReplayReport struct {
	Identity string `json:"identity"`
	File     string `json:"file"`
	// Outcome is reproduced, moved, another finding, passes, cannot tell, another path, or unreadable.
	Outcome string `json:"outcome"`
	Shows   string `json:"shows,omitempty"` // the other finding
	Known   string `json:"known,omitempty"` // place of the entry that covers what the case shows
	Detail  string `json:"detail,omitempty"`
	// Similar is there if a case of real servers or Go tests has lost its finding with another build. It has only Before and Now.
	Similar SimilarReport `json:"similar,omitzero"`
}

// CountedFinding is a finding without a seed file.
type CountedFinding struct {
	Identity string `json:"identity"`
	Runs     uint64 `json:"runs"`
	Scenario string `json:"first_scenario"`
	Seed     string `json:"first_seed"`
}

// RefusedReport counts the cases that were left out because the options of --set do not fit them.
type RefusedReport struct {
	Cases    uint64 `json:"cases"`
	Scenario string `json:"first_scenario"`
	Seed     string `json:"first_seed"`
	Problem  string `json:"problem"` // of the first one
}

// FailureReport is a run that did not end, or that could not be made. There are at most 100 of
// them.
type FailureReport struct {
	Scenario string `json:"scenario"`
	Seed     string `json:"seed"`
	Problem  string `json:"problem"`
}

// FindingReport is one kind of violation and the first run that showed it.
type FindingReport struct {
	Identity  string             `json:"identity"`
	Signature string             `json:"signature"`
	Runs      uint64             `json:"runs"`
	Scenario  string             `json:"scenario"`
	Seed      string             `json:"seed"`
	Digest    string             `json:"digest"`
	Violation Violation          `json:"violation"`
	File      string             `json:"file"`              // "" if it could not be written
	Small     string             `json:"small,omitempty"`   // the seed file of the smallest case that shows the violation
	Page      string             `json:"page,omitempty"`    // with --pages: shows it in the browser
	Problem   string             `json:"problem,omitempty"` // why there is no file, or where two runs of the seed differ
	Before    string             `json:"before,omitempty"`  // a known violation that the run showed first
	Earlier   string             `json:"earlier,omitempty"` // a seed file about the same finding, from an earlier campaign
	Commands  []campaign.Command `json:"commands"`
	Scenarios []PlaceReport      `json:"scenarios"`      // all in which it occurred, in the order of their first runs
	Also      []CountedFinding   `json:"also,omitempty"` // the other violations of its runs

	// These are for Go tests. Class is rule, crash, order, unsettled, clock, timing or always.
	Class  string `json:"class,omitempty"`
	Reason string `json:"class_reason,omitempty"`
	Wait   string `json:"wait,omitempty"`  // the sleep or timeout of the class timing
	Cause  string `json:"cause,omitempty"` // the same for findings that one line has failed

	Further []FurtherCase `json:"further_cases,omitempty"` // later runs that may show other bugs
	Untried uint64        `json:"untried_runs,omitempty"`  // further runs with one of its symptoms, which got no trial

	Shrunk         *ShrinkReport `json:"shrunk,omitempty"`           // about the case in Small
	ShrinkCutShort bool          `json:"shrink_cut_short,omitempty"` // the search for a smaller case did not finish
	// With --store, State is new, known or back again. If only a stored case has shown the finding, Runs is 0.
	State string `json:"state,omitempty"`
}

// PlaceReport counts one kind of violation in one scenario.
type PlaceReport struct {
	Scenario string             `json:"scenario"`
	Runs     uint64             `json:"runs"`  // in which it occurred
	Tried    uint64             `json:"tried"` // runs of the scenario
	Seed     string             `json:"first_seed"`
	Commands []campaign.Command `json:"commands"` // that repeat this seed
}

// KnownReport is one entry of the known violations.
type KnownReport struct {
	Rule     string `json:"rule"`
	Scenario string `json:"scenario"`         // "" for every one
	Detail   string `json:"detail,omitempty"` // text that the violation must contain
	With     string `json:"with,omitempty"`   // known violation that the run must have, too
	Reason   string `json:"reason"`
	Place    string `json:"place"`             // file and line, or the flag
	Runs     uint64 `json:"runs"`              // in which the violation occurred
	Tried    uint64 `json:"tried"`             // runs of its scenarios, and with the violation of with
	Steered  uint64 `json:"steered,omitempty"` // further runs, which were made without its cause
	Expired  bool   `json:"expired"`
	Finding  string `json:"finding,omitempty"` // the identity that the entry names
	// Broad says that the entry hides findings which it does not name. ReplaceWith is a text in TOML with an entry for each.
	Broad       bool   `json:"broad,omitempty"`
	ReplaceWith string `json:"replace_with,omitempty"`
}

// HiddenReport is a finding that does not count, because it is known.
type HiddenReport struct {
	CountedFinding
	Place string `json:"place"` // of the entry that covers it
}

// BrokenReport is one rule that runs broke.
type BrokenReport struct {
	Signature string `json:"signature"`
	Runs      uint64 `json:"runs"`
	FirstRun  uint64 `json:"first_run"` // number of the run in the campaign, from 1
	Scenario  string `json:"first_scenario"`
	Seed      string `json:"first_seed"`
}

// RunReport is one run of a campaign.
type RunReport struct {
	Scenario  string `json:"scenario"`
	Seed      string `json:"seed"`
	Verdict   string `json:"verdict"`
	Signature string `json:"signature"`
	Digest    string `json:"digest"`
}

// remarks returns what was tested and the notes, for CI systems.
func (r *Report) remarks() []string {
	all := slices.Clone(r.Notes)
	if r.Tested != "" {
		all = append(all, "tested: "+r.Tested)
	}
	for _, part := range append([]*Report{r}, r.Files...) {
		if part.Origin.NamesSource() {
			all = layout.AppendNew(all, "origin: "+part.Origin.String())
		}
	}
	return all
}

// OfRun reports one run.
func OfRun(c *scenarios.Case, res *scenarios.Result, counters []campaign.Counter) *Report {
	r := &Report{
		Verdict: res.Verdict.String(), Digest: scenarios.FormatDigest(res.Digest), Signature: res.Signature,
		Counts: CountMap(counters), Scenario: c.Scenario, Seed: scenarios.FormatSeed(c.Seed), finding: res.Identity(),
	}
	for _, v := range res.Violations {
		r.Violations = append(r.Violations, ViolationOf(v))
	}
	var used campaign.ExemptRuns
	used.Add(res.Exemptions)
	r.SetNotJudged(used)
	if res.Verdict == scenarios.Inconclusive && res.Undecided != "" {
		r.Notes = []string{res.Undecided}
	}
	r.Notes = append(r.Notes, RunNotes(res)...)
	return r
}

// ViolationOf reports a violation.
func ViolationOf(v checker.Violation) Violation {
	return Violation{Property: v.Property.Name(), Signature: v.Signature(), Step: v.Step, AtNS: v.At, Node: v.Node, Detail: v.Detail, Identity: v.Identity(),
		MissingSync: v.MissingSync, Race: v.Race, IsCutShort: v.Parts.IsCutShort, Limitations: v.Limitations}
}

// CountMap returns counters for Report.Counts.
func CountMap(counters []campaign.Counter) map[string]uint64 {
	m := make(map[string]uint64, len(counters))
	for _, c := range counters {
		m[c.Name] = c.Count
	}
	return m
}

// ShrinkOf reports the result of a search for a smaller case. It returns nil for nil.
func ShrinkOf(r *shrink.Result) *ShrinkReport {
	if r == nil {
		return nil
	}
	return &ShrinkReport{Runs: r.Runs, Finished: r.Whole, Before: SizeReport(r.Before), After: SizeReport(r.After), Similar: r.Similar}
}

// CountedFindings reports findings that have no seed file.
func CountedFindings(findings []campaign.Finding) (all []CountedFinding) {
	for _, f := range findings {
		all = append(all, CountedFinding{Identity: f.Identity, Runs: f.Count, Scenario: f.Scenario, Seed: scenarios.FormatSeed(f.Seed)})
	}
	return all
}

// AlsoWords names the other violations in the runs of a finding.
func AlsoWords(also []CountedFinding, isBrief bool) string {
	const mostNamed = 2
	var parts []string
	for i, f := range also {
		if isBrief && i == mostNamed {
			parts = append(parts, fmt.Sprintf("%d more (-v)", len(also)-i))
			break
		}
		parts = append(parts, fmt.Sprintf("%s (%d, first seed %s)", sim.Printable(f.Identity), f.Runs, f.Seed))
	}
	return "also in these runs: " + strings.Join(parts, "; ")
}

// Words says how often the violation occurred in the scenario, and where first.
func (p *PlaceReport) Words() string {
	return fmt.Sprintf("%s: %d of %s, first seed %s", p.Scenario, p.Runs, layout.Counted(p.Tried, "run"), p.Seed)
}

// FurtherCase is a later run of a finding that may show another bug.
type FurtherCase struct {
	Scenario string `json:"scenario"`
	Seed     string `json:"seed"`
	Differs  string `json:"differs"` // what tells it from the first run
	Detail   string `json:"detail"`
	File     string `json:"file"` // "" if it could not be written
	Problem  string `json:"problem,omitempty"`

	MayBeUsual bool `json:"-"` // see campaign.Kept
}

// ExemptionReport is an exemption of the judges: something that they did not judge.
type ExemptionReport struct {
	Name    string `json:"name"`           // does not change: "no-pre-vote"
	Subject string `json:"subject"`        // what is not judged
	Reason  string `json:"reason"`         // why
	Runs    uint64 `json:"runs,omitempty"` // that used it
}

// ExemptionOf reports an exemption that so many runs have used.
func ExemptionOf(e checker.Exemption, runs uint64) ExemptionReport {
	return ExemptionReport{Name: e.String(), Subject: e.Subject(), Reason: e.Reason(), Runs: runs}
}

// SetNotJudged adds the exemptions that runs have used to a report.
func (r *Report) SetNotJudged(x campaign.ExemptRuns) {
	for e := range checker.AllExemptions.All() {
		if x[e] > 0 {
			r.NotJudged = append(r.NotJudged, ExemptionOf(e, x[e]))
		}
	}
}

// RunNotes returns the lines that say what a run has not judged or tried.
func RunNotes(res *scenarios.Result) []string {
	return append(UntriedNotes(res.Untried), campaign.NotJudged(res.Exemptions)...)
}

// UntriedNotes says what runs left out because of the consensus core.
func UntriedNotes(left contract.Untried) []string {
	if left == 0 {
		return nil
	}
	return []string{"not tried, because server.Abilities does not declare it: " + layout.List(left.Names())}
}

// SetupReport is about the run without faults before a campaign of real servers. It is there if that run has failed.
type SetupReport struct {
	Identity string   `json:"identity"`
	File     string   `json:"file"`             // "" if it could not be written
	Advice   []string `json:"advice,omitempty"` // what the run shows about the setup, and what usually helps
}
