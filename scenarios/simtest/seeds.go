package simtest

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"go/build"
	"path"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/check/names"
	"raftsim/internal/run/testcache"
	"raftsim/internal/tools/application"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// Seeds runs seeds of each named scenario as a subtest. Without names it runs all scenarios that
// are expected to pass. With -sim.replay it runs the case of that seed file instead. If -run names
// a scenario of the catalogue, as in -run Seeds/canary, Seeds runs this scenario, even if it is not
// among names.
//
// For a workload.Custom, Seeds also checks that the state machine keeps the contract of statemachine.StateMachine, with
// the scenario's own commands, and that the model refuses false responses. To let time pass for the state machine, it runs the test once
// more in a second process, without seeds.
//
// A violation fails the test. The message says how many seeds have it, and has the notes of a campaign
// and the commands to investigate it. Seeds logs
// what the judges have left out (go test -v shows that). It logs inconclusive runs, and fails
// the test if there are more than -sim.max-inconclusive allows, because a passing test would then
// prove little.
func (f *Flags) Seeds(t *testing.T, cat *scenarios.Catalogue, names ...string) {
	t.Helper()
	s, err := f.settings()
	if err != nil {
		t.Fatal(err)
	}
	s.isVerbose = testing.Verbose()
	if s.isRandom {
		if err := testcache.Disable(); err != nil {
			t.Fatal(err)
		}
	}
	if s.replay != "" {
		file := locate(s.replay)
		if problem := replay(t, cat, file, goTest(t.Name()), true, nothing, newLimit(t, s.hang)); problem != "" {
			t.Error(problem)
		}
		return
	}
	known := new(campaign.Known)
	if s.known != "" {
		if err := known.ReadKnown(cat, locate(s.known)); err != nil {
			t.Fatal(err)
		}
	}
	for _, e := range known.Expired(time.Now()) {
		t.Logf("expired on %s: the known violation %s (%s: %s)", e.Expires.AddDate(0, 0, -1).Format(time.DateOnly), e.Rule, e.Place, e.Reason)
	}
	isNamed := len(names) > 0
	if !isNamed {
		names = cat.Names(false)
	}
	if len(names) == 0 {
		t.Fatal("the catalogue has no scenario to run")
	}
	if names, err = chosen(cat, names, filter(), strings.Count(t.Name(), "/")+1); err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, problem := range seeds(t, cat, name, s.withRuns(cat, name, isNamed), known) {
				t.Error(problem)
			}
		})
	}
}

// filter returns the value of go test's flag -run.
func filter() string {
	if f := flag.Lookup("test.run"); f != nil {
		return f.Value.String()
	}
	return ""
}

// chosen returns the scenarios to run for the filter run. Its element at depth selects the
// scenario. If that element is the name of a scenario, chosen returns this one. A word that matches
// no scenario is an error, because go test would run nothing and report ok. go test handles all
// other filters.
func chosen(cat *scenarios.Catalogue, names []string, run string, depth int) ([]string, error) {
	elements := strings.Split(run, "/")
	if len(elements) <= depth || strings.Contains(run, "|") {
		return names, nil
	}
	word := strings.TrimSuffix(strings.TrimPrefix(elements[depth], "^"), "$")
	_, err := cat.Lookup(word)
	if err == nil {
		return []string{word}, nil
	}
	if !workload.IsWord(word) || slices.ContainsFunc(names, func(name string) bool { return strings.Contains(name, word) }) {
		return names, nil
	}
	return nil, fmt.Errorf("-run %s: %w", run, err)
}

// Corpus replays every seed file in a folder as a subtest. Each must pass, because fixed bugs must
// stay fixed. Only files of Unsafe scenarios may still fail as recorded. A file from another build of
// the program under test also gets similar runs, as in [SeedFile]. If the folder is missing or has
// no seed files, a skipped subtest says so.
func Corpus(t *testing.T, cat *scenarios.Catalogue, folder string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(folder, "*.seed"))
	if err != nil {
		t.Fatal(err)
	}
	if len(files) == 0 {
		t.Run("none", func(t *testing.T) { t.Skipf("%s has no seed files, so nothing was replayed", folder) })
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".seed"), func(t *testing.T) {
			t.Parallel()
			if problem := replay(t, cat, file, goTest(t.Name()), false, outsideContract, newLimit(t, campaign.DefaultHang)); problem != "" {
				t.Error(problem)
			}
		})
	}
}

