package runtext

import (
	"bufio"
	"cmp"
	"fmt"
	"strings"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/document"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/layout"
	"raftsim/internal/past/webassembly"
	"raftsim/scenarios"
)

// WebAssembly reports a seed file that cannot run, and sets the exit code. For a document, it returns the report. Otherwise it
// writes the text.
func WebAssembly(con *console.Console, f *webassembly.SeedFile) (*document.Report, error) {
	con.SetCode(exit.Inconclusive)
	if con.IsDocument() && con.Format() != console.Markdown {
		report := &document.Report{
			Verdict: scenarios.Inconclusive.String(), Scenario: f.Scenario, Seed: f.Seed, Counts: map[string]uint64{},
			Problem: f.Error(), SeedText: f.Text,
			Replay: &document.ReplayReport{
				Outcome: "cannot run", ExpectedVerdict: f.Verdict, ExpectedSignature: f.Signature, ExpectedIdentity: f.Identity, ExpectedDigest: f.Digest,
			},
		}
		report.SetHeadline(f.Error())
		return report, nil
	}
	w := bufio.NewWriter(con.Out())
	for line := range strings.Lines(f.Text) {
		fmt.Fprintln(w, strings.TrimRight("    "+line, " \n")) // Markdown shows this as code
	}
	fmt.Fprintln(w)
	if f.Verdict != "" {
		layout.Wrap(w, "", "  ", "recorded was "+f.Verdict+" "+cmp.Or(f.Identity, f.Signature))
	}
	layout.Wrap(w, "", "  ", f.Error())
	return nil, exit.Unwritten(w.Flush())
}
