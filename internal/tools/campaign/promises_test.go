package campaign

import (
	"slices"
	"strings"
	"testing"

	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/raft/server/servertest"
	"raftsim/scenarios"
)

// habits make package raft behave like a Raft that has only what the paper demands.
type habits struct {
	stepsBack     bool // by one entry for each refusal
	neverGoesBack bool
	deaf          bool // it has no check of the quorum
	keepsTransfer bool // it refuses commands for the rest of the term
	sendsEarly    bool
	acksEarly     bool // Step passes on the messages, and then the writes
	flushesEarly  bool // Flush does so
}

// drivenRaft is package raft behind a server.Driver, with its own timers.
type drivenRaft struct {
	habits
	driver     *server.Driver
	raft       *raft.Raft
	transferIn uint64
}

func (h habits) start(d *server.Driver, s server.Start) server.Adapter {
	s.Config.DisableCheckQuorum = s.Config.DisableCheckQuorum || h.deaf
	r, err := raft.New(s.Config, d.Now(), raft.InitialState{HardState: raft.HardState{Term: s.Term, Vote: s.Vote}, ConfState: s.Members, Entries: s.Entries})
	if err != nil {
		panic(err)
	}
	return &drivenRaft{habits: h, driver: d, raft: r}
}

func (a *drivenRaft) Step(m raft.Message) {
	if m.Type == raft.MsgAppResp && m.Reject && a.neverGoesBack {
		return
	}
	if m.Type == raft.MsgAppResp && m.Reject && a.stepsBack && m.Index > 0 {
		m.RejectHint, m.LogTerm = m.Index-1, m.Term
	}
	_ = a.raft.Step(a.driver.Now(), &m)
	if a.acksEarly {
		a.drain(true)
	}
}

func (a *drivenRaft) Tick()           { a.raft.Tick(a.driver.Now()) }
func (a *drivenRaft) Deadline() int64 { return a.raft.Deadline() }
func (a *drivenRaft) Campaign()       { a.raft.Campaign(a.driver.Now()) }

func (a *drivenRaft) Propose(command []byte) {
	if !a.keepsTransfer || a.transferIn != a.raft.Status().Term {
		_, _, _ = a.raft.Propose(a.driver.Now(), command)
	}
}

func (a *drivenRaft) ProposeChange(c raft.ConfChange) {
	_, _, _ = a.raft.ProposeConfChange(a.driver.Now(), &c)
}

func (a *drivenRaft) Transfer(to uint64) {
	a.transferIn = a.raft.Status().Term
	_ = a.raft.TransferLeader(a.driver.Now(), to)
}

func (a *drivenRaft) Flush() server.State {
	a.drain(a.flushesEarly)
	st := a.raft.Status()
	return server.State{Role: st.Role, Term: st.Term, Vote: st.Vote, Commit: st.Commit, LastIndex: st.LastIndex, Members: a.raft.ConfState(st.LastIndex)}
}

func (a *drivenRaft) drain(sendsFirst bool) {
	for a.raft.HasReady() {
		rd := a.raft.Ready()
		store := func() {
			a.driver.Save(rd.HardState.Term, rd.HardState.Vote)
			a.driver.Write(rd.Entries)
		}
		if !sendsFirst {
			store()
		}
		for _, m := range slices.Concat(rd.Messages, rd.Dependent) {
			m.Entries = slices.Clone(m.Entries)
			if a.sendsEarly {
				a.driver.SendNow(m)
			} else {
				a.driver.Send(m)
			}
		}
		if sendsFirst {
			store()
		}
		if n := len(rd.Committed); n > 0 {
			a.raft.Applied(a.driver.Now(), rd.Committed[n-1].Index)
		}
		a.raft.Advance(a.driver.Now(), rd.Ticket)
	}
}

var paperAbilities = server.Abilities{SingleChanges: true, Transfer: true}

func (h habits) catalogue(t *testing.T, promises ...string) *scenarios.Catalogue {
	t.Helper()
	return h.declaring(t, paperAbilities.Promising(promises...))
}

func (h habits) declaring(t *testing.T, can server.Abilities) *scenarios.Catalogue {
	t.Helper()
	cat, err := scenarios.NewCatalogue(scenarios.With(server.Drive(h.start, can), can)...)
	if err != nil {
		t.Fatal(err)
	}
	return cat
}

