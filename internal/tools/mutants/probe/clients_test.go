package probe

import (
	"testing"

	"raftsim/checker"
)

// Clients see wrong answers and their own panics, but not those of servers and fronts.
func TestSeenByClients(t *testing.T) {
	for _, tc := range []struct {
		of   checker.Violation
		want bool
	}{
		{checker.Violation{Property: checker.Linearizability, Rule: "not-linearizable"}, true},
		{checker.Violation{Property: checker.LockSafety, Rule: "two-owners"}, true},
		{checker.Violation{Property: checker.Linearizability, Rule: "read-behind-commit"}, false},
		{checker.Violation{Property: checker.ElectionSafety, Rule: "two-leaders-in-term", Node: 1}, false},
		{checker.Violation{Property: checker.Crash, Rule: "panic-x", Node: 1}, false},
		{checker.Violation{Property: checker.Crash, Rule: "panic-x", Node: 1025}, true},
		{checker.Violation{Property: checker.Crash, Rule: "panic-x", Node: 2049}, false},
	} {
		if got := seenByClients(tc.of); got != tc.want {
			t.Errorf("%s by %d: %v", tc.of.Signature(), tc.of.Node, got)
		}
	}
}
