package enginecmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/term"

	"raftsim/checker"
	"raftsim/internal/report/sentences"
	"raftsim/internal/report/status"
	"raftsim/internal/report/summary"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// showStatus starts the board of the command. All other output then passes its guard.
func (t *testCommand) showStatus() {
	stdout, stderr := t.cmd.OutOrStdout(), t.cmd.ErrOrStderr()
	o := status.Output{Print: func(_, line string) { fmt.Fprintln(stderr, line) }}
	file, isFile := stderr.(*os.File)
	switch {
	case t.json:
		o.Print = statusEvents(stdout, stderr)
	case isFile && columnsOf(file) > 0 && os.Getenv("TERM") != "dumb":
		o.Terminal, o.Columns = file, func() int { return columnsOf(file) }
	}
	t.status = status.New(o)
	t.out = t.status.Guard(stdout)
	t.cmd.SetErr(t.status.Guard(stderr))
	t.endStatus = t.status.Start()
}

// statusEvents prints the lines of the board for -json. An event needs a package, so the lines before the first one go to
// stderr. gotestsum takes each line there for an error, unless it begins like those of the go command about modules.
func statusEvents(stdout, stderr io.Writer) func(pkg, line string) {
	last := ""
	return func(pkg, line string) {
		last = cmp.Or(pkg, last)
		if last == "" {
			fmt.Fprintf(stderr, "go: finding packages (%s)\n", line)
			return
		}
		_ = json.NewEncoder(stdout).Encode(testEvent{Time: time.Now(), Action: "output", Package: last, Output: line + "\n"})
	}
}

// columnsOf returns 0 for a file that is not a terminal.
func columnsOf(file *os.File) int {
	columns, _, _ := term.GetSize(int(file.Fd()))
	return max(columns, 0)
}

// liveReport adds to a report what happens during its runs. It implements campaign.TestWatcher.
type liveReport struct {
	*testReport
	without map[string]map[string]int // by scenario and test: the runs that have left it out
	ended   bool
	dropped string   // notes on announced failures that do not count
	causes  sync.Map // by checker.Violation.Cause: the key of its first failure
	places  sync.Map // by the line of a test: the identity of its first failure
}

func (r *liveReport) nameOf(scenario string) string { return r.packages[scenario].Package.Name }

// keyOf is the same for all failures of a finding. One without a name yet has the key of the first finding at its line.
func (r *liveReport) keyOf(scenario string, v checker.Violation) string {
	test, _, _ := strings.Cut(v.Test, "/")
	place, identity := strings.Join([]string{scenario, test, v.Rule, v.Parts.Line}, " "), scenarios.Printable(v).Identity()
	if v.Mark == "" {
		return place
	}
	if first, _ := r.places.LoadOrStore(place, identity); first == identity && v.Rule == "failed" {
		return place
	}
	return scenario + " " + identity
}

// Failed implements campaign.TestWatcher.
func (r *liveReport) Failed(run campaign.Run, v checker.Violation) { r.announce(run, v, "") }

// Failing replaces campaign.Config.Failing.
func (r *liveReport) Failing(k campaign.Kept) {
	v, _ := k.Result.Primary()
	if k.Verdict == scenarios.Violation {
		r.announce(k.Run, v, k.File)
		return
	}
	r.status.Withdraw(r.keyOf(k.Scenario, v))
	if r.HasNamed(k.File) {
		r.dropped += fmt.Sprintf("note  %s  this fails only after a restart without earlier tests, and does not count: %s; removed %s\n",
			r.nameOf(k.Scenario), k.Identity, k.File)
	}
}

// HasNamed keeps a campaign from removing a file whose name the user has got.
func (r *liveReport) HasNamed(file string) bool { return r.status.Announces(" saved as " + file) }

func (r *liveReport) announce(run campaign.Run, v checker.Violation, file string) {
	key := r.keyOf(run.Scenario, v)
	if first, _ := r.causes.LoadOrStore(cmp.Or(v.Cause, key), key); first != key {
		r.status.Withdraw(key) // the beginning of its message may not have shown the cause
		return
	}
	r.status.Announce(key, r.nameOf(run.Scenario), r.news(run, v, file))
}

