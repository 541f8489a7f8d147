package evidence

import (
	"fmt"
	"strings"
)

// Lines returns a verdict and a control for people. Both may be nil.
func Lines(v *Verdict, control *Control) (lines []string) {
	if v != nil {
		lines = append(lines, "evidence: "+v.Sentence)
		lines = append(lines, v.GapLines()...)
		for _, g := range v.Off {
			lines = append(lines, "not checked: "+g.String())
		}
	}
	if control != nil {
		lines = append(lines, "self-check: "+control.String())
	}
	return lines
}

// GapLines gives each gap with advice a line of its own.
func (v *Verdict) GapLines() (lines []string) {
	var short []string
	for _, g := range v.Thin {
		if g.Help == "" {
			short = append(short, g.Text)
		} else {
			lines = append(lines, "thin evidence: "+g.String())
		}
	}
	if len(short) > 0 {
		lines = append(lines, "thin evidence: "+strings.Join(short, "; "))
	}
	for _, g := range v.Missing {
		lines = append(lines, "no evidence: "+g.String())
	}
	return lines
}

// HoldItem says how many of the gaps have had a hold.
func (c *Counts) HoldItem() string {
	return fmt.Sprintf("goroutines held in %d of %s", c.Holds.Occurred(), Counted(len(c.Holds), "gap"))
}

// Unstruck returns the crash points for which Counts.DiskCalls has no crash. v may be nil.
func (v *Verdict) Unstruck() (calls []string) {
	if v != nil {
		calls, _ = v.Counts.DiskCalls.names()
	}
	return calls
}

// Limits returns what no run of real servers checks. v may be nil.
func (v *Verdict) Limits() []string {
	if v == nil || v.Counts.Runs == 0 {
		return nil
	}
	return []string{
		"failures that come more than a timeout after the last response or start",
		"error responses during the faults, and logged errors (set progress or gives_up)",
		"whether snapshot code has run that writes only through an interface (--cover)",
		"which further crash points exist: only the seeds with the profile sweep list them",
	}
}
