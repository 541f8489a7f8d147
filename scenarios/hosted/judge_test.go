package hosted

import (
	"testing"

	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// A server that reports its snapshots must not leave out an entry that another one applies.
func TestEntriesLeftOut(t *testing.T) {
	for _, c := range []struct {
		name        string
		snapshot    uint64 // that the second server restores after entry 1
		first, next uint64 // entries that it then applies
		want        string
	}{
		{"all", 0, 2, 3, ""},
		{"gap", 0, 3, 4, "SMS/apply-gap"},
		{"snapshot", 2, 3, 4, ""},
		{"gap behind a snapshot", 2, 4, 5, "SMS/apply-gap"},
	} {
		w := new(World)
		w.judge.reset(w)
		server := func(id sim.ProcID) *node { return &node{Machine: stage.Machine{Proc: id}, world: w} }
		one, two := server(1), server(2)
		w.judge.restored(one, 0)
		w.judge.restored(two, 0)
		for index := uint64(1); index <= 5; index++ {
			w.judge.applied(one, 1, index, index)
		}
		w.judge.applied(two, 1, 1, 1)
		if c.snapshot > 0 {
			w.judge.restored(two, c.snapshot)
		}
		w.judge.applied(two, 1, c.first, c.first)
		w.judge.applied(two, 1, c.next, c.next)
		found := ""
		if all := w.stage.Findings.All(); len(all) > 0 {
			found = all[0].Signature()
		}
		if found != c.want {
			t.Errorf("%s: found %q, want %q", c.name, found, c.want)
		}
	}
}

// The clock of a machine stands still while the machine is suspended, also twice at once.
func TestSuspendedClock(t *testing.T) {
	var c clock
	c.stop(10)
	c.stop(15)
	c.start(20)
	if now := c.now(25); now != 10 {
		t.Errorf("the stopped clock shows %d, want 10", now)
	}
	c.start(30)
	if now, due := c.now(35), c.when(20); now != 15 || due != 40 {
		t.Errorf("after 20 of suspension, the clock shows %d at 35, want 15; a deadline at 20 is due at %d, want 40", now, due)
	}
}
