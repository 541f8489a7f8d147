package runcmd

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/document"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/runtext"
	"raftsim/internal/cli/target"
	"raftsim/internal/cli/usage"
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

// NewRun returns the command run.
func NewRun(con *console.Console, t *target.Target) *cobra.Command {
	a := &app{Console: con, Target: t}
	var f runFlags
	cmd := &cobra.Command{
		Use:   "run SCENARIO",
		Short: "Run one seed of a scenario",
		Long:  `If a rule is broken, the report ends with commands that repeat, trace and keep the run.`,
		Args:  usage.Exactly(1, "the name of a scenario"),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if f.parsed, err = usage.OneSeed(cmd, f.seed); err != nil {
				return err
			}
			return a.run(args[0], &f)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.seed, "seed", "1", "`seed`: decimal, 0x hexadecimal, a commit hash, or random")
	flags.StringArrayVar(&f.set, "set", nil, "change an option, `KEY=VALUE`; may be repeated (see "+a.Name()+" list --options)")
	flags.BoolVar(&f.twice, "twice", false, "run it twice, and report the first difference between the runs (exit code 4)")
	flags.BoolVar(&f.trace, "trace", false, "print one line per event, and the log output of your code (to stderr with --format json)")
	flags.BoolVar(&f.story, "story", false, "print the run as a story: sentences and pictures of the logs, up to the last broken rule, or whole with -v (to stderr with --format json)")
	flags.StringVar(&f.out, "out", "", "write the seed file of a violation into this `folder`")
	flags.StringVar(&f.save, "save", "", "write the run's seed file to `FILE`, even if it passes")
	flags.BoolVar(&f.force, "force", false, "let --save replace a file with other content")
	flags.DurationVar(&f.hang, "hang", campaign.DefaultHang, "give up the run after this long; 0 for no limit")
	usage.AddExperiments(cmd, &f.experiments)
	usage.AddSeedNames(cmd, "seed")
	a.AddVolume(cmd)
	return cmd
}

func (a *app) run(scenario string, f *runFlags) error {
	c, err := a.runCase(scenario, f)
	if err != nil {
		return err
	}
	if told, err := scenarios.ReadStory(scenario); err == nil && f.story && !a.IsDocument() {
		fmt.Fprintln(a.Out(), strings.TrimSpace(told.Text)+"\n")
	}
	if s, err := a.Catalogue().Lookup(scenario); err == nil && f.story && !a.IsDocument() && s.Theme != nil && s.Theme(c.Seed) != "" {
		fmt.Fprintf(a.Out(), "The theme of this seed: %s.\n\n", sim.Printable(s.Theme(c.Seed)))
	}
	single := &singleRun{name: scenario + " seed " + scenarios.FormatSeed(c.Seed), limit: f.experiments}
	single.save = func(res *scenarios.Result) string { return a.keepFirst(c, res, f) }
	defer a.supervise(single, c)()
	var res *scenarios.Result
	if f.twice {
		if res, err = campaign.Twice(a.Catalogue(), c, f.hang); err != nil {
			return cmp.Or(single.interrupted(), err)
		}
	}
	if res == nil || f.trace || f.story {
		if res, err = a.traced(c, f.trace, f.story, f.hang); err != nil {
			return cmp.Or(single.interrupted(), err)
		}
	}
	a.SetCode(exit.OfVerdict(res.Verdict))
	// From here on, the result of the run is reported even if a later step fails.
	recorded, diverged := res, (*campaign.DivergedError)(nil)
	var again error
	if (res.Verdict == scenarios.Violation || f.save != "") && single.next(res, "confirming its failure") {
		if recorded, diverged, again = single.confirm(res, f.hang); again != nil {
			recorded = res
		}
	}
	if diverged != nil {
		a.SetCode(exit.NotDeterministic)
	}
	written := campaign.Written{Case: c, Result: recorded}
	if (f.out != "" || f.save != "") && single.next(res, "making similar runs") {
		written = written.Counted(single.ctx, a.Catalogue(), campaign.FewSimilar, f.hang)
	}
	for _, path := range f.first {
		_ = os.Remove(path) // its name is free for the final form
	}
	file, unkept := a.keepRun(written, f)
	failed := a.After(cmp.Or(single.interrupted(), errors.Join(again, unkept)))
	commands := a.Hints(scenario).Seed(scenario, f.parsed, f.set)
	if file != "" {
		commands = a.Hints(scenario).File(file)
	}
	return errors.Join(a.reportRun(c, res, diverged, failed, f, file, commands), failed)
}