func scripted(t *testing.T, cat *scenarios.Catalogue, lines string) *scenarios.SeedFile {
	t.Helper()
	f, err := cat.ParseSeedFile("case", []byte(`raftsim seed file

-- case.toml --
version = 1
scenario = "calm"
seed = "1"
base = "calm"

[cluster]
nodes = 3
initial_leader = 1
election_timeout = "150ms"
heartbeat_interval = "30ms"
snapshot_entries = 100000

[network]
delay = "4ms"

[workload]
clients = 4
pause = "1ms"
attempt_timeout = "150ms"
operation_timeout = "500ms"

[run]
window = "9s"
-- overrides --
`+lines+"\n"))
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func replayed(t *testing.T, cat *scenarios.Catalogue, f *scenarios.SeedFile) *Replayed {
	t.Helper()
	r, err := Replay(cat, f, scenarios.RunOptions{}, DefaultHang)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

const (
	behindAtAnElection = "isolate n3 #0 = at 500ms for 4500ms both\ncrash-at n1 #0 = at 5s for 4s"
	leaderHearsNothing = "isolate n1 #0 = at 1s for 3s inbound"
)

func TestDrivenCore(t *testing.T) {
	servertest.CheckCore(t, server.Drive(habits{}.start, paperAbilities), paperAbilities)
	servertest.CheckLateMessages(t, server.Drive(habits{flushesEarly: true}.start, paperAbilities), paperAbilities)
	for want, found := range map[string][]string{
		"Driver.SendNow: State.Commit is":            servertest.Mistakes(server.Drive(habits{sendsEarly: true}.start, paperAbilities), paperAbilities),
		"do not set Abilities.AppliedConfigurations": mistakesWith(server.Abilities{SingleChanges: true, AppliedConfigurations: true}),
		"and stores it only afterwards":              servertest.Mistakes(server.Drive(habits{acksEarly: true}.start, paperAbilities), paperAbilities),
		"needs the adapter's method Compact":         mistakesWith(server.Abilities{Snapshots: true}),
	} {
		if len(found) != 1 || !strings.Contains(found[0], want) {
			t.Errorf("found %q, want one with %q", found, want)
		}
	}
}

func mistakesWith(can server.Abilities) []string {
	return servertest.Mistakes(server.Drive(habits{}.start, can), can)
}

// A rule beyond the paper applies only to a core that declares it. The replay of an older file says so, and a real
// fix still passes.
func TestPromisesBeyondThePaper(t *testing.T) {
	for _, tc := range []struct {
		promise string
		habits  habits
		lines   string
		isFixed bool // without the habits
	}{
		{"FastCatchUp", habits{stepsBack: true}, behindAtAnElection, true},
		{"CheckQuorum", habits{deaf: true}, leaderHearsNothing, true},
		{"AsyncWrites", habits{deaf: true}, "stall n1 #0 = at 1s for 2s\ncrash-at n2 #0 = at 1s for 2s\ncrash-at n3 #0 = at 1s for 2s", false},
	} {
		t.Run(tc.promise, func(t *testing.T) {
			strict, paper := tc.habits.catalogue(t, tc.promise), tc.habits.catalogue(t)
			f := scripted(t, strict, tc.lines)
			declared, plain := replayed(t, strict, f).Result, replayed(t, paper, f).Result
			if !strings.HasPrefix(declared.Signature, "LIVE/") || plain.Verdict != scenarios.Pass {
				t.Fatalf("with the promise: %v; without it: %v %v", declared.Violations, plain.Verdict, plain.Violations)
			}
			f.Expect = scenarios.Expect{Verdict: scenarios.Violation, Signature: declared.Signature}
			text, err := strict.FormatSeedFile(f)
			if err == nil {
				f, err = paper.ParseSeedFile("case", text)
			}
			if err != nil {
				t.Fatal(err)
			}
			if r := replayed(t, paper, f); r.Outcome != Undecided || !strings.Contains(r.Summary(), "declares "+tc.promise+".") {
				t.Errorf("without the promise: %s", r.Summary())
			}
			f.Abilities, f.Undeclared = nil, nil // as in the files of 6f751d4e
			if r := replayed(t, paper, f); r.Outcome != Undecided || !strings.Contains(r.Summary(), "the rule no longer applies") {
				t.Errorf("an older file: %s", r.Summary())
			}
			if r := replayed(t, habits{}.catalogue(t), f); tc.isFixed && r.Outcome != PassesNow {
				t.Errorf("after a fix: %s", r.Summary())
			}
		})
	}
}

// A run reports the mistakes that the driver sees under their rules, and goes on. The order in Flush is free.
func TestMistakesBehindTheDriver(t *testing.T) {
	for h, want := range map[habits][]string{
		{acksEarly: true}:    {"DUR/acknowledged-before-durable", "DUR/vote-not-on-disk"},
		{flushesEarly: true}: nil,
	} {
		cat := h.catalogue(t)
		f := scripted(t, cat, "crash-at n1 #0 = at 300ms for 400ms")
		f.Case.Options.Run.Window /= 9
		var broken []string
		for _, v := range replayed(t, cat, f).Result.Violations {
			broken = append(broken, v.Signature())
		}
		if broken = slices.Compact(slices.Sorted(slices.Values(broken))); !slices.Equal(broken, want) {
			t.Errorf("%+v breaks %q, want %q", h, broken, want)
		}
	}
}

// A passing run shows no fix if the core has dropped an ability, or has declared an excuse.
func TestCoreThatDeclaresLess(t *testing.T) {
	const line = "# abilities: Transfer SingleChanges\n"
	recording := habits{}.catalogue(t)
	f := scripted(t, recording, "")
	f.Case.Options.Run.Window /= 30
	f.Expect = scenarios.Expect{Verdict: scenarios.Violation, Signature: "ES/two-leaders-in-term"}
	text, err := recording.FormatSeedFile(f)
	if err != nil || !strings.Contains(string(text), line) {
		t.Fatalf("%v: the file must have %q:\n%s", err, line, text)
	}
	for _, tc := range []struct {
		name, line string
		can        server.Abilities
		want       string
	}{
		{"the same", line, paperAbilities, "passes now"},
		{"more", line, server.Abilities{SingleChanges: true, Transfer: true, Learners: true, PreVote: true}, "passes now"},
		{"less", line, server.Abilities{SingleChanges: true}, "undecided: the run shows no fix, because it tests less than the recorded one, whose server.Abilities had Transfer."},
		{"an excuse", line, server.Abilities{SingleChanges: true, Transfer: true, EarlyChanges: true}, "had EarlyChanges unset."},
		{"an excuse less", "# abilities: EarlyChanges\n", server.Abilities{}, "passes now"},
		{"no ability, and an excuse", "# abilities: none\n", server.Abilities{EarlyChanges: true}, "had EarlyChanges unset."},
		{"an older file", "", server.Abilities{EarlyChanges: true}, "passes now"},
		{"a typing error", "# abilities: Transfers\n", paperAbilities, `"Transfers" is not a field of server.Abilities`},
	} {
		cat := habits{}.declaring(t, tc.can)
		got := ""
		if f, err := cat.ParseSeedFile("case", []byte(strings.Replace(string(text), line, tc.line, 1))); err != nil {
			got = err.Error()
		} else {
			got = replayed(t, cat, f).Summary()
		}
		if !strings.Contains(got, tc.want) {
			t.Errorf("%s: %s; want %q", tc.name, got, tc.want)
		}
	}
}

// A core without any promise still owes progress.
func TestProgressWithoutPromises(t *testing.T) {
	for _, tc := range []struct {
		habits      habits
		lines, want string
	}{
		{habits{keepsTransfer: true}, "transfer #0 = at 1s to n2\nlost n1>n2 timeout-now t1 #0 = yes", "LIVE/refused-without-need"},
		{habits{neverGoesBack: true}, behindAtAnElection, "LIVE/"},
	} {
		correct, wrong := habits{}.catalogue(t), tc.habits.catalogue(t)
		f := scripted(t, correct, tc.lines)
		if res := replayed(t, correct, f).Result; res.Verdict != scenarios.Pass {
			t.Errorf("%q without a bug: %v %v", tc.lines, res.Verdict, res.Violations)
		}
		if res := replayed(t, wrong, f).Result; !strings.HasPrefix(res.Signature, tc.want) {
			t.Errorf("%+v: %v, want %s", tc.habits, res.Violations, tc.want)
		}
	}
}
