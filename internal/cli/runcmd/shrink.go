package runcmd

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/document"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/interrupt"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/runtext"
	"raftsim/internal/cli/target"
	"raftsim/internal/cli/usage"
	"raftsim/internal/run/abandon"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
	"raftsim/sim"
)

type shrinkFlags struct {
	out     string
	rule    string
	fewest  string
	workers int
	runs    uint64
	passing uint64
	time    time.Duration
	hang    time.Duration
	force   bool
}

// usualSearchTime is the default of the flag --time.
const usualSearchTime = 2 * time.Minute

// NewShrink returns the command shrink.
func NewShrink(con *console.Console, t *target.Target) *cobra.Command {
	a := &app{Console: con, Target: t}
	var f shrinkFlags
	cmd := &cobra.Command{
		Use:   "shrink FILE",
		Short: "Find the smallest case that still shows the violation of a seed file",
		Long: `The smallest case has the fewest faults, operations, servers and changed options.

A search that finishes has the same result each time, with any number of workers.
If --time, --runs or Ctrl-C (exit code 130) cuts it short, the smallest case so
far is written, and the result has the command that goes on with that file.

Apart from the build, the command ends within --time, a tenth more, and the run
that has begun. The search gets up to 70 % of it. If the time is too short for
five runs, the command writes nothing, and the exit code is 3.

The small file is replayed from scratch before it is written. If it does not
show the violation, the smallest earlier case that does is written instead. If
there is no such case, the exit code is 4.

For real servers and Go tests, 20 similar runs follow the search, or up to 100
if few fail. The file records how many, so that replay can tell a fix from luck.

If the file for the small case exists and contains another case, the name gets a
number, unless --force is given.

` + usage.ViolationCodes,
		Args: usage.Exactly(1, "a seed file"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.runs > 0 && !cmd.Flags().Changed("time") { // so the result does not depend on the machine
				f.time = 0
			}
			return a.shrink(args[0], &f)
		},
	}
	flags := cmd.Flags()
	flags.StringVarP(&f.out, "out", "o", "", "write the small case to `FILE` (default: FILE-small.seed beside it; for a case of a store, in "+usage.SeedFolder+")")
	flags.StringVar(&f.rule, "rule", "", "the broken `RULE` to keep, like LC/missing-commitment (default: the signature of the run)")
	flags.StringVar(&f.fewest, "fewest", usage.FewestDisturbances, "`WHAT` to minimise: disturbances (faults), or deliveries (the messages that arrive before the violation)")
	flags.IntVar(&f.workers, "workers", 0, "number of parallel runs; 0 for one per core")
	flags.Uint64Var(&f.runs, "runs", 0, "stop after `N` runs, made one at a time (0 for no limit); for real servers and Go tests, an N below 10 counts as 10; the runs of --passing are extra")
	flags.DurationVar(&f.time, "time", usualSearchTime, "end after this long, with all runs and experiments; 0 for no limit, which is the default with --runs")
	flags.DurationVar(&f.hang, "hang", campaign.DefaultHang, "give up if the run of FILE takes longer (exit code 70); 0 for no limit")
	flags.BoolVar(&f.force, "force", false, "replace a file with other content")
	usage.AddPassingFlag(cmd, &f.passing)
	return cmd
}

func (a *app) shrink(path string, f *shrinkFlags) error {
	measure, err := usage.MeasureOf(f.fewest)
	if err != nil {
		return err
	}
	if f.out == "" {
		stem, err := usage.StemBeside(path)
		if err != nil {
			return err
		}
		f.out = strings.TrimSuffix(stem, campaign.SmallSuffix) + campaign.SmallSuffix + ".seed"
	}
	if err := usage.CheckWritable("--out", f.out); err != nil {
		return err
	}
	if err := errors.Join(usage.NotNegative("time", f.time), usage.NotNegative("hang", f.hang)); err != nil {
		return err
	}
	file, err := a.OpenSeedFile(path, true)
	if err != nil {
		return err
	}
	if f.rule == "" {
		f.rule = file.Expect.Signature
	} else if err := campaign.CheckRule(a.Catalogue(), f.rule); err != nil {
		return fmt.Errorf("--rule: %w", err)
	} else if !strings.Contains(f.rule, "/") {
		return fmt.Errorf("--rule: %s is a property, but must be one of its rules, like LC/missing-commitment", f.rule)
	}
	ctx, release := interrupt.Context(interrupt.ClosedTerminal()...)
	defer release()
	return a.shrinkFile(ctx, path, file, measure, f)
}

