package store

import (
	"fmt"
	"testing"
)

// change changes a night of 100 runs that pass, on a build and with seeds of its own.
type change func(*Checkpoint)

func runs(scenario string, n uint64) change {
	return func(c *Checkpoint) { c.Tally.Scenarios[scenario] = Runs{Passed: n} }
}

func shows(identity string, n uint64) change {
	return func(c *Checkpoint) { c.show(identity, "calm", n, "") }
}

func hides(e Entry, identity string) change {
	return func(c *Checkpoint) {
		c.Plan.Known = append(c.Plan.Known, e)
		c.show(identity, "calm", 10, e.Place)
	}
}

func build(hash string) change { return func(c *Checkpoint) { c.Plan.Build.Hash = hash } }

func programs(hash string) change { return func(c *Checkpoint) { c.Plan.Build.Programs = hash } }

func servers(hash string) change { return func(c *Checkpoint) { c.Plan.Build.Servers = hash } }

// cutsShort gives 10 runs each of three known findings.
func cutsShort(c *Checkpoint) {
	for _, identity := range []string{"CRASH/program-ended: exit code 1", "LIVE/no-final-reads", "BOUND/busy-without-answers"} {
		hides(Entry{Place: identity, Finding: identity}, identity)(c)
	}
}

func cut(n uint64) change {
	return func(c *Checkpoint) { c.Tally.Scenarios["calm"] = Runs{Passed: c.Tally.Total().Passed, CutShort: n} }
}

func replays(outcome Outcome, shows string) change {
	return func(c *Checkpoint) {
		c.Replays = append(c.Replays, Replay{Case: "a", Identity: bugA, Scenario: "calm", Outcome: outcome, Shows: shows})
	}
}

