package campaigncmd

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/progress"
	"raftsim/internal/cli/showcmd"
	"raftsim/internal/cli/usage"
	"raftsim/internal/store"
	"raftsim/internal/store/night"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// storeFlags are the flags of campaign for a store.
type storeFlags struct {
	dir, night, build string
	every             time.Duration
}

func (f *storeFlags) add(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.dir, "store", "", "keep results for report in this `folder`, replay its cases first, and resume from it if killed")
	flags.StringVar(&f.night, "night", "", "with --store: the `name` that all shards of a night share; the default is the date (UTC), or the last night if it has not ended")
	flags.StringVar(&f.build, "build", "", "with --store: the `name` of the system under test, like a commit; the default is a hash of this program")
	flags.DurationVar(&f.every, "checkpoint", 5*time.Minute, "with --store: the longest time between two checkpoints")
}

func (f *storeFlags) check(cmd *cobra.Command) error {
	changed := cmd.Flags().Changed
	for _, name := range []string{"night", "build", "checkpoint"} {
		if changed(name) && !changed("store") {
			return fmt.Errorf("--%s needs --store", name)
		}
	}
	switch {
	case !changed("store"):
		return nil
	case f.every <= 0:
		return errors.New("--checkpoint: must be above 0, like 5m")
	case changed("build") && strings.TrimSpace(f.build) == "":
		return errors.New("--build: must be a name, like a commit")
	}
	if err := store.CheckNight(f.night); changed("night") && err != nil {
		return fmt.Errorf("--night %w", err)
	}
	return usage.CheckFolder("--store", f.dir)
}

// storedCampaign is a campaign with --store. The methods for reports do nothing for nil.
type storedCampaign struct {
	*night.Shard
	app      *app
	flags    *campaignFlags
	replayed []night.Replayed
	unstored bool // the store could not be written
}

func isUnstored(err error) bool { return errors.As(err, new(*night.WriteError)) }

// openNight connects the campaign with its store, and replays the stored cases.
func (a *app) openNight(ctx context.Context, f *campaignFlags, pages *showcmd.Pager, show *progress.Line) (*storedCampaign, error) {
	if inside(f.out, f.store.dir) {
		return nil, fmt.Errorf("--out %s: must be outside of the store %s, which has its own copies of the seed files", f.out, f.store.dir)
	}
	o := night.Options{
		Dir: f.store.dir, Night: f.store.night, Now: time.Now(), Begun: f.begun, Build: f.store.build, Every: f.store.every,
		Random: strings.EqualFold(f.seeds, campaign.RandomSeed), Inconclusive: f.share, Similar: usage.SimilarRuns, Hints: a.PortableHints,
		Tested: a.Tested(f.config.Scenarios...), Control: f.control, Renames: f.renames,
	}
	if f.setup != nil {
		o.Setup = map[string]string{f.setup.Identity: strings.Join(f.setup.Advice, "; ")}
		o.SetupRun = store.Sighting{Identity: f.setup.Identity, Scenario: setupScenario, Seed: setupSeed, Runs: 1, Detail: campaign.ViolationLine(f.setup.violation)}
	}
	if pages != nil {
		o.Page = func(c *scenarios.Case, text []byte, name string) ([]byte, error) {
			html, _, err := pages.PageOf(c, text, name)
			return html, err
		}
	}
	if !a.IsJSON() {
		f.config.KeepRuns = 0 // they would be half of each checkpoint
	}
	shard, err := night.Open(ctx, &f.config, o)
	if err != nil {
		return nil, storeFailure(err)
	}
	shard.UseCatalogue(f.config.Meter.Counting(f.config.Catalogue, campaign.ForStore, nil))
	n := &storedCampaign{Shard: shard, app: a, flags: f}
	n.writeStart()
	done := a.Busy(console.FirstSilence, "replaying the stored cases, and runs like them")
	err = shard.Replay(func(r night.Replayed) {
		n.replayed = append(n.replayed, r)
		n.tell(r, show)
	})
	done()
	for _, file := range shard.Skipped {
		a.Complain(fmt.Errorf("skipped %s: %s", file.Path, file.Why))
	}
	if err != nil {
		n.reportOmissions()
		shard.Close()
		return nil, storeFailure(err)
	}
	return n, nil
}

