package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/cmd/simrun/cli"
	"raftsim/internal/cli/document"
	"raftsim/internal/store"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
)

// These are the findings of the scenario "buggy".
const (
	bugTwo   = "LIN/not-linearizable: 2 clients"
	bugThree = "LIN/not-linearizable: 3 clients"
)

// buggy is the map with a judge that objects to runs with certain numbers of clients. The number 12 is
// another bug in runs with two clients.
type buggy struct {
	workload.KV
	clients []int
}

func (b buggy) NewSession() workload.Session {
	return &buggySession{Session: b.KV.NewSession(), bugs: b.clients}
}

type buggySession struct {
	workload.Session
	bugs    []int
	clients int
}

func (s *buggySession) Reset(p workload.Plan) error {
	s.clients = p.Clients
	return s.Session.Reset(p)
}

func (s *buggySession) Judge(order []checker.Execution, budget uint64) workload.Judgement {
	j := s.Session.Judge(order, budget)
	if at := slices.IndexFunc(s.bugs, func(bug int) bool { return bug%10 == s.clients }); at >= 0 {
		j.Violations = append(j.Violations, checker.Violation{
			Property: checker.Linearizability, Rule: "not-linearizable", Mark: fmt.Sprint(s.bugs[at], " clients"), Detail: "too many clients",
		})
	}
	return j
}

// system is a user's system with cheap runs. In the scenario "buggy", seeds 5, 10 ... have two clients, and the
// other multiples of 23 have three. The scenario "quiet" calls visit before each run. Its seeds 7, 14 ... are
// inconclusive.
func system(visit func(seed uint64), bugs ...int) *scenarios.Catalogue {
	small := func(seed uint64, clients int) *scenarios.Case {
		c := &scenarios.Case{Options: scenarios.Defaults(), Base: builtin("calm").Make(seed).Base}
		c.Options.Cluster.Nodes, c.Options.Workload.Clients, c.Options.Run.Window = 1, clients, 100*time.Millisecond
		return c
	}
	cat, err := scenarios.NewCatalogue(
		scenarios.Scenario{Name: "quiet", Application: undecided{}, Make: func(seed uint64) *scenarios.Case {
			if visit != nil {
				visit(seed)
			}
			if seed%7 == 0 {
				return small(seed, 4)
			}
			return small(seed, 1)
		}},
		scenarios.Scenario{Name: "buggy", Application: buggy{clients: bugs}, Make: func(seed uint64) *scenarios.Case {
			switch {
			case seed%5 == 0:
				return small(seed, 2)
			case seed%23 == 0:
				return small(seed, 3)
			}
			return small(seed, 1)
		}},
	)
	if err != nil {
		panic(err)
	}
	return cat
}

// stored is the command of a system with both bugs. At the seed $GATE of "quiet", it says so and waits for ever.
func stored() {
	gate, _ := strconv.ParseUint(os.Getenv("GATE"), 10, 64)
	os.Exit(cli.MainOf(system(func(seed uint64) {
		if seed == gate {
			fmt.Fprintln(os.Stderr, "at the gate")
			select {}
		}
	}, 2, 3), cli.Options{Name: "sim"}, os.Args[1:], os.Stdout, os.Stderr))
}

// place is a folder with a store.
type place struct {
	t   *testing.T
	dir string
}

func newPlace(t *testing.T) place { return place{t, t.TempDir()} }

func (p place) store() string { return filepath.Join(p.dir, "store") }

func (p place) arguments(more string) []string {
	return append([]string{
		"campaign", "--store", p.store(), "--out", filepath.Join(p.dir, "out"), "--format=json", "--workers=1", "--hang=0", "--shrink=1h", "--max-inconclusive=1/2",
	}, strings.Fields(more)...)
}

// campaign runs a campaign in this process, and returns its report and its text for people.
func (p place) campaign(cat *scenarios.Catalogue, more string, code int) (*cli.Report, string) {
	p.t.Helper()
	var out, text bytes.Buffer
	if got := cli.MainOf(cat, cli.Options{Name: "sim"}, p.arguments(more), &out, &text); got != code {
		p.t.Errorf("campaign %s: exit code %d, want %d\n%s", more, got, code, &text)
	}
	r := &cli.Report{Campaign: &document.CampaignReport{Store: new(document.StoreReport)}}
	if out.Len() > 0 {
		if err := json.Unmarshal(bytes.ReplaceAll(out.Bytes(), []byte(p.dir), nil), r); err != nil {
			p.t.Error(err)
		}
	}
	return r, strings.Join(strings.Fields(text.String()), " ")
}

