package summary

import (
	"testing"

	"raftsim/checker"
)

func TestAFindingSaysItsCauseAndItsSymptom(t *testing.T) {
	const operations = ": c1#2 get k -> nothing [step 4, 5]"
	for want, v := range map[string]checker.Violation{
		"  cause: no sync of the folder after the rename of /k in main.put (a.go:7)\n  seen: a write was lost\n": {
			Detail: "no order" + operations, Parts: checker.Parts{Headline: "a write was lost", Operations: operations},
			MissingSync: checker.MissingSync{Identity: "x", Stack: "main.put (a.go:7)", Needs: "folder", Call: "rename", Path: "/k"},
		},
		"  cause: n1 has a deadlock (a.go:3)\n  seen: c1 waits\n": {Detail: "n1 has a deadlock (a.go:3). c1 waits", Parts: checker.Parts{Locks: "n1 has a deadlock (a.go:3)"}},
		"  seen: an event is lost (c1#2)\n  (it needs posix)\n": {
			Detail: "an event is lost" + operations + " (it needs posix)", Against: checker.Evidence{}.With(1, 2),
			Parts: checker.Parts{Operations: operations, OnCase: " (it needs posix)"},
		},
		"  seen on n2: it exits\n  note: a known defect\n": {Node: 2, Detail: "it exits", Limitations: "a known defect\n"},
	} {
		if got := Items(Brief(v)); got != want {
			t.Errorf("got\n%swant\n%s", got, want)
		}
	}
}
