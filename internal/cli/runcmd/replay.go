package runcmd

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/document"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/runtext"
	"raftsim/internal/cli/target"
	"raftsim/internal/cli/usage"
	"raftsim/internal/past/webassembly"
	"raftsim/internal/run/further"
	"raftsim/internal/run/origin"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
	"raftsim/sim"
)

type replayFlags struct {
	similarFlags
	trace    bool
	story    bool
	explicit string
	force    bool
	measure  bool
	stopAt   string
	hang     time.Duration

	experiments further.Limit

	// These are about the current file.
	isTold bool // its outcome is that of the one run of --story
	isCut  bool // see explain.Shown

	exempt campaign.ExemptRuns // of the files that were replayed
	tested []string            // by them
}

// hasFurtherRuns reports whether a flag asks for more than the run of a file.
func (f *replayFlags) hasFurtherRuns() bool { return f.measure || f.explicit != "" }

// NewReplay returns the command replay.
func NewReplay(con *console.Console, t *target.Target) *cobra.Command {
	a := &app{Console: con, Target: t}
	var f replayFlags
	cmd := &cobra.Command{
		Use:   "replay FILE|FOLDER...",
		Short: "Replay seed files and compare the results with the recorded ones",
		Long: `A FOLDER stands for all *.seed files below it. The outcomes are:

  reproduced            the run has the recorded finding again (exit code 1)
  the same rule, but another finding
                        the recorded rule is broken under another name: by
                        another bug, or by the same one after an edit of the
                        failing line or message of a Go test (1)
  moved                 this run does not show the violation any more, but a
                        similar run does: the code has changed. The similar run
                        is in a new file beside this one (1)
  different violation   this run or a similar one breaks another rule (1)
  passes now            the recorded rule was broken, and no rule is broken now
                        (0)
  cannot tell           another build of real servers or Go tests passes, but
                        that can be luck (3)
  passes, as recorded   no rule was broken, and no rule is broken now (0)
  violation, or passes  the file records no result to compare with (1, or 0)
  no longer reaches it  no rule is broken, but some faults in the file had
                        no effect: the code has changed, and the run takes
                        another path, or a line names a message that is never
                        sent; only for a file that records a result (3)
  undecided             no broken rule was found, but the search for a legal
                        order of the operations was too long, clients got no
                        response, a Go test of the failure did not run, or the
                        faults that you have written tested nothing (3)
  cannot run            the file is for a WebAssembly program, so the command
                        only prints it (3)

A change of real servers or Go tests gives a file another run, with or without
the bug. So their files record how many similar runs fail, and "passes now" on
another build needs so many passes that the chance of luck is below 1 %:

  passes now (before: 5 of 14 similar runs; now: 0 of 60)

The times of these runs count from the moment when the cluster has formed. Any
violation in them counts, unless --known lists it: an edit can rename a bug.
For a file without the first figure, give --measure while the bug is there.
The same holds for a file with a run.behaviour below 10, whose figure describes
an older search.

If two runs of a file differ, the code under test is not deterministic. Then the
report says where they differ, and the exit code is 4.

A store never changes. For one of its cases, the similar run and the result of
--measure go into the folder ` + usage.SeedFolder + `.

With several files, the exit code is the first of 130, 70, 2, 4, 1, 3 and 0 that
applies to one of them. After Ctrl-C (130), the other files are not replayed.

--explicit writes a seed file with the same run, in which every fault is a
line that you can edit. Operations of real servers get fixed times. Faults that
had no effect are left out, so keep the original file after a fix.`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return fmt.Errorf("%s needs a seed file or a folder of seed files", cmd.CommandPath())
			}
			f.limited = cmd.Flags().Changed("search")
			return a.replayAll(args, &f)
		},
	}
	flags := cmd.Flags()
	flags.BoolVar(&f.trace, "trace", false, "print one line per event, and the log output of your code (to stderr with --format json)")
	flags.BoolVar(&f.story, "story", false, "print the run as a story: sentences and pictures of the logs, up to the violation and without experiments, or whole with -v (to stderr with --format json)")
	flags.StringVar(&f.explicit, "explicit", "", "write a seed file to `FILE` that has a line for every fault")
	flags.BoolVar(&f.force, "force", false, "let --explicit replace a file with other content")
	flags.StringVar(&f.stopAt, "stop-at", "", "wait for a debugger before this `STEP`: a number from a trace, or violation")
	f.similarFlags.add(cmd)
	flags.BoolVar(&f.measure, "measure", false, "count how many similar runs fail, up to --search runs, and write that into the file; for real servers and Go tests")
	flags.DurationVar(&f.hang, "hang", campaign.DefaultHang, "give up a run after this long; 0 for no limit")
	usage.AddExperiments(cmd, &f.experiments)
	a.AddVolume(cmd)
	return cmd
}

