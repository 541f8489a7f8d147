package world

import (
	"testing"
	"time"

	"raftsim/raft"
	"raftsim/sim"
)

// Only traffic that is wide and that lasts is a storm.
func TestWhichTrafficIsAStorm(t *testing.T) {
	const roundTrip = time.Millisecond
	entry := []raft.Entry{{}}
	for _, tc := range []struct {
		name          string
		loops, rounds int
		message       func(round int) raft.Message
		refused, want bool
	}{
		{name: "many loops repeat a refused append", loops: 100, rounds: 200, refused: true, want: true,
			message: func(round int) raft.Message {
				return raft.Message{Type: raft.MsgApp, Index: 5, Entries: entry, Commit: uint64(round), Context: uint64(round)}
			}},
		{name: "they alternate between some indexes", loops: 100, rounds: 200, refused: true, want: true,
			message: func(round int) raft.Message { return raft.Message{Type: raft.MsgApp, Index: uint64(round % 3)} }},
		{name: "empty appends circle while the log grows", loops: 100, rounds: 200, want: true,
			message: func(round int) raft.Message { return raft.Message{Type: raft.MsgApp, Index: uint64(round)} }},
		{name: "a few loops", loops: 4, rounds: 10_000,
			message: func(int) raft.Message { return raft.Message{Type: raft.MsgApp, Index: 5} }},
		{name: "many loops for a short time", loops: 100, rounds: 50,
			message: func(int) raft.Message { return raft.Message{Type: raft.MsgApp, Index: 5} }},
		{name: "many loops bring a follower one entry after the other", loops: 300, rounds: 200,
			message: func(round int) raft.Message {
				return raft.Message{Type: raft.MsgApp, Index: uint64(round), Entries: entry}
			}},
		{name: "many loops search for the end of a follower's log", loops: 300, rounds: 200, refused: true,
			message: func(round int) raft.Message { return raft.Message{Type: raft.MsgApp, Index: uint64(200 - round)} }},
		{name: "each round answers other reads", loops: 300, rounds: 200,
			message: func(round int) raft.Message { return raft.Message{Type: raft.MsgReadIndexResp, Context: uint64(round)} }},
	} {
		var link echoLink
		got := false
		for round := range tc.rounds {
			m, now := tc.message(round), sim.Time(round)*sim.Time(roundTrip)
			for range tc.loops {
				got = !link.isNew(gistOf(&m)) && link.countDeep(now, roundTrip, isIdle(&m, &raft.Message{Reject: tc.refused})) || got
			}
		}
		if got != tc.want {
			t.Errorf("%s: storm %v, want %v", tc.name, got, tc.want)
		}
	}
}
