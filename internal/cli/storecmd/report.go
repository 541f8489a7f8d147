//go:build !js

package storecmd

import (
	"bytes"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/document"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/target"
	"raftsim/internal/cli/usage"
	"raftsim/internal/report/nightreport"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
)

type reportFlags struct {
	expect  store.Expect
	out     string
	finding string // the last argument, unless that is a store
}

// NewReport returns the command report.
func NewReport(con *console.Console, t *target.Target) *cobra.Command {
	a := &app{Console: con, Target: t}
	var f reportFlags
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
				a.SetFormat(formatOfFile(f.out))
			}
			if f.finding != "" && (a.Format() != console.Text || f.out != "") {
				return fmt.Errorf("%q is not a store, and only the text on the terminal can show one finding: leave out --format and --out", f.finding)
			}
			f.expect.Now = time.Now()
			return a.reportStores(args, &f)
		},
	}
	flags := cmd.Flags()
	flags.StringVarP(&f.out, "out", "o", "", "write the report to `FILE`; without --format, its ending (.html, .md, .xml, .json) selects the format")
	a.AddVerbose(cmd, "print all findings and lists, as the other formats do")
	flags.StringVar(&f.expect.Night, "night", "", "report the night with this `name` (default: the last one, which must be recent); it is not green if the store lacks it")
	flags.IntVar(&f.expect.Shards, "shards", 0, "the night is not green unless a campaign with this `number` of shards has run")
	return cmd
}

func formatOfFile(path string) string {
	switch strings.ToLower(filepath.Ext(path)) {
	case ".html", ".htm":
		return console.HTML
	case ".md":
		return console.Markdown
	case ".xml":
		return console.JUnit
	case ".json":
		return console.JSON
	}
	return console.Text
}

func isStore(dir string) bool {
	s, err := store.Open(dir)
	if err == nil {
		s.Close()
	}
	return err == nil
}

func (a *app) reportStores(dirs []string, f *reportFlags) error {
	if f.out != "" {
		if err := usage.CheckTarget("--out", f.out); err != nil {
			return err
		}
	}
	hasLinks := a.Format() == console.HTML || a.Format() == console.Markdown && f.out != ""
	var stores []*store.Store
	var place *nightreport.Place
	for _, dir := range slices.Backward(dirs) { // links prefer the first store
		s, err := store.Open(dir)
		if err != nil {
			return err
		}
		defer s.Close()
		stores = append(stores, s)
		place = &nightreport.Place{
			Store: dir, Files: s.Files(), From: filepath.Dir(f.out), Next: place,
			Call: a.Program(), Program: a.BareProgram(), Bundle: a.Bundle().Path,
		}
		if hasLinks {
			place.Linked = a.Reachable
		}
	}
	h, err := store.HistoryOf(stores, f.expect)
	if err != nil {
		return err
	}
	m := nightreport.New(h, *place)
	o := m.Outline()
	a.SetCode(o.Code)
	if f.finding != "" {
		return a.writeNamed(m, f.finding)
	}
	if f.out == "" {
		return a.writeNight(m, o, false)
	}
	var text bytes.Buffer
	toFile := &app{Console: a.Into(&text), Target: a.Target}
	if err := toFile.writeNight(m, o, true); err != nil {
		return err
	}
	if err := campaign.WriteFile(f.out, []byte(a.Paths().Text(text.String())), true); err != nil {
		return exit.Unwritten(err)
	}
	_, err = fmt.Fprintf(a.Out(), "%s: %s\n", f.out, document.WithoutCommands(o.Headline()))
	return exit.Unwritten(err)
}

// writeNight writes the report in the format that was asked for. inFile says that its folder is known.
func (a *app) writeNight(m *nightreport.Report, o *nightreport.Outline, inFile bool) error {
	switch a.Format() {
	case console.Text:
		return a.writeNightText(m, o)
	case console.HTML:
		return exit.Unwritten(o.WriteHTML(a.Out()))
	case console.Markdown:
		_, err := io.WriteString(a.Out(), o.Markdown(inFile))
		return exit.Unwritten(err)
	}
	last := m.Last()
	r := &document.Report{
		Store: m, Evidence: m.Evidence, Control: m.Control, Tested: strings.Join(m.Tested, "; "), Verdict: "inconclusive", Digest: last.Digest,
		Counts: map[string]uint64{
			"runs": last.Runs(), "passed": last.Passed, "violated": last.Violated, "inconclusive": last.Inconclusive, "failed": last.Failed,
		},
	}
	r.SetHeadline(o.Headline())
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
	if !a.IsJSON() {
		r.SetNight(m, o)
	}
	return a.WriteReport("report", r)
}
