package campaign

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/check/names"
	"raftsim/internal/run/stage"
	"raftsim/scenarios"
	"raftsim/sim"
)

// human returns the part of a seed file that is for people.
func human(traits scenarios.Traits, v *sim.Vocabulary, c *scenarios.Case, res *scenarios.Result, file string, h Hints) string {
	var b strings.Builder
	b.WriteString(scenarios.SeedFileTitle + "\n\n")
	paragraph(&b, outcomeSentence(res))
	if res.Verdict != scenarios.Violation {
		for _, line := range NotJudged(res.Exemptions) {
			paragraph(&b, strings.ToUpper(line[:1])+line[1:]+".")
		}
	}
	paragraph(&b, caseSentence(traits, v, c, res))
	b.WriteString("\n")
	for _, cmd := range h.File(file) {
		fmt.Fprintf(&b, "  %-10s %s\n", cmd.What+":", cmd.Line)
	}
	fmt.Fprintf(&b, "\n%s %s\n", writtenBy, ReadBuild())
	return b.String()
}

const writtenBy = "Written by"

// outcomeSentence returns a sentence about the result of a run.
func outcomeSentence(res *scenarios.Result) string {
	v, ok := res.Primary()
	if !ok {
		if res.Unfinished || res.Unanswered {
			return "Undecided: no checker objected, but " + sim.Printable(res.Undecided) + "."
		}
		if res.Verdict == scenarios.Inconclusive {
			text := "Undecided: no checker objected, but a part of the client history took too long to check"
			if res.Undecided != "" {
				text += ": " + sim.Printable(res.Undecided)
			}
			return text + "."
		}
		return "Passed: no checker objected."
	}
	text := "Broke: " + ViolationLine(v)
	if n := len(res.Violations); n > 1 {
		text += fmt.Sprintf(" All findings: %d, of %s.", n, strings.Join(signatures(res.Violations), ", "))
	}
	return text
}

// ViolationLine describes a violation in one sentence: the rule, the server, the time and the
// details. A second one names its missing sync. It quotes unprintable bytes of the application.
func ViolationLine(v checker.Violation) string {
	text := v.Property.Name() + " (" + sim.Printable(v.Signature()) + ")"
	if v.Node != 0 {
		text += fmt.Sprintf(" on %s", stage.NameOf(sim.ProcID(v.Node)))
	}
	if v.At != 0 {
		text += " at " + sim.Time(v.At).String()
	}
	if v.Step != 0 {
		text += fmt.Sprintf(", step %d", v.Step)
	}
	return strings.TrimSpace(text + ": " + strings.TrimRight(sim.Printable(v.Detail), ".") + ". " + names.Cause(v))
}

func signatures(violations []checker.Violation) []string {
	var all []string
	for _, v := range violations {
		if s := sim.Printable(v.Signature()); !slices.Contains(all, s) {
			all = append(all, s)
		}
	}
	return all
}

// caseSentence describes the case and its disturbances.
func caseSentence(traits scenarios.Traits, v *sim.Vocabulary, c *scenarios.Case, res *scenarios.Result) string {
	base := "no random faults"
	if c.Base.Noisy {
		base = "the random faults of seed " + scenarios.FormatSeed(c.Base.Seed)
	}
	text := fmt.Sprintf("Case: scenario %s, seed %s: %s and %s, %s for faults, %s", c.Scenario, scenarios.FormatSeed(c.Seed),
		evidence.Counted(c.Options.Cluster.Nodes, "server"), evidence.Counted(c.Options.Workload.Clients, "client"), c.Options.Run.Window, base)
	if traits.RunsTests {
		text = fmt.Sprintf("Case: the Go tests of %s, seed %s: %s", c.Scenario, scenarios.FormatSeed(c.Seed), base)
	}
	if n := len(c.Overrides); n > 0 {
		text += ", and " + evidence.Counted(n, "line") + " under overrides"
	}
	if res.Virtual == 0 && res.Recorded == nil { // the result is only the essence of a run, or that of a hang
		return text + "."
	}
	disturbances, kinds := disturbed(v, res.Recorded)
	text += ". What happened: " + evidence.Counted(disturbances, "fault")
	if len(kinds) > 0 {
		text += " (" + strings.Join(kinds, ", ") + ")"
	}
	return text + "."
}

// disturbed counts recorded faults by kind, with the most frequent kind first. It does not count
// choices of clients and election timeouts.
func disturbed(v *sim.Vocabulary, recorded []sim.Disturbance) (total int, kinds []string) {
	var counts [256]int
	for _, d := range recorded {
		counts[d.Key.Purpose()]++
	}
	var specs []*sim.Spec
	for _, s := range v.Specs() {
		if n := counts[s.Purpose]; s.Fault && n > 0 {
			specs = append(specs, s)
			total += n
		}
	}
	slices.SortStableFunc(specs, func(a, b *sim.Spec) int { return counts[b.Purpose] - counts[a.Purpose] })
	for _, s := range specs {
		kinds = append(kinds, fmt.Sprintf("%d %s", counts[s.Purpose], s.Name))
	}
	return total, kinds
}

// paragraph writes text in lines of about 120 characters. It indents all lines except the first, so
// that none looks like the beginning of a section.
func paragraph(b *strings.Builder, text string) {
	const width = 120
	column := 0
	for i, word := range strings.Fields(text) {
		switch {
		case i == 0:
		case column+1+len(word) > width:
			b.WriteString("\n ")
			column = 1
			fallthrough
		default:
			b.WriteByte(' ')
			column++
		}
		b.WriteString(word)
		column += len(word)
	}
	b.WriteByte('\n')
}
