//go:build !js

package cli

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/report/nightreport"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
)

type morningFlags struct {
	expect  store.Expect
	out     string
	finding string // the last argument, unless that is a store
}

func newReport(a *app) *cobra.Command {
	var f morningFlags
	cmd := &cobra.Command{
		Use:   "report STORE... [FINDING]",
		Short: "Say whether the last night of a store is green, and what it found",
		Long: `STORE is the folder of campaign --store, or of merge --out. The command runs no case.
It reads several stores as one, also while their shards still run.

The report has a line for each probable cause, the worst first. Findings share a
line if they occur together in runs, or if their small cases have the same
needs. FINDING is a part of a name. Such findings get their explanation, the
command that repeats them, and the lines that list them as known. -v prints all
findings, and what the night did not reach or check.

The HTML page needs no network. Its links to seed files and viewer pages are
relative, so keep it together with the store.

The exit code is the verdict of the night, in every format: 0 green, 1 a finding
counts, 3 the night is incomplete or did not run, 2, 4 and 70 as in campaign.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return fmt.Errorf("%s needs the folder of at least one store", cmd.CommandPath())
			}
			if last := len(args) - 1; last > 0 && !isStore(args[last]) {
				f.finding, args = args[last], args[:last]
			}
			if !cmd.Flags().Changed("format") {
				a.format = formatOfFile(f.out)
			}
			if f.finding != "" && (a.format != formatText || f.out != "") {
				return fmt.Errorf("%q is not a store, and only the text on the terminal can show one finding: leave out --format and --out", f.finding)
			}
			f.expect.Now = time.Now()
			return a.reportStores(args, &f)
		},
	}
	flags := cmd.Flags()
	flags.StringVarP(&f.out, "out", "o", "", "write the report to `FILE`; without --format, its ending (.html, .md, .xml, .json) selects the format")
	flags.BoolVarP(&a.verbose, "verbose", "v", false, "print all findings and lists, as the other formats do")
	flags.StringVar(&f.expect.Night, "night", "", "report the night with this `name` (default: the last one, which must be recent); it is not green if the store lacks it")
	flags.IntVar(&f.expect.Shards, "shards", 0, "the night is not green unless a campaign with this `number` of shards has run")
	return cmd
}

func formatOfFile(path string) string {
	switch strings.ToLower(filepath.Ext(path)) {
	case ".html", ".htm":
		return formatHTML
	case ".md":
		return formatMarkdown
	case ".xml":
		return formatJUnit
	case ".json":
		return formatJSON
	}
	return formatText
}

// checkReportFile refuses a place at which the report cannot be, or would damage the store.
func checkReportFile(path string, s *store.Store) error {
	if path == "" {
		return nil
	}
	folder, _ := filepath.Abs(filepath.Dir(path))
	if nights, err := os.Stat(s.Path("nights")); err == nil {
		for _, above := range []string{folder, filepath.Dir(folder)} {
			if info, err := os.Stat(above); err == nil && os.SameFile(info, nights) {
				return fmt.Errorf("--out %s: only campaigns write to this folder: use a name like %s", path, s.Path("report"+filepath.Ext(path)))
			}
		}
	}
	return checkTarget("--out", path)
}

func isStore(dir string) bool {
	s, err := store.Open(dir)
	if err == nil {
		s.Close()
	}
	return err == nil
}

func (a *app) reportStores(dirs []string, f *morningFlags) error {
	var stores []*store.Store
	var place *nightreport.Place
	for _, dir := range slices.Backward(dirs) { // links prefer the first store
		s, err := store.Open(dir)
		if err != nil {
			return err
		}
		defer s.Close()
		if err := checkReportFile(f.out, s); err != nil {
			return err
		}
		stores = append(stores, s)
		place = &nightreport.Place{
			Store: dir, Files: s.Files(), From: filepath.Dir(f.out), Next: place,
			Call: a.program(), Program: campaign.Program(cmp.Or(a.command, a.name)), Bundle: a.bundle.Path,
		}
	}
	h, err := store.HistoryOf(stores, f.expect)
	if err != nil {
		return err
	}
	m := nightreport.New(h, *place)
	o := m.Outline()
	a.code = o.Code
	if f.finding != "" {
		return a.writeNamed(m, f.finding)
	}
	if f.out == "" {
		return a.writeMorning(m, o, false)
	}
	var text bytes.Buffer
	toFile := *a
	toFile.out, toFile.colours = &text, false
	if err := toFile.writeMorning(m, o, true); err != nil {
		return err
	}
	if err := campaign.WriteFile(f.out, text.Bytes(), true); err != nil {
		return a.wrote(err)
	}
	_, err = fmt.Fprintf(a.out, "%s: %s\n", f.out, gitHubPlain.Replace(o.Headline()))
	return a.wrote(err)
}

// writeMorning writes the report in the format that was asked for. inFile says that its folder is known.
func (a *app) writeMorning(m *nightreport.Report, o *nightreport.Outline, inFile bool) error {
	switch a.format {
	case formatText:
		return a.writeMorningText(m, o)
	case formatHTML:
		return a.wrote(o.WriteHTML(a.out))
	case formatMarkdown:
		_, err := io.WriteString(a.out, o.Markdown(inFile))
		return a.wrote(err)
	}
	last := m.Last()
	r := &Report{
		Store: m, Evidence: m.Evidence, Control: m.Control, Tested: strings.Join(m.Tested, "; "), Verdict: "inconclusive", Digest: last.Digest, words: o.Headline(),
		Counts: map[string]uint64{
			"runs": last.Runs(), "passed": last.Passed, "violated": last.Violated, "inconclusive": last.Inconclusive, "failed": last.Failed,
		},
	}
	if len(m.Origins) == 1 {
		r.Origin = m.Origins[0]
	}
	if m.Green {
		r.Verdict = "pass"
	}
	for _, f := range m.Findings {
		if f.Counts {
			r.Verdict, r.Signature = "violation", f.Rule
			break
		}
	}
	if !a.json() {
		r.listed, r.Notes, r.summary = morningChecks(m, o), morningNotes(o), o.Markdown(false)
	}
	return a.writeReport("report", r)
}

// morningChecks returns a check for the shards and runs of the night, and one for each finding.
func morningChecks(m *nightreport.Report, o *nightreport.Outline) (all []check) {
	for i := range m.Findings {
		f := &m.Findings[i]
		c := f.Card(true)
		lines := []string{c.Sentence, c.Brief}
		for _, fact := range c.Facts {
			lines = append(lines, fact.Name+": "+fact.Text)
		}
		if c.Page != "" {
			lines = append(lines, "page: "+c.Page)
		}
		one := check{group: "finding", name: c.Title, commands: c.Commands, notes: append([]string{c.State}, lines...)}
		if f.Counts {
			one.code, one.title, one.text = ExitViolation, c.State+": "+c.Title, joined(lines)
			one.long = append(c.Explanation, c.KnownLines...)
		}
		all = append(all, one)
	}
	whole := check{group: "night", name: "all shards and runs", notes: []string{o.Summary}}
	var lines []string
	for _, why := range m.Reasons {
		if why.Identity == "" {
			lines = append(lines, why.Text)
			whole.code, whole.title = ExitInconclusive, "shards or runs have no result"
		}
	}
	if m.Evidence.Lacks() && whole.code != 0 {
		whole.title = "a check had nothing to judge"
	}
	if m.Lost {
		whole.title = "the store was lost"
	} else if m.Gap > 0 {
		whole.title = "the store has lost a night"
	}
	whole.text = joined(lines)
	return append([]check{whole}, all...) // GitHub shows only the first annotations
}

// morningNotes returns the lists of a report as lines.
func morningNotes(o *nightreport.Outline) []string {
	notes := []string{o.Summary}
	for _, list := range slices.Concat(o.Causes, o.Lists) {
		for _, l := range list.Lines {
			notes = append(notes, list.Title+": "+l.Text)
		}
	}
	return notes
}
