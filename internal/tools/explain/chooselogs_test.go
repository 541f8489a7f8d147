package explain

import (
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/run/kind"
)

// Servers write what they decide at the level info. Such a line must outweigh the lines of every start, and warnings that
// differ only in their values.
func TestRareLinesOfTheLevelInfoAreShown(t *testing.T) {
	p := newPlay()
	info := func(text string) { p.add("west", kind.Log, "[7] 2000/01/01 00:00:01 "+text, "mark", -1, "info", 1) }
	starts := func() {
		for i := range 60 {
			p.timer("west")
			info("loading the part " + strings.Repeat("x", i+1))
		}
	}
	starts()
	p.timer("west")
	p.add("west", kind.Fault, "west is slow", "name", "slow")
	p.timer("west")
	info("installing a snapshot")
	for i := range 60 {
		p.timer("west")
		p.log("west", "warn: lost a stream name=%s", strings.Repeat("y", i+1))
	}
	starts()
	p.add("west", kind.Log, "goroutine 1 [running]:", "mark", -1)
	e := explanationOf(t, p.broken(checker.Crash, "west"))
	var page, all strings.Builder
	e.Write(&page, TextOptions{})
	e.Write(&all, TextOptions{All: true})
	if !strings.Contains(page.String(), "> installing a snapshot") || strings.Count(page.String(), "lost a stream") > 12 {
		t.Error(page.String())
	}
	if strings.Count(all.String(), "loading the part") < 120 || strings.Contains(all.String(), "goroutine 1") {
		t.Error("--all must have each line of the log, and no traceback:\n", all.String())
	}
}

func TestAnOldStepOfAClockIsShown(t *testing.T) {
	p := newPlay()
	p.System, p.Noisy = realServers, true
	fault := func(name, text string) {
		p.timer("west")
		p.add("west", kind.Fault, text, "name", name, "class", "fault", "strikes", []string{"west"})
		p.routine()
	}
	fault("wall-step", "the wall clock of west is set back")
	for range 2 * maxNeeds {
		fault("pause", "west is paused")
	}
	inOrder(t, written(t, explanationOf(t, p.broken(checker.Crash, "west")), TextOptions{}), "! the wall clock of west is set back")
}

func TestPartsOfWordsAreNoNames(t *testing.T) {
	v := vocabulary{lines: []namingLine{{text: "F> can't open 'orders' of v7: Can't run on v20.20.2"}}}
	for word, want := range map[string]bool{"can": false, "Can": false, "v20": false, "v7": true, "orders": true} {
		if v.isName(word) != want {
			t.Errorf("%s: want %v", word, want)
		}
	}
}

func TestFramesOfABinary(t *testing.T) {
	if got := frames("4 threads [C.wait]:\nC.wait\n\tdb:+0x9"); len(got) != 1 || got[0] != "C.wait (db:+0x9)" {
		t.Error(got)
	}
}
