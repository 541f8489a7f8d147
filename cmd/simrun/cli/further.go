package cli

import (
	"fmt"
	"io"
	"strings"

	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// furtherCase is a later run of a finding that may show another bug.
type furtherCase struct {
	Scenario string `json:"scenario"`
	Seed     string `json:"seed"`
	Differs  string `json:"differs"` // what tells it from the first run
	Detail   string `json:"detail"`
	File     string `json:"file"` // "" if it could not be written
	Problem  string `json:"problem,omitempty"`

	mayBeUsual bool // see campaign.Kept
}

func furtherCases(s *campaign.Summary, f campaign.Finding) (all []furtherCase) {
	for _, k := range s.Further {
		if k.Identity != f.Identity {
			continue
		}
		v, _ := k.Result.Primary()
		c := furtherCase{
			Scenario: k.Scenario, Seed: scenarios.FormatSeed(k.Seed), Differs: sim.Printable(k.Differs),
			Detail: campaign.ViolationLine(v), File: k.File, mayBeUsual: k.MayBeUsual,
		}
		if k.Problem != nil {
			c.Problem = k.Problem.Error()
		}
		all = append(all, c)
	}
	return all
}

// writeFurther names the further cases of a finding.
func writeFurther(w io.Writer, cases []furtherCase) {
	var usual []string
	for _, c := range cases {
		if c.mayBeUsual && c.File != "" {
			usual = append(usual, c.File)
			continue
		}
		writeWrapped(w, "  ", "    ", fmt.Sprintf("seed %s differs: %s", c.Seed, c.Differs))
		if c.File == "" {
			writeWrapped(w, "    ", "    ", c.Problem)
		} else {
			fmt.Fprintf(w, "    %s\n", c.File)
		}
	}
	if len(usual) > 0 {
		writeWrapped(w, "  ", "    ", "further cases with other log lines (no run has passed, so these lines may be usual):")
		fmt.Fprintf(w, "    %s\n", strings.Join(usual, "\n    "))
	}
}

// writeAllFurther is writeFurther for a report that does not list the findings.
func writeAllFurther(w io.Writer, s *campaign.Summary) {
	for _, f := range s.Findings {
		if cases := furtherCases(s, f); len(cases) > 0 {
			writeWrapped(w, "", "  ", sim.Printable(f.Identity))
			writeFurther(w, cases)
		}
	}
}
