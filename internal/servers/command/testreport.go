package command

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/evidence"
	"raftsim/internal/sentences"
	"raftsim/internal/servers/gotest"
	"raftsim/internal/servers/logs"
	"raftsim/internal/subject"
	"raftsim/internal/summary"
	"raftsim/scenarios"
	"raftsim/scenarios/campaign"
	"raftsim/sim"
)

// testReport implements subject.Reporter. Its lines are like those of go test, or of go test -json.
type testReport struct {
	*testCommand
	packages map[string]*testedPackage // by scenario
}

type testedPackage struct {
	*gotest.System
	leftOut   int // files
	begun     bool
	last      gotest.Counts
	failing   map[string]*failingTest // by name; all failures but failing calls have their identity after it
	printed   map[string]bool         // the words of messages
	announced map[string]bool         // the identities of failures in slow runs
	left      string                  // about the first seed that has left tests, or has no verdict
	undecided uint64                  // seeds whose tests ran, and that have no verdict
}

type failingTest struct {
	test         string // it may be ""
	seeds, first uint64
	message      string // of the first seed
	notes        string
}

// testEvent is a line of go test -json.
type testEvent struct {
	Time    time.Time
	Action  string
	Package string  `json:",omitempty"`
	Test    string  `json:",omitempty"`
	Elapsed float64 `json:",omitempty"` // seconds of virtual time
	Output  string  `json:",omitempty"`
	// Key and Value are those of t.Attr.
	Key   string `json:",omitempty"`
	Value string `json:",omitempty"`
	// ImportPath takes the place of Package in the events of a build. FailedBuild repeats it at the end of the package.
	ImportPath  string `json:",omitempty"`
	FailedBuild string `json:",omitempty"`
}

func (r *testReport) event(w io.Writer, p *testedPackage, e testEvent) {
	e.Time, e.Package = time.Now(), p.Package.Name
	if r.json {
		_ = json.NewEncoder(w).Encode(e) // an error shows when the report is written
	} else {
		_, _ = io.WriteString(w, e.Output)
	}
}

func (r *testReport) print(w io.Writer, p *testedPackage, text string) {
	for line := range strings.Lines(text) {
		r.event(w, p, testEvent{Action: "output", Output: line})
	}
}

// HaltRunsAt lets package cli stop all runs after a signal.
func (r *testReport) HaltRunsAt(halt sim.Stopper) {
	for _, p := range r.packages {
		p.Halt = halt
	}
}

// Ran implements subject.Reporter.
func (r *testReport) Ran(w io.Writer, run campaign.Run, res *scenarios.Result) {
	p := r.packages[run.Scenario]
	if r.json { // w would hold all events of the run in memory, to keep them apart from a line of progress; -json has none
		direct := bufio.NewWriter(r.out)
		defer direct.Flush()
		w = direct
	}
	if !p.begun {
		p.begun = true
		r.event(w, p, testEvent{Action: "start"})
	}
	p.last = gotest.CountsOf(res.Own)
	counted := make(map[string]bool)
	for _, v := range res.Violations {
		test, _, _ := strings.Cut(gotest.TestOf(v), "/")
		key := test
		if v.Rule != "failed" {
			key += " " + v.Identity()
		}
		if !counted[key] {
			p.failing[key], counted[key] = cmp.Or(p.failing[key], &failingTest{test: test, first: run.Seed, message: v.Detail, notes: v.Notes("        ")}), true
			p.failing[key].seeds++
		}
	}
	if v, _ := res.Primary(); res.Verdict == scenarios.Violation && isSlow(res) && !p.announced[v.Identity()] {
		p.announced[v.Identity()] = true
		r.print(w, p, fmt.Sprintf("found %s  seed %d: %s\n    This run was long, and its report needs several more like it.\n", p.Package.Name, run.Seed, sim.Printable(v.Detail)))
	}
	undecided := res.Verdict == scenarios.Inconclusive && p.last.Passed+p.last.Failed > 0
	p.undecided += evidence.One(undecided)
	if p.left == "" && (undecided || res.Evidence.TestsLeft.Sum() > 0 || len(res.Evidence.NotBegun) > 0) {
		p.left = fmt.Sprintf("    seed %d: %s\n", run.Seed, sim.Printable(res.Undecided))
	}
	if p.Verbose {
		r.print(w, p, fmt.Sprintf("=== SEED  %d\n", run.Seed))
		r.output(w, p, run.Seed, res)
	}
}

// isSlow reports whether a run has probably taken seconds of real time.
func isSlow(res *scenarios.Result) bool {
	const manySteps = 100_000
	return res.Steps >= manySteps || slices.ContainsFunc(res.Violations, gotest.IsSpin)
}