// replayAll replays files, and the seed files below folders. If one fails, the others are still
// replayed.
func (a *app) replayAll(args []string, f *replayFlags) error {
	if err := usage.NotNegative("hang", f.hang); err != nil {
		return err
	}
	files, err := seedFiles(args)
	if err != nil {
		return err
	}
	if f.explicit != "" {
		if len(files) > 1 {
			return fmt.Errorf("--explicit takes one seed file, not %d", len(files))
		}
		if err := usage.CheckTarget("--explicit", f.explicit); err != nil {
			return err
		}
	}
	if len(files) == 1 {
		report, err := a.replay(files[0], f)
		if report == nil {
			return err
		}
		report.SeedFile = files[0]
		return errors.Join(a.WriteReport("replay", report), err)
	}
	a.several, a.broken = true, make(map[string]uint64)
	var reports []*document.Report
	codes := make(map[int]uint64)
	for _, path := range files {
		a.SetCode(exit.Pass)
		report, err := a.replay(path, f)
		if err != nil {
			a.SetCode(a.Fail(err))
			report = &document.Report{Verdict: "", File: path, Problem: err.Error(), Counts: map[string]uint64{}}
		}
		codes[a.Code()]++
		if report != nil {
			report.Command, report.ExitCode, report.SeedFile = "replay", a.Code(), path
			reports = append(reports, report)
		}
		if a.Code() == exit.Interrupted {
			break
		}
	}
	for _, code := range [...]int{exit.Pass, exit.Inconclusive, exit.Violation, exit.NotDeterministic, exit.Usage, exit.Internal, exit.Interrupted} {
		if codes[code] > 0 {
			a.SetCode(code)
		}
	}
	text, notes := replayedWords(len(files), codes), f.exempt.Lines(uint64(len(files)))
	if a.IsDocument() {
		whole := &document.Report{Verdict: scenarios.Pass.String(), Tested: strings.Join(f.tested, "; "), Files: reports, Notes: notes}
		whole.SetHeadline(text)
		whole.SetNotJudged(f.exempt)
		switch a.Code() {
		case exit.Violation:
			whole.Verdict = scenarios.Violation.String()
		case exit.Inconclusive:
			whole.Verdict = scenarios.Inconclusive.String()
		case exit.Pass:
		default:
			whole.Verdict = ""
		}
		return a.WriteReport("replay", whole)
	}
	if a.Quiet() {
		return nil
	}
	w := bufio.NewWriter(a.Out())
	if codes[exit.Violation] > 1 {
		for _, rule := range slices.Sorted(maps.Keys(a.broken)) {
			fmt.Fprintf(w, "%s in %s\n", rule, layout.Counted(a.broken[rule], "seed file"))
		}
	}
	layout.Notes(w, "", notes)
	layout.Tested(w, "", strings.Join(f.tested, "; "))
	fmt.Fprintln(w, a.Paint(console.VerdictColour(a.Code()), text))
	return exit.Unwritten(w.Flush())
}

// replayedWords says how many files had which exit code.
func replayedWords(files int, codes map[int]uint64) string {
	text := layout.Counted(uint64(files), "seed file") + ":"
	for _, kind := range [...]struct {
		code int
		text string
	}{
		{exit.Pass, "pass"}, {exit.Violation, "with a violation"}, {exit.Inconclusive, "inconclusive"},
		{exit.NotDeterministic, "not deterministic"}, {exit.Usage, "unreadable"}, {exit.Internal, "failed in the harness"},
		{exit.Interrupted, "interrupted"},
	} {
		if n := codes[kind.code]; n > 0 {
			text += fmt.Sprintf(" %d %s,", n, kind.text)
		}
	}
	return strings.TrimSuffix(text, ",")
}