func (a *app) shrinkFile(ctx context.Context, path string, file *scenarios.SeedFile, measure shrink.Measure, f *shrinkFlags) error {
	var doing atomic.Value
	doing.Store("shrinking")
	done := sync.OnceFunc(a.BusyWith(console.FirstSilence, func() string { return fmt.Sprint(doing.Load()) }))
	defer done()
	_, _ = abandon.After(ctx, func() (string, error) { return a.Catalogue().BuildOf(file.Case) }) // --time is not for builds; a run reports the error
	limits := newShrinkTime(f.time)
	defer a.Substitute(limits.supervised(ctx, a.Catalogue(), file.Expect.Cause))()
	f.hang = a.HangFor(file, f.hang)
	from, search, err := a.firstRun(ctx, path, file, limits, f)
	if ctx.Err() != nil {
		return exit.With(exit.Interrupted, fmt.Errorf("%s: interrupted during the first run: nothing was written", path))
	} else if err != nil {
		return err
	}
	searchRuns, similarRuns := campaign.SplitRuns(a.Catalogue(), file.Case.Scenario, f.runs)
	search.Workers, search.Runs, search.Time, search.Fewest = f.workers, searchRuns, limits.ofSearch(), measure
	if f.runs > 0 {
		search.Workers = 1
	}
	search.Tried = func(runs uint64) { doing.Store(f.progress(runs)) }
	found, err := a.smallerCases(ctx, search)
	switch {
	case len(found) == 0 && ctx.Err() != nil:
		return exit.With(exit.Interrupted, fmt.Errorf("%s: interrupted before the search found a smaller case: nothing was written", path))
	case errors.Is(err, shrink.ErrPasses):
		return exit.With(exit.Inconclusive, fmt.Errorf("%s: %w", path, err))
	case err != nil && ctx.Err() == nil:
		return err
	}
	res := found[len(found)-1]
	end := f.endOf(res, ctx.Err() != nil, searchRuns)
	doing.Store("checking the smallest case")
	counting, release := limits.until(ctx, endOfSimilar)
	defer release()
	campaign.CountSimilar(counting, shrink.Config{Catalogue: a.Catalogue(), Workers: f.workers, Runs: similarRuns}, res)
	limits.experimentsEnd.Store(endOfChecks)
	closing, release := limits.closing(ctx)
	defer release()
	res, err = abandon.After(closing, func() (*shrink.Result, error) { return a.writeSmallest(from, found, f) })
	done()
	switch {
	case err != nil && errors.Is(err, closing.Err()):
		return exit.With(exit.Interrupted, fmt.Errorf("%s: interrupted, and the run of the smallest case is long: nothing was written", path))
	case errors.Is(err, campaign.ErrNotReplayed):
		return exit.With(exit.NotDeterministic, fmt.Errorf("%s: %w", path, err))
	case err != nil:
		return err
	case ctx.Err() != nil:
		a.SetCode(exit.Interrupted)
	}
	return a.reportShrunk(from, res, end, f)
}

// firstRun replays the file, and returns the search for its finding, without limits.
func (a *app) firstRun(ctx context.Context, path string, file *scenarios.SeedFile, limits *shrinkTime, f *shrinkFlags) (*original, shrink.Config, error) {
	isOwnRule := f.rule == file.Expect.Signature
	if isOwnRule {
		a.leaveOutOtherTests(ctx, path, file, limits, f.hang)
	}
	r, err := abandon.After(ctx, func() (*campaign.Replayed, error) {
		return campaign.Replay(a.Catalogue(), file, scenarios.RunOptions{Stop: interrupt.Stopper(ctx), NoRemarks: true}, f.hang)
	})
	if err != nil {
		return nil, shrink.Config{}, err
	}
	maySearch := limits.endFirstRun()
	if !target.IsAsRecorded(r) {
		a.NoteOtherBuild(path, file)
	}
	if !maySearch {
		err = fmt.Errorf("%s: one run takes %s, so --time %v is too short, and nothing was written: give --time %v or more", path,
			layout.Rounded(limits.run), f.time, limits.enough())
		return nil, shrink.Config{}, exit.With(exit.Inconclusive, err)
	}
	if isOwnRule { // the replay can give it a newer name
		f.rule = file.Expect.Signature
	}
	identity := a.findingToKeep(path, file, r.Result, f.rule)
	if identity != "" && !strings.HasPrefix(identity, f.rule) { // an earlier version gave it another rule
		f.rule, _ = checker.SplitIdentity(identity)
	}
	passing, release := limits.until(ctx, endOfPassing)
	defer release()
	notes, err := abandon.After(ctx, func() (scenarios.LogNotes, error) { return a.LogNotes(passing, file, f.passing, f.hang) })
	if f.passing > 0 && passing.Err() != nil && ctx.Err() == nil {
		a.Note(fmt.Sprintf("--passing: --time %v is too short for these runs", f.time))
	}
	search := shrink.Config{Catalogue: campaign.WithoutRemarks(a.Catalogue()), Case: file.Case, Signature: f.rule, Identity: identity}
	return &original{path: path, run: r.Result, notes: notes}, search, err
}

