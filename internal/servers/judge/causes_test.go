package judge

import (
	"fmt"
	"strings"
	"testing"

	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
)

func TestWhatExplainsWrongEvents(t *testing.T) {
	const (
		plain  = "put k0 a 1 2 p1; put k0 b 3 4 p3; put k0 c 5 6 p5"
		loss   = "put k1 x 1 2 p1; restart; get k1 - 3 4; put k0 a 5 6 p1; put k0 b 7 8 p2; put k0 c 9 10 p3"
		twice  = "put k0 x 1 2 p1; put k0 a 3 4 p1; put k0 b 5 6 p2; put k0 c 7 8 p3"
		missed = "a watch missed a write"
	)
	for _, c := range []struct{ ops, events, want string }{
		{loss, "1 k0 a; 2 k0 b; 3 k0 c", "get missed a write after a restart"},
		{loss, "1 k0 a; 3 k0 c", "get missed a write after a restart; " + missed},
		{twice, "1 k0 x; 1 k0 a; 2 k0 b; 3 k0 c", "one revision was given twice"},
		{twice, "1 k0 x; 1 k0 a; 3 k0 c", "one revision was given twice; " + missed},
		{plain, "1 k0 a; 1 k0 a; 5 k0 c", "a watch got an event twice; " + missed},
		{plain, "1 k0 a; 2 own z; 2; 2; 3 k0 b; 1; 4; 5 k0 c", ""},
		{plain, "1 k0 a; 2 own z; 2 own z", "a watch got an event twice"},
		{plain, "1 k0 a; 3 k0 b; 2 own z", "a watch got events out of order"},
		{plain, "1 k0 a; 3; 3 k0 b", "a watch got a progress notification too early"},
		{plain, "1 k0 a; 3", missed},
	} {
		b := scripted(t, workplan.Settings{Model: "kv", Positions: workplan.OfStore}, 1)
		b.Plan.Verbs = append(b.Plan.Verbs, workplan.Verb{Name: workplan.Watch, Optional: true})
		b.addHistory(c.ops)
		s := &Stream{By: b.History[0]}
		for text := range strings.SplitSeq(c.events, "; ") {
			var e requests.Event
			fmt.Sscan(text, &e.Position, &e.Key, &e.Value)
			got := requests.Watched{Events: []requests.Event{e}}
			if e.Key == "" {
				got = requests.Watched{Progress: e.Position}
			}
			b.watches.addEvent(s, b.watches.eventsOf(got)[0])
		}
		b.watches.streams = []*Stream{s}
		if got := b.judgedMarks(); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestAShortLeaseExplainsOnlyLongerOnes(t *testing.T) {
	for last, want := range map[string]string{"185 186": "without a restart", "95 96": "without a restart; after a restart"} {
		b := scripted(t, workplan.Settings{Model: workplan.LockModel, TTL: 100}, 1)
		b.addHistory("acquire k0 - 1 2; acquire k0 - 90 91 u2; restart; acquire k0 - " + last)
		if got := b.judgedMarks(); got != want {
			t.Errorf("%s: got %q", last, got)
		}
	}
}