// hangsMost is the number of hanging runs after which the test of a scenario gives up. Each hanging
// run may keep a core busy.
const hangsMost = 2

// seeds runs seeds of one scenario. It returns a report on the first violation of each kind,
// without those in known.
func seeds(t testing.TB, cat *scenarios.Catalogue, name string, s settings, known *campaign.Known) (problems []string) {
	app := application.Of(cat, name)
	if serveClock(t, app, name) {
		return nil
	}
	var listed []checker.Violation // the known ones of all runs
	seen := make(map[string]bool)
	ofRule := make(map[string]int)   // findings that were reported
	failing := make(map[string]int)  // seeds, by finding
	reported := make(map[string]int) // the position in problems, by finding
	repeated := make(map[bool]bool)  // by whether the run had faults
	undecided, first := uint64(0), ""
	hangs, now, limit := 0, time.Now(), newLimit(t, s.hang)
	var soFar earlyResult
	cat = soFar.watching(limit.halting(cat))
	runner := scenarios.NewRunner(cat)
	test, _, _ := strings.Cut(t.Name(), "/")
	h := hints(cat, name, goTest(test))
	var made campaign.Totals
	logGaps := func(lines []string) {
		if len(problems) > 0 && !s.isVerbose {
			return // go test would print them above the failure
		}
		for _, line := range lines {
			t.Logf("%s: %s", name, line)
		}
	}
	defer func() {
		for finding, at := range reported {
			problems[at] = fmt.Sprintf("%s in %d of %d seeds\n%s", finding, failing[finding], made.Runs, problems[at])
		}
		logGaps(made.Exempt.Lines(made.Runs))
	}()
	for seed := s.seed; seed-s.seed < s.runs; seed++ {
		if limit.over() {
			return append(problems, fmt.Sprintf("%s: %d of %d runs were made before the time of go test was over (-timeout)", name, seed-s.seed, s.runs))
		}
		c, err := cat.Case(name, seed)
		if err != nil {
			return append(problems, err.Error())
		}
		soFar.Store(nil)
		res, err := campaign.GuardedBy(runner, c, scenarios.RunOptions{CheckOnce: true}, limit.next())
		if first := soFar.Load(); err != nil && first != nil {
			why := "the experiments with its failure did not end: " + limit.explain(err)
			if limit.over() {
				why = "-timeout has cut the experiments with its failure short"
			}
			problems = append(problems, fmt.Sprintf("%s seed %s: %s", name, scenarios.FormatSeed(seed), why))
			res, err = first, nil
			runner = scenarios.NewRunner(cat)
			hangs++
		}
		if err != nil {
			problems = append(problems, limit.explain(err)+"\n"+commands(h.Seed(name, seed, nil)))
			hangs++
			if !campaign.Internal(err) || hangs >= hangsMost {
				return problems
			}
			runner = scenarios.NewRunner(cat)
			continue
		}
		var unrepeated error
		if hadFaults := res.Evidence.HadFaults(); !repeated[hadFaults] && !limit.over() {
			repeated[hadFaults] = true
			unrepeated = checkRepeat(cat, c, res, limit)
		}
		known.Accept(name, res, now)
		made.Add(res)
		listed = append(listed, res.Known...)
		for _, v := range res.Known {
			logged := "known " + v.Identity()
			if seen[logged] {
				continue
			}
			seen[logged] = true
			t.Logf("%s seed %s: known, not counted: %s", name, scenarios.FormatSeed(seed), campaign.ViolationLine(v))
		}
		switch {
		case res.Verdict == scenarios.Inconclusive:
			t.Logf("%s seed %s: %s", name, scenarios.FormatSeed(seed), broke(res))
			if undecided++; undecided == 1 {
				first = fmt.Sprintf("seed %s: %s", scenarios.FormatSeed(seed), broke(res))
			}
		case res.Verdict == scenarios.Violation:
			v, _ := res.Primary()
			finding := names.Of(v)
			if failing[finding]++; failing[finding] == 1 && ofRule[res.Signature] < campaign.MaxFindingsOfARule {
				ofRule[res.Signature]++
				reported[finding] = len(problems)
				problems = append(problems, report(t, cat, known, c, res, h, limit, s.shrink)+expired(name, res, known.Expired(now)))
			}
		}
		if unrepeated != nil {
			return append(problems, limit.explain(unrepeated))
		}
		if hangs >= hangsMost && !limit.over() {
			return problems
		}
	}
	if campaign.Exceeds(undecided, s.runs, s.share) {
		problems = append(problems, fmt.Sprintf("%s: %d of %d runs are inconclusive, more than %s: no checker could decide them (-sim.max-inconclusive); first %s",
			name, undecided, s.runs, s.share, first))
	}
	if app != nil && hangs == 0 && !limit.over() {
		if problem := checkContract(t, app, name, s, limit, listed); problem != "" {
			problems = append(problems, problem)
		}
	}
	if len(problems) == 0 && !limit.over() {
		made.Evidence.Add(new(campaign.TryJudge(context.Background(), cat, name, limit.next())))
	}
	if len(problems) == 0 && limit.over() { // that trial, or the second run of a seed, may be missing
		problems = append(problems, name+": the time of go test was over before the last checks of its runs (-timeout)")
	}
	tested := evidence.Judge(&made.Evidence)
	logGaps(evidence.Lines(tested, nil))
	if tested.Lacks() && len(problems) == 0 {
		problems = append(problems, fmt.Sprintf("%s: inconclusive: %s", name, tested.Missing[0]))
	}
	return problems
}