// leaveOutOtherTests gives a file the case of campaign.WithOnlyItsTest, if there is one.
func (a *app) leaveOutOtherTests(ctx context.Context, path string, file *scenarios.SeedFile, limits *shrinkTime, hang time.Duration) {
	trying, release := limits.until(ctx, endOfSearch) // if these runs take so long, one with all tests is too long anyway
	defer release()
	alone, _ := abandon.After(ctx, func() (campaign.Written, error) { // the caller reports an interrupt
		w, _ := campaign.WithOnlyItsTest(trying, a.Catalogue(), nil, file.Case, file.Expect, hang)
		return w, nil
	})
	limits.beginFirstRun()
	if alone.Case != nil {
		file.Case, file.Recorded = alone.Case, nil
		a.Note(fmt.Sprintf("%s: %s has the finding without the other tests, so they do not run", path, sim.Printable(file.Expect.Test)))
	}
}

// smallerCases makes a search, and returns its results from the largest to the smallest. A run without an end loses none of them.
func (a *app) smallerCases(ctx context.Context, search shrink.Config) ([]*shrink.Result, error) {
	var lock sync.Mutex
	var found []*shrink.Result
	search.Improved = func(r *shrink.Result) {
		lock.Lock()
		defer lock.Unlock()
		if text := r.After.String(); len(found) == 0 || text != found[len(found)-1].After.String() {
			layout.Wrap(a.Err(), "", "  ", fmt.Sprintf("%d runs: %s", r.Runs, text))
		}
		found = append(found, r)
	}
	res, err := abandon.After(ctx, func() (*shrink.Result, error) { return shrink.Do(ctx, search) })
	lock.Lock()
	defer lock.Unlock()
	if err != nil {
		return slices.Clone(found), err
	}
	return append(found, res), nil
}

// progress says how far the search is.
func (f *shrinkFlags) progress(runs uint64) string {
	if f.time == 0 {
		return fmt.Sprintf("shrinking (%s so far)", layout.Counted(runs, "run"))
	}
	return fmt.Sprintf("shrinking (%s so far, --time %v)", layout.Counted(runs, "run"), f.time)
}

// searchEnd says what has cut a search short.
type searchEnd struct {
	by    string // "" if the search has finished
	flags string // of the command that goes on
}

// endOf doubles a limit that the search has reached, because the next search may first repeat some of its runs. It never
// suggests less than the usual time.
func (f *shrinkFlags) endOf(res *shrink.Result, isInterrupted bool, searchRuns uint64) (end searchEnd) {
	switch {
	case res.Whole:
	case isInterrupted:
		end.by = "an interrupt"
	case searchRuns > 0 && res.Runs >= searchRuns:
		end.by, end.flags = fmt.Sprint("--runs ", f.runs), fmt.Sprint(" --runs ", 2*f.runs)
		if searchRuns < f.runs {
			end.by += ", which also counts the runs that check the result"
		}
	default:
		end.by, end.flags = fmt.Sprint("--time ", f.time), fmt.Sprint(" --time ", max(2*f.time, usualSearchTime))
	}
	if f.fewest != usage.FewestDisturbances {
		end.flags += " --fewest " + f.fewest
	}
	return end
}

// original is the seed file that is shrunk.
type original struct {
	path  string
	run   *scenarios.Result
	notes scenarios.LogNotes
}

// lost returns the LogNotes.Lost of a small case.
func (o *original) lost(small *scenarios.Result, identity string) string {
	return campaign.LostNote(o.path, campaign.LostLines(o.notes.Counts(), o.run, small, identity))
}

func (o *original) isAt(path string) bool {
	own, _ := os.Stat(o.path)
	other, _ := os.Stat(path)
	return os.SameFile(own, other) // false after an error
}

