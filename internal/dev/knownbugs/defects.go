package main

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// defect is a [[defect]] of a bugs.toml: a finding in the release that the example tests.
type defect struct {
	Title, Verdict   string
	Text             string            // the file that describes it
	Cases            map[string]string // the origin of each seed file
	Search           bool
	WithoutSimulator bool `toml:"without_simulator"`
	Sign             []sign
}

const (
	verdictDefect   = "defect"
	verdictDoubtful = "defect or limit"
	verdictSmall    = "small defect"
	verdictLimit    = "limit"
	verdictEffect   = "effect"
)

// verdicts has the order of the tables.
var verdicts = []string{verdictDefect, verdictDoubtful, verdictSmall, verdictLimit, verdictEffect}

// The tools have made the cases with these origins.
const (
	originSearch   = "search"
	originNarrowed = "narrowed"
)

var origins = []string{originSearch, originNarrowed, "edited", "prepared"}

const originRule = "the origin of a case must be search, narrowed, edited or prepared"

func (s *system) problemOfDefect(d *defect) string {
	_, missing := os.Stat(filepath.Join(s.dir, d.Text))
	switch {
	case missing != nil || d.Text == "" || d.Title == "":
		return `a defect needs a title, and a text that exists, like "findings/lost.md"`
	case !slices.Contains(verdicts, d.Verdict):
		return fmt.Sprintf("%s: the verdict must be one of %q", d.Text, verdicts)
	case slices.ContainsFunc(d.Sign, func(s sign) bool { return s.Cause != "" }):
		return d.Text + ": only the sign of a bug can have a cause; use order"
	}
	return cmp.Or(s.problemOfCases(d.Text, d.Cases), target{system: s, version: today}.problemOfSigns(d.Text, d.Sign))
}

func (s *system) problemOfCases(row string, cases map[string]string) string {
	for _, name := range slices.Sorted(maps.Keys(cases)) {
		if _, missing := os.Stat(filepath.Join(s.dir, name)); missing != nil {
			return fmt.Sprintf("%s: the case %s does not exist", row, name)
		} else if !slices.Contains(origins, cases[name]) {
			return row + ": " + originRule
		}
	}
	return ""
}

// bugRows returns each bug, and a copy of it for each further case.
func (s *system) bugRows() (all []*bug) {
	for _, b := range s.bugs {
		all = append(all, b)
		for _, name := range slices.Sorted(maps.Keys(b.Cases)) {
			further := *b
			further.Case, further.Origin = name, b.Cases[name]
			further.Sign = slices.Concat(b.Sign, b.CaseSign)
			all = append(all, &further)
		}
	}
	return all
}

// rows returns bugRows, and each case of a defect as a bug with the name of its text.
func (s *system) rows() []*bug {
	all := s.bugRows()
	for _, d := range s.defects {
		for _, name := range slices.Sorted(maps.Keys(d.Cases)) {
			all = append(all, &bug{ID: strings.TrimSuffix(filepath.Base(d.Text), ".md"), Version: today, Case: name, Origin: d.Cases[name], Sign: d.Sign})
		}
	}
	return all
}

// unlisted returns the stored cases and the texts of findings that the list does not name.
func (s *system) unlisted() (names []string) {
	listed := make(map[string]bool)
	for _, b := range s.rows() {
		listed[filepath.Join(s.dir, b.Case)] = true
	}
	for _, d := range s.defects {
		listed[filepath.Join(s.dir, d.Text)] = true
	}
	for _, pattern := range []string{"bugs/*.seed", "findings/*.seed", "findings/*.md"} {
		files, _ := filepath.Glob(filepath.Join(s.dir, pattern)) // the patterns are valid
		names = append(names, files...)
	}
	return slices.DeleteFunc(names, func(name string) bool { return listed[name] })
}

// writeDefects writes the table of an example's README, and the number of other violations in the campaigns on its release.
func (s *system) writeDefects(page *bytes.Buffer, all results) error {
	sum := all.survey(s)
	others := maps.Clone(sum.Failing)
	page.WriteString("| finding | verdict | found by search | runs like it | stored case | shown without the simulator |\n|---|---|---|---|---|---|\n")
	for _, d := range slices.SortedStableFunc(slices.Values(s.defects), func(a, b *defect) int {
		return cmp.Or(slices.Index(verdicts, a.Verdict)-slices.Index(verdicts, b.Verdict), sum.Failing[like+b.Text]-sum.Failing[like+a.Text])
	}) {
		runs := sum.Failing[like+d.Text]
		if d.Search && runs+len(d.Cases) == 0 {
			return fmt.Errorf("%s: search = true needs a case, or a run like it in the results", filepath.Join(s.dir, d.Text))
		}
		delete(others, like+d.Text)
		var cases []string
		for _, name := range slices.Sorted(maps.Keys(d.Cases)) {
			cases = append(cases, link(d.Cases[name], name))
		}
		writeRow(page, link(d.Title, d.Text), d.Verdict, yesOrNo(d.Search), fmt.Sprint(runs), strings.Join(cases, ", "), yesOrNo(d.WithoutSimulator))
	}
	if sum.Runs == 0 {
		return nil
	}
	fmt.Fprintf(page, "\nThe campaigns on %s have made %d runs in %s of CPU time.", sum.Version, sum.Runs, seconds(sum.CPU))
	if sum.Inconclusive > 0 {
		fmt.Fprintf(page, " Inconclusive runs: %d.", sum.Inconclusive)
	}
	total := 0
	for _, runs := range others {
		total += runs
	}
	fmt.Fprintf(page, " The table counts the last %d runs, and one run can show several findings.\n", sum.Counted)
	fmt.Fprintf(page, "Violations in these runs that match no row of the table: %d.\n", total)
	return nil
}

func yesOrNo(yes bool) string {
	if yes {
		return "yes"
	}
	return "no"
}

// writeCounts writes a row for each system, the one with the most known bugs first. It counts only what a search has found.
func (o *options) writeCounts(page *bytes.Buffer, pageFile string, all results) {
	page.WriteString("| server | defects found by search | also without simulator | seen again in the latest search | known bugs found again (not blind) |\n|---|---|---|---|---|\n")
	for _, s := range o.byBugs() {
		var found, outside, latest int
		byVerdict, runs := make(map[string]int), all.survey(s).Failing
		for _, d := range s.defects {
			if !d.Search || d.Verdict == verdictLimit || d.Verdict == verdictEffect {
				continue
			}
			found++
			byVerdict[d.Verdict]++
			if d.WithoutSimulator {
				outside++
			}
			if runs[like+d.Text] > 0 {
				latest++
			}
		}
		var lesser []string
		if n := byVerdict[verdictSmall]; n > 0 {
			lesser = append(lesser, fmt.Sprint(n, " small"))
		}
		if n := byVerdict[verdictDoubtful]; n > 0 {
			lesser = append(lesser, fmt.Sprint(n, " arguable"))
		}
		count := fmt.Sprint(found)
		if len(lesser) > 0 {
			count += " (" + strings.Join(lesser, ", ") + ")"
		}
		writeRow(page, link(s.release, wayTo(pageFile, s, "README.md#findings")), count, fmt.Sprint(outside), fmt.Sprint(latest), all.score(s))
	}
}