func TestStatesOfFindings(t *testing.T) {
	type night struct {
		changes []change
		want    string // the state of A, its clean and needed runs, and the exit code
	}
	is := func(want string, changes ...change) night { return night{changes, want} }
	first := is("new 0/46 exit 1", shows(bugA, 10))
	sameSeeds := func(c *Checkpoint) { c.Plan.Seeds = "1-30" }
	scope := func(s Scope) change { return func(c *Checkpoint) { c.Plan.Scopes = map[string]Scope{"calm": s} } }
	kills, pauses := scope(Scope{"kill": 1, "recovery": -5}), scope(Scope{"pause": 1, "recovery": -5})
	afterKill := is("new 0/46 exit 1", shows(bugA, 10), kills)
	unrecorded, withSnapshots := scope(Scope{"Abilities.Strict": -1}), scope(Scope{"Abilities.Strict": -1, "Abilities.Snapshots": 1, "Abilities.Transfer": 1})
	withoutSnapshots := scope(Scope{"Abilities.Strict": -1, "Abilities.Transfer": 1})
	client := func(hash string) change {
		return func(c *Checkpoint) { c.Plan.Checks = map[string]Checks{"calm": {"the client": hash}} }
	}
	upgraded := func(hash string) change {
		return func(c *Checkpoint) { c.Plan.Build.Programs, c.Plan.Build.Runtime = hash, 2 }
	}
	steeredPast := func(identity string) change {
		return func(c *Checkpoint) { c.Tally.Steered = map[string]Runs{Pair("calm", identity): {Passed: 90}} }
	}
	withOverlay := func(c *Checkpoint) { c.Plan.Build.Overlay = 1 }
	onARM := func(c *Checkpoint) { c.Plan.Build.Architecture = "arm64" }
	withClient := is("new 0/46 exit 1", shows(bugA, 10), client("a"))
	for name, nights := range map[string][]night{
		"a core that declares less proves nothing": {
			is("new 0/46 exit 1", shows(bugA, 10), withSnapshots), is("not seen 0/46 exit 0", withoutSnapshots), is("fixed 100/46 exit 0", withSnapshots),
		},
		"an older night gets the next abilities": {
			is("new 0/46 exit 1", shows(bugA, 10), unrecorded), is("known 0/46 exit 1", shows(bugA, 10), withSnapshots),
			is("not seen 0/46 exit 0", withoutSnapshots), is("fixed 100/46 exit 0", withSnapshots),
		},
		"a night without abilities does not prevent a fix": {is("new 0/46 exit 1", shows(bugA, 10), unrecorded), is("fixed 100/46 exit 0", withSnapshots)},
		"with another client it is only gone": {
			withClient, is("not seen 9/46 exit 0", runs("calm", 9), client("b")), is("gone 109/46 exit 0", client("b")), is("gone 209/46 exit 0", client("b")),
			is("gone 218/46 exit 0", runs("calm", 9), client("a")), is("fixed 109/46 exit 0", client("a")),
		},
		"runs that are steered past it are no fix": {
			first, is("not seen 10/46 exit 0", steeredPast(bugA)), is("fixed 110/46 exit 0", steeredPast(bugB)),
		},
		"a newer runtime is no fix": {
			first, is("not seen 0/184 exit 0", upgraded("a")), is("not seen 0/276 exit 0", upgraded("a")), is("not seen 100/276 exit 0", upgraded("b")),
			is("not seen 200/276 exit 0", upgraded("b")), is("fixed 300/276 exit 0", upgraded("b")),
		},
		"nor is a newer overlay": {
			is("new 0/46 exit 1", shows(bugA, 10), upgraded("a")), is("not seen 0/184 exit 0", upgraded("b"), withOverlay),
			is("not seen 100/184 exit 0", upgraded("c"), withOverlay), is("fixed 200/184 exit 0", upgraded("c"), withOverlay),
		},
		"another architecture is no fix":      {first, is("not seen 0/46 exit 0", onARM), is("fixed 100/46 exit 0")},
		"nor is amd64 for a finding of arm64": {is("new 0/46 exit 1", shows(bugA, 10), onARM), is("not seen 0/46 exit 0"), is("fixed 100/46 exit 0", onARM)},
		"a replay on another architecture does not count": {
			first, is("known 0/92 exit 1", replays(Reproduced, "")), is("not seen 0/92 exit 0", replays(Passes, ""), onARM), is("not seen 100/92 exit 0"),
		},
		"another architecture does not stand for the newer runtime": {first, is("not seen 0/46 exit 0", upgraded("a"), onARM), is("not seen 0/184 exit 0", upgraded("b"))},
		"a newer runtime makes no finding gone":                     {withClient, is("not seen 0/184 exit 0", upgraded("a"), client("b"))},
		"a fix before the newer runtime counts":                     {first, is("not seen 45/46 exit 0", runs("calm", 45)), is("fixed 145/46 exit 0", upgraded("a"))},
		"a fix within the newer runtime counts":                     {is("new 0/46 exit 1", shows(bugA, 10), upgraded("a")), is("fixed 100/46 exit 0", upgraded("b"))},
		"clean runs decide if a case cannot tell":                   {first, is("known 0/92 exit 1", replays(Reproduced, "")), is("fixed 100/92 exit 0", replays(CannotTell, ""))},
		"a gone finding is back again":                              {withClient, is("gone 100/46 exit 0", client("b")), is("back again 0/46 exit 1", hides(namesA, bugA))},
		"each client that has shown it counts":                      {withClient, is("known 0/92 exit 1", replays(Reproduced, ""), client("b")), is("fixed 100/92 exit 0", replays(Passes, ""), client("b"))},
		"an older night names no client":                            {first, is("gone 100/46 exit 0", client("a"))},
		"which matters only with a program":                         {first, is("fixed 100/46 exit 0", client(""))},
		"an unlisted finding stays red":                             {first, is("known 0/46 exit 1", shows(bugA, 10))},
		"a listed finding is green":                                 {first, is("known 0/46 exit 0", hides(namesA, bugA))},
		"a fix needs 4.6/p runs":                                    {first, is("not seen 45/46 exit 0", runs("calm", 45)), is("fixed 46/46 exit 0", runs("calm", 1)), is("fixed 46/46 exit 0")},
		"back again, then known":                                    {first, is("fixed 100/46 exit 0"), is("back again 0/92 exit 1", shows(bugA, 5)), is("known 0/62 exit 0", hides(namesA, bugA))},
		"back again is red if listed":                               {first, is("fixed 100/46 exit 0"), is("back again 0/46 exit 1", hides(namesA, bugA))},
		"seen after not seen is known, at a lower rate": {
			is("new 0/460 exit 1", shows(bugA, 1)), is("not seen 100/460 exit 0"), is("known 0/690 exit 1", shows(bugA, 1)),
		},
		"the same build is never a fix": {first, is("not seen 0/506 exit 0", build("build1"), runs("calm", 1000))},
		"a build without a name is not": {first, is("not seen 0/46 exit 0", build(""))},
		"the same seeds count once": {
			first, is("not seen 30/46 exit 0", build("b"), sameSeeds, runs("calm", 30)), is("not seen 30/46 exit 0", build("b"), sameSeeds, runs("calm", 30)),
		},
		"the same seeds count once on all builds": {
			first, is("not seen 30/46 exit 0", sameSeeds, runs("calm", 30)), is("not seen 30/46 exit 0", sameSeeds, runs("calm", 30)),
		},
		"a known finding of its rule may hide it": {
			first, is("not seen 40/46 exit 0", runs("calm", 50), hides(Entry{Place: "known.toml:9", Finding: bugB}, bugB)),
		},
		"a known finding of another rule does not": {
			first, is("fixed 50/46 exit 0", runs("calm", 50), hides(Entry{Place: "known.toml:9", Finding: "ES/two-leaders"}, "ES/two-leaders")),
		},
		"runs that were cut short are not clean":   {first, is("not seen 40/46 exit 0", runs("calm", 50), cutsShort, cut(10))},
		"also without a known finding":             {first, is("not seen 0/46 exit 0", runs("calm", 50), cut(50))},
		"an older checkpoint counts each sighting": {first, is("not seen 20/46 exit 0", runs("calm", 50), cutsShort)},
		"another cluster.toml mends nothing": {
			is("new 0/46 exit 1", shows(bugA, 10), programs("p")), is("not seen 0/92 exit 0", programs("p")), is("fixed 100/92 exit 0", programs("q")),
		},
		"nor does another client": {
			is("new 0/46 exit 1", shows(bugA, 10), servers("s")), is("not seen 0/92 exit 0", servers("s")), is("fixed 100/92 exit 0", servers("t")),
		},
		"an older store learns its servers": {
			first, is("not seen 0/92 exit 0", programs("build1"), servers("s")), is("not seen 0/138 exit 0", servers("s")),
		},
		"an older store names its programs by the hash": {first, is("not seen 0/92 exit 0", programs("build1"))},
		"or by its cases": {
			first, is("not seen 0/92 exit 0", programs("p"), replays(OtherPath, ""), func(c *Checkpoint) { c.Replays[0].SamePrograms = true }),
			is("not seen 0/138 exit 0", programs("p")),
		},
		"its scenario no longer runs": {
			first, is("not seen 0/46 exit 3", runs("calm", 0), runs("storm", 9000), replays(Unreadable, "")),
			is("not seen 0/46 exit 0", runs("calm", 0), runs("storm", 9000), replays(Unreadable, "")),
		},
		"an unreadable case has not stopped to show it": {
			first, is("known 0/92 exit 1", replays(Reproduced, "")), is("not seen 100/92 exit 3", replays(Unreadable, "")),
		},
		"its best scenario no longer runs": {
			is("new 0/460 exit 1", shows(bugA, 10), runs("storm", 1000), func(c *Checkpoint) { c.show(bugA, "storm", 1, "") }),
			is("not seen 1000/4600 exit 0", runs("calm", 0), runs("storm", 1000)),
		},
		"it shows only besides another violation": {first, is("not seen 0/92 exit 0", func(c *Checkpoint) { c.Tally.Also = map[string]uint64{bugA: 1} })},
		"other operations prove nothing":          {first, is("not seen 0/46 exit 0", func(c *Checkpoint) { c.Plan.Build.Draws = "--only-operations=put" })},
		"other options prove nothing":             {first, is("not seen 0/46 exit 0", func(c *Checkpoint) { c.Plan.Set = []string{"nodes=1"} })},
		"runs without its fault prove nothing":    {afterKill, is("not seen 0/46 exit 0", pauses), is("fixed 100/46 exit 0", kills)},
		"nor do those with an excuse":             {afterKill, is("not seen 0/46 exit 0", scope(Scope{"kill": 1, "recovery": -5, "may_exit": -1}))},
		"or with a longer limit":                  {afterKill, is("not seen 0/46 exit 0", scope(Scope{"kill": 1, "recovery": -6}))},
		"or those of an older program":            {afterKill, is("not seen 0/46 exit 0")},
		"a wider scope counts":                    {afterKill, is("fixed 100/46 exit 0", scope(Scope{"kill": 1, "pause": 1, "recovery": -4}))},
		"so does each scope that has shown it":    {afterKill, is("known 0/46 exit 1", shows(bugA, 10), pauses), is("fixed 100/46 exit 0", pauses)},
		"but not one in which only its case has": {
			afterKill, is("known 0/92 exit 1", replays(Reproduced, ""), pauses), is("not seen 0/92 exit 0", replays(Passes, ""), pauses),
		},
		"an older night gets the next scope": {first, is("not seen 9/46 exit 0", runs("calm", 9), kills), is("not seen 9/46 exit 0", pauses)},
		"runs that fail are not clean":       {first, is("not seen 10/46 exit 1", shows(bugB, 90))},
		"a case that reproduces":             {first, is("known 0/92 exit 1", replays(Reproduced, ""))},
		"a case that has moved":              {first, is("known 0/92 exit 1", replays(Moved, ""))},
		"a case that reproduced must be replayed again": {
			first, is("known 0/92 exit 1", replays(Reproduced, "")), is("not seen 100/92 exit 0"), is("fixed 200/92 exit 0", replays(Passes, "")),
		},
		"a case that passes is not enough": {first, is("not seen 9/46 exit 0", runs("calm", 9), replays(Passes, ""))},
		"another path proves nothing": {
			first, is("not seen 9/46 exit 0", runs("calm", 9), replays(OtherPath, "")), is("fixed 109/46 exit 0", replays(OtherPath, "")),
		},
		"the case of a fixed bug shows another finding": {first, is("fixed 100/46 exit 0"), is("fixed 100/46 exit 1", replays(Another, bugB))},
		"only its case brings it back": {
			first, is("fixed 100/46 exit 0"), is("back again 0/460 exit 1", replays(Reproduced, "")), is("not seen 100/460 exit 0", replays(Passes, "")),
		},
		"new under a broad entry is red once": {is("new 0/46 exit 1", hides(broad, bugA)), is("known 0/46 exit 0", hides(broad, bugA))},
		"new under its own entry is green":    {is("new 0/46 exit 0", hides(namesA, bugA))},
		"listed for some runs only":           {first, is("known 0/44 exit 1", hides(namesA, bugA), shows(bugA, 1))},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStore(t)
			for i, n := range nights {
				c := checkpoint(i+1, 1, 1, 100)
				for _, change := range n.changes {
					change(c)
				}
				must(t, s.Save(c))
				h := history(t, s)
				f := finding(t, h, bugA)
				same(t, fmt.Sprint("night ", i+1), n.want, fmt.Sprintf("%s %d/%d exit %d", f.State, f.Clean, f.Needed, h.Verdict().Code))
			}
		})
	}
}

