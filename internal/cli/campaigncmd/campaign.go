package campaigncmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/check/evidence"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/interrupt"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/progress"
	"raftsim/internal/cli/showcmd"
	"raftsim/internal/cli/subject"
	"raftsim/internal/cli/target"
	"raftsim/internal/cli/usage"
	"raftsim/internal/run/further"
	"raftsim/internal/store/night"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

type campaignFlags struct {
	renames         []night.Rename
	seeds           string
	shard           string
	time            time.Duration
	workers         int
	out             string
	maxInconclusive string
	stopAt          []string
	set             []string
	hang            time.Duration
	ignore          []string
	known           string
	shrink          time.Duration
	shrinkRuns      uint64 // 0 with --shrink
	experiments     further.Limit
	pages           bool
	requireControl  bool
	store           storeFlags

	source subject.Campaign // zero for the command campaign
	config campaign.Config
	share  sim.Ratio
	begun  time.Time // --time counts from here
	typed  string    // the flag that gives the seeds: "seeds", "seed", or "" for none
	// With pages: the page of each finding, by the name of its seed file.
	written map[string]string
	older   []os.DirEntry     // in --out, before the campaign
	night   *storedCampaign   // nil without --store
	setup   *failedSetup      // nil unless the run without faults has failed
	control *evidence.Control // nil without a control run
}

// listedRuns is how many runs, from the first on, are in the JSON report one by one.
const listedRuns = 1000

// shrinkRuns is the number of runs of a search for a smaller case of real servers, without --shrink.
const shrinkRuns = 100

// neverFiredRuns is the size from which a campaign in which a kind of fault never struck is
// suspicious.
const neverFiredRuns = 1000

// neverFiredCostlyRuns is that size for real servers and Go tests, whose campaigns have few runs.
const neverFiredCostlyRuns = 20

// NewCampaign returns the command campaign, and the function with which the commands of a subject.Source make a campaign.
func NewCampaign(con *console.Console, t *target.Target) (*cobra.Command, func(subject.Campaign) error) {
	a := &app{Console: con, Target: t}
	f := &a.flags
	cmd := &cobra.Command{
		Use:   "campaign [SCENARIO...]",
		Short: "Run many seeds, and keep the first failure of each finding",
		Long: `Without names, all scenarios run except the stories, those that fail on purpose,
and long-faults. Each finding gets a seed file at once, and then a smaller
case beside it. The findings and the digest do not depend on the number of
workers, unless --time is given.

--known reads a list of the violations that do not count:

    [[known]]
    finding = "LIN/not-linearizable: put answered too much"
    reason = "put counts a retry twice"
    version = 4             # as the campaign prints it
    expires = 2027-03-31    # optional: its last day (UTC)

Prefer finding. An entry with rule = "LIVE/no-leader" in its place also hides
each future bug that breaks this rule, and so does --ignore. For the keys
symptoms, callers, rate, scenario, detail and with, see
docs/failures/known-violations.md.

Exit codes: 0 pass, 1 violation, 2 a wrong flag or file or a program that does
not build, 3 inconclusive, 4 not deterministic, 70 the harness failed or a run
did not end.`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if f.typed, err = usage.TypedSeedFlag(cmd); err != nil {
				return err
			}
			if err := f.store.check(cmd); err != nil {
				return err
			}
			if !cmd.Flags().Changed("shrink") {
				f.shrinkRuns = shrinkRuns
			}
			if err := a.readCampaign(args, f); err != nil {
				return err
			}
			return a.campaign(args, f)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.seeds, "seeds", "1-100", "`range` of seeds: A-B, A- (from A on), one seed, or random; 1- with --time")
	usage.AddSeedNames(cmd, "seeds")
	flags.StringVar(&f.shard, "shard", "", "run only part `I/N` of the seeds, like 2/3; together, the parts 1/N to N/N make all runs")
	flags.DurationVar(&f.time, "time", 0, "search for this long, plus a tenth, the build and the runs that have begun (at least one, and each stored case); without a last seed, scenarios that find more bugs get more runs")
	flags.IntVar(&f.workers, "workers", 0, "number of parallel runs and builds; 0 for one per core")
	flags.StringVar(&f.out, "out", "simrun-out", "`folder` for seed files; created with the first file")
	flags.StringArrayVar(&f.ignore, "ignore", nil, "do not count violations of these `rules` or properties, like LIVE/no-leader,BOUND; may be repeated")
	flags.StringVar(&f.known, "known", "", "do not count the violations that this `file` lists")
	flags.StringVar(&f.maxInconclusive, "max-inconclusive", "1/100", "`share` of inconclusive runs above which the exit code is 3")
	flags.StringSliceVar(&f.stopAt, "stop-at", nil, "end the campaign at the first run that breaks one of these `properties` or rules, like ES,LIN/not-linearizable (see list --rules); \"violation\" stands for all rules")
	flags.StringArrayVar(&f.set, "set", nil, "change an option in every run, `KEY=VALUE`; may be repeated; seeds whose other options contradict it are left out")
	flags.DurationVar(&f.hang, "hang", campaign.DefaultHang, "give up a run that takes longer, and go on (exit code 70); 0 for no limit")
	flags.DurationVar(&f.shrink, "shrink", 10*time.Second, "search this long for a smaller case of each finding; 0 for no search; without this flag, real servers get 100 runs for each, as far as --time permits")
	usage.AddExperiments(cmd, &f.experiments)
	flags.BoolVar(&f.pages, "pages", false, "also write the page of view for each finding (5 MB each), as far as --time permits")
	flags.BoolVar(&f.requireControl, "require-control", false, "for real servers: exit with 3 unless the self-check detects its deliberate data loss")
	f.store.add(cmd)
	a.AddVolume(cmd)
	return cmd, func(c subject.Campaign) error { return a.campaignOfSource(cmd, c) }
}