func (p place) history() *store.History {
	p.t.Helper()
	s, err := store.Open(p.store())
	if err != nil {
		p.t.Fatal(err)
	}
	defer s.Close()
	h, err := s.History(store.Expect{})
	if err != nil {
		p.t.Fatal(err)
	}
	return h
}

func (p place) files(pattern string) []string {
	names, _ := filepath.Glob(filepath.Join(p.store(), "nights", "*", pattern))
	return names
}

// known writes a list of known violations with one entry, and returns the flag for it.
func (p place) known(line string) string {
	path := filepath.Join(p.dir, "known.toml")
	if err := os.WriteFile(path, []byte("[[known]]\nreason = \"later\"\n"+line+"\n"), 0o666); err != nil {
		p.t.Fatal(err)
	}
	return " --known " + path
}

func equal(t *testing.T, what string, got, want any) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		a, _ := json.Marshal(got)
		b, _ := json.Marshal(want)
		t.Errorf("%s:\n got %s\nwant %s", what, a, b)
	}
}

// sameReport compares all but the time, and the runs that were made before.
func sameReport(t *testing.T, got, want *cli.Report) {
	t.Helper()
	got.Campaign.WallNS, got.Campaign.Store.Resumed = want.Campaign.WallNS, want.Campaign.Store.Resumed
	equal(t, "report", got, want)
}

func contains(t *testing.T, text, part string) {
	t.Helper()
	if !strings.Contains(text, part) {
		t.Errorf("%q is not in:\n%s", part, text)
	}
}

func states(r *cli.Report) (all []string) {
	for _, f := range r.Campaign.Findings {
		all = append(all, f.Identity+" "+f.State)
	}
	return all
}

func outcomes(r *cli.Report) (all []string) {
	for _, replay := range r.Campaign.Store.Replays {
		all = append(all, strings.TrimSpace(replay.Identity+" "+replay.Outcome+" "+replay.Shows))
	}
	return all
}

// The shards write one store at the same time, and one of them runs twice.
func TestShardsInOneStoreEqualTheWholeCampaign(t *testing.T) {
	const flags = "--night 1 --seeds 1-30 --shrink 0"
	whole, shared, cat := newPlace(t), newPlace(t), system(nil, 2, 3)
	whole.campaign(cat, flags, 1)
	var shards sync.WaitGroup
	for _, shard := range []string{"1/3", "2/3", "3/3", "2/3"} {
		shards.Go(func() { shared.campaign(cat, flags+" --shard "+shard, 1) })
	}
	shards.Wait()
	got, want := shared.history(), whole.history()
	equal(t, "runs", want.Last().Tally.Total(), store.Runs{Passed: 49, Violated: 7, Inconclusive: 4})
	equal(t, "tally", got.Last().Tally, want.Last().Tally)
	equal(t, "the longest outage has a seed", got.Last().Tally.Evidence.Outage.Seed > 0, true)
	equal(t, "verdict", got.Verdict(), want.Verdict())
	equal(t, "skipped", len(got.Skipped), 0)
}

func TestMergedShardsEqualTheWholeCampaign(t *testing.T) {
	const flags = "--night 1 --seeds 1-30 --shrink 0 --ignore LIN"
	whole, merged, cat := newPlace(t), newPlace(t), system(nil, 2, 3)
	report, _ := whole.campaign(cat, flags, 0)
	merge := []string{"merge", "--out", merged.store()}
	for _, shard := range []string{"3/3", "1/3", "2/3"} {
		p := newPlace(t)
		p.campaign(cat, flags+" --shard "+shard, 0)
		merge = append(merge, p.store())
	}
	var text bytes.Buffer
	equal(t, "exit code for findings that a broad entry hides", cli.Main(cat, merge, &text, &text), 1)
	got, want := merged.history(), whole.history()
	tally := got.Last().Tally
	equal(t, "tally", tally, want.Last().Tally)
	equal(t, "digest", scenarios.FormatDigest(tally.Digest), report.Campaign.Store.Digest)
	for name, count := range report.Counts {
		equal(t, name, tally.Counters[name]+tally.Peaks[name], count)
	}
	for i := range want.Findings {
		if got.Findings[i].Case == nil {
			t.Errorf("%s has no case", got.Findings[i].Identity)
		}
		got.Findings[i].Case, want.Findings[i].Case = nil, nil // each shard has stored its own first seed
	}
	equal(t, "findings", got.Findings, want.Findings)
	equal(t, "number of findings", len(got.Findings), 2)
}