// seedFiles returns the files that args name, in order: an argument that is a folder stands for all
// *.seed files below it.
func seedFiles(args []string) (files []string, err error) {
	for _, arg := range args {
		info, err := os.Stat(arg)
		if err != nil || !info.IsDir() {
			files = append(files, arg) // errors are reported when the file is read
			continue
		}
		before := len(files)
		// With the separator at the end, a link to a folder is followed.
		err = filepath.WalkDir(arg+string(filepath.Separator), func(path string, d fs.DirEntry, err error) error {
			if err == nil && !d.IsDir() && strings.EqualFold(filepath.Ext(path), ".seed") {
				files = append(files, path)
			}
			return err
		})
		if err != nil {
			return nil, err
		}
		if len(files) == before {
			return nil, fmt.Errorf("%s: no file below this folder ends in .seed", arg)
		}
	}
	return files, nil
}

// replay replays one file and reports it: as text on stdout, or as what it returns. Once the file
// was replayed there is a report, also with an error.
func (a *app) replay(path string, f *replayFlags) (*document.Report, error) {
	file, err := a.OpenSeedFile(path, true)
	if old, ok := errors.AsType[*webassembly.SeedFile](err); ok {
		return runtext.WebAssembly(a.Console, old)
	}
	if err != nil {
		return nil, err
	}
	if err := f.readKnown(a.Catalogue()); err != nil {
		return nil, err
	}
	defer func(given time.Duration) { f.hang = given }(f.hang) // for the next file
	f.hang = a.HangFor(file, f.hang)
	single := &singleRun{name: path, limit: f.experiments, known: f.known, own: file.Expect.Identity}
	defer a.supervise(single, file.Case)()
	r, err := a.ownRun(path, file, f)
	if err != nil {
		return nil, cmp.Or(single.interrupted(), err)
	}
	if !target.IsAsRecorded(r) {
		a.NoteOtherBuild(path, file)
	}
	maySearch := !f.isTold && r.Outcome != campaign.Reproduced
	if maySearch || f.hasFurtherRuns() {
		single.announce(r.Result)
	}
	own := *r // r can become the result of a similar run
	f.exempt.Add(r.Result.Exemptions)
	f.tested = layout.AppendNew(f.tested, a.Tested(file.Case.Scenario))
	moved, failed := "", single.interrupted()
	if failed == nil {
		failed = a.measureFile(path, file, r, f)
	}
	if failed == nil && !f.isTold {
		moved, failed = a.findMoved(path, file, r, f)
	}
	a.SetCode(replayCode(r.Outcome))
	var diverged *campaign.DivergedError
	confirms := !f.isTold && a.needsSecondRun(r, own.Result) && single.next(r.Result, "confirming its failure")
	if confirms {
		var err error
		_, diverged, err = single.confirm(r.Result, f.hang)
		failed = errors.Join(failed, err)
		if diverged != nil {
			a.SetCode(exit.NotDeterministic)
		}
	}
	written := f.explicit
	if written == "" || single.interrupted() != nil {
		written = moved
	} else if err := a.writeExplicit(file, f); err != nil {
		written, failed = "", errors.Join(failed, err)
	} else if note := a.explicitLacks(file, &own); note != "" {
		a.Note(written + ": " + note)
	}
	failed = a.After(cmp.Or(failed, single.interrupted()))
	var advice []string
	if !a.several && !f.isTold {
		advice = a.SetupAdvice(file.Case, r.Result, f.hang)
	}
	report, err := a.reportReplay(path, written, file, r, f, diverged, advice)
	if report != nil && failed != nil && report.Problem == "" {
		report.Problem = failed.Error()
	}
	return report, errors.Join(err, failed)
}

// needsSecondRun reports whether the digest of a replay leaves open that the code is not deterministic. own is the result of the
// file's own run.
func (a *app) needsSecondRun(r *campaign.Replayed, own *scenarios.Result) bool {
	isReplaced := r.Result != own || len(r.Result.Known) > 0 // by a similar run, or by --known
	if r.SameDigest || isReplaced {
		return false
	}
	reportsDigest := !r.Unstated && !a.several
	return r.Result.Verdict == scenarios.Violation || reportsDigest
}

