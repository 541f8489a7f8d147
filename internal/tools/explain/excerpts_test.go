package explain

import (
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
)

// firstScreen returns the first lines of an explanation.
func firstScreen(t *testing.T, r *record.Record) string {
	const lines = 40
	all := strings.Split(written(t, explanationOf(t, r), TextOptions{}), "\n")
	return strings.Join(all[:min(len(all), lines)], "\n")
}

func TestACrashBeginsWithTheWarningsOfItsProcess(t *testing.T) {
	p := lostWrite()
	p.log("west", "ERR an earlier process complains")
	p.add("west", kind.Started, "starts again")
	p.log("east", "ERR another server complains")
	p.log("west", "WRN the table has no limit")
	for i := range 50 {
		p.log("west", "INF restore of the snapshot %s", strings.Repeat("x", i+1))
		p.log("west", "WRN peer %d is slow", i)
	}
	p.add("west", kind.Panicked, "panics", "stack", "main.restore()\n\t/store/wal.go:63\n")
	r := p.broken(checker.Crash, "west")
	r.Findings[0].Detail = strings.Repeat("a long message ", 500)
	screen := firstScreen(t, r)
	inOrder(t, screen, "warnings and errors of west", "has no limit", "peer 49 is slow (50 lines like it)", "main.restore")
	warnings, _, _ := strings.Cut(screen, "The stack")
	if strings.Contains(warnings, "complains") || strings.Contains(warnings, "INF") {
		t.Error(screen)
	}
}

func TestRealServersQuoteRefusalsAndRemovals(t *testing.T) {
	for property, want := range map[checker.Property]string{checker.Liveness: "appendEntries rejected", checker.StateMachineSafety: "clearing log suffix"} {
		p := lostWrite()
		p.log("east", "[INFO] raft: appendEntries rejected, sending older logs: next=7")
		p.log("east", "[INFO] raft: failed to appendEntries to west: connection refused")
		p.log("west", "[INFO] raft: clearing log suffix: from=7 to=9")
		p.routine()
		excerpts := explanationOf(t, p.broken(property, "west")).Excerpts
		if last := excerpts[len(excerpts)-1].Events; len(last) != 1 || !strings.Contains(last[0].Text, want) {
			t.Errorf("%v: %+v", property, excerpts)
		}
	}
}

func TestAReportedRemovalShowsItsSnapshot(t *testing.T) {
	p := newPlay()
	p.timer("west")
	p.add("west", kind.Installed, "installs a snapshot up to 4/t1", kind.OfReport, 1)
	p.add("west", kind.Removed, "removes 5-6/t1", "first", 5, "last", 6, kind.OfReport, 1)
	p.timer("east")
	p.add("east", kind.Removed, "removes 6/t1", "first", 6, "last", 6, kind.OfReport, 1)
	p.add("east", kind.Breach, "", "detail", "k0", kind.OfReport, 1)
	r := p.broken(checker.Durability, "east")
	r.Findings[0].Against.Index = 5
	inOrder(t, firstScreen(t, r), "removal of entry 5", "west installs a snapshot", "west removes 5-6/t1", "What the failure")
}
