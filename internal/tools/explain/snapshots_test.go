package explain

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/run/kind"
)

// withSnapshots plays steps like "east taken 7, west started" after a write and hundreds of other snapshots.
func withSnapshots(steps string) *play {
	p := newPlay()
	p.System = realServers
	p.operation(1, 1, "east", "write", "4711")
	for i := range 300 {
		steps = "west taken " + strconv.Itoa(1000+i) + ", " + steps
	}
	for step := range strings.SplitSeq(steps, ", ") {
		words := strings.Fields(step)
		if p.timer(words[0]); len(words) == 2 {
			p.add(words[0], words[1], words[1])
			continue
		}
		index, _ := strconv.Atoi(words[2])
		p.add(words[0], "snapshot-"+words[1], "STEP "+step, "index", index, "mark", -1)
	}
	return p
}

func wantSnapshots(t *testing.T, e *Explanation, want string) {
	t.Helper()
	if got := regexp.MustCompile(` at \d+\.\d+`).ReplaceAllString(strings.Join(e.Snapshots, " "), ""); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	text := written(t, e, TextOptions{})
	inOrder(t, text, e.Snapshots...)
	if strings.Count(text, "STEP") > maxRowsNewest {
		t.Error("snapshots flood the story:\n", text)
	}
}

func TestSnapshotBehindAWrongResponse(t *testing.T) {
	for _, c := range [][2]string{
		{"east taken 7, east restored 7, east " + kind.Led, ""},
		{"west installed 7, west started", ""},
		{"west taken 7, west started, west restored 7", "west restored the snapshot of index 7."},
		{"west taken 0, west restored 0", "west restored a snapshot."},
		{"west restored 3, east sends 7, west installed 7", "west installed the snapshot of index 7."},
	} {
		p := withSnapshots(c[0])
		p.operation(2, 1, "west", "read", "")
		p.timer("west")
		p.add("west", string(kind.SnapshotInstalled), "too late", "index", 9)
		wantSnapshots(t, explanationOf(t, p.judged([2]uint64{2, 1})), c[1])
	}
}

func TestSnapshotBehindACrash(t *testing.T) {
	for _, c := range [][2]string{
		{"west taken 7", ""},
		{"west taken 7, west started", "west wrote the snapshot of index 7. It has not reported the end of a restore since its start."},
		{"east taken 7, east sends 7, west arrives 7", "west began to install the snapshot of index 7."},
	} {
		wantSnapshots(t, explanationOf(t, withSnapshots(c[0]).broken(checker.Crash, "west")), c[1])
	}
}

func TestSnapshotBehindADifferingReplica(t *testing.T) {
	p := withSnapshots("east taken 7, east restored 7")
	seen := int(p.now)
	p.timer("east")
	p.add("east", string(kind.SnapshotInstalled), "too late", "index", 9)
	differed := p.add("east", kind.Differed, "differs", "seen", seen, "others", []string{"west"}, "odd", 1)
	e := explanationOf(t, p.broken(checker.StateMachineSafety, "east", differed))
	wantSnapshots(t, e, "east restored the snapshot of index 7.")
}
