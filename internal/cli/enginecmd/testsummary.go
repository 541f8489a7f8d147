package enginecmd

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/report/sentences"
	"raftsim/internal/report/summary"
	"raftsim/internal/tools/campaign"
	"raftsim/sim"
)

// Ended implements subject.Reporter.
func (r *testReport) Ended(w io.Writer, s *campaign.Summary, notes string, last *summary.Summary) {
	if r.json && r.campaign.Random { // stderr has not got it
		notes = fmt.Sprintf("chosen: --seeds %s\n", s.Seeds) + notes
	}
	for i, scenario := range s.Scenarios {
		p, totals := r.packages[scenario], &s.Totals[i]
		r.print(w, p, notes)
		notes = ""
		runs, virtual, failures := totals.Runs, time.Duration(totals.Virtual), totals.Failing
		runs, failures = runs-totals.SecondRuns, failures-totals.SecondFailures
		ended, left := totals.Evidence.Tests.Sum(), totals.Evidence.TestsLeft.Sum()
		withheld, _ := totals.Evidence.Withheld()
		end, word := testEvent{Action: "pass", Elapsed: s.Wall.Seconds()}, "ok  "
		if !last.Passed && !last.Failed && !r.json { // the command as a whole is not ok
			word = "done"
		}
		text := sentences.Counted(int(runs), "seed")
		if !r.IsBrief() {
			text += fmt.Sprintf(", %v of virtual time", virtual.Round(time.Millisecond))
		}
		switch {
		case failures > 0:
			end.Action, word, text = "fail", "FAIL", fmt.Sprintf("%d of %d seeds fail", failures, runs)
		case left > 0, len(withheld) > 0, len(totals.Evidence.NotBegun) > 0, campaign.Exceeds(p.undecided, runs, sim.Ratio{Num: 1, Den: 100}):
			end.Action, word, text = "fail", "open", "inconclusive after "+text
		case s.Empty():
			end.Action, word, text = "skip", "none", fmt.Sprintf("no test ran: shard %s gets no seed of %s, so raise -count to %d", s.Shard, s.Seeds, s.Shard.Count)
		case runs == 0 && !s.Stopped:
			end.Action, word, text = "fail", "open", "inconclusive: no seed ran"
		case ended == 0:
			end.Action, word, text = "skip", "none", "no test ran"
		case p.last.Passed > 0:
			text += fmt.Sprintf("; %d passed", p.last.Passed)
		}
		if p.last.Skipped > 0 {
			text += fmt.Sprintf("; %d skipped", p.last.Skipped)
		}
		if p.leftOut > 0 {
			text += fmt.Sprintf("; files left out: %d", p.leftOut)
		}
		if left > 0 || ended > 0 && !r.IsBrief() { // the summary counts the tests of all packages
			text += fmt.Sprintf("; tests run to their end: %d", ended)
		}
		if left > 0 && s.Stopped {
			text += fmt.Sprintf("; cut short by the failure or by -failfast: %d", left)
		} else if left > 0 {
			text += fmt.Sprintf(" of %d", ended+left)
		}
		if title := word + "  " + p.Package.Name + "  "; r.IsBrief() {
			r.print(w, p, summary.Titled(title, text)+p.left)
		} else {
			r.print(w, p, title+text+"\n"+p.left)
		}
		r.skippedTests(w, p, totals.Evidence.Skipped)
		r.leaks(w, p, totals.Evidence.Leaked)
		r.classEvents(w, p, s)
		r.event(w, p, end)
	}
	if !r.json {
		last.TestFlags = &summary.TestFlags{Leaks: r.flags.Leaks, MaxDelay: r.flags.MaxDelay, Selects: r.flags.Run+r.flags.Skip != ""}
		fmt.Fprint(w, last)
	}
}

// skippedTests names the first tests that have skipped, each with one reason.
func (r *testReport) skippedTests(w io.Writer, p *testedPackage, skips evidence.ByName) {
	const mostNamed = 3
	var named []string
	for _, skip := range skips {
		_, text, _ := strings.Cut(skip.Name, " ")
		test, _, _ := strings.Cut(text, ": ")
		if slices.Contains(named, test) {
			continue
		}
		if len(named) == mostNamed {
			r.print(w, p, "    -v shows the other skipped tests\n")
			return
		}
		named = append(named, test)
		r.print(w, p, r.prose("    ", "skipped "+sim.Printable(text)))
	}
}

// leaks names the first places of goroutines that can never go on, unless those are failures.
func (r *testReport) leaks(w io.Writer, p *testedPackage, leaks evidence.ByName) {
	const mostNamed = 5
	if r.flags.Leaks || len(leaks) == 0 {
		return
	}
	r.print(w, p, r.prose("    ", "note: the tests leave goroutines that can never go on; with --leaks, each place is a failure"))
	var waits []string
	lines, tests := map[string]string{}, map[string]int{} // by wait
	for _, leak := range leaks {
		_, text, _ := strings.Cut(leak.Name, " ")
		wait := evidence.WaitOfLeak(text)
		if tests[wait] == 0 {
			waits = append(waits, wait)
			lines[wait] = fmt.Sprintf("in %s: %s", sentences.Counted(int(leak.Count), "seed"), sim.Printable(text))
		}
		tests[wait]++
	}
	for _, wait := range waits[:min(len(waits), mostNamed)] {
		if tests[wait] > 1 {
			lines[wait] += "; also in " + sentences.Counted(tests[wait]-1, "other test")
		}
		r.print(w, p, r.prose("    ", lines[wait]))
	}
	if len(leaks) >= evidence.MostLeaks {
		r.print(w, p, "    the list is full, so there may be further tests and places\n")
	} else if more := len(waits) - mostNamed; more > 0 {
		r.print(w, p, fmt.Sprintf("    and at %s\n", sentences.Counted(more, "further place")))
	}
}

// classEvents gives the classes to the readers of -json, which get no summary.
func (r *testReport) classEvents(w io.Writer, p *testedPackage, s *campaign.Summary) {
	for _, k := range s.Kept {
		isCurrent := slices.ContainsFunc(s.Findings, func(f campaign.Finding) bool { return f.Run == k.Run })
		if r.json && isCurrent && r.packages[k.Scenario] == p {
			text := fmt.Sprintf("    %s\n        %v\n", k.Identity, k.Diagnosis)
			r.event(w, p, testEvent{Action: "output", Output: text, Finding: k.Identity, Class: k.Diagnosis.Class.String()})
		}
	}
}