// campaignOfSource makes a campaign for a command of Options.Source.
func (a *app) campaignOfSource(cmd *cobra.Command, c subject.Campaign) error {
	if err := usage.RefuseURLs(cmd, nil); err != nil { // it may have parsed its flags only now
		return err
	}
	a.HandOver(cmd, c.Open)
	a.SetQuiet(c.Quiet)
	f := &a.flags
	f.source = c
	defer a.Guard(c.Status)()
	f.config.Seeds, f.share, f.stopAt = c.Seeds, c.MaxInconclusive, c.StopAt
	f.time, f.shrink, f.hang, f.experiments = c.Time, c.Shrink, c.Hang, c.Experiments
	if c.Random {
		f.seeds = campaign.RandomSeed
	}
	if err := cmp.Or(usage.CheckFlags(a.Console, cmd), f.store.check(cmd)); err != nil {
		return err
	}
	if err := a.Open(subject.Request{}); err != nil {
		return err
	}
	return a.campaign(nil, f)
}

func (a *app) campaign(names []string, f *campaignFlags) error {
	if err := a.checkCampaign(names, f); err != nil {
		return err
	}
	var pages *showcmd.Pager
	if f.pages { // it takes a minute the first time
		pages = showcmd.NewPager(a.Console, a.Target, f.hang)
	}
	ctx, release := interrupt.Context(interrupt.ClosedTerminal()...)
	defer release()
	if h, ok := a.Subject().Reporter.(halter); ok {
		h.HaltRunsAt(interrupt.SoonAfter(ctx))
	}

	show := progress.New(a.Console, f.source.Status, f.time)
	f.config.Progress, f.config.Every = show.Update, show.Every()
	f.config.Found = func(k campaign.Kept) {
		if a.Format() == console.GitHub {
			k.Unconfirmed = false // that work may follow
			finding := a.findingReport(k, f.set)
			finding.State = f.night.state(k.Identity)
			var text strings.Builder
			finding.Annotate(&text)
			show.Tell(a.Out(), text.String())
			return
		}
		var text strings.Builder
		a.writeFinding(&text, k, f)
		show.Find(text.String())
	}
	f.config.Failing = func(k campaign.Kept) { a.announceFailing(k, f, show) }
	f.config.Confirmed = func(k campaign.Kept) {
		var text strings.Builder
		a.writeConfirmed(&text, k, f.set)
		if a.Format() != console.GitHub && text.Len() > 0 {
			show.Find(text.String())
		}
	}
	f.config.Shrunk = func(k campaign.Kept) {
		if a.Format() == console.GitHub {
			return // the report names the command
		}
		var text strings.Builder
		a.writeSmaller(&text, k)
		show.Find(text.String())
	}
	f.config.Unshrunk = func(k campaign.Kept) {
		if a.Format() == console.GitHub || ctx.Err() != nil {
			return
		}
		var text strings.Builder
		a.writeUnshrunk(&text, k, f)
		show.Find(text.String())
	}
	f.config.Dropped = func(scenario string, seed uint64, where string) {
		show.Tell(a.Err(), fmt.Sprintf("%s: interrupted: %s, seed %d does not count; it was in %s\n", a.Name(), scenario, seed, cmp.Or(where, "the middle of its run")))
	}
	a.useReporter(ctx, f, show)
	if a.isBrief() {
		a.onlyAnnounce(f, show)
	}
	f.begun, f.config.Meter = time.Now(), campaign.NewMeter()
	if f.store.dir != "" {
		done := a.Busy(console.FirstSilence, "comparing the known entries with the stored cases")
		f.renames = night.FollowRenames(ctx, &f.config, f.store.dir)
		done()
	}
	f.older, _ = os.ReadDir(f.out) // it need not exist
	f.setup = a.checkSetup(ctx, f, show)
	f.control = a.runControl(ctx, f)
	if f.store.dir != "" {
		var err error
		if f.night, err = a.openNight(ctx, f, pages, show); err != nil {
			return err
		}
		defer f.night.Close()
	} else if f.time > 0 { // a night does that itself
		f.config.Time = max(f.time-time.Since(f.begun), time.Nanosecond)
	}
	defer tuneCollector()()
	s, failed := campaign.Do(ctx, f.config)
	show.Clear()
	mistake := failed != nil && !campaign.Internal(failed) && !isUnstored(failed)
	a.SetCode(campaignCode(s, f))
	if errors.As(failed, new(*campaign.DivergedError)) {
		a.SetCode(exit.NotDeterministic)
	} else if mistake {
		a.SetCode(exit.Usage)
	} else if failed != nil {
		a.SetCode(exit.Internal)
	}
	remaining, cancel := f.remaining(ctx)
	defer cancel()
	if f.pages { // their runs get the catalogue of the command
		defer a.Substitute(f.config.Meter.Counting(a.Catalogue(), campaign.ForPages, interrupt.Stopper(remaining).Stopped))()
	}
	if f.night != nil {
		failed = f.night.end(ctx, s, failed)
	}
	if mistake && len(s.Findings) == 0 {
		return failed
	}
	if f.pages {
		var unwritten error
		f.written, unwritten = pages.WritePages(remaining, worstFirst(s))
		failed = errors.Join(failed, a.After(unwritten))
	}
	s.ByPurpose = f.config.Meter.Total()
	if a.Format() == console.JUnit { // it has no case for a Go test that skips
		a.AddToName(skippedWords(s))
	}
	return errors.Join(a.reportCampaign(s, f), failed)
}