// writeSmallest writes the small case with its notes, and sets f.out. A case that has lost the rare log lines of the
// original does not replace that.
func (a *app) writeSmallest(from *original, found []*shrink.Result, f *shrinkFlags) (res *shrink.Result, err error) {
	res = found[len(found)-1]
	if f.force && from.notes.Passing != "" && from.isAt(f.out) {
		small, err := campaign.Record(campaign.WithoutRemarks(a.Catalogue()), res.Case, f.hang)
		f.force = err == nil && from.lost(small, res.Identity) == ""
	}
	f.out, res, _, err = campaign.WriteSmallest(a.Catalogue(), found, f.out, f.force, a.Hints(res.Case.Scenario), f.hang)
	if err != nil {
		return nil, err
	}
	from.notes.Lost = cmp.Or(from.lost(res.Recorded, res.Identity), from.notes.Lost)
	return res, campaign.WriteNotes(f.out, from.notes)
}

func (a *app) reportShrunk(from *original, res *shrink.Result, end searchEnd, f *shrinkFlags) error {
	var goOn []campaign.Command
	if !res.Whole {
		goOn = append(goOn, a.GoOnShrinking(f.out))
		goOn[0].Line += end.flags
	}
	if a.IsJSON() {
		r := document.OfRun(res.Case, res.Recorded, nil)
		r.Commands = goOn
		r.File, r.Shrunk, r.Problem = f.out, document.ShrinkOf(res), campaign.RefutedSentence(res)
		r.Shrunk.Lost = from.notes.Lost
		r.Tested = a.Tested(res.Case.Scenario)
		r.Origin = a.Origin(res.Case.Scenario)
		return a.WriteJSON("shrink", r)
	}
	v, err := a.Catalogue().Vocabulary(res.Case.Scenario)
	if err != nil {
		return err
	}
	w := bufio.NewWriter(a.Out())
	fmt.Fprintf(w, "%s: %s\n", f.out, res.Identity)
	runtext.Violations(w, res.Recorded, res.Identity, a.Verbose())
	layout.Tested(w, "  ", a.Tested(res.Case.Scenario))
	layout.Wrap(w, "  before: ", "    ", res.Before.String())
	layout.Wrap(w, "  after:  ", "    ", res.After.String()+fmt.Sprintf(" (%s)", layout.Counted(res.Runs, "run")))
	if res.Similar.Runs > 0 {
		fmt.Fprintf(w, "  %v similar runs fail\n", res.Similar)
	}
	if refuted := campaign.RefutedSentence(res); refuted != "" {
		layout.Wrap(w, "  ", "  ", refuted)
	}
	if from.notes.Lost != "" {
		layout.Wrap(w, "  ", "    ", "keep both cases, because this one differs from "+sim.Printable(from.notes.Lost))
	} else if from.notes.Passing == "" && len(from.run.Lines) > len(res.Recorded.Lines) {
		fmt.Fprintln(w, "  it lacks some log lines of the original: --passing 10 tells if they are rare")
	}
	if end.by != "" {
		layout.Wrap(w, "  ", "    ", "the search was cut short by "+end.by)
	}
	layout.Commands(w, "  ", goOn)
	const mostLines = 20
	lines := slices.Clone(res.Case.Overrides)
	if len(lines) > mostLines { // the faults come first
		slices.SortStableFunc(lines, func(a, b sim.Disturbance) int { return int(v.Class(a)) - int(v.Class(b)) })
	}
	for i, d := range lines {
		if i == mostLines {
			fmt.Fprintf(w, "    and %d more lines\n", len(res.Case.Overrides)-i)
			break
		}
		fmt.Fprintln(w, "    "+v.Line(d))
	}
	layout.Commands(w, "", a.Hints(res.Case.Scenario).Finding(f.out, f.out))
	return exit.Unwritten(w.Flush())
}

// findingToKeep returns the identity that a seed file names, if it is of this rule and the run still has it.
// Otherwise it returns "", for the first violation of the rule.
func (a *app) findingToKeep(path string, file *scenarios.SeedFile, res *scenarios.Result, rule string) string {
	if rule != file.Expect.Signature || file.Expect.Identity == "" {
		return ""
	}
	v, ok := violationOf(res, file.Expect)
	if ok && !names.Has(v, file.Expect.Identity) {
		a.Note(fmt.Sprintf("%s: the run does not show %q any more; this is about %q", path, file.Expect.Identity, v.Identity()))
	} else if ok {
		return v.Identity()
	}
	return ""
}
