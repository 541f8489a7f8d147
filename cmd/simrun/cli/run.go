package cli

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/run/further"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

type runFlags struct {
	seed   string
	set    []string
	twice  bool
	trace  bool
	story  bool
	out    string
	save   string
	force  bool
	hang   time.Duration
	parsed uint64

	experiments further.Limit
	first       []string // the seed files that the command has created before its further runs
}

func newRun(a *app) *cobra.Command {
	var f runFlags
	cmd := &cobra.Command{
		Use:   "run SCENARIO",
		Short: "Run one seed of a scenario",
		Long:  `If a rule is broken, the report ends with commands that repeat, trace and keep the run.`,
		Args:  exactly(1, "the name of a scenario"),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if f.parsed, err = a.oneSeed(cmd, f.seed); err != nil {
				return err
			}
			return a.run(args[0], &f)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.seed, "seed", "1", "`seed`: decimal, 0x hexadecimal, a commit hash, or random")
	flags.StringArrayVar(&f.set, "set", nil, "change an option, `KEY=VALUE`; may be repeated (see "+a.name+" list --options)")
	flags.BoolVar(&f.twice, "twice", false, "run it twice, and report the first difference between the runs (exit code 4)")
	flags.BoolVar(&f.trace, "trace", false, "print one line per event, and the log output of your code (to stderr with --format json)")
	flags.BoolVar(&f.story, "story", false, "print the run as a story: sentences and pictures of the logs, up to the last broken rule, or whole with -v (to stderr with --format json)")
	flags.StringVar(&f.out, "out", "", "write the seed file of a violation into this `folder`")
	flags.StringVar(&f.save, "save", "", "write the run's seed file to `FILE`, even if it passes")
	flags.BoolVar(&f.force, "force", false, "let --save replace a file with other content")
	flags.DurationVar(&f.hang, "hang", campaign.DefaultHang, "give up the run after this long; 0 for no limit")
	addExperiments(cmd, &f.experiments)
	addSeedNames(cmd, "seed")
	a.addVolume(cmd)
	return cmd
}

func (a *app) run(scenario string, f *runFlags) error {
	c, err := a.runCase(scenario, f)
	if err != nil {
		return err
	}
	if told, err := scenarios.ReadStory(scenario); err == nil && f.story && !a.document() {
		fmt.Fprintln(a.out, strings.TrimSpace(told.Text)+"\n")
	}
	if s, err := a.cat.Lookup(scenario); err == nil && f.story && !a.document() && s.Theme != nil && s.Theme(c.Seed) != "" {
		fmt.Fprintf(a.out, "The theme of this seed: %s.\n\n", sim.Printable(s.Theme(c.Seed)))
	}
	single := &singleRun{name: scenario + " seed " + scenarios.FormatSeed(c.Seed), limit: f.experiments}
	single.save = func(res *scenarios.Result) string { return a.keepFirst(c, res, f) }
	defer a.supervise(single, c)()
	var res *scenarios.Result
	if f.twice {
		if res, err = campaign.Twice(a.cat, c, f.hang); err != nil {
			return err
		}
	}
	if res == nil || f.trace || f.story {
		if res, err = a.traced(c, f.trace, f.story, f.hang); err != nil {
			return err
		}
	}
	a.code = verdictCode(res.Verdict)
	// From here on, the result of the run is reported even if a later step fails.
	recorded, diverged := res, (*campaign.DivergedError)(nil)
	var again error
	if (res.Verdict == scenarios.Violation || f.save != "") && single.next(res, "confirming its failure") {
		if recorded, diverged, again = single.confirm(res, f.hang); again != nil {
			recorded = res
		}
	}
	if diverged != nil {
		a.code = ExitNotDeterministic
	}
	written := campaign.Written{Case: c, Result: recorded}
	if (f.out != "" || f.save != "") && single.next(res, "making similar runs") {
		written = written.Counted(single.ctx, a.cat, campaign.FewSimilar, f.hang)
	}
	for _, path := range f.first {
		_ = os.Remove(path) // its name is free for the final form
	}
	file, unkept := a.keepRun(written, f)
	failed := a.after(cmp.Or(single.interrupted(), errors.Join(again, unkept)))
	commands := a.hints(scenario).Seed(scenario, f.parsed, f.set)
	if file != "" {
		commands = a.hints(scenario).File(file)
	}
	return errors.Join(a.reportRun(c, res, diverged, failed, f, file, commands), failed)
}

