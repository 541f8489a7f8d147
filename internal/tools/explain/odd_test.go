package explain

import (
	"fmt"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// lostWrite plays real servers. West answers a write, loses it with its power, and gives its revision out again.
func lostWrite() *play {
	p := newPlay()
	p.System, p.ListedOperations = realServers, true
	starts := func(server string, revision int) {
		for _, part := range []string{"wal", "peers", "auth", "metrics", "quota"} {
			p.timer(server)
			p.add(server, kind.Log, fmt.Sprintf(`info: loads the %s local-id="%x" logger="main"`, part, server+"-id"), "mark", -1, "info", 1)
		}
		p.add(server, kind.Log, fmt.Sprintf(`info: restored the store of %x revision=%d logger="main"`, server+"-id", revision), "mark", -1, "info", 1)
	}
	starts("east", 0)
	starts("west", 0)
	p.operation(1, 1, "east", "read", "")
	p.operation(1, 2, "west", "write", "4711")
	p.routine()
	p.timer("")
	p.add("", kind.Fault, "west loses power", "class", "fault", "timed", 1, "for", 5, "strikes", []string{"west"})
	p.add("west", kind.Ended, "loses power", "how", "power", "mark", 1)
	p.add("west", kind.DiskLoss, "loses 6 bytes of /wal", "file", "/wal")
	starts("west", 1)
	for i := range 60 {
		p.timer("west")
		p.log("west", "warn: lost the connection %s", strings.Repeat("y", i+1))
	}
	p.routine()
	for number := range 4 {
		p.operation(2, number+1, "west", "write", fmt.Sprint(4712+number))
	}
	return p
}

// judged lets the judge of the client name operations of c1 and c2.
func (p *play) judged(operations ...[2]uint64) *record.Record {
	r := p.broken(checker.Linearizability, "")
	f := &r.Findings[0]
	f.Rule = ownJudge
	for i, o := range operations {
		f.Against = f.Against.With(o[0], o[1])
		for _, e := range r.Events {
			if e.Kind == kind.Completed && operationOf(&e) == idOf(o[0], o[1]) {
				if f.Contradicts = append(f.Contradicts, e.Number); i == 0 {
					f.Shows = e.Number
				}
			}
		}
	}
	return r
}

func inOrder(t *testing.T, text string, parts ...string) {
	t.Helper()
	rest := strings.Join(strings.Fields(text), " ")
	for _, part := range parts {
		var found bool
		if _, rest, found = strings.Cut(rest, part); !found {
			t.Fatalf("%q is missing or too early:\n%s", part, text)
		}
	}
}

// The judge names the earlier answer first, although the damage comes after it.
func TestRealServersShowTheCause(t *testing.T) {
	text := written(t, explanationOf(t, lostWrite().judged([2]uint64{1, 2}, [2]uint64{2, 4})), TextOptions{})
	inOrder(t, text, "What the failure needs", "2. At 0.014000 c1 begins c1#2 at west: set k0 4711; the response at 0.016000 is ok.", "3. At 0.417000 west loses power.",
		"c2 begins c2#1 at west: set k0 4712; the response at 0.885000 is ok; 3 more like it follow", "What west did, logged and lost since c1#2 began, at 0.014000",
		"west loses 6 bytes of /wal", "west > info: restored the store of 776573742d6964 revision=1 0.", "HERE THE CONTRADICTION SHOWS: c2 has the answer")
	if strings.Contains(text, "WRONG") || strings.Contains(text, "begins get") || strings.Count(text, "lost the connection") > maxOddLines/3 {
		t.Error(text)
	}
	inOrder(t, written(t, explanationOf(t, lostWrite().judged([2]uint64{2, 4})), TextOptions{}), "(WRONG)", "THIS BREAKS THE RULE")
}

func TestInspectionNamesTheOddServer(t *testing.T) {
	for odd, want := range [][]string{
		{"What east and west did, logged and lost since the agreed position, at 0.500000", "HERE THE CONTRADICTION SHOWS", "The violation shows"},
		{"What east did, logged and lost since the agreed position, at 0.500000", "THIS BREAKS THE RULE", "The violation shows on east"},
	} {
		p := lostWrite()
		p.send("west", "east", "data", 0)
		differed := p.add("east", kind.Differed, "differs", "since", 500_000_000, "others", []string{"west"}, "odd", odd)
		e := explanationOf(t, p.broken(checker.StateMachineSafety, "east", differed))
		inOrder(t, written(t, e, TextOptions{All: true}), want[2])
		text := written(t, e, TextOptions{})
		inOrder(t, text, want[:2]...)
		if strings.Contains(text, "differs") {
			t.Error("the violation has the words of that event already:\n", text)
		}
	}
}

func TestRepetitionsAreOnlyInTheWholeText(t *testing.T) {
	e := explanationOf(t, lostWrite().judged([2]uint64{2, 4}))
	for _, all := range []bool{false, true} {
		text := written(t, e, TextOptions{All: all, View: "view", Follow: "follow", Export: "export"})
		for part, want := range map[string]bool{"What was promised": all, "Which step": all, "Follow another": all, "Get the whole": all, "--trace": !all} {
			if strings.Contains(text, part) != want {
				t.Errorf("all is %v: %q in\n%s", all, part, text)
			}
		}
	}
}

func TestLogBeginsWhereTheAgreedPositionWasReached(t *testing.T) {
	p := lostWrite()
	shows := func(server, part string, position int) int {
		p.timer(server)
		p.add(server, kind.Inspected, "", "part", part, "position", position)
		return int(p.now)
	}
	shows("east", "other", 7)
	shows("east", "kv", 6)
	reached := shows("west", "kv", 7)
	p.timer("east")
	p.log("east", "skips entry 8")
	shows("east", "kv", 7)
	since := shows("east", "kv", 7)
	shows("east", "kv", 9)
	differed := p.add("east", kind.Differed, "differs", "part", "kv", "since", since, "others", []string{"west"}, "odd", 1)
	text := written(t, explanationOf(t, p.broken(checker.StateMachineSafety, "east", differed)), TextOptions{})
	inOrder(t, text, "the agreed position, at "+seconds(sim.Time(reached)), "> skips entry 8", "THIS BREAKS THE RULE")
}

func TestOutcomeComesBeforeALongRequest(t *testing.T) {
	p := lostWrite()
	request := "4716 (ttl=5s): " + strings.Repeat("grant; ", 40)
	p.operation(1, 3, "west", "write", request)
	text := written(t, explanationOf(t, p.judged([2]uint64{1, 3})), TextOptions{})
	inOrder(t, text, "c1 begins c1#3 at west: set k0 4716; the response at", "is ok; in full: set k0 4716 (ttl=5s): grant;",
		"c1#3 set k0 4716: ok (WRONG), from west; in full: set k0 4716 (ttl=5s): grant;")
}

// West applies a write, and redirects its client to a server that is down.
func TestRedirectedWriteIsShown(t *testing.T) {
	p := newPlay()
	p.System, p.ListedOperations = realServers, true
	p.operation(1, 1, "east", "read", "")
	p.timer("c1")
	write := checker.Account{Client: 1, Seq: 2, Verb: "write", Answer: []any{"k0", "v:17"}, Failed: true}
	write.Call = p.add("c1", kind.Invoked, "begins set k0 17", "number", 2, "what", "set k0 17")
	p.timer("c1")
	p.add("c1", kind.Told, "has followed a redirect", "number", 2, "server", "west", "redirect", "307 (to east)")
	write.Return = p.add("c1", kind.Failed, "fails", "number", 2, "server", "east", "error", "refused")
	p.Accounts = append(p.Accounts, write)
	p.operation(2, 1, "west", "read", "17")
	const redirect = "refused; west had redirected it with 307 (to east)"
	inOrder(t, written(t, explanationOf(t, p.broken(checker.Linearizability, "")), TextOptions{}), "c1 begins set k0 17; it fails at", redirect,
		"c1#2 set k0 17: counted as without effect, after the error "+redirect, "c2#1 reads the value of c1#2, which its client had counted as without effect.")
}

// The reads of c1 get no answers, while its writes still do.
func TestAnswersStop(t *testing.T) {
	p := lostWrite()
	p.operation(1, 3, "west", "read", "4715")
	p.operation(2, 5, "west", "read", "4715")
	want := sim.Time(p.now)
	for number := 4; number <= 8; number += 2 {
		p.timer("c1")
		p.add("c1", kind.Invoked, "begins get k0", "number", number, "what", "get k0")
		p.operation(1, number+1, "west", "write", "4716")
	}
	r := p.broken(checker.Liveness, "")
	for number, want := range map[uint64]sim.Time{8: want, 9: 0} {
		r.Findings[0].Against = checker.Evidence{}.With(1, number)
		if got := explanationOf(t, r).Stopped; got != want {
			t.Errorf("with c1#%d the answers stop at %v, want %v", number, got, want)
		}
	}
	r.Findings[0].Against = checker.Evidence{}.With(1, 8)
	if got := explanationOf(t, r).Unanswered; got != "get of c1" {
		t.Errorf("the writes get answers, but the standstill is that of %q", got)
	}
}

// A standstill shows first what servers wait for, and how far behind a log is that ends before the picture.
func TestStandstillOfALaggingServer(t *testing.T) {
	p := newPlay()
	for i, server := range []string{"east", "west"} {
		p.add(server, kind.State, "", "status", "up", "role", "follower", "term", 1, "first", 1, "last", 900-300*i, "terms", []int64{1, 1})
	}
	p.timer("east")
	p.add("c1", kind.Waits, "waits for a response")
	p.add("east", kind.Waits, "waits for west")
	text := written(t, explanationOf(t, p.broken(checker.Liveness, "")), TextOptions{})
	mustContain(t, text, "(300 entries behind)", "east waits for west. c1 waits for a response.")
}

func TestLinesWithANameOfTheViolationAreShown(t *testing.T) {
	p := lostWrite()
	for i := range 40 {
		p.timer("west")
		p.log("west", "stream c%d-5 has the group S-R3F-g%d", i, i)
		p.log("west", "group S-R3F-g%d is gone", i)
	}
	r := p.broken(checker.Crash, "west")
	r.Findings[0].Detail = "stream c17-5 is lost"
	inOrder(t, written(t, explanationOf(t, r), TextOptions{}), "> stream c17-5 has the group S-R3F-g17", "> group S-R3F-g17 is gone")
}

func TestLogsComeBeforeGoroutines(t *testing.T) {
	p := lostWrite()
	p.add("west", kind.Waits, "waits", "stack", "1 goroutine [select]:\nmain.run()\n\t/a/b.go:1")
	inOrder(t, written(t, explanationOf(t, p.broken(checker.Liveness, "west")), TextOptions{}), "did, logged and lost", "The last distinct log lines", "Where goroutines wait")
}

func TestPlainJSON(t *testing.T) {
	if got := plainJSON(`has "it": {"A":[{"B":"k0/a"},{"B":"two words"}]}`); got != `has "it": {A:[{B:k0/a}, {B:"two words"}]}` {
		t.Error(got)
	}
}
