package explain

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
)

// powerLosses lets west lose its caches again and again, and other files the first time.
func (p *play) powerLosses(files ...string) {
	for range 30 {
		p.timer("")
		p.add("", kind.Fault, "west loses power", "class", "fault", "timed", 1, "for", 5, "strikes", []string{"west"})
		p.add("west", kind.Ended, "loses power", "how", "power", "mark", 1)
		for _, file := range append(strings.Fields("/a /b /c /d /e /f /g"), files...) {
			p.add("west", kind.DiskLoss, "loses "+file, "file", file, "has", -1)
		}
		files = nil
		p.timer("west")
		p.log("west", "recovered the caches")
	}
}

// unshrunk plays a write, some damage, many power losses, and a read that the user's checker refuses.
func unshrunk(detail string, damage func(*play)) *record.Record {
	p := newPlay()
	p.System, p.Noisy = realServers, true
	p.operation(1, 1, "west", "write", "4711")
	damage(p)
	p.routine()
	p.powerLosses()
	p.operation(2, 1, "west", "read", "")
	r := p.judged([2]uint64{2, 1}, [2]uint64{1, 1})
	r.Findings[0].Detail = detail
	return r
}

func TestStoryBeginsAtTheHarm(t *testing.T) {
	e := explanationOf(t, unshrunk("it is gone", func(p *play) { p.powerLosses("/value") }))
	text := written(t, e, TextOptions{})
	inOrder(t, text, "since c1#1 began", "! west loses power", "west loses /value")
	if strings.Count(text, "recovered the caches") != 1 || strings.Count(text, "loses /") > maxDamages {
		t.Error("it repeats itself:\n", text)
	}
	isLoss := func(e Event) bool { return e.Text == "loses /value" }
	if !slices.ContainsFunc(e.Story, isLoss) || !slices.ContainsFunc(e.Key, isLoss) {
		t.Error("the result lacks the loss")
	}
}

func TestFramesOfAStackTakeNoRows(t *testing.T) {
	e := explanationOf(t, unshrunk("it is gone", func(p *play) {
		p.timer("west")
		p.log("west", "java.io.IOException: the snapshot is corrupt")
		p.add("west", kind.Log, "    at db.Snapshot.restore(Snapshot.java:3)")
	}))
	if text := written(t, e, TextOptions{}); !strings.Contains(text, "IOException") || strings.Contains(text, "Snapshot.java") {
		t.Error(text)
	}
	inOrder(t, written(t, e, TextOptions{All: true}), "IOException", "Snapshot.java")
}

func streams(p *play) {
	var files []string
	for i := range 40 {
		p.timer("east")
		p.log("east", "peer x7 starts KV_s%d in group g%d", i, i)
		p.log("east", "x7 truncates g%d", i)
		files = append(files, fmt.Sprintf("/g%d/log", i))
	}
	p.log("east", `opens the queue "orders" as q77`)
	p.log("east", "q77 is gone")
	p.powerLosses(files...)
}

func TestNameLeadsToItsGroup(t *testing.T) {
	for detail, want := range map[string]string{
		"s2 is gone, in example.org/s3/db.Open": "s2 g2",
		"the queue orders is gone":              "orders q77",
	} {
		if got := explanationOf(t, unshrunk(detail, streams)).Names; strings.Join(got, " ") != want {
			t.Errorf("%s: it follows %q", detail, got)
		}
	}
	text := written(t, explanationOf(t, unshrunk("s23 is gone", streams)), TextOptions{})
	inOrder(t, text, "east > x7 truncates g23", "west loses /g23/log", "HERE THE CONTRADICTION")
}

func TestFollow(t *testing.T) {
	for words, want := range map[string][]string{
		"s3 CACHES": {"KV_s3 in group g3", "truncates g3 ", "west loses power", "loses /g3/log", "caches (60 times"},
		"absent":    {"No log line and no other event has absent."},
	} {
		e, err := Following(unshrunk("it is gone", streams), "", strings.Fields(words))
		if err != nil {
			t.Fatal(err)
		}
		_, text, _ := strings.Cut(written(t, e, TextOptions{}), "The words that you follow")
		inOrder(t, text, want...)
		if strings.Contains(text, "s39") {
			t.Error(text)
		}
	}
}

func TestWipedServerShowsItsVote(t *testing.T) {
	r := unshrunk("it is gone", func(p *play) {
		p.timer("east")
		p.add("east", kind.DiskWiped, "gets an empty disk")
		p.log("east", "grants its vote to west")
		for i := range 2 * maxOddLines {
			p.log("east", "error: %s lacks snapshot 1", strings.Repeat("y", i+1))
		}
	})
	inOrder(t, written(t, explanationOf(t, r), TextOptions{}), "east gets an empty disk", "east > grants its vote", "HERE THE")
}