// ownRun makes the run of a file, and prints its trace or its story.
func (a *app) ownRun(path string, file *scenarios.SeedFile, f *replayFlags) (*campaign.Replayed, error) {
	f.isTold, f.isCut = false, false
	watchesAllSteps := f.trace || f.stopAt != "" || a.Verbose()
	needsWholeRun := watchesAllSteps || f.hasFurtherRuns()
	if f.story && !needsWholeRun {
		r, shown, err := a.replayStory(file, f.known, f.hang)
		if r != nil || err != nil {
			f.isTold, f.isCut = true, shown.IsCut
			a.NoteRecalledCause(path, file, shown)
			return r, err
		}
	}
	var o scenarios.RunOptions
	t, err := a.listen(file.Case, f.trace, f.story && needsWholeRun, f.stopAt, file.Expect.Signature, f.hang, &o)
	if err != nil {
		return nil, err
	}
	hang := f.hang
	if f.stopAt != "" {
		hang = 0 // debugging takes as long as it takes
	}
	r, err := f.known.Replay(a.Catalogue(), file, o, hang)
	if err != nil {
		t.stop()
		return nil, err
	}
	return r, exit.Unwritten(t.end())
}

// findingOf returns the identity that a replay is about: one of the seed file's rule, if the run breaks it
// again, or the one that counts.
func findingOf(res *scenarios.Result, recorded scenarios.Expect) string {
	if v, ok := violationOf(res, recorded); ok {
		return v.Identity()
	}
	return res.Identity()
}

// violationOf returns the first violation with the recorded identity, or else the first of the recorded rule.
func violationOf(res *scenarios.Result, recorded scenarios.Expect) (checker.Violation, bool) {
	at := slices.IndexFunc(res.Violations, func(v checker.Violation) bool {
		return names.Has(v, recorded.Identity)
	})
	if at < 0 {
		rule := checker.CurrentSignature(recorded.Signature)
		at = slices.IndexFunc(res.Violations, func(v checker.Violation) bool { return v.Signature() == rule })
	}
	if at < 0 {
		return checker.Violation{}, false
	}
	return res.Violations[at], true
}

func replayCode(o campaign.Outcome) int {
	switch o {
	case campaign.Reproduced, campaign.Different, campaign.Moved, campaign.Another:
		return exit.Violation
	case campaign.NotReached, campaign.Undecided, campaign.CannotTell:
		return exit.Inconclusive
	}
	return exit.Pass
}

func (a *app) writeExplicit(file *scenarios.SeedFile, f *replayFlags) error {
	c, ctx := file.Case, context.Background()
	explicit, res, err := campaign.Explicit(a.Catalogue(), c, f.hang)
	if err != nil {
		return err
	}
	written := campaign.Written{Case: explicit, Result: res}.Lasting(ctx, a.Catalogue(), f.hang)
	if written.Similar = file.Expect.Similar; written.Similar.Runs == 0 || c.Base.Noisy || sim.Printable(res.Identity()) != file.Expect.Identity {
		written = written.Counted(ctx, a.Catalogue(), campaign.FewSimilar, f.hang)
	}
	text, err := written.Text(a.Catalogue(), f.explicit, a.Hints(c.Scenario))
	if err != nil {
		return err
	}
	return campaign.WriteFile(f.explicit, file.Expect.Logs.Into(text), f.force)
}

// explicitLacks says why the file of --explicit tests less than the original, or returns "".
func (a *app) explicitLacks(file *scenarios.SeedFile, r *campaign.Replayed) (note string) {
	if file.Expect.Verdict != scenarios.Violation || r.Outcome == campaign.Reproduced {
		return ""
	}
	switch {
	case r.Missed > 0:
		note = fmt.Sprintf("the new file lacks %s that had no effect in this run", layout.Counted(uint64(r.Missed), "fault"))
	case shrink.Reseeds(a.Catalogue(), file.Case.Scenario):
		note = "the new file does not record the finding, and gets no similar runs for it"
	default:
		return ""
	}
	return note + ". So it can pass with the bug. Keep the original file as the test for that bug."
}

