package campaigncmd

import (
	"fmt"
	"io"
	"strings"

	"raftsim/internal/cli/document"
	"raftsim/internal/cli/layout"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

func furtherCases(s *campaign.Summary, f campaign.Finding) (all []document.FurtherCase) {
	for _, k := range s.Further {
		if k.Identity != f.Identity {
			continue
		}
		v, _ := k.Result.Primary()
		c := document.FurtherCase{
			Scenario: k.Scenario, Seed: scenarios.FormatSeed(k.Seed), Differs: sim.Printable(k.Differs),
			Detail: campaign.ViolationLine(v), File: k.File, MayBeUsual: k.MayBeUsual,
		}
		if k.Problem != nil {
			c.Problem = k.Problem.Error()
		}
		all = append(all, c)
	}
	return all
}

// writeFurther names the further cases of a finding.
func writeFurther(w io.Writer, cases []document.FurtherCase) {
	var usual []string
	for _, c := range cases {
		if c.MayBeUsual && c.File != "" {
			usual = append(usual, c.File)
			continue
		}
		layout.Wrap(w, "  ", "    ", fmt.Sprintf("seed %s differs: %s", c.Seed, c.Differs))
		if c.File == "" {
			layout.Wrap(w, "    ", "    ", c.Problem)
		} else {
			fmt.Fprintf(w, "    %s\n", c.File)
		}
	}
	if len(usual) > 0 {
		layout.Wrap(w, "  ", "    ", "further cases with other log lines (no run has passed, so these lines may be usual):")
		fmt.Fprintf(w, "    %s\n", strings.Join(usual, "\n    "))
	}
}

// writeAllFurther is writeFurther for a report that does not list the findings.
func writeAllFurther(w io.Writer, s *campaign.Summary) {
	for _, f := range s.Findings {
		if cases := furtherCases(s, f); len(cases) > 0 {
			layout.Wrap(w, "", "  ", sim.Printable(f.Identity))
			writeFurther(w, cases)
		}
	}
}