// expired names the entries of known violations that have expired and would have matched the
// violation of a run.
func expired(scenario string, res *scenarios.Result, entries []campaign.KnownEntry) (text string) {
	v, _ := res.Primary()
	for _, e := range entries {
		if e.Matches(scenario, v) {
			text += fmt.Sprintf("\n  the known violation %s expired on %s, so it counts again (%s: %s)", e.Rule,
				e.Expires.AddDate(0, 0, -1).Format(time.DateOnly), e.Place, e.Reason)
		}
	}
	return text
}

// report writes the seed file of a failure and returns the commands to investigate it.
func report(t testing.TB, cat *scenarios.Catalogue, known *campaign.Known, c *scenarios.Case, res *scenarios.Result, h campaign.Hints, l limit, shrink time.Duration) string {
	found, diverged, err := campaign.Confirm(cat, c, res, l.next())
	head := heading(c, cmp.Or(found, res)) // only the second run has the remarks on the case
	if err != nil {
		found = res
		head += "  running it again: " + l.explain(err) + "\n"
	}
	repeats := err == nil && diverged == nil
	if diverged != nil {
		head += "  not deterministic: a second run of the seed is another run\n"
		for _, line := range diverged.Explain() {
			head += "  " + line + "\n"
		}
	}
	file, err := campaign.Keep(cat, c, found, outFolder(), h)
	if err != nil {
		return head + "  writing the seed file: " + err.Error()
	}
	t.Logf("%s seed %s fails: %s; saved as %s", c.Scenario, scenarios.FormatSeed(c.Seed), sim.Printable(found.Identity()), file)
	list, text, kept := h.File(file), "", []string{file}
	if repeats {
		var small string
		if text, small = smaller(cat, known, c, found.Signature, file, h, l, shrink); small != "" {
			kept = append(kept, small)
			// The report on the smaller case names its page.
			list = slices.DeleteFunc(list, func(c campaign.Command) bool { return c.What == "view" })
		}
	}
	if explain := h.Small(file); len(kept) == 1 && len(explain) > 0 { // otherwise it explains the smaller case
		list = append(list, explain[0])
	}
	keepArtifacts(t, kept...)
	return head + commands(list) + text
}

// heading describes the violation of a run, with the advice that a campaign gives.
func heading(c *scenarios.Case, res *scenarios.Result) string {
	v, _ := res.Primary()
	head := fmt.Sprintf("%s seed %s: %s\n", c.Scenario, scenarios.FormatSeed(c.Seed), broke(res))
	if finding := names.Of(v); finding != res.Signature {
		head += "  finding: " + finding + "\n"
	}
	return head + v.Notes("  ")
}

// realServers is the protocol of the scenarios of package servers.
type realServers interface{ ArgumentsAnywhere() []string }

// hints returns the commands that can run a scenario: its test, and simrun if the scenario is
// built in or has real servers, or else the user's own command. Real servers get absolute paths, because go test may have been called in another folder.
func hints(cat *scenarios.Catalogue, scenario, test string) campaign.Hints {
	h := campaign.Hints{Test: test}
	if cat.IsBuiltin(scenario) {
		h.Program = "simrun"
	} else if s, err := cat.Lookup(scenario); err == nil {
		h.Program = ownCommand()
		if cluster, ok := s.Protocol.(realServers); ok {
			h.Program, h.Call = "simrun", "simrun"
			for _, argument := range cluster.ArgumentsAnywhere() {
				h.Call += " --" + campaign.Quoted(strings.TrimPrefix(argument, "--"))
			}
		}
	}
	return h
}