func (a *app) reportReplay(path, written string, file *scenarios.SeedFile, r *campaign.Replayed, f *replayFlags, diverged *campaign.DivergedError, advice []string) (*document.Report, error) {
	counters, err := a.RunCounters(file.Case, r.Result)
	if err != nil {
		return nil, err
	}
	if f.isCut { // it has not come to the later faults
		r.Gone, r.Missed, r.Unasked = nil, 0, 0
	}
	doubts := slices.Concat(a.olderCount(file, r), a.doubts(file, r), knownInReplay(r), goneCode(r), olderName(file, r), a.otherOrigin(file, r, f.isCut))
	var commands []campaign.Command
	switch { // suggest the explicit file for the next command
	case written != "":
		commands = a.Hints(file.Case.Scenario).File(written)
	case a.Code() != exit.Pass:
		commands = a.Hints(file.Case.Scenario).File(path)
	}
	if r.Similar != nil && (r.Outcome == campaign.PassesNow || r.Outcome == campaign.CannotTell) {
		commands = append(commands, a.newSearch(file.Case.Scenario))
	}
	if a.IsDocument() {
		report := document.OfRun(file.Case, r.Result, counters)
		report.SetHeadline(path + ": " + r.Summary())
		report.SetFinding(findingOf(r.Result, file.Expect))
		report.File, report.Commands, report.Tested = written, commands, a.Tested(file.Case.Scenario)
		report.Advice, report.Notes = advice, append(report.Notes, doubts...)
		if diverged != nil {
			report.Problem = diverged.Error()
		}
		report.Replay = &document.ReplayReport{
			Outcome: r.String(), SameDigest: r.SameDigest, Faults: r.Faults, Missed: r.Missed, Choices: r.Choices, Unasked: r.Unasked,
			Idle: len(r.Idle), OtherBuild: a.Catalogue().OtherBuild(file), Similar: similarReport(file, r),
		}
		report.Origin, report.Replay.ExpectedOrigin = a.Origin(file.Case.Scenario), origin.OfSeedFile(file)
		if !r.Unstated {
			report.Replay.ExpectedVerdict, report.Replay.ExpectedSignature = file.Expect.Verdict.String(), file.Expect.Signature
			report.Replay.ExpectedIdentity = file.Expect.Identity
			report.Replay.ExpectedDigest = scenarios.FormatDigest(file.Expect.Digest)
		}
		return report, nil
	}
	if a.Quiet() && a.Code() == exit.Pass {
		return nil, nil
	}
	w := bufio.NewWriter(a.Out())
	layout.WrapWords(w, "", "  ", append([]string{path + ":"}, strings.Fields(a.Paint(console.VerdictColour(a.Code()), r.Summary()))...))
	hasOtherResult := r.Outcome == campaign.Different || r.Outcome == campaign.NotReached
	if hasOtherResult && !r.Unstated {
		layout.Wrap(w, "  ", "    ", "recorded was "+file.Expect.Verdict.String()+" "+file.Expect.Signature)
	}
	if r.Outcome == campaign.Another {
		layout.Wrap(w, "  ", "    ", "recorded was "+file.Expect.Identity)
		if a.Catalogue().Traits(file.Case.Scenario).RunsTests {
			layout.Wrap(w, "  ", "  ", "The name of a finding has the test's failing line and its message. If you have edited these, the bug can be the same.")
		}
	}
	for _, doubt := range doubts {
		layout.Wrap(w, "  ", "  ", doubt)
	}
	writeUndecided(w, r.Result)
	runtext.Violations(w, r.Result, findingOf(r.Result, file.Expect), a.Verbose())
	runtext.Unfinished(w, r.Result, f.known.LimitFor(file.Case.Scenario, f.experiments), commands)
	runtext.Advice(a.Console, w, r.Result, advice)
	if rule := findingOf(r.Result, file.Expect); a.several && a.Code() == exit.Violation {
		a.broken[sim.Printable(rule)]++
	}
	runtext.Diverged(w, diverged)
	if !a.Quiet() && !a.several {
		layout.Tested(w, "  ", a.Tested(file.Case.Scenario))
		a.writeReplayFigures(w, file, r, diverged != nil, f.isCut)
		layout.Notes(w, "  ", document.RunNotes(r.Result))
	}
	if a.Verbose() {
		runtext.Counters(w, a.Labels(), counters)
	}
	if written != "" {
		what := "new seed file:"
		if written == f.explicit {
			what = "explicit seed file:"
		}
		layout.WrapWords(w, "", "  ", []string{what, written})
	}
	if a.several && len(commands) > 0 {
		commands = commands[:1]
	}
	layout.Commands(w, "", commands)
	return nil, exit.Unwritten(w.Flush())
}

