package main

import "testing"

func TestReadingAgreesWithLeader(t *testing.T) {
	// The leader has two messages from sequence 2 on. It has acknowledged the last write as sequence 4.
	for _, test := range []struct {
		name  string
		kept  retention
		texts []string
		want  bool
	}{
		{"the replica is current", limits, []string{"2b", "4d"}, true},
		{"it lags under a limit of messages", limits, []string{"1a", "2b"}, false},
		{"it lags under a limit for each subject", workQueue, []string{"2b", "3c"}, false},
		{"it lacks a message", limits, []string{"4d"}, false},
		{"it has an old message in place of the first", limits, []string{"1a", "4d"}, false},
		{"it is ahead", limits, []string{"2b", "5e"}, false},
		{"no consumer has an interest in the last write", interest, []string{"2b", "3c"}, true},
		{"it lags under a limit, with interest", interest, []string{"1a", "2b"}, false},
	} {
		r := seen(test.texts...).Reads[0]
		r.To, r.Leader = 4, &extent{Messages: 2, Last: 4}
		if got := r.agrees(2, 4, test.kept); got != test.want {
			t.Errorf("%s: the reading agrees: %v", test.name, got)
		}
	}
}