func TestNightsRememberFindings(t *testing.T) {
	p := newPlace(t)
	r, _ := p.campaign(system(nil, 2), "buggy --night 1 --build a --seeds 1-10", 1)
	equal(t, "first night", states(r), []string{bugTwo + " new"})
	c := p.history().Findings[0].Case
	if !c.Shrunk || c.SizeWords == "" || !strings.Contains(c.Explanation, "too many clients") || c.Commands[0].Line != "sim replay {file}" {
		t.Errorf("case %+v", c)
	}
	var text bytes.Buffer
	equal(t, "replay of the stored file", cli.Main(system(nil, 2), []string{"replay", filepath.Join(p.store(), c.File)}, &text, &text), 1)

	cases := len(p.files("case-*"))
	again, _ := p.campaign(system(nil, 2), "buggy --night 2 --build b --seeds 11-20 --shrink 1ns", 1)
	equal(t, "second night", append(states(again), outcomes(again)...), []string{bugTwo + " known", bugTwo + " reproduced"})
	equal(t, "smallest case without a search", again.Campaign.Findings[0].Shrunk, r.Campaign.Findings[0].Shrunk)
	equal(t, "cases", len(p.files("case-*")), cases)

	r, said := p.campaign(system(nil, 2), "quiet --night 3 --build b --seeds 1", 1)
	equal(t, "only the case shows it", []any{r.Verdict, states(r), r.Campaign.Violated}, []any{"violation", []string{bugTwo + " known"}, uint64(0)})
	contains(t, said, bugTwo+" (seen before), in a stored case")
	p.campaign(system(nil, 2), "quiet --night 4 --build b --seeds 1"+p.known(fmt.Sprintf("finding = %q", bugTwo)), 0)

	r, _ = p.campaign(system(nil), "buggy --night 5 --build c --seeds 1-30", 0)
	equal(t, "after the fix", []any{outcomes(r), p.history().Findings[0].State}, []any{[]string{bugTwo + " passes"}, store.Fixed})
	r, _ = p.campaign(system(nil, 2), "buggy --night 6 --build d --seeds 1-5", 1)
	equal(t, "it returns", states(r), []string{bugTwo + " back again"})
}

func TestAnUnfinishedSearchGoesOnInTheNextNight(t *testing.T) {
	p, earlier, cat := newPlace(t), newPlace(t), system(nil, 2)
	earlier.campaign(cat, "buggy --night 1 --build a --seeds 5 --shrink 0", 1)
	c := earlier.history().Findings[0].Case
	text, err := os.ReadFile(filepath.Join(earlier.store(), c.File))
	if err != nil {
		t.Fatal(err)
	}
	s, err := store.Create(p.store())
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	c.Search = []byte(`{"Runs": 1000000}`)
	if err := s.AddCase(c, text, nil); err != nil {
		t.Fatal(err)
	}
	r, _ := p.campaign(cat, "buggy --night 2 --build a --seeds 10", 1)
	if shrunk := r.Campaign.Findings[0].Shrunk; !shrunk.Finished || shrunk.Runs <= 1000000 || !p.history().Findings[0].Case.Shrunk {
		t.Errorf("search %+v", shrunk)
	}
}

func TestOnlySmallCasesHaveNeeds(t *testing.T) {
	for shrink, want := range map[string]string{"0": "", "1h": "no fault"} {
		p := newPlace(t)
		p.campaign(system(nil, 2), "buggy --seeds 5 --shrink "+shrink, cli.ExitViolation)
		equal(t, "needs", p.history().Findings[0].Case.Needs.String(), want)
	}
}