// runCase checks everything that can be checked before the run.
func (a *app) runCase(scenario string, f *runFlags) (*scenarios.Case, error) {
	if err := positive("hang", f.hang); err != nil {
		return nil, err
	}
	if f.out != "" {
		if err := checkFolder("--out", f.out); err != nil {
			return nil, err
		}
	}
	if f.save != "" {
		if err := checkTarget("--save", f.save); err != nil {
			return nil, err
		}
	}
	if err := a.compileFor(scenario); err != nil {
		return nil, err
	}
	return campaign.Case(a.cat, scenario, f.parsed, f.set)
}

// traced runs a case, with one line per event if trace, and with what it means for people if story.
func (a *app) traced(c *scenarios.Case, trace, story bool, hang time.Duration) (*scenarios.Result, error) {
	o := scenarios.RunOptions{CheckOnce: true}
	t, err := a.listen(c, trace, story, "", "", hang, &o)
	if err != nil {
		return nil, err
	}
	res, err := campaign.Guarded(a.cat, c, o, hang)
	if err != nil {
		t.stop()
		return nil, err
	}
	return res, a.wrote(t.end())
}

// keepFirst writes those files before any further run, unless their names are taken. keepRun reports the errors.
func (a *app) keepFirst(c *scenarios.Case, res *scenarios.Result, f *runFlags) (file string) {
	paths := []string{f.save}
	if f.out != "" && os.MkdirAll(f.out, 0o755) == nil {
		paths = append(paths, filepath.Join(f.out, campaign.Stem(c, res)+".seed"))
	}
	for _, path := range paths {
		if _, err := os.Lstat(path); path == "" || err == nil {
			continue
		}
		text, err := campaign.Text(a.cat, c, res, path, a.hints(c.Scenario))
		if err == nil && campaign.WriteFile(path, text, false) == nil {
			file, f.first = path, append(f.first, path)
		}
	}
	return file
}

// keepRun writes the seed files of a recorded run that the flags ask for, and returns the last one
// that could be written.
func (a *app) keepRun(written campaign.Written, f *runFlags) (file string, err error) {
	c, recorded := written.Case, written.Result
	if f.out != "" && recorded.Verdict == scenarios.Violation {
		file, err = written.Keep(a.cat, f.out, a.hints(c.Scenario))
		if err != nil {
			file, err = "", &campaign.WriteError{Folder: f.out, Err: err}
		}
	}
	if f.save == "" {
		return file, err
	}
	text, unsaved := written.Text(a.cat, f.save, a.hints(c.Scenario))
	if unsaved == nil {
		unsaved = campaign.WriteFile(f.save, text, f.force)
	}
	if unsaved != nil {
		return file, errors.Join(err, unsaved)
	}
	return f.save, err
}

func (a *app) reportRun(c *scenarios.Case, res *scenarios.Result, diverged *campaign.DivergedError, failed error, f *runFlags, file string, commands []campaign.Command) error {
	counters, err := a.runCounters(c, res)
	if err != nil {
		return err
	}
	if res.Verdict == scenarios.Pass && file == "" {
		commands = nil
	}
	advice := a.setupAdvice(c, res, f.hang)
	title := fmt.Sprintf("%s seed %s: %s", c.Scenario, scenarios.FormatSeed(c.Seed), a.paint(verdictColour(a.code), verdictWords(res)))
	if a.document() {
		r := runReport(c, res, counters)
		r.words, r.Tested = title, a.tested(c.Scenario)
		r.Origin = a.origin(c.Scenario)
		r.File, r.Commands, r.Advice = file, commands, advice
		if diverged != nil {
			r.Problem = diverged.Error()
		} else if failed != nil {
			r.Problem = failed.Error()
		}
		return a.writeReport("run", r)
	}
	if a.quiet && res.Verdict == scenarios.Pass {
		return nil
	}
	w := bufio.NewWriter(a.out)
	writeWrapped(w, "", "  ", title)
	writeUndecided(w, res)
	a.writeViolations(w, res, "")
	writeUnfinished(w, res, f.experiments, commands)
	a.writeAdvice(w, res, advice)
	writeDiverged(w, diverged)
	if !a.quiet {
		writeTested(w, "  ", a.tested(c.Scenario))
		writeRunFigures(w, res)
		writeNotes(w, "  ", runNotes(res))
		if f.twice {
			fmt.Fprintln(w, "  ran twice: the same digest both times")
		}
	}
	if a.verbose {
		if system, _ := a.cat.Describe(c.Scenario); system.Drawn != nil { // it has made a run
			writeNotes(w, "  ", system.Drawn(c))
		}
		a.writeCounters(w, nonzero(counters))
	}
	if file != "" {
		wrapWords(w, "", "  ", []string{"seed file:", file})
	}
	writeCommands(w, "", commands)
	return a.wrote(w.Flush())
}