// skippedWords names each Go test that has skipped. The words follow the name of the subject.
func skippedWords(s *campaign.Summary) (text string) {
	for i := range s.Totals {
		for _, skip := range s.Totals[i].Evidence.Skipped {
			text += fmt.Sprintf("; skipped in %s: %s", layout.Counted(skip.Count, "seed"), sim.Printable(skip.Name))
		}
	}
	return text
}

// readCampaign checks the scenarios of the command line, and reads its seeds and its share of inconclusive runs.
func (a *app) readCampaign(names []string, f *campaignFlags) (err error) {
	for i, name := range names {
		if _, err := a.Catalogue().Lookup(name); err != nil {
			return err
		}
		if slices.Contains(names[:i], name) {
			return fmt.Errorf("scenario %q is named twice", name)
		}
	}
	if f.config.Seeds, err = a.seeds(f); err != nil {
		return fmt.Errorf("--%s: %w", f.typed, err)
	}
	if f.share, err = sim.ParseRatio(f.maxInconclusive); err != nil {
		return fmt.Errorf("--max-inconclusive: %w", err)
	}
	return nil
}

// checkCampaign makes the configuration, or says what is wrong with the command line.
func (a *app) checkCampaign(names []string, f *campaignFlags) (err error) {
	named, seeds := len(names) > 0, f.config.Seeds
	if !named {
		names = a.Catalogue().Names(false)
	}
	var shard campaign.Shard
	if f.shard != "" {
		if shard, err = campaign.ParseShard(f.shard); err != nil {
			return fmt.Errorf("--shard %w", err)
		}
	}
	if err := errors.Join(usage.NotNegative("time", f.time), usage.NotNegative("hang", f.hang), usage.NotNegative("shrink", f.shrink), usage.NotNegative("put-last", f.source.PutLast)); err != nil {
		return err
	}
	if err := usage.CheckFolder("--out", f.out); err != nil {
		return err
	}
	for _, phrase := range f.stopAt {
		if err := campaign.CheckRule(a.Catalogue(), phrase); err != nil && phrase != usage.AtViolation {
			return a.WithUnused(fmt.Errorf("--stop-at: %w", err))
		}
	}
	known := &campaign.Known{Paths: a.Paths()}
	for _, rule := range rules(f.ignore) {
		err := campaign.CheckRule(a.Catalogue(), rule)
		if err == nil {
			err = known.Ignore(rule, "--ignore "+rule)
		}
		if err != nil {
			return a.WithUnused(fmt.Errorf("--ignore: %w", err))
		}
	}
	if f.known != "" {
		if err := known.ReadKnown(a.Catalogue(), f.known); err != nil {
			return a.WithUnused(err)
		}
	}
	if names, err = a.accepting(names, named, seeds, f.set); err != nil {
		return err
	}
	if err := a.CompileFor(names...); err != nil {
		return err
	}
	if a.Subject().Unused != "" && (a.Quiet() || f.time > 0) { // the report comes late, or never
		a.Note("this campaign tests " + a.Tested(names...))
	}
	f.config = campaign.Config{
		Catalogue: a.Catalogue(), Scenarios: names, Seeds: seeds, Shard: shard, Time: f.time, Workers: f.workers, Set: f.set, Hang: f.hang,
		StopAt: f.stopAt, KeepRuns: listedRuns, Known: known, Out: f.out, Hints: a.Hints, Shrink: f.shrink, ShrinkRuns: f.shrinkRuns,
		Experiments: f.experiments, PutLast: f.source.PutLast, Tests: f.source.Tests, Build: f.source.Build, BuildRest: f.source.BuildRest,
		NoSecondRun: a.Subject().Omitted.Checks,
	}
	f.config.Catalogue = known.Supervising(context.Background(), f.config.Catalogue, further.All) // for the replays of a night
	if a.Subject().Omitted.SeedFiles {
		f.config.Out = ""
	}
	return nil
}