// runCase checks everything that can be checked before the run.
func (a *app) runCase(scenario string, f *runFlags) (*scenarios.Case, error) {
	if err := usage.NotNegative("hang", f.hang); err != nil {
		return nil, err
	}
	if f.out != "" {
		if err := usage.CheckFolder("--out", f.out); err != nil {
			return nil, err
		}
	}
	if f.save != "" {
		if err := usage.CheckTarget("--save", f.save); err != nil {
			return nil, err
		}
	}
	if err := a.CompileFor(scenario); err != nil {
		return nil, err
	}
	return campaign.Case(a.Catalogue(), scenario, f.parsed, f.set)
}

// traced runs a case, with one line per event if trace, and with what it means for people if hasStory.
func (a *app) traced(c *scenarios.Case, trace, hasStory bool, hang time.Duration) (*scenarios.Result, error) {
	if hasStory && !trace {
		s := new(story)
		res, err := campaign.Guarded(a.Catalogue(), c, s.options(), hang)
		return res, a.tell(s, res, err)
	}
	o := scenarios.RunOptions{CheckOnce: true}
	t, err := a.listen(c, trace, hasStory, "", "", hang, &o)
	if err != nil {
		return nil, err
	}
	res, err := campaign.Guarded(a.Catalogue(), c, o, hang)
	if err != nil {
		t.stop()
		return nil, err
	}
	return res, exit.Unwritten(t.end())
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
		text, err := campaign.Text(a.Catalogue(), c, res, path, a.Hints(c.Scenario))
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
		file, err = written.Keep(a.Catalogue(), f.out, a.Hints(c.Scenario))
		if err != nil {
			file, err = "", &campaign.WriteError{Folder: f.out, Err: err}
		}
	}
	if f.save == "" {
		return file, err
	}
	text, unsaved := written.Text(a.Catalogue(), f.save, a.Hints(c.Scenario))
	if unsaved == nil {
		unsaved = campaign.WriteFile(f.save, text, f.force)
	}
	if unsaved != nil {
		return file, errors.Join(err, unsaved)
	}
	return f.save, err
}

func (a *app) reportRun(c *scenarios.Case, res *scenarios.Result, diverged *campaign.DivergedError, failed error, f *runFlags, file string, commands []campaign.Command) error {
	counters, err := a.RunCounters(c, res)
	if err != nil {
		return err
	}
	if res.Verdict == scenarios.Pass && file == "" {
		commands = nil
	}
	advice := a.SetupAdvice(c, res, f.hang)
	title := fmt.Sprintf("%s seed %s: %s", c.Scenario, scenarios.FormatSeed(c.Seed), a.Paint(console.VerdictColour(a.Code()), verdictWords(res)))
	if a.IsDocument() {
		r := document.OfRun(c, res, counters)
		r.SetHeadline(title)
		r.Tested = a.Tested(c.Scenario)
		r.Origin = a.Origin(c.Scenario)
		r.File, r.Commands, r.Advice = file, commands, advice
		if diverged != nil {
			r.Problem = diverged.Error()
		} else if failed != nil {
			r.Problem = failed.Error()
		}
		return a.WriteReport("run", r)
	}
	if a.Quiet() && res.Verdict == scenarios.Pass {
		return nil
	}
	w := bufio.NewWriter(a.Out())
	layout.Wrap(w, "", "  ", title)
	writeUndecided(w, res)
	runtext.Violations(w, res, "", a.Verbose())
	runtext.Unfinished(w, res, f.experiments, commands)
	runtext.Advice(a.Console, w, res, advice)
	runtext.Diverged(w, diverged)
	if !a.Quiet() {
		layout.Tested(w, "  ", a.Tested(c.Scenario))
		writeRunFigures(w, res)
		layout.Notes(w, "  ", document.RunNotes(res))
		if f.twice {
			fmt.Fprintln(w, "  ran twice: the same digest both times")
		}
	}
	if a.Verbose() {
		if system, _ := a.Catalogue().Describe(c.Scenario); system.Drawn != nil { // it has made a run
			layout.Notes(w, "  ", system.Drawn(c))
		}
		runtext.Counters(w, a.Labels(), counters)
	}
	if file != "" {
		layout.WrapWords(w, "", "  ", []string{"seed file:", file})
	}
	layout.Commands(w, "", commands)
	return exit.Unwritten(w.Flush())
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
		layout.Wrap(w, "  ", "  ", sim.Printable(res.Undecided))
	}
}

func writeRunFigures(w io.Writer, res *scenarios.Result) {
	fmt.Fprintf(w, "  digest %s, %d steps, %s of virtual time\n", scenarios.FormatDigest(res.Digest), res.Steps, res.Virtual)
}