// output passes on the output of a run. A test can run in several starts of the program; after a failure it cannot pass.
func (r *testReport) output(w io.Writer, p *testedPackage, seed uint64, res *scenarios.Result) {
	var open []string
	failed := make(map[string]bool)
	end := func(e testEvent) {
		open = slices.DeleteFunc(open, func(test string) bool { return test == e.Test })
		if e.Action == "fail" || failed[e.Test] { // tools show only the output of the test
			e.Action, failed[e.Test] = "fail", true
			r.event(w, p, testEvent{Action: "output", Test: e.Test, Output: "    repeat: " + r.repetition(p.Package, seed, 1, r.flags) + "\n"})
		}
		r.event(w, p, e)
	}
	for _, v := range slices.Concat(res.Violations, res.Known) {
		for test := gotest.TestOf(v); test != ""; test = test[:max(0, strings.LastIndexByte(test, '/'))] {
			failed[test] = true
		}
	}
	gotest.ReadOutput(res.Output, func(l gotest.Line) {
		action := testEvent{Action: l.Action, Test: l.Test, Elapsed: l.Seconds, Key: l.Key, Value: l.Value}
		text := testEvent{Action: "output", Test: l.Test, Output: l.Text + "\n"}
		switch {
		case l.Hidden():
		case l.Action == gotest.ActionCut:
			if slices.Contains(open, l.Test) {
				end(testEvent{Action: "fail", Test: l.Test})
			}
		case l.Action == "run" && slices.Contains(open, l.Test): // it was cut off
			r.event(w, p, text)
		case l.Action == "run":
			open = append(open, l.Test)
			fallthrough
		case l.Action == "cont", l.Action == gotest.ActionAttr:
			r.event(w, p, action)
			r.event(w, p, text)
		case l.Action == "":
			if text.Test == "" && len(open) > 0 {
				text.Test = open[len(open)-1]
			}
			r.event(w, p, text)
		case l.Action == "pause":
			r.event(w, p, text)
			r.event(w, p, action)
		default:
			r.event(w, p, text)
			end(action)
		}
	})
	for len(open) > 0 { // the program has ended in them
		end(testEvent{Action: "fail", Test: open[len(open)-1]})
	}
}

var placeInCode = regexp.MustCompile(`\S+\.go:\d+`)

// Found implements subject.Reporter.
func (r *testReport) Found(w io.Writer, k campaign.Kept, usual string) {
	p := r.packages[k.Scenario]
	if k.Problem != nil || k.File == "" {
		r.print(w, p, usual)
		return
	}
	v, _ := k.Result.Primary()
	text := fmt.Sprintf("FAIL  %s  seed %d: %s\n", p.Package.Name, k.Seed, cmp.Or(gotest.TestOf(v), v.Detail))
	if k.Signature == new(campaign.HangError).Result().Signature { // another run would not end either
		r.print(w, p, text+"    repeat: "+r.command("replay", k.File)+"\n")
		return
	}
	kept, err := p.Keep(k.Seed, k.Identity, strings.TrimSuffix(k.File, ".seed"), r.campaign.Hang)
	message := placeInCode.FindString(v.Detail) + logs.Words(strings.TrimPrefix(v.Detail, gotest.TestOf(v)))
	if p.printed[message] {
		kept.Excerpt = "a message like one above, from the same line"
	}
	p.printed[message] = true
	for line := range strings.Lines(kept.Excerpt) {
		text += "    | " + sim.Printable(strings.ReplaceAll(strings.TrimSuffix(line, "\n"), "\t", "    ")) + "\n"
	}
	isAlike := func(known checker.Violation) bool { return known.Identity() == v.Identity() } // the excerpt may show that one
	if v.Rule != "failed" || kept.Excerpt == "" || slices.ContainsFunc(k.Result.Known, isAlike) {
		text += "    " + v.Detail + "\n"
	}
	text += v.Notes("    ")
	if time.Duration(v.At) >= r.flags.Timeout && r.flags.Timeout > time.Minute {
		text += "    Each run with this failure lasts until the timeout. With a lower -timeout, the search and shrink are faster.\n" +
			"    If the tests only sleep that long, give a higher -timeout: it is for all tests of the package together.\n"
	}
	if err != nil {
		text += fmt.Sprintf("    the log and the files are not whole: %v\n", err)
	} else {
		text += "    log:    " + kept.Log + "\n"
	}
	if kept.Files > 0 {
		text += fmt.Sprintf("    files:  %s (%d)\n", kept.Folder, kept.Files)
	}
	r.print(w, p, text+"    repeat: "+r.command("replay", k.File)+"\n")
}

func (r *testReport) command(name, file string) string {
	return r.cmd.Root().Annotations[subject.Program] + " " + name + " " + campaign.Quoted(file)
}

// Shrunk implements subject.Reporter.
func (r *testReport) Shrunk(w io.Writer, k campaign.Kept, usual string) {
	p := r.packages[k.Scenario]
	if k.Small == "" || k.Unkept != nil {
		r.print(w, p, usual)
		return
	}
	needs := "needs no delay"
	if n := k.Shrunk.After.Faults; n > 0 {
		needs = fmt.Sprintf("needs %s of at most %s", sentences.Counted(n, "delay"), sentences.Roughly(gotest.LongestDelayIn(k.Shrunk.Case.Overrides)))
	}
	next := "    explain: " + r.command("explain", k.Small)
	if !k.Shrunk.Whole {
		needs, next = "so far "+needs, "    go on:   "+r.command("shrink", k.Small)+"\n"+next
	}
	r.print(w, p, fmt.Sprintf("small %s  seed %d: the failure %s\n%s\n", p.Package.Name, k.Seed, needs, next))
}