func finding(t failer, h *History, identity string) Finding {
	t.Helper()
	for _, f := range h.Findings {
		if f.Identity == identity {
			return f
		}
	}
	t.Fatalf("the history does not have %q", identity)
	return Finding{}
}

func TestAFindingHasItsNightsBuildsAndRate(t *testing.T) {
	s := newStore(t)
	for n, hits := range []uint64{0, 10, 20, 0} {
		c := checkpoint(n+1, 1, 1, 100)
		if runs("storm", 500)(c); hits > 0 {
			c.show(bugA, "calm", hits, "")
		}
		must(t, s.Save(c))
	}
	h := history(t, s)
	seen := func(n int) Seen { return Seen{nightName(n), Build{Hash: fmt.Sprint("build", n)}} }
	same(t, "findings", []Finding{{
		Identity: bugA, Rule: "LIN/not-linearizable", State: Fixed, First: seen(2), Last: seen(3), FixedIn: seen(4),
		Hits: 30, Runs: 200, Clean: 100, Needed: 31, Scenarios: []string{"calm"}, Scenario: "calm", Seed: 1, Detail: "wrong answer",
		Nights: []FindingNight{{}, {New, 10}, {Known, 20}, {Fixed, 0}},
	}}, h.Findings)
	same(t, "never reached", []string{"rare"}, h.NeverReached)

	h, err := s.History(Expect{Night: nightName(2)})
	must(t, err)
	same(t, "an earlier night", []string{"new: " + bugA}, reasons(h.Verdict()))
}