func (a *app) writeReplayFigures(w io.Writer, file *scenarios.SeedFile, r *campaign.Replayed, diverged, isCut bool) {
	if isCut { // the digest and the later faults would differ from the recorded ones
		fmt.Fprintf(w, "  the run was stopped at this finding, after %d steps and %s of virtual time\n", r.Result.Steps, r.Result.Virtual)
		return
	}
	writeRunFigures(w, r.Result)
	switch {
	case r.SameDigest:
		fmt.Fprintln(w, "  the digest is the one recorded: this is the same run")
	case !r.Unstated && !diverged && file.Expect.Digest != 0: // 0 is from the middle of a run
		why := "the code or the file has changed since"
		switch other := a.OtherArchitecture(file); {
		case file.Case.IsOlder() && file.Case.Base.Noisy:
			why = "an older search has chosen its random faults, and today its seed chooses others"
		case other != "":
			why = "the file is from " + other + ", and each architecture has its own digests"
		case file.Case.IsOlder():
			why = "the file is from an older raftsim"
		}
		layout.Wrap(w, "  ", "    ", fmt.Sprintf("the digest recorded was %s: %s", scenarios.FormatDigest(file.Expect.Digest), why))
	}
	recorded := "recorded "
	if r.Unstated { // the file was written by hand
		recorded = ""
	}
	if r.Faults > 0 {
		fmt.Fprintf(w, "  %sfaults: %d, %s\n", recorded, r.Faults, effectOfFaults(r))
	}
	for _, line := range r.Lost {
		layout.WrapWords(w, "    ", "      ", []string{"no effect:", line})
	}
	for _, line := range r.Idle[:min(len(r.Idle), 10)] {
		layout.WrapWords(w, "    ", "      ", []string{"changed nothing:", line})
	}
	if r.Choices > 0 && !a.Catalogue().Traits(file.Case.Scenario).RunsTests {
		fmt.Fprintf(w, "  %soperations and election timeouts: %d, %s\n", recorded, r.Choices, allOrNot(r.Unasked, "all used", "not used"))
	}
}

// effectOfFaults says how many faults of a seed file found no subject, and how many changed nothing.
func effectOfFaults(r *campaign.Replayed) string {
	missed := allOrNot(r.Missed, "all took effect", "had no effect")
	switch {
	case len(r.Idle) == 0:
		return missed
	case r.Missed == 0:
		return fmt.Sprintf("%d of them changed nothing", len(r.Idle))
	}
	return fmt.Sprintf("%s, and %d more changed nothing", missed, len(r.Idle))
}

// allOrNot says how many lines of a seed file were left over.
func allOrNot(missed int, all, not string) string {
	if missed == 0 {
		return all
	}
	return fmt.Sprintf("%d of them %s", missed, not)
}

// goneCode returns a sentence if a file has faults in functions that the program lacks.
func goneCode(r *campaign.Replayed) []string {
	const mostNamed = 3
	n := len(r.Gone)
	if n == 0 {
		return nil
	}
	functions := sim.Printable(strings.Join(r.Gone[:min(n, mostNamed)], ", "))
	if n > mostNamed {
		functions += fmt.Sprintf(" and %d more", n-mostNamed)
	}
	return []string{"The file has faults in code that the program no longer has: " + functions + "."}
}

// olderName returns a sentence if the run may have the finding of an older file under another name.
func olderName(file *scenarios.SeedFile, r *campaign.Replayed) []string {
	isOther := r.Outcome == campaign.Another || r.Outcome == campaign.Different
	if !isOther || !campaign.MayShow(file, r.Result.Violations) {
		return nil
	}
	return []string{"The file has the name of an older release, so this can be the same bug. Compare it with the first lines of the file."}
}

// otherOrigin returns a sentence if a seed file is from other source or tools than this build.
func (a *app) otherOrigin(file *scenarios.SeedFile, r *campaign.Replayed, isCut bool) []string {
	then, now := origin.OfSeedFile(file), a.Origin(file.Case.Scenario)
	isKeptCase := a.several && a.Code() == exit.Pass && then.Native == now.Native // it is always from an older commit
	hasOtherDigest := !r.SameDigest && !r.Unstated && !isCut
	switch {
	case then == origin.Origin{}, isKeptCase:
	case then != now:
		text := "The file is from " + then.Short() + ". This build is from " + now.Short() + "."
		if parts := then.Differences(now.Native); len(parts) > 0 {
			text += " They differ in " + strings.Join(parts, " and ") + ", which can change the run."
		}
		return []string{text}
	case then.Changed && hasOtherDigest:
		return []string{"The file and this build are from " + now.Short() + ", but their changes can differ."}
	}
	return nil
}