// Ended implements subject.Reporter.
func (r *testReport) Ended(w io.Writer, s *campaign.Summary, notes string, last *summary.Summary) {
	if r.json && r.campaign.Random { // stderr has not got it
		notes = fmt.Sprintf("chosen: --seeds %s\n", s.Seeds) + notes
	}
	for i, scenario := range s.Scenarios {
		p, totals := r.packages[scenario], &s.Totals[i]
		r.print(w, p, notes)
		notes = ""
		runs, virtual, failures := totals.Runs, time.Duration(totals.Virtual), uint64(0)
		for _, f := range s.ByScenario {
			if f.Scenario == scenario {
				failures += f.Count
			}
		}
		ended, left := totals.Evidence.Tests.Sum(), totals.Evidence.TestsLeft.Sum()
		withheld, _ := totals.Evidence.Withheld()
		end, word := testEvent{Action: "pass", Elapsed: s.Wall.Seconds()}, "ok  "
		if !last.Passed && !last.Failed && !r.json { // the command as a whole is not ok
			word = "done"
		}
		text := fmt.Sprintf("%s, %v of virtual time", sentences.Counted(int(runs), "seed"), virtual.Round(time.Millisecond))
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
		if ended+left > 0 {
			text += fmt.Sprintf("; tests run to their end: %d", ended)
		}
		if left > 0 {
			text += fmt.Sprintf(" of %d", ended+left)
		}
		r.print(w, p, fmt.Sprintf("%s  %s  %s\n%s", word, p.Package.Name, text, p.left))
		r.skippedTests(w, p, totals.Evidence.Skipped)
		r.leaks(w, p, totals.Evidence.Leaked)
		r.failingTests(w, p)
		r.event(w, p, end)
	}
	if !r.json {
		last.Unchecked = r.unchecked(s)
		fmt.Fprint(w, last)
	}
}

// unchecked names what other flags would test.
func (r *testReport) unchecked(s *campaign.Summary) (all []string) {
	if !r.flags.Leaks {
		all = append(all, "goroutine leaks (--leaks)")
	}
	all = append(all, fmt.Sprintf("goroutine delays above %v (--max-delay)", r.flags.MaxDelay))
	skipped := 0
	var idle []string
	for i, scenario := range s.Scenarios {
		p := r.packages[scenario]
		skipped += int(p.last.Skipped)
		if s.Totals[i].Evidence.Tests.Sum() == 0 {
			idle = append(idle, p.Package.Name)
		}
	}
	if len(idle) > 0 {
		all = append(all, "packages in which no test ran: "+strings.Join(idle, ", "))
	}
	if skipped > 0 {
		all = append(all, sentences.Counted(skipped, "skipped test"))
	}
	return all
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
		r.print(w, p, "    skipped "+sim.Printable(text)+"\n")
	}
}

// leaks names the first places of goroutines that can never go on, unless those are failures.
func (r *testReport) leaks(w io.Writer, p *testedPackage, leaks evidence.ByName) {
	const mostNamed = 5
	if r.flags.Leaks || len(leaks) == 0 {
		return
	}
	r.print(w, p, "    note: the tests leave goroutines that can never go on; with --leaks, each place is a failure\n")
	for _, leak := range leaks[:min(len(leaks), mostNamed)] {
		_, text, _ := strings.Cut(leak.Name, " ")
		r.print(w, p, fmt.Sprintf("    in %s: %s\n", sentences.Counted(int(leak.Count), "seed"), sim.Printable(text)))
	}
	if more := len(leaks) - mostNamed; more > 0 {
		r.print(w, p, fmt.Sprintf("    and at %s\n", sentences.Counted(more, "further place")))
	}
}

// failingTests lists the failures, if there are several. Only the first failure of a run gets a seed file.
func (r *testReport) failingTests(w io.Writer, p *testedPackage) {
	const seedsAlone = 100 // without the other tests, the same seed has other inputs and delays
	if len(p.failing) < 2 {
		return
	}
	for _, key := range slices.Sorted(maps.Keys(p.failing)) {
		f, flags, advice, seeds := p.failing[key], r.flags, "repeat", uint64(1)
		if f.test != "" {
			flags.Run, advice = "^"+regexp.QuoteMeta(f.test)+"$", "try alone"
			seeds = seedsAlone
		}
		r.print(w, p, fmt.Sprintf("    in %d: %s\n%s        %s: %s\n", f.seeds, f.message, f.notes, advice, r.repetition(p.Package, f.first, seeds, flags)))
	}
}