func (n *storedCampaign) reportOmissions() {
	for _, omission := range n.Omissions() {
		n.app.Complain(omission)
	}
}

// inside reports whether a path is a folder, or is below it.
func inside(path, folder string) bool {
	path, _ = filepath.Abs(path)
	folder, _ = filepath.Abs(folder)
	rel, err := filepath.Rel(folder, path)
	return err == nil && filepath.IsLocal(rel)
}

// storeFailure gives an error of writing its exit code: results that are not stored must not look like a
// pass, or like a night that has only found something.
func storeFailure(err error) error {
	if isUnstored(err) {
		return exit.With(exit.Internal, err)
	}
	return err
}

// writeStart says on stderr which night this is, and where it goes on.
func (n *storedCampaign) writeStart() {
	a, f := n.app, n.flags
	if n.Random && (!a.Quiet() || a.Subject().Reporter == nil) {
		fmt.Fprintf(a.Err(), "chosen for this night and build: --seeds %s\n", f.config.Seeds)
	}
	if !a.Quiet() {
		fmt.Fprint(a.Err(), n.repetitionNote())
	}
	text := fmt.Sprintf("night %s, build %s", n.Night, n.Build())
	switch before := n.Resumed; {
	case before != nil && before.Ended:
		text += ": this campaign has ended before, so it makes no new runs; for new runs, give another --night"
	case before != nil:
		text += fmt.Sprintf(": goes on after %s and %s", layout.Counted(before.Next, "run"), layout.Rounded(before.Used))
	case a.Quiet():
		return
	}
	layout.Wrap(a.Err(), "", "  ", text)
	if f.config.Shard.Count > 1 && f.store.build == "" && night.HasPaths() && !a.Quiet() {
		layout.Wrap(a.Err(), "", "  ", "All shards must be of one build: run copies of one program, or compile it with -trimpath.")
	}
}

// repetitionNote returns a line if a night of Go tests has no new seeds, or "".
func (n *storedCampaign) repetitionNote() string {
	if n == nil || n.Random || n.app.Subject().Reporter == nil {
		return ""
	}
	if earlier := n.Repeats(); earlier != "" {
		return "this night repeats the seeds of night " + earlier + " on the same build: for new seeds, give --seed random\n"
	}
	return ""
}

// end completes the store after the runs, and sets the exit code. failed is the error of the campaign.
func (n *storedCampaign) end(ctx context.Context, s *campaign.Summary, failed error) error {
	a := n.app
	if a.Code() == exit.Pass || a.Code() == exit.Inconclusive {
		if slices.ContainsFunc(n.replayed, func(r night.Replayed) bool { return r.Counts() }) {
			a.SetCode(exit.Violation)
		}
	}
	if a.Code() == exit.Pass && (n.lacksBuild() || len(n.Undecided()) > 0) {
		a.SetCode(exit.Inconclusive)
	}
	if n.NotDeterministic() && a.Code() == exit.Violation {
		a.SetCode(exit.NotDeterministic)
	}
	err := failed
	if !isUnstored(err) && ctx.Err() == nil {
		done := a.Busy(console.FirstSilence, "storing the small cases and pages of findings")
		err = n.Complete()
		done()
	}
	n.reportOmissions()
	switch {
	case isUnstored(err):
	case ctx.Err() != nil:
		if failed == nil {
			a.SetCode(exit.Interrupted)
			s.ShrinkCut = !s.Interrupted
		}
	case failed != nil:
		err = n.End(a.Code(), failed.Error())
	case a.Code() == exit.Inconclusive && n.flags.lacksControl():
		err = n.End(a.Code(), "--require-control: the self-check did not pass")
	case a.Code() == exit.Inconclusive && n.lacksBuild():
		err = n.End(a.Code(), unbuiltWords)
	default:
		err = n.End(0, "")
	}
	if n.unstored = isUnstored(err); n.unstored {
		a.SetCode(exit.Internal)
		return storeFailure(err)
	}
	return failed
}

const unbuiltWords = "a stored case of an open finding has no build"

// lacksBuild reports whether a case that may still fail has not run. Further cases and those of fixed findings do not count.
func (n *storedCampaign) lacksBuild() bool {
	return slices.ContainsFunc(n.replayed, func(r night.Replayed) bool {
		return r.Unbuilt && !r.Stored.IsFurther() && n.state(r.Identity) != string(store.BackAgain)
	})
}
