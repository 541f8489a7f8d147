package watch

import "testing"

// A leader sends each follower the data of an entry once. Only simple cores may send it again with
// each new entry.
func TestEntriesAreSentOnce(t *testing.T) {
	for limited, want := range map[bool]int{true: 1, false: 0} {
		w, _ := newCalmRun()
		w.Config.Limited = limited
		n := w.servers[0]
		n.sent = traffic{bytes: needCopies*100 + 1, needed: 100}
		n.judgeBytes()
		if found := w.Config.Findings.All(); len(found) != want {
			t.Errorf("limited %v: found %v, want %d", limited, found, want)
		}
	}
}