func TestAFixInTheSameNightDoesNotLowerTheRate(t *testing.T) {
	s, mended := newStore(t), checkpoint(1, 1, 1, 900)
	build("mended")(mended)
	must(t, s.Save(checkpoint(1, 1, 1, 100).show(bugA, "calm", 10, "")))
	must(t, s.Save(mended))
	same(t, "runs", uint64(100), finding(t, history(t, s), bugA).Runs)

	must(t, s.Save(checkpoint(2, 1, 1, 100).show(bugA, "calm", 10, "")))
	same(t, "runs, if it was no fix", uint64(1100), finding(t, history(t, s), bugA).Runs)
}

func TestABroadEntryTellsWhatItHides(t *testing.T) {
	s := newStore(t)
	moved := broad
	moved.Place = "known.toml:9"
	one, two := checkpoint(1, 1, 1, 100), checkpoint(2, 1, 1, 100)
	hides(broad, bugA)(one)
	hides(moved, bugB)(two)
	must(t, s.Save(one))
	must(t, s.Save(two))
	h := history(t, s)
	same(t, "entries", []EntryUse{{Entry: moved, Runs: 10, Hides: []string{bugB, bugA}, New: []string{bugB}}}, h.Entries)
	same(t, "reasons", []string{"new, and hidden by the broad entry at known.toml:9: " + bugB}, reasons(h.Verdict()))
}