func TestNoStuckOrSpinningGoroutineIsLeftOut(t *testing.T) {
	var stacks []string
	for i, state := range append(slices.Repeat([]string{"select", "sync.Mutex.Lock"}, 10), "running", "IO wait") {
		stacks = append(stacks, fmt.Sprintf("1 goroutine [%s]:\nmain.f%d()\n\t/a/b.go:%d", state, i, i))
	}
	all := strings.Join(stacks, "\n\n")
	for _, property := range []checker.Property{checker.Liveness, checker.Bound} {
		p := lostWrite()
		p.add("west", kind.Waits, "works", "stack", all)
		text := written(t, explanationOf(t, p.broken(property, "west")), TextOptions{})
		inOrder(t, text, "Lock]: main.f19", "[running]: main.f20", "[IO wait]: main.f21", "b.go:18")
	}
	p := lostWrite()
	p.timer("west")
	p.add("west", kind.Panicked, "spins", "stack", all)
	inOrder(t, written(t, explanationOf(t, p.broken(checker.Crash, "west")), TextOptions{}), "The stack main.f20")
}

func TestWipeThatTookTheValueIsShown(t *testing.T) {
	r := unshrunk("4711 is gone", func(p *play) {
		for i := range 20 {
			p.timer("east")
			p.add("east", kind.DiskWiped, fmt.Sprint("loses disk ", i), "holds", []string{fmt.Sprint(4700 + i)})
		}
	})
	inOrder(t, written(t, explanationOf(t, r), TextOptions{}), "east loses disk 11")
}

func TestLossThatAWarningNamesIsShown(t *testing.T) {
	r := unshrunk("it is gone", func(p *play) {
		p.timer("west")
		for _, file := range strings.Fields("/h /i /j /k /l /m /n /catalogue/state") {
			p.add("west", kind.DiskLoss, "loses "+file, "file", file, "has", -1)
		}
		p.log("west", "the catalogue is too short")
	})
	inOrder(t, written(t, explanationOf(t, r), TextOptions{}), "west loses /catalogue/state")
}

func TestExportIsAtTheLossThatMatters(t *testing.T) {
	for damaged, want := range [][]string{
		{"What else came before it", "loses /old", "--at before:0.100000,after:0.100000"},
		{"since c1#1 began", "loses /old", "--at before:0.001000,after:0.001000"},
	} {
		p := newPlay()
		p.System, p.Noisy = realServers, true
		p.timer("west")
		p.add("west", kind.DiskLoss, "loses /old", "file", "/old", "damaged", damaged)
		p.operation(1, 1, "west", "write", "4711")
		p.now = 99e6
		p.timer("west")
		p.add("west", kind.Ended, "loses power", "how", "power")
		p.operation(2, 1, "west", "read", "")
		r := p.judged([2]uint64{2, 1}, [2]uint64{1, 1})
		e, last := explanationOf(t, r), len(want)-1
		inOrder(t, written(t, e, TextOptions{}), want[:last]...)
		inOrder(t, written(t, e, TextOptions{Export: "export", All: true}), want[last])
	}
}

func TestAdviceAndCutsAreShown(t *testing.T) {
	r := unshrunk("v7 is back: c1#1 set -> ok [step 1, 2]. Check the operator", func(p *play) {
		p.operation(1, 2, "west", "write", "v7")
		p.add("east", kind.Led, "leads")
		p.add("west", kind.Link, "", "to", "east", "cut", 1)
		p.add("east", kind.State, "runs")
	})
	r.Findings[0].Parts.Operations = ": c1#1 set -> ok [step 1, 2]"
	inOrder(t, written(t, explanationOf(t, r), TextOptions{}), "v7 is back. Check the operator", "east runs, cut off from west")
}

func TestLineOfALoopPrecedesTheAdvice(t *testing.T) {
	p := lostWrite()
	p.routine()
	r := p.broken(checker.Bound, "west")
	r.Findings[0].Detail = "it works. If no loop spins, raise work"
	r.Findings[0].Parts.Advice = ". If no loop spins, raise work"
	inOrder(t, written(t, explanationOf(t, r), TextOptions{}), "it works. The logs have", "got heartbeat", "raise work")
}

func TestFaultsBeforeAnAssertion(t *testing.T) {
	p := newPlay()
	p.System = realServers
	for _, text := range []string{"a pause", "a failed sync"} {
		p.timer("west")
		p.add("", kind.Fault, text+" in a.f (a.go:1), called by a.g (a.go:2)", "strikes", []string{"west"})
	}
	p.add("west", kind.Told, "fails to sync /wal", "unsynced", "/wal", "mark", -1)
	for range 2 {
		p.timer("west")
		p.add("west", kind.Resumed, "goes on")
	}
	r := p.broken(checker.Crash, "west")
	r.Findings[0].Rule, r.Findings[0].Node = "assertion-a", 2
	inOrder(t, written(t, explanationOf(t, r), TextOptions{Export: "export"}),
		"a.go:1 (as above); it is a sync of /wal", "0.004000 west goes on", "--at before:", "n2/goroutines")
}
