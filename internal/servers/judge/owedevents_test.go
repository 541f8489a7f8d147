package judge

import (
	"fmt"
	"strings"
	"testing"

	"raftsim/internal/check/watches"
	"raftsim/internal/servers/workplan"
)

func watchSettings(promise string) workplan.Settings {
	return workplan.Settings{Model: "kv", Positions: workplan.OfStore, Watches: promise, Operations: map[string]int{"get": 1, "put": 1, "delete": 1, workplan.Watch: 1}}
}

func TestWhatAStreamOwes(t *testing.T) {
	const (
		plain   = "put k0 a 1 2 p1; put k0 b 3 4 p2; put k1 c 5 6 p3"
		unknown = "put k0 a 1 2 p1; delete k0 - 3 0; put k1 c 5 6 p3"
		read    = "put k0 a 1 2; put k0 b 3 4; get k0 b 5 6 p2"
	)
	for _, c := range []struct{ promise, ops, events, want string }{
		{workplan.NewestChange, plain, "2 k0 b; 3 k1 c", ""},
		{workplan.NewestChange, plain, "1 k0 a; 3 k1 c", "c1#2"},
		{workplan.NewestChange, unknown, "3 k1 c", "c1#1"},
		{workplan.NewestChange, unknown + "; get k0 a 7 8", "1 k0 a; 3 k1 c", ""},
		{workplan.NewestChange, unknown + "; get k0 - 7 8", "1 k0 a; 3 k1 c", "c1#4"},
		{workplan.NewestChange, unknown + "; get k0 - 7 8", "2 k0; 3 k1 c", ""},
		{workplan.EveryChange, read, "1 k0 a", "c1#3"},
		{workplan.EveryChange, read, "1 k0 a; 2 k0 b", ""},
		{workplan.EveryChange, read + "; put k1 c 7 8", "1 k0 a; 2 k0 b", "c1#4"},
	} {
		b := scripted(t, watchSettings(c.promise), 1)
		b.addHistory(c.ops)
		ch, s := b.watches, &Stream{Stream: watches.Stream{From: 1, Skips: b.Plan.WatchesSkip}}
		for text := range strings.SplitSeq(c.events, "; ") {
			var e watches.Event
			fmt.Sscan(text, &e.Position, &e.Key, &e.Value)
			ch.addEvent(s, e)
		}
		got := ""
		if owed := ch.owedTo(s); owed != nil {
			got = owed.by.Label()
		}
		if got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestAViolationNamesNoKeyThatWouldHideIt(t *testing.T) {
	b := scripted(t, watchSettings(workplan.EveryChange), 1)
	b.addHistory("put k0 a 1 2 p1")
	ch, s := b.watches, &Stream{Stream: watches.Stream{From: 5}, By: b.History[0]}
	ch.addEvent(s, watches.Event{Key: "k0", Value: "a", Position: 1})
	for _, harm := range []watches.Harm{watches.Repeated, watches.Unwanted} {
		v := ch.wrongEvent(watches.Problem{Harm: harm, MayBeReplaced: true, Operation: watches.None, Witness: watches.None}, []*Stream{s}, nil)
		if strings.Contains(v.Detail, "[workload]") {
			t.Error(v.Detail)
		}
	}
}
