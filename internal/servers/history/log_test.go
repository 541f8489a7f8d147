package history

import (
	"strings"
	"testing"
	"time"

	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// logOf returns a log of the model kv with answered operations like "put k0 c1-1".
func logOf(t *testing.T, reads string, lines ...string) *Log {
	p, err := workplan.Settings{Model: "kv", Reads: reads}.Plan()
	if err != nil {
		t.Fatal(err)
	}
	log := New(p, nil, nil, p.Keys)
	for _, line := range lines {
		words := strings.Fields(line)
		o := &Operation{Op: messages.Op{Name: words[0], Key: words[1], Value: words[2]}, Verb: &p.Verbs[workplan.IndexOf(p.Verbs, words[0])], Outcome: Answered}
		log.History = append(log.History, o)
	}
	return log
}

func TestWritesOnlyIn(t *testing.T) {
	log := logOf(t, "", "put k0 c1-1", "put k1 c1-2", "get k0 c1-3", "put k0 c2-1")
	keys, values := log.WritesOnlyIn([]byte("c2-17 c1-1c1-2 c1-3 c9-9"), []byte("c1-1c1-"))
	if got := strings.Join(append(keys, values...), " "); got != "k1 k0 c1-2 c2-1" {
		t.Error(got)
	}
}

// The export for Jepsen leaves out such reads, and explain does not compare them with newer writes.
func TestAccountsOfWeakReads(t *testing.T) {
	for _, promise := range []string{workplan.Linearizable, workplan.Monotonic, workplan.Stale} {
		if all := logOf(t, promise, "put k0 c1-1", "get k0 c1-2").Accounts(); all[0].Weak || all[1].Weak != (promise != workplan.Linearizable) {
			t.Errorf("%s: %+v", promise, all)
		}
	}
}

func TestAJumpMovesOnlyLaterTimes(t *testing.T) {
	const second = sim.Time(time.Second)
	log := &Log{jumps: []timeJump{{at: 2 * second, by: time.Minute}}}
	if before, after := log.WithJumps(second), log.WithJumps(3*second); before != second || after != 63*second {
		t.Errorf("got %v and %v", before, after)
	}
}

func TestAnOperatorUsesNoKey(t *testing.T) {
	for name, want := range map[string]string{requests.ReplaceMember: "replace-member", "get": "get k0"} {
		if got := WithKey(name, "k0"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
