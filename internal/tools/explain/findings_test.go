package explain

import (
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/sim"
)

func TestTheServerOfAWrongAnswerIsAKeyEvent(t *testing.T) {
	p := newPlay()
	p.timer("east")
	p.add("east", "own", "leads from the start", "mark", 1)
	p.operation(1, 1, "east", "write", "4711")
	p.operation(2, 1, "west", "read", "")
	var key []string
	for _, e := range explanationOf(t, p.broken(checker.Linearizability, "")).Key {
		key = append(key, e.Procs[0]+" "+e.Text)
	}
	if want := []string{"c1 has the answer ok", "west gets get k0", "c2 has the answer "}; !slices.Equal(key, want) {
		t.Errorf("the key events are %q, want %q", key, want)
	}
}

func TestTheEndOfAllFaultsCutsOneShort(t *testing.T) {
	for lasts, want := range map[int]bool{1e6: false, 400e6: true} {
		p := newPlay()
		p.timer("west")
		p.add("", kind.Fault, "west crashes, and is back later", "strikes", []string{"west"}, "for", lasts)
		p.timer("west")
		p.FaultsEnd = sim.Time(p.now)
		p.add("west", kind.Started, "starts again")
		e := explanationOf(t, p.broken(checker.Crash, "west"))
		if strings.Contains(e.Needs[1], "all faults end at") != want || strings.Contains(e.Events[0].Text, "all faults end at") != want {
			t.Errorf("a fault of %d ns: %q, %q", lasts, e.Needs, e.Events[0].Text)
		}
	}
}

func TestAFaultNamesAStartAtAnotherTime(t *testing.T) {
	for _, delay := range []int{0, 400e6} {
		p := newPlay()
		p.timer("west")
		p.add("", kind.Fault, "west crashes, and is back later", "strikes", []string{"west"}, "for", int(100e6))
		p.add("west", kind.Ended, "crashes")
		crashedAt := p.Events[len(p.Events)-1].At
		p.add("west", kind.Started, "starts again")
		p.Events[len(p.Events)-1].At = crashedAt + sim.Time(100e6+delay)
		words := (&history{Record: &p.Record}).startsOtherwise(&p.Events[len(p.Events)-3])
		if strings.Contains(words, "west starts again at") != (delay > 0) {
			t.Errorf("a start that is %d ns late: %q", delay, words)
		}
	}
}

func TestNamesOfOperationsMeanNothingForAnOwnJudge(t *testing.T) {
	p := newPlay()
	p.operation(1, 1, "east", "write", "4711")
	p.operation(2, 1, "west", "read", "")
	r := p.broken(checker.Linearizability, "")
	if e := explanationOf(t, r); e.Why == "" {
		t.Fatal("the built-in judge has no reason")
	}
	r.Findings[0].Rule = "own-judge"
	if e := explanationOf(t, r); e.Why != "" {
		t.Error(e.Why)
	}
}

func TestARemovalIsNoFault(t *testing.T) {
	for how, want := range map[string]string{"removal": "since a stop of ", "crash": "since a fault of "} {
		p := newPlay()
		p.System = realServers
		p.timer("west")
		p.add("west", kind.Ended, "ends", "how", how)
		p.timer("west")
		mustContain(t, written(t, explanationOf(t, p.broken(checker.Crash, "west")), TextOptions{}), want)
	}
}

func TestALogOfVotesIsReadFromTheLastStart(t *testing.T) {
	p := newPlay()
	p.System = realServers
	p.timer("east")
	p.log("east", "voted for west")
	p.add("east", kind.Started, "starts again")
	p.add("east", kind.Led, "leads in term 2", "term", 2)
	mustContain(t, written(t, explanationOf(t, p.broken(checker.ElectionSafety, "east")), TextOptions{}), "does not see which votes it counted")
}