// rules returns the rules in the values of a flag, each of which may name several.
func rules(values []string) (all []string) {
	for _, value := range values {
		all = append(all, strings.Split(value, ",")...)
	}
	return all
}

// accepting returns the scenarios that have seeds for the options of --set. It returns an error if
// there are none, or if the user named one of the others.
func (a *app) accepting(names []string, named bool, seeds campaign.Range, set []string) (rest []string, err error) {
	var left []*campaign.RefusedError
	for _, name := range names {
		refused, err := a.refuses(name, seeds, set)
		switch {
		case err != nil:
			return nil, err
		case refused == nil:
			rest = append(rest, name)
		case named:
			return nil, refused
		default:
			left = append(left, refused)
		}
	}
	if len(rest) == 0 {
		return nil, left[0]
	}
	for _, refused := range left {
		fmt.Fprintf(a.Err(), "scenario %s is left out: %v\n", refused.Scenario, refused.Err)
	}
	return rest, nil
}

// refuses returns the reason of the first seed if the first thousand seeds of a scenario refuse the
// options of --set. Another error means that a case cannot be made.
func (a *app) refuses(name string, seeds campaign.Range, set []string) (first *campaign.RefusedError, err error) {
	accepted := false
	for i := range min(seeds.Last-seeds.First, 999) + 1 {
		if accepted && i >= 16 {
			break
		}
		var refused *campaign.RefusedError
		switch _, err := campaign.Case(a.Catalogue(), name, seeds.First+i, set); {
		case err == nil:
			accepted = true
		case !errors.As(err, &refused):
			return nil, err
		case first == nil:
			first = refused
		}
	}
	if accepted {
		first = nil
	}
	return first, nil
}