func verdictWords(res *scenarios.Result) string {
	if res.Signature != "" {
		return res.Verdict.String() + " " + res.Signature
	}
	return res.Verdict.String()
}

// writeUndecided lists the questions that no judge could decide.
func writeUndecided(w io.Writer, res *scenarios.Result) {
	if res.Verdict == scenarios.Inconclusive && res.Undecided != "" {
		writeWrapped(w, "  ", "  ", sim.Printable(res.Undecided))
	}
}

// writeViolations writes the violation that counts, and the other findings of the run. With
// --verbose the first violation of each of them is told too. named is the signature or identity that a seed
// file gives the run; "" for the usual one.
func (a *app) writeViolations(w io.Writer, res *scenarios.Result, named string) {
	primary, ok := res.Primary()
	if !ok {
		return
	}
	if at := slices.IndexFunc(res.Violations, func(v checker.Violation) bool { return v.Signature() == named || v.HasIdentity(named) }); at >= 0 {
		primary = res.Violations[at]
	}
	writeWrapped(w, "  ", "  ", campaign.ViolationLine(primary))
	fmt.Fprint(w, primary.Notes("  "))
	var others []string
	for _, v := range campaign.Others(res.Violations, names.Of(primary)) {
		name := v.Signature()
		if res.InOrder || name == primary.Signature() || slices.Contains(others, name) { // a further finding of that rule
			name = sim.Printable(names.Of(v))
		}
		if others = append(others, name); a.verbose {
			writeWrapped(w, "  also: ", "    ", campaign.ViolationLine(v))
		}
	}
	if len(others) > 0 && !a.verbose {
		label := "  also broken: "
		if res.InOrder && primary.Identity() == res.Identity() {
			label = "  likely consequences: "
		}
		writeWrapped(w, label, "    ", list(others))
	}
	if name := names.Of(primary); name != primary.Signature() {
		writeWrapped(w, "  finding: ", "    ", sim.Printable(name))
	}
	if names.OfTrials(primary) != "" {
		writeWrapped(w, "  symptom: ", "    ", sim.Printable(primary.Identity()))
	}
}

func writeRunFigures(w io.Writer, res *scenarios.Result) {
	fmt.Fprintf(w, "  digest %s, %d steps, %s of virtual time\n", scenarios.FormatDigest(res.Digest), res.Steps, res.Virtual)
}

// checkFolder refuses a folder that cannot be made or written to. It removes every folder and file
// that it creates for this test.
func checkFolder(flag, path string) error {
	if path == "" {
		return fmt.Errorf("%s: must be the name of a folder", flag)
	}
	there := filepath.Clean(path)
	for {
		info, err := os.Stat(there)
		if err == nil {
			if !info.IsDir() {
				return fmt.Errorf("%s %s: %s exists and is not a folder", flag, path, there)
			}
			break
		}
		parent := filepath.Dir(there)
		if parent == there {
			return fmt.Errorf("%s %s: %w", flag, path, err)
		}
		there = parent
	}
	probe, err := os.MkdirTemp(there, ".simrun-probe-*")
	if err != nil {
		return fmt.Errorf("%s %s: nothing can be written there: %w", flag, path, errors.Unwrap(err))
	}
	return os.Remove(probe)
}

// checkTarget refuses a file whose folder is not there.
func checkTarget(flag, path string) error {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return fmt.Errorf("%s %s: it is a folder", flag, path)
	}
	if info, err := os.Stat(filepath.Dir(path)); err != nil || !info.IsDir() {
		return fmt.Errorf("%s %s: folder %s does not exist", flag, path, filepath.Dir(path))
	}
	return nil
}
