package reported

import (
	"encoding/binary"
	"slices"
	"strconv"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/check/evidence"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// A script has steps with semicolons between them. A step has an ID, changes of its state, and what that server does:
//
//	t2 v1 c3      the term, the vote and the commit index; v alone means that it has not voted
//	F C L         the role
//	s3/1 l1,2x    the snapshot, and the terms of the entries after it; a letter is another command
//	m0,1 o0,1,2   the voters, and the old ones
//	write unlock start later crash wipe storing storing-vote done
//	unreadable    the function that reads the state panics; after restart, it does so in Watch
//
// Without one of the last words, it writes and unlocks. The servers 0, 1 and 2 have started before.
const (
	elected   = "0 t1 v0 C; 1 t1 v0; 0 L; "
	committed = elected + "0 l1; 1 l1; 0 c1; "
	// 0 has led term 1, and has an entry that no other server has. 1 has committed two entries in term 2.
	deposed  = elected + "0 l1,1,1; 1 t2 v1 C; 2 t2 v1; 1 L l2,2; 2 l2,2; 1 c2; 0 t2 v F; "
	longTail = elected + "0 l1,1,1,1; 1 t2 v1 C; 2 t2 v1; 1 L l2,2; 2 l2,2; 1 c2; " // like deposed, before 0 steps down
	later    = "0 crash later; 1 crash later; 2 crash later; 0 t1 v0 C unlock storing done; "
)

func TestHarmfulBreaches(t *testing.T) {
	for _, c := range []struct{ rule, script string }{
		{"term-not-stored", "0 t1; 0 t2 unlock"},
		{"term-not-stored", "0 t1 v0 C unlock"},
		{"term-not-stored", "0 t1 v0 C; 1 t1 v0 unlock"},
		{"term-not-stored", elected + "2 t1 unlock; 2 l1 unlock"},
		{"term-not-stored", elected + "1 crash start; 0 t2 v0 C; 1 t2 unlock"},
		{"commit-without-quorum", elected + "1 crash start; 0 l1; 1 l1 unlock; 0 c1"},
		{"two-votes-in-term", "0 t1 v0 C; 2 t1 v2 C; 1 t1 v0; 1 v1; 1 v2"},
		{"two-votes-in-term", "0 t1 v0 C; 2 t1 v2 C; 1 t1 v0; 1 v1; 1 crash start; 1 v2"},
		{"vote-not-stored", "0 t1 v0 C; 1 t1; 1 v0 unlock"},
		{"log-not-stored", elected + "0 l1 unlock"},
		{"log-not-stored", deposed + "0 l2,2,2 unlock"},
		{"log-not-stored", deposed + "0 s2/2 l unlock"},
		{"log-not-stored", elected + "0 l1 storing-vote done unlock"},
		{"term-went-back", elected + "0 t0 F"},
		{"term-went-back", elected + "1 crash t0 v start"},
		{"vote-forgotten", elected + "1 crash v start"},
		{"two-votes-in-term", "0 t1 v0 C; 2 t1 v2 C; 1 t1 v0; 1 v2"},
		{"two-votes-in-term", "0 t1 v0 C; 2 t1 v2 C; 1 t1 v0; 1 v; 1 v2"},
		{"two-votes-in-term", "0 t1 v0 C; 2 t1 v2 C; 0 v2"},
		{"two-votes-in-term", "0 t1 v0 C; 1 t1 v1 C; 2 t1 v2 C; 2 F v0; 2 v1"},
		{"two-votes-in-term", "0 t1 v0 C; 2 t1 v2 C; 2 F v0; 1 t1 v2; 2 L"},
		{"two-votes-in-term", "0 t1 v0 C; 1 t1 v0; 1 v1 C; 2 t1 v1; 1 L"},
		{"vote-not-stored", "0 t1 write v0 C unlock; 1 t1 v0; 0 L unlock"},
		{"vote-forgotten", elected + "0 crash F v start"},
		{"two-leaders-in-term", elected + "2 t1 v2 L"},
		{"elected-without-quorum", "0 t1 v0 C; 0 L"},
		{"elected-without-quorum", elected + "0 t2 write unlock"},
		{"vote-for-older-log", committed + "2 t2 v2 C; 1 t2 v2"},
		{"leader-truncates", elected + "0 l1,1; 0 l1"},
		{"leader-overwrites", elected + "0 l1; 0 l1x"},
		{"entry-differs", elected + "0 l1; 1 l1x"},
		{"prefix-differs", deposed + "0 l1,2"},
		{"term-decreases", elected + "0 l1; 2 t3 l3,2"},
		{"entry-of-term-removed", elected + "0 l1,1; 1 l1,1; 1 l1"},
		{"committed-truncated", committed + "1 c1; 1 t2 v l"},
		{"acknowledged-entry-lost", committed + "1 crash l start"},
		{"acknowledged-entry-lost", committed + "1 t2 v1 C; 0 t2 v1 F; 1 L; 0 crash l start"},
		{"commit-without-quorum", elected + "0 l1; 0 c1"},
		{"old-term-commit", elected + "0 l1; 0 t2 v0 C; 1 t2 v; 1 v0; 0 L; 1 l1; 0 c1"},
		{"commit-differs", deposed + "0 c1"},
		{"snapshot-of-no-entry", committed + "0 s1/7 l"},
		{"snapshot-of-no-entry", committed + "2 t1 s2/1"},
		{"snapshot-of-no-entry", committed + "0 l1,1; 1 l1,1; 0 c2 s2/2 l"},
		{"snapshot-uncommitted", deposed + "0 l2,2; 2 s3/1 l"},
		{"snapshot-differs", deposed + "2 s2/1 l"},
		{"commit-differs", deposed + "0 s2/1 l1 write"},
		{"prefix-differs", elected + "0 l1,1,1; 1 t2 v1 C; 2 t2 v1; 1 L l2,2; 2 l2,2; 1 c2; 0 t2 v F s2/2 l1; 0 c3"},

		// A Raft that stores later responds too early.
		{"elected-without-quorum", later + "1 t1 v0 unlock storing; 0 L unlock"},
		{"commit-without-quorum", later + "1 t1 v0 storing done; 0 L l1 storing done unlock; 1 l1 unlock storing; 0 c1 unlock"},
		{"vote-forgotten", later + "1 t1 v0 unlock storing done; 1 crash v later"},
		{"acknowledged-entry-lost", later + "1 t1 v0 storing done; 0 L l1 unlock storing done; 0 crash F l later"},

		// The members change.
		{"commit-without-quorum", committed + "3 start; 0 l1,1 m0,1,2,3; 1 l1,1; 0 l1,1,1; 0 c2"},
		{"commit-without-quorum", committed + "3 start; 4 start; 0 l1,1 m0,3,4 o0,1,2; 3 t1 l1,1; 0 l1,1,1; 0 c2"},
		{"two-changes-at-once", committed + "3 start; 0 l1,1 m0,1; 0 l1,1,1 m0,1,3"},

		// A wipe excuses only what it explains.
		{"vote-not-stored", committed + "1 wipe t0 v l start; 0 t2 v0 C; 2 t2; 2 v0 unlock"},
		{"two-leaders-in-term", elected + "2 wipe start; 2 t1 v2 L"},
	} {
		if p := play(t, c.script); len(p.found) == 0 || p.found[0].Rule != c.rule || p.mistake != nil {
			t.Errorf("%s\ngives %v %v, want %s", c.script, p.found, p.mistake, c.rule)
		}
	}
}

func TestHarmlessBreaches(t *testing.T) {
	for name, script := range map[string]string{
		"a leader stores a new term, and then steps down": elected + "1 t2 v1 C; 2 t2 v1; 1 L; 0 t2 v write; 0 F unlock",
		"a commit index at a write":                       elected + "0 l1 c1 write; 0 c0 unlock",
		"a vote is carried into a new term":               committed + "0 F; 1 l1,1; 0 t2 v0 C; 2 t2 v2 C l1,1; 1 t2; 1 v2",
		"a carried vote outlasts a restart":               elected + "1 t2; 1 crash start; 2 t2 v2 C; 1 v2",
		"the same vote in two terms":                      elected + "0 t2 v0 C; 1 t2; 0 L",
		"the log of a candidate grows":                    committed + "2 t2 v2 C; 2 l1; 1 t2 v2",
		"a vote is cleared":                               elected + "1 v unlock; 1 write; 1 crash start",
		"a cleared vote comes back in a restart":          elected + "0 v unlock; 0 crash F v0 start",
		"the vote names the leader":                       "2 t1 v2 C; " + elected + "2 F v0 unlock; 2 write; 2 crash start",
		"a candidate gives up, and votes":                 "2 t1 v2 C; 0 t1 v0 C; 2 F v0; 0 L; 2 crash start",
		"the vote names a leader before its unlock":       "0 t1 v0 C; 1 t1 v0; 2 t1; 2 v0 unlock; 0 L",
		"a newer log names a leader before its unlock":    elected + "0 l1; 1 t2 v1 C; 2 t2 v1; 0 t2 v1 F; 1 L",
		"the vote names a leader that was crashed":        elected + "0 l1; 1 t2 v1 C; 1 crash; 2 t2 v1; 1 L; 0 t2 v1 F",
		"a candidate gives up, votes and crashes":         "2 t1 v2 C; 0 t1 v0 C; 2 F v0 write crash start",
		"a server stands before it raises its term":       elected + "1 v1 C unlock; 1 t2",
		"a part of a stale tail is removed":               longTail + "0 t2 v F s2/2 l1,1 c2; 0 l1; 1 l2,2,2; 0 l2",
		"a crash takes the snapshot before a stale tail":  longTail + "0 t2 v F; 0 crash later; 0 s2/2 l1,1 unlock; 0 crash s0/0 l1,1,1,1 later; 0 storing done; 0 crash later",
		"a later term is stored in place of a vote":       later + "1 t1 v0 unlock; 1 t2 v unlock storing done; 0 L unlock",
		"a single voter leads before its write":           "0 crash m0 later; 0 t1 v0 L unlock storing; 0 crash t0 v F later",
		"a change follows the commit of another":          committed + "3 start; 0 l1,1 m0,1; 1 l1,1; 0 c2; 0 l1,1,1 m0,1,3",
		"a change is undone before its commit":            committed + "0 l1,1 m0,1; 0 l1,1,1 m0,1,2",
		"two changes count when they are applied":         committed + "3 start; 0 l1,1,1; 1 l1,1,1; 0 c3; 0 m0,1; 0 m0,1,3",
		"a pre-candidate names itself":                    elected + "1 v1; 1 crash start; 1 t2 C; 2 t2 v1; 1 L",
		"a pre-candidate votes after all":                 "0 t1 v0 C; 1 t1; 1 v1 unlock; 1 v0; 0 L",
		"a constructor raises the term":                   elected + "0 crash F start; 0 t2 v unlock write unlock",
		"a constructor appends, after its own unlock":     "0 c1 unlock; 0 c0 l0 unlock write unlock",
		"a leader wins its term again":                    elected + "0 F; 0 L",
		"the commit index falls":                          committed + "0 c0",
		"the commit index is beyond the log":              committed + "2 t1 c1",
		"an old entry that all have is committed":         elected + "0 l1; 1 l1; 2 t1 l1; 0 t2 v0 C; 1 t2; 0 L; 0 c1",
		"an instance goes on after its crash":             elected + "1 crash; 0 l1; 1 l1; 0 c1; 1 t2 v1 C; 1 t1 v0 F start",
		"the disk is copied before the last write":        elected + "1 crash; 0 l1; 1 l1; 1 l start",
		"a stopped instance drops its state":              committed + "1 crash t0 v l unlock; 1 t1 v0 l1 start",
		"a stale tail after a snapshot":                   deposed + "0 s2/2 l1 c2; 0 crash start; 1 l2,2,2; 0 l2; 1 c3",
		"a stale tail first shows at a start":             deposed + "0 crash s2/2 l1 start",
		"a crash in the middle of a truncation":           deposed + "0 crash l start",
		"a crash between a snapshot and its report":       elected + "0 l1; 1 l1; 0 crash F s1/1 l start; 2 t1 s1/1",
		"a snapshot in the step of its commit":            elected + "0 l1; 1 l1; 0 c1 s1/1 l write; 2 t1 s1/1",
		"an older snapshot, with its entries":             committed + "0 l1,1; 1 l1,1; 0 c2 s2/1 l; 0 s1/1 l1",
		"a truncation is not stored":                      deposed + "0 l unlock",
		"a write of the vote, and a crash before the log": elected + "0 l1; 1 l1 write; 1 crash l start",
		"the cluster begins with a snapshot":              "0 crash s5/0 start; 1 crash s5/0 start; 2 crash s5/0 start; " + committed + "0 c6",
		"a write is under way at a crash":                 later + "1 t1 v0 unlock storing; 1 crash t0 v later; 2 t1 v2 C unlock storing done; 1 t1 v2 unlock",
		"a leader sends before it stores":                 later + "1 t1 v0 storing done; 0 L l1 unlock storing; 1 l1 storing done; 2 t1 l1 storing done; 0 c1 unlock; 0 crash F l c0 later",
		"a write has entries that were replaced since":    later + "1 t1 v0 storing done; 0 L l1 unlock storing; 1 t2 v1 C storing done unlock; 2 t2 v1 storing done; 1 L l2 unlock; 0 t2 v F l2 unlock done; 0 crash t1 v0 l1 later",
		"a commit by the old members, and a change":       committed + "3 start; 0 m0,1,2; 0 l1,1; 1 l1,1; 0 c2 m0,1,2,3",
		"a change, and a commit by the new members":       committed + "0 m0,1; 0 l1,1 c2 m0",
	} {
		if p := play(t, script); len(p.found) > 0 || p.mistake != nil || p.run.Exemptions != 0 {
			t.Errorf("%s: %v %v %v", name, p.found, p.mistake, p.run.Exemptions)
		}
	}
}

// Each exemption excuses its script, and not the bug that follows it.
func TestExemptions(t *testing.T) {
	for want, script := range map[checker.Exemption]string{
		checker.ExemptForgottenState: committed + "1 wipe t0 v l start; 2 t1 v2 C; 1 t1 v2; 2 L l1x; 1 l1x; 2 c1",
		checker.ExemptUnseenServers:  "0 m0,1,7 t1 v0 C; 0 L",
		checker.ExemptUnseenEntries:  committed + "0 l1,1; 1 l1,1; 2 t1 s2/1",
	} {
		if p := play(t, script); len(p.found) > 0 || p.mistake != nil || !p.run.Exemptions.Has(want) {
			t.Errorf("%s: %v %v %v", want, p.found, p.mistake, p.run.Exemptions)
		}
		const goesBack = "; 1 t5 v F; 1 t4"
		if p := play(t, script+goesBack); len(p.found) == 0 || p.found[0].Rule != "term-went-back" {
			t.Errorf("%s hides a term that goes back: %v %v", want, p.found, p.mistake)
		}
	}
}

func TestAWipedCandidateKeepsItsRequests(t *testing.T) {
	if p := play(t, committed+"1 t2 v1 C; 1 wipe t1 v l F start; 1 t2 v1 C; 0 t2 v1 F"); len(p.found) > 0 {
		t.Error(p.found)
	}
}

// A run without a rule cannot show that a finding of that rule is fixed.
func TestARunSaysWhichRulesItHasChecked(t *testing.T) {
	for signature, without := range map[string]*player{
		"DUR/vote-not-stored":       playAll(t, "0 later; 1 later; 2 later; 0 t1 v0 C storing done unlock; 1 t1 v0 storing done unlock; 0 L unlock"),
		"ES/elected-without-quorum": play(t, "0 m0,1,7 t1 v0 C; 0 L"),
		"ES/vote-forgotten":         play(t, elected+"1 wipe v start"),
		"ES/two-leaders-in-term":    play(t, "0 t1 v0 C"),
	} {
		if lacks := play(t, elected+"0 unlock").counts.Lacks(nil, signature); lacks != nil {
			t.Errorf("a whole run lacks %v", lacks)
		}
		if len(without.found) > 0 || without.counts.Lacks(nil, signature) == nil {
			t.Errorf("%s counts as checked: %v", signature, without.found)
		}
	}

	// Real servers without ${term} have no work for that rule in their logs.
	var counts evidence.Counts
	const twoLeaders = "ES/two-leaders-in-term"
	counts.Rules.Add(twoLeaders, 0)
	play(t, elected+"0 unlock").process.checker.Conclude(&counts)
	if lacks := counts.Lacks(nil, twoLeaders); lacks != nil {
		t.Errorf("real servers lack %v", lacks)
	}
}

func TestViolationsNameTheServers(t *testing.T) {
	for want, script := range map[string]string{
		"1 of 3 voters of {s0 s1 s2}, without those of s0, s1": "2 t1 v2 C; 2 L",
		"responded before its write":                           elected + "0 l1; 0 c1",
		"s1: term 1: the vote for s0 was stored, now":          elected + "1 crash v start",
	} {
		if p := play(t, script); len(p.found) == 0 || !strings.Contains(p.found[0].Detail, want) {
			t.Errorf("got %v, want %s", p.found, want)
		}
	}
}

func TestServersOfSeveralKindsMustNameTheirClusters(t *testing.T) {
	p := playAll(t, "0 start")
	c := New(p.process.checker.config)
	for i, peers := range []faults.Side{faults.SideOf(1) | faults.SideOf(2), faults.SideOf(1) | faults.SideOf(2), faults.SideOf(3)} {
		p.process = c.Process(Machine{Proc: sim.ProcID(i + 1), Peers: peers, Losses: func() uint64 { return 0 }})
		p.step([]string{strconv.Itoa(i + 1), "start"})
		if isOfOtherKind := i == 2; isOfOtherKind != (p.mistake != nil) {
			t.Errorf("server %d: %v", i+1, p.mistake)
		}
	}
}

func TestMistakes(t *testing.T) {
	for want, script := range map[string]string{
		`two Rafts of one cluster have the ID "0"`:     "0 start",
		`the candidate "0" has the Vote "host:0"`:      "0 t1 vhost:0 C",
		"first state of a server, SnapshotIndex is -1": "3 s-1/0 start",
	} {
		if p := play(t, script); p.mistake == nil || !strings.Contains(p.mistake.Error(), want) {
			t.Errorf("%s: got %v, want %s", script, p.mistake, want)
		}
	}
	whole := new(scripted).message(isStart)
	for length := range whole {
		if _, err := parse(whole[:length]); err == nil {
			t.Errorf("%d of %d bytes are a message", length, len(whole))
		}
	}
}

// A run goes on after a known finding, and the reports that it lacks from then on must accuse nobody.
func TestALaterInvalidStateIsAFinding(t *testing.T) {
	const goesOn = "; 0 l1,1; 0 c2; 1 crash t0 v s0/0 l start"
	for _, script := range []string{"1 s-1/0", "1 t-1 unlock", "1 s1/-1", "1 crash s-1/0 start", "1 unreadable", "1 crash restart unreadable"} {
		p := play(t, committed+script+goesOn)
		if len(p.found) != 1 || p.found[0].Rule != ruleInvalidState || p.found[0].Test != "TestRaft" || p.mistake != nil {
			t.Errorf("%s gives %v %v", script, p.found, p.mistake)
		}
	}
}

func TestOnlyReportedLeadersEarnAPass(t *testing.T) {
	for want, states := range map[string]evidence.States{
		"":                   play(t, elected+"0 unlock").counts.States,
		"no-reported-leader": play(t, "0 t1 v0 C").counts.States,
		"no-states":          {Runs: 1, Clusters: 1},
		"off: raftstate":     {Unable: 1},
		"off: new-cluster":   {Runs: 1, Reports: 1, Elections: 1, Strays: 1},
	} {
		counts, got := evidence.Counts{States: states}, ""
		counts.Tests.Add("raft", 1)
		for _, gap := range evidence.Judge(&counts).Missing {
			got += gap.Name
		}
		for _, gap := range evidence.Judge(&counts).Off {
			got += "off: " + gap.Name
		}
		if got != want {
			t.Errorf("%+v lacks %q, want %q", states, got, want)
		}
	}
}

func TestTheRecordTellsTheChanges(t *testing.T) {
	p := play(t, deposed+"0 l2,2 c2; 0 s2/2 l; 2 crash")
	var got []string
	for _, e := range p.run.Events.Finish(record.Summary{}).Events {
		if e.Proc == "s0" && e.Kind != kind.State {
			got = append(got, e.Text)
		}
	}
	want := []string{
		"begins with term 0, no vote and an empty log", "stands for election in term 1, with an empty log", "leads in term 1", "appends 1-3/t1",
		"steps down in term 2 (raft.go:1)", "removes 1-3/t1 (raft.go:1)", "accepts 1-2/t2", "learns of the commit of 1-2/t2", "takes a snapshot up to 2/t2",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

// player runs a script in the program of a test.
type player struct {
	run     stage.Run
	process *Process
	servers map[string]*scripted
	numbers int
	found   []checker.Violation
	mistake error
	counts  evidence.Counts
}

// scripted is the state of a server, with its words as the script has them.
type scripted struct {
	id, vote, role, log, voters, oldVoters string
	term, commit, base, baseTerm           int
	raft, write, parts                     int
	storesLater                            bool
}

func play(t *testing.T, script string) *player {
	return playAll(t, "0 start; 1 start; 2 start; "+script)
}

func playAll(t *testing.T, script string) *player {
	p := &player{servers: map[string]*scripted{}}
	v, err := sim.NewVocabulary(append(stage.ProcNames(), ProcName()), native.AloneSpecs()...)
	if err == nil {
		err = native.ResetAlone(&p.run, v, stage.Setup{Events: new(record.Writer)})
	}
	if err != nil {
		t.Fatal(err)
	}
	c := New(Config{Run: &p.run, Found: func(v checker.Violation) { p.found = append(p.found, v) }, Mistake: func(err error) { p.mistake = err }})
	p.process = c.Process(Machine{})
	p.send(encoded(version, isCluster, 0, 3))
	for step := range strings.SplitSeq(script, ";") {
		p.step(strings.Fields(step))
	}
	c.Conclude(&p.counts)
	return p
}

func (p *player) send(message []byte) {
	p.process.Take(Report{
		Message: message, Cluster: 1, Test: func() string { return "TestRaft" },
		Where: func() (string, string) { return "raft.go:1", "raft.step (raft.go:1)" },
	})
}

func (p *player) step(words []string) {
	if p.servers[words[0]] == nil {
		p.servers[words[0]] = &scripted{id: words[0]}
	}
	s, hasActed := p.servers[words[0]], false
	for _, word := range words[1:] {
		if hasActed = p.act(s, word); !hasActed {
			s.change(word[0], word[1:])
		}
	}
	if !hasActed {
		p.act(s, "write")
		p.act(s, "unlock")
	}
}

func (p *player) act(s *scripted, word string) bool {
	p.numbers++
	switch word {
	case "start", "later":
		s.raft, s.storesLater = p.numbers, word == "later"
		p.send(s.message(isStart))
	case "write":
		whole := *s
		whole.write, whole.parts = 0, partBallot|partLog
		p.send(whole.message(isStoring))
	case "storing", "storing-vote":
		s.write, s.parts = p.numbers, map[string]int{"storing": partBallot | partLog, "storing-vote": partBallot}[word]
		p.send(s.message(isStoring))
	case "restart":
		s.raft = p.numbers
	case "unreadable":
		p.send(withText(encoded(version, isUnreadable, s.raft), s.id, "", "index out of range"))
	case "done":
		p.send(encoded(version, isStored, s.raft, s.write))
	case "unlock":
		p.send(s.message(isStep))
	case "crash", "wipe":
		p.send(withText(encoded(version, map[string]int{"crash": isCrash, "wipe": isWipe}[word], 0), s.id))
	default:
		return false
	}
	return true
}

func number(text string) int {
	n, _ := strconv.Atoi(strings.TrimSuffix(text, "x"))
	return n
}

func (s *scripted) change(field byte, value string) {
	switch field {
	case 't':
		s.term = number(value)
	case 'c':
		s.commit = number(value)
	case 's':
		index, term, _ := strings.Cut(value, "/")
		s.base, s.baseTerm = number(index), number(term)
	case 'F', 'C', 'L':
		s.role = string(field)
	default:
		*map[byte]*string{'v': &s.vote, 'l': &s.log, 'm': &s.voters, 'o': &s.oldVoters}[field] = value
	}
}

func encoded(numbers ...int) (m []byte) {
	for _, n := range numbers {
		m = binary.AppendVarint(m, int64(n))
	}
	return m
}

func withText(m []byte, texts ...string) []byte {
	for _, text := range texts {
		m = slices.Concat(m, encoded(len(text)), []byte(text))
	}
	return m
}

func (s *scripted) message(of int) []byte {
	one := func(is bool) int { return int(evidence.One(is)) }
	list := func(text string) []string { return strings.Fields(strings.ReplaceAll(text, ",", " ")) }
	m, log := encoded(version, of, s.raft), list(s.log)
	if of == isStart {
		m = append(withText(m, s.id, ""), encoded(one(s.storesLater))...)
	} else if of == isStoring {
		m = append(m, encoded(s.write, s.parts)...)
	}
	m = withText(append(m, encoded(s.term)...), s.vote)
	m = append(m, encoded(one(s.role == "L"), one(s.role == "C"), s.commit, s.base, s.baseTerm, s.base+len(log), one(s.voters != ""))...)
	for _, ids := range [][]string{list(s.voters), list(s.oldVoters)} {
		m = withText(append(m, encoded(len(ids))...), ids...)
	}
	m = append(m, encoded(len(log))...)
	for _, e := range log {
		m = append(m, encoded(number(e), len(e))...)
	}
	return m
}