func TestTheCasesOfAFinding(t *testing.T) {
	s := newStore(t)
	for n := 1; n <= 3; n++ {
		must(t, s.Save(checkpoint(n, 1, 1, 100).show(bugA, "calm", 1, "")))
	}
	addCase(t, s, 1, bugA, 90)
	smallest := addCase(t, s, 1, bugA, 10)
	second := addCase(t, s, 2, bugA, 20)
	latest := addCase(t, s, 3, bugA, 30)
	cases, _ := s.Cases(nightName(4))
	same(t, "cases to replay", []Case{*smallest, *latest}, cases)
	cases, _ = s.Cases(nightName(3))
	same(t, "cases to replay in their own night", []Case{*smallest, *second}, cases)
	same(t, "the case of the report", smallest, history(t, s).Findings[0].Case)

	c := checkpoint(4, 1, 1, 100)
	c.Replays = []Replay{{Case: smallest.ID, Identity: bugA, Outcome: OtherPath}, {Case: latest.ID, Identity: bugA, Outcome: Reproduced}}
	must(t, s.Save(c))
	same(t, "the case that still shows it", latest, history(t, s).Findings[0].Case)
}

func TestVerdictsOfShards(t *testing.T) {
	fails := func(code int) change { return func(c *Checkpoint) { c.Code, c.Problem = code, "broken" } }
	only := func(r Runs) change { return func(c *Checkpoint) { c.Tally.Scenarios["calm"] = r } }
	dies := func(c *Checkpoint) { c.Ended = false }
	passes := func(*Checkpoint) {}
	for _, test := range []struct {
		shards  []change // nil: missing
		expect  Expect
		code    int
		reasons []string
	}{
		{shards: []change{passes, passes}, expect: Expect{Night: nightName(1), Shards: 2}},
		{shards: []change{nil, nil, passes, nil, dies}, code: 3, reasons: []string{"shards 1-2, 4 of 5 are missing", "shard 5 of 5 has not ended: dead, or still running"}},
		{shards: []change{shows(bugA, 1), nil}, code: 1, reasons: []string{"new: " + bugA, "shard 2 of 2 is missing"}},
		{shards: []change{shows(bugA, 1), fails(4)}, code: 4, reasons: []string{"shard 2 of 2 has failed: broken", "new: " + bugA}},
		{shards: []change{fails(4), fails(70)}, code: 70, reasons: []string{"shard 2 of 2 has failed: broken", "shard 1 of 2 has failed: broken"}},
		{shards: []change{fails(2)}, code: 3, reasons: []string{"shard 1 of 1 has failed: broken"}},
		{shards: []change{only(Runs{Passed: 9, Failed: 1})}, code: 70, reasons: []string{"the harness failed in 1 run"}},
		{shards: []change{only(Runs{Passed: 98, Inconclusive: 2}), passes}},
		{shards: []change{only(Runs{Passed: 97, Inconclusive: 3}), passes}, code: 3, reasons: []string{"3 of 200 runs are inconclusive"}},
		{shards: []change{only(Runs{})}, code: 3, reasons: []string{"no run has passed"}},
		{shards: []change{passes}, expect: Expect{Shards: 3}, code: 3, reasons: []string{"no campaign of night 999 has 3 shards"}},
		{shards: []change{passes}, expect: Expect{Night: "today", Shards: 3}, code: 3, reasons: []string{"all 3 shards of night today are missing"}},
		{shards: []change{passes}, expect: Expect{Night: "today"}, code: 3, reasons: []string{"no shard of night today has written a result"}},
		{code: 3, reasons: []string{"the store has no nights"}},
	} {
		s := newStore(t)
		for i, change := range test.shards {
			if c := checkpoint(1, i+1, len(test.shards), 100); change != nil {
				c.Plan.Inconclusive = Fraction{Num: 1, Den: 100}
				change(c)
				must(t, s.Save(c))
			}
		}
		h, err := s.History(test.expect)
		must(t, err)
		same(t, "reasons", test.reasons, reasons(h.Verdict()))
		same(t, fmt.Sprint("code of ", test.reasons), test.code, h.Verdict().Code)
	}
}

func TestAFindingThatCountsShowsACaseThatCounts(t *testing.T) {
	s := newStore(t)
	for n := 1; n <= 2; n++ {
		must(t, s.Save(checkpoint(n, 1, 1, 100).show(bugA, "calm", 1, "")))
	}
	counts := addCase(t, s, 1, bugA, 20)
	must(t, s.AddCase(&Case{Identity: bugA, Night: counts.Night, Build: counts.Build, Known: broad.Place, Size: 5}, []byte("accepted"), []byte("page")))
	_, err := s.Prune(1)
	must(t, err)
	same(t, "the case of the report", counts, history(t, s).Findings[0].Case)
}