func TestHiddenFindingsGetCases(t *testing.T) {
	p := newPlace(t)
	r, _ := p.campaign(system(nil, 2), "buggy --night 1 --seeds 5"+p.known(`rule = "LIN"`), 0)
	contains(t, strings.Join(r.Notes, "\n"), "new, but /known.toml:1 hides it: "+bugTwo)
	if c := p.history().Findings[0].Case; c == nil || !c.Shrunk || c.Known == "" || c.Explanation == "" {
		t.Errorf("case %+v", c)
	}
}

func TestAFindingThatCountsDoesNotTakeAHiddenCase(t *testing.T) {
	p, hidden := newPlace(t), system(nil, 2).Scenarios()[1]
	other := hidden
	other.Name = "other"
	cat, err := scenarios.NewCatalogue(hidden, other)
	if err != nil {
		t.Fatal(err)
	}
	known := p.known("rule = 'LIN'\nscenario = 'buggy'")
	p.campaign(cat, "buggy --night 1 --seeds 5"+known, 0)
	r, _ := p.campaign(cat, "other --night 2 --seeds 5"+known, 1)
	text, _ := os.ReadFile(p.dir + r.Campaign.Findings[0].Small)
	contains(t, string(text), `scenario = "other"`)
}

func TestShardsShareTheReplays(t *testing.T) {
	p := newPlace(t)
	p.campaign(system(nil, 2, 3), "buggy --night 1 --build a --seeds 20-23 --shrink 0", 1)
	var all []string
	for _, shard := range []string{"1/3", "2/3", "3/3"} {
		r, _ := p.campaign(system(nil), "quiet --night 2 --build b --seeds 1-3 --shard "+shard, 0)
		all = append(all, outcomes(r)...)
	}
	slices.Sort(all)
	equal(t, "replays", all, []string{bugTwo + " passes", bugThree + " passes"})
}

func TestAnotherBuildReplaysTheCasesOfTheSameNight(t *testing.T) {
	p := newPlace(t)
	p.campaign(system(nil, 2), "buggy --night 1 --build a --seeds 5 --shrink 0", 1)
	r, _ := p.campaign(system(nil, 2), "buggy --night 1 --build b --seeds 1", 1)
	equal(t, "replays", outcomes(r), []string{bugTwo + " reproduced"})
}

func TestACaseThatShowsAnotherFindingIsStoredForIt(t *testing.T) {
	const other = "LIN/not-linearizable: 12 clients"
	p := newPlace(t)
	p.campaign(system(nil, 2), "buggy --night 1 --build a --seeds 5 --shrink 0", 1)
	r, _ := p.campaign(system(nil, 12), "quiet --night 2 --build b --seeds 1"+p.known(fmt.Sprintf("finding = %q", bugTwo)), 1)
	equal(t, "report", append(states(r), outcomes(r)...), []string{other + " new", bugTwo + " another finding " + other})
	if f := p.history().Findings[0]; f.Identity != other || f.Case == nil || f.Case.Identity != other {
		t.Errorf("finding %+v", f)
	}
}

// The power fails a moment before the server has voted. It does so in time in a similar run.
const tooEarly = `-- case.toml --
version = 1
scenario = "canary"
seed = "1"
base = "calm"
[cluster]
nodes = 1
[disk]
lying_sync = true
[run]
decode_disks = false
-- overrides --
blackout #0 = at 1.125s for 100ms side n1
-- expect --
verdict = "violation"
signature = "ES/term-went-back"
digest = "b12a8b90d6133900"
steps = 248
`

func TestACaseThatHasMovedIsStoredAgain(t *testing.T) {
	p := newPlace(t)
	cat, err := scenarios.NewCatalogue(builtin("canary"), system(nil).Scenarios()[0])
	if err != nil {
		t.Fatal(err)
	}
	p.campaign(cat, "quiet --night 1 --build a --seeds 1", 0)
	s, err := store.Open(p.store())
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	first, err := cat.Case("canary", 1)
	if err != nil {
		t.Fatal(err)
	}
	res, err := scenarios.NewRunner(cat).Run(first, scenarios.RunOptions{})
	if err != nil {
		t.Fatal(err)
	}
	c := &store.Case{Identity: res.Identity(), Night: "1", Build: store.Build{Hash: "old"}, Scenario: "canary", Shrunk: true, Size: 1}
	if err := s.AddCase(c, []byte(tooEarly), nil); err != nil {
		t.Fatal(err)
	}
	r, _ := p.campaign(cat, "quiet --night 2 --build b --seeds 1", 1)
	equal(t, "second night", outcomes(r), []string{c.Identity + " moved"})
	r, _ = p.campaign(cat, "quiet --night 3 --build b --seeds 1", 1)
	equal(t, "third night", outcomes(r), []string{c.Identity + " reproduced"})
}

