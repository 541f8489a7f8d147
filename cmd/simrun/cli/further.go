package cli

import (
	"fmt"
	"io"

	"raftsim/scenarios"
	"raftsim/scenarios/campaign"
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
}

func furtherCases(s *campaign.Summary, f campaign.Finding) (all []furtherCase) {
	for _, k := range s.Further {
		if k.Identity != f.Identity {
			continue
		}
		v, _ := k.Result.Primary()
		c := furtherCase{
			Scenario: k.Scenario, Seed: scenarios.FormatSeed(k.Seed), Differs: sim.Printable(k.Differs),
			Detail: campaign.ViolationLine(v), File: k.File,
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
	for _, c := range cases {
		wrap(w, "  ", "    ", fmt.Sprintf("seed %s may be another bug: %s", c.Seed, c.Differs))
		if c.File == "" {
			wrap(w, "    ", "    ", c.Problem)
		} else {
			fmt.Fprintf(w, "    %s\n", c.File)
		}
	}
}

// writeAllFurther is writeFurther for a report that does not list the findings.
func writeAllFurther(w io.Writer, s *campaign.Summary) {
	for _, f := range s.Findings {
		if cases := furtherCases(s, f); len(cases) > 0 {
			wrap(w, "", "  ", sim.Printable(f.Identity))
			writeFurther(w, cases)
		}
	}
}
