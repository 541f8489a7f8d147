// Package runtext writes what the reports of run, replay, shrink and campaign say about one run.
package runtext

import (
	"fmt"
	"io"
	"slices"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/layout"
	"raftsim/internal/run/further"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// FailingLine announces a failure whose further runs follow. file may be "".
func FailingLine(run, identity, file string, isOpen bool) string {
	text := run + " fails: " + identity
	if isOpen {
		text += "; the experiment decides whether it is known"
	}
	if file != "" {
		text += "; saved as " + file
	}
	return sim.Printable(text) + "\n"
}

// Unfinished says that a run lacks its search for a cause. The first of the commands repeats that run, without a limit.
func Unfinished(w io.Writer, res *scenarios.Result, limit further.Limit, commands []campaign.Command) {
	if v, _ := res.Primary(); !v.Parts.IsCutShort || len(commands) == 0 {
		return
	}
	layout.Item(w, "", UnfinishedWords(limit))
	fmt.Fprint(w, layout.CommandLines(campaign.Command{What: "finish", Line: commands[0].Line}))
}

// UnfinishedWords says why a finding may lack its cause.
func UnfinishedWords(limit further.Limit) string {
	if limit == further.Off {
		return "the search for its cause was off"
	}
	return "the search for its cause was cut short"
}

// ExplainedFaults is the most faults with which the case of an unfinished search is worth explaining.
const ExplainedFaults = 3

// Diverged says where two runs of a case part, and why. It does nothing for nil.
func Diverged(w io.Writer, e *campaign.DivergedError) {
	if e == nil {
		return
	}
	layout.Wrap(w, "  ", "  ", "not deterministic: the same seed gave another run the second time")
	for _, line := range e.Explain() {
		layout.Wrap(w, "    ", "      ", line)
	}
}

// Violations writes the violation that counts, and the other findings of the run. With
// --verbose the first violation of each of them is told too. named is the signature or identity that a seed
// file gives the run; "" for the usual one.
func Violations(w io.Writer, res *scenarios.Result, named string, verbose bool) {
	primary, ok := res.Primary()
	if !ok {
		return
	}
	if at := slices.IndexFunc(res.Violations, func(v checker.Violation) bool { return v.Signature() == named || v.HasIdentity(named) }); at >= 0 {
		primary = res.Violations[at]
	}
	layout.Wrap(w, "  ", "  ", campaign.ViolationLine(primary))
	fmt.Fprint(w, primary.Notes("  "))
	var others []string
	for _, v := range campaign.Others(res.Violations, names.Of(primary)) {
		name := v.Signature()
		if res.InOrder || name == primary.Signature() || slices.Contains(others, name) { // a further finding of that rule
			name = sim.Printable(names.Of(v))
		}
		if others = append(others, name); verbose {
			layout.Wrap(w, "  also: ", "    ", campaign.ViolationLine(v))
		}
	}
	if len(others) > 0 && !verbose {
		label := "  also broken: "
		if res.InOrder && primary.Identity() == res.Identity() {
			label = "  likely consequences: "
		}
		layout.Wrap(w, label, "    ", layout.List(others))
	}
	if name := names.Of(primary); name != primary.Signature() {
		layout.Wrap(w, "  finding: ", "    ", sim.Printable(name))
	}
	if names.OfTrials(primary) != "" {
		layout.Wrap(w, "  symptom: ", "    ", sim.Printable(primary.Identity()))
	}
}

// Advice writes the advice below a violation. For another result, it writes one line to stderr instead.
func Advice(con *console.Console, w io.Writer, res *scenarios.Result, advice []string) {
	for _, text := range advice {
		if res.Verdict == scenarios.Violation {
			layout.Wrap(w, "  setup: ", "    ", sim.Printable(text))
		} else {
			fmt.Fprintf(con.Err(), "%s: in a run without faults, %s\n", con.Name(), sim.Printable(text))
		}
	}
}