// accepted reports whether files of a scenario may still fail as recorded.
type accepted func(*scenarios.Scenario) bool

func nothing(*scenarios.Scenario) bool           { return false }
func outsideContract(s *scenarios.Scenario) bool { return s.Unsafe }

// replay runs the case of a seed file and returns an error text, or "" if the run is as it should
// be. test is the command of the test. If named is set, that command takes the name of the file.
// If the run passes with another build, similar runs follow, and report to t.
func replay(t testing.TB, cat *scenarios.Catalogue, file, test string, named bool, accept accepted, l limit) string {
	t.Helper()
	f, err := campaign.Read(cat, file)
	if err != nil {
		return err.Error()
	}
	cat = l.halting(cat)
	known := knownFor(t, cat, f)
	var soFar earlyResult
	r, err := known.Replay(soFar.watching(cat), f, scenarios.RunOptions{}, l.next())
	switch {
	case err != nil && (named || l.over()): // Corpus does not take -sim.hang
		return soFar.lines() + l.explain(err)
	case err != nil:
		return soFar.lines() + err.Error()
	}
	what := broke(r.Result)
	switch r.Outcome {
	case campaign.AsRecorded, campaign.PassesNow:
		trySimilarRuns(t, cat, known, f, l)
		return ""
	case campaign.Reproduced, campaign.Another:
		if s, err := cat.Lookup(f.Case.Scenario); err == nil && accept(s) {
			return ""
		}
	case campaign.Undecided:
		what = cmp.Or(r.Result.Undecided, r.Summary())
	case campaign.NotReached:
		hasCount := f.Expect.Similar.Failed > 0 || f.Expect.OlderSimilar.Failed > 0
		if hasCount && cat.OtherBuild(f) { // the similar runs decide, as in the command replay
			trySimilarRuns(t, cat, known, f, l)
			return ""
		}
		what = fmt.Sprintf("%d of %d recorded faults had no effect; recorded was %s", r.Missed, r.Faults,
			strings.TrimSpace(f.Expect.Verdict.String()+" "+f.Expect.Signature))
	}
	h := hints(cat, f.Case.Scenario, test)
	if !named {
		h.Test = ""
	}
	list := h.File(file)
	if explain := h.Small(file); len(explain) > 0 && r.Result.Verdict == scenarios.Violation {
		list = append(list, explain[0])
	}
	if !named {
		list = append(list, campaign.Command{What: "go test", Line: test})
	}
	return fmt.Sprintf("%s: %s: %s\n%s", file, r, what, commands(list))
}

func broke(res *scenarios.Result) string {
	if v, ok := res.Primary(); ok {
		return campaign.ViolationLine(v)
	}
	if res.Undecided != "" {
		return res.Verdict.String() + ": " + res.Undecided
	}
	return res.Verdict.String()
}

// commands formats the commands, one a line.
func commands(list []campaign.Command) string {
	var b strings.Builder
	for _, c := range list {
		fmt.Fprintf(&b, "  %-10s %s\n", c.What+":", c.Line)
	}
	return strings.TrimRight(b.String(), "\n")
}

// goTest returns the command that runs one test of the current package.
func goTest(name string) string { return "go test " + packageAt(".") + " -run '" + name + "$'" }

// packageAt returns a name for the package in a folder. Below the root of the module it is the import path, which
// works in each folder.
func packageAt(folder string) string {
	_, rel, ok := module()
	if rel = path.Join(rel, folder); !ok || rel == "." {
		return "."
	}
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Path != "" {
		return info.Main.Path + "/" + rel
	}
	return "./" + rel
}

// ownCommand returns the user's form of simrun, if that is the package under test or one just below it. Otherwise it returns "".
func ownCommand() string {
	below, _ := filepath.Glob("*") // the pattern is valid
	for _, folder := range append([]string{"."}, below...) {
		pkg, err := build.ImportDir(folder, 0)
		if err == nil && pkg.IsCommand() && slices.Contains(pkg.Imports, "raftsim/cmd/simrun/cli") {
			return "go run " + packageAt(folder)
		}
	}
	return ""
}