// news returns the line that announces a failure. file may be "".
func (r *liveReport) news(run campaign.Run, v checker.Violation, file string) string {
	remark := ""
	if needed := r.packages[run.Scenario].MayNeed(v.Test, run.Without); needed != "" {
		remark = " without " + needed + ", which the test may need"
	}
	if v.Limitations != "" {
		remark += ", after a refusal of the simulator"
	}
	const mostShown = 2 * summary.Width
	text := cmp.Or(v.Message, v.Detail)
	if start := fmt.Sprintf("%.*s", mostShown, text); r.IsBrief() && start != text { // the summary has the rest
		text = start + "..."
	}
	if v.Message != "" {
		text = cmp.Or(v.Test, "in no single test") + ": " + text
	}
	if file != "" {
		text += "; saved as " + file
	}
	return fmt.Sprintf("found %s  seed %d%s: %s", r.nameOf(run.Scenario), run.Seed, remark, text)
}

// PutLast implements campaign.TestWatcher.
func (r *liveReport) PutLast(scenario, test string) {
	r.note(scenario, fmt.Sprintf("%s takes more than %v of CPU time (--put-last), so seeds first run without it", test, r.campaign.PutLast))
}

// BeginsLast implements campaign.TestWatcher.
func (r *liveReport) BeginsLast(scenario string) {
	r.note(scenario, "the seeds now run with the slow tests; Ctrl-C gives the results of the others")
}

func (r *liveReport) note(scenario, text string) {
	line := fmt.Sprintf("slow  %s  %s", r.nameOf(scenario), text)
	r.status.Announce(line, r.nameOf(scenario), line)
}

// Ran implements subject.Reporter.
func (r *liveReport) Ran(w io.Writer, run campaign.Run, res *scenarios.Result) {
	if r.without[run.Scenario] == nil {
		r.without[run.Scenario] = map[string]int{}
	}
	for test := range strings.FieldsSeq(run.Without) {
		r.without[run.Scenario][test]++
	}
	r.testReport.Ran(w, run, res)
}

// Found implements subject.Reporter.
func (r *liveReport) Found(w io.Writer, k campaign.Kept, usual string) {
	r.testReport.Found(w, k, usual)
	v, _ := k.Result.Primary()
	isNew := r.status.Reported(r.keyOf(k.Scenario, v))
	if p := r.packages[k.Scenario]; !r.IsBrief() {
		r.print(w, p, r.leftOutNote("    ", k))
	} else if isNew && !k.Inherited && !k.Repeated {
		r.print(w, p, sim.Printable(r.news(k.Run, v, k.File))+"\n")
	}
}

// Ended implements subject.Reporter.
func (r *liveReport) Ended(w io.Writer, s *campaign.Summary, notes string, last *summary.Summary) {
	r.endStatus()
	r.ended = true
	for _, scenario := range s.Scenarios {
		for _, test := range slices.Sorted(maps.Keys(r.without[scenario])) {
			seeds := sentences.Counted(r.without[scenario][test], "seed")
			notes += fmt.Sprintf("slow  %s  %s ran without %s\n", r.nameOf(scenario), seeds, sim.Printable(test))
		}
	}
	for _, run := range s.Withdrawn {
		if !slices.ContainsFunc(s.Findings, func(f campaign.Finding) bool { return f.Identity == run.Identity }) {
			notes += fmt.Sprintf("note  %s  this fails only without %s, and does not count: %s\n",
				r.nameOf(run.Scenario), sim.Printable(run.Without), run.Identity)
		}
	}
	r.testReport.Ended(w, s, notes+r.dropped, last)
}

// abandon ends the events of the packages that have begun, if a failed build leaves the command without a report.
func (r *liveReport) abandon() {
	for _, scenario := range slices.Sorted(maps.Keys(r.packages)) {
		if p := r.packages[scenario]; p.begun && !r.ended {
			r.event(r.out, p, testEvent{Action: "skip"})
		}
	}
}