// seeds returns the range of --seeds. Random seeds are as many as there are by default, or without
// end where --time ends the campaign.
func (a *app) seeds(f *campaignFlags) (campaign.Range, error) {
	switch {
	case strings.EqualFold(f.seeds, campaign.RandomSeed) && f.store.dir != "": // the night moves them
		if f.time > 0 {
			return campaign.Range{First: 1, Last: 1<<64 - 1}, nil
		}
		return campaign.Range{First: 1, Last: 100}, nil
	case strings.EqualFold(f.seeds, campaign.RandomSeed) && f.shard != "":
		return campaign.Range{}, errors.New("each shard would choose other seeds: give all shards the same number")
	case strings.EqualFold(f.seeds, campaign.RandomSeed):
		first := campaign.DrawSeed()
		last := first + 99
		if f.time > 0 {
			last = 1<<64 - 1
		}
		drawn := campaign.Range{First: first, Last: last}
		fmt.Fprintf(a.Err(), "chosen: --seeds %s\n", drawn)
		return drawn, nil
	case f.typed == "" && f.time > 0:
		return campaign.Range{First: 1, Last: 1<<64 - 1}, nil
	}
	return campaign.ParseRange(f.seeds)
}

// campaignCode decides whether a campaign has passed.
func campaignCode(s *campaign.Summary, f *campaignFlags) int {
	switch {
	case s.Interrupted, s.ShrinkCut:
		return exit.Interrupted
	case slices.ContainsFunc(s.Kept, func(k campaign.Kept) bool { return errors.As(k.Problem, new(*campaign.DivergedError)) }):
		return exit.NotDeterministic
	case s.Verdicts[scenarios.Violation] > 0, f.setup != nil:
		return exit.Violation
	case s.Empty():
		return exit.Pass
	case s.Runs == 0: // nothing was tried, so nothing is known
		return exit.Inconclusive
	case campaign.Exceeds(s.Verdicts[scenarios.Inconclusive], s.Runs, f.share), evidenceOf(s).Lacks(), f.lacksControl():
		return exit.Inconclusive
	}
	return exit.Pass
}

// halter is a subject.Reporter whose runs can take any time, as those of Go tests can.
type halter interface{ HaltRunsAt(sim.Stopper) }

// seedLooksLikeCount reports whether --seeds has one number, which the user may have meant as the number of seeds.
func (f *campaignFlags) seedLooksLikeCount() bool {
	const largestCount = 1_000_000
	n, _ := strconv.Atoi(f.seeds) // 0 for a range
	return f.typed == "seeds" && n > 1 && n <= largestCount
}