func TestCasesThatCannotBeReplayedAreNamed(t *testing.T) {
	p := newPlace(t)
	p.campaign(system(nil, 2), "buggy --night 1 --seeds 5 --shrink 0", 1)
	without, err := scenarios.NewCatalogue(system(nil).Scenarios()[0])
	if err != nil {
		t.Fatal(err)
	}
	r, said := p.campaign(without, "--night 2 --seeds 1", 0)
	equal(t, "replays", outcomes(r), []string{bugTwo + " unreadable"})
	contains(t, said, `unknown scenario "buggy"`)

	file := p.files("seed-*")[0]
	if err := os.WriteFile(file, []byte("half"), 0o666); err != nil {
		t.Fatal(err)
	}
	_, said = p.campaign(system(nil, 2), "quiet --night 3 --seeds 1", 0)
	contains(t, said, "skipped "+file)
}

func TestAnEndedCampaignIsNotCountedAgain(t *testing.T) {
	const flags = "--night 1 --build a --seeds random --shrink 0 --shard 2/10"
	p, cat := newPlace(t), system(nil)
	first, _ := p.campaign(cat, flags, 0)
	files := p.files("*")
	second, said := p.campaign(cat, flags, 0)
	contains(t, said, "has ended before")
	equal(t, "runs that were made before", second.Campaign.Store.Resumed, uint64(20))
	sameReport(t, second, first)
	equal(t, "files", p.files("*"), files)

	other, _ := p.campaign(cat, flags+" --shard 3/10", 0)
	equal(t, "seeds of another shard", other.Campaign.Seeds, first.Campaign.Seeds)
	if next, _ := p.campaign(cat, flags+" --night 2", 0); next.Campaign.Seeds == first.Campaign.Seeds {
		t.Errorf("two nights have the seeds %s", next.Campaign.Seeds)
	}
}

func TestAStoreThatCannotBeWrittenIsNoPass(t *testing.T) {
	const flags = "quiet --night 1 --seeds 1-20"
	p := newPlace(t)
	folder := filepath.Join(p.store(), "nights", "night-1")
	r, said := p.campaign(system(func(seed uint64) {
		if seed == 18 && (os.Rename(folder, folder+"-away") != nil || os.WriteFile(folder, nil, 0o666) != nil) {
			t.Error("the store is still there")
		}
	}), flags, cli.ExitInternal)
	contains(t, said, "cannot write")
	equal(t, "verdict", r.Verdict, "inconclusive")
	if os.Remove(folder) != nil || os.Rename(folder+"-away", folder) != nil {
		t.Fatal("the store is not back")
	}
	equal(t, "verdict of the night", p.history().Verdict().Code, cli.ExitInconclusive)
	got, _ := p.campaign(system(nil), flags, 0)
	want, _ := newPlace(t).campaign(system(nil), flags, 0)
	sameReport(t, got, want)
}

func TestMistakesWithAStore(t *testing.T) {
	p := newPlace(t)
	for flags, want := range map[string]string{
		"--night=":           "--night",
		"--build=":           "--build",
		"--checkpoint 0":     "--checkpoint",
		"--store=":           "--store",
		"--shard 1/200000":   "at most 100000 shards",
		"--out " + p.store(): "must be outside of the store",
	} {
		_, said := p.campaign(system(nil), flags, cli.ExitUsage)
		contains(t, said, want)
	}
	var text bytes.Buffer
	equal(t, "exit code", cli.Main(system(nil), []string{"campaign", "--night", "1"}, &text, &text), cli.ExitUsage)
	contains(t, text.String(), "--night needs --store")
	entries, _ := os.ReadDir(p.dir)
	equal(t, "files", len(entries), 0)
}
