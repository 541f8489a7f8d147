package workload

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/check/watches"
)

func watchSettings(promise string) Settings {
	return Settings{Model: "kv", Positions: ofStore, Watches: promise, Operations: map[string]int{"get": 1, "put": 1, "delete": 1, Watch: 1}}
}

func TestWhatAStreamOwes(t *testing.T) {
	const (
		plain   = "put k0 a 1 2 p1; put k0 b 3 4 p2; put k1 c 5 6 p3"
		unknown = "put k0 a 1 2 p1; delete k0 - 3 0; put k1 c 5 6 p3"
		read    = "put k0 a 1 2; put k0 b 3 4; get k0 b 5 6 p2"
	)
	for _, c := range []struct{ promise, history, events, want string }{
		{NewestChange, plain, "2 k0 b; 3 k1 c", ""},
		{NewestChange, plain, "1 k0 a; 3 k1 c", "c1#2"},
		{NewestChange, unknown, "3 k1 c", "c1#1"},
		{NewestChange, unknown + "; get k0 a 7 8", "1 k0 a; 3 k1 c", ""},
		{NewestChange, unknown + "; get k0 - 7 8", "1 k0 a; 3 k1 c", "c1#4"},
		{NewestChange, unknown + "; get k0 - 7 8", "2 k0; 3 k1 c", ""},
		{EveryChange, read, "1 k0 a", "c1#3"},
		{EveryChange, read, "1 k0 a; 2 k0 b", ""},
		{EveryChange, read + "; put k1 c 7 8", "1 k0 a; 2 k0 b", "c1#4"},
	} {
		b := newBench(t, watchSettings(c.promise))
		b.addHistory(c.history)
		ch, s := checkOf[*watchCheck](b.checks), &stream{Stream: watches.Stream{From: 1, Skips: b.plan.watchesSkip}}
		for text := range strings.SplitSeq(c.events, "; ") {
			var e watches.Event
			fmt.Sscan(text, &e.Position, &e.Key, &e.Value)
			ch.addEvent(s, e)
		}
		got := ""
		if owed := ch.owedTo(s); owed != nil {
			got = owed.by.name()
		}
		if got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestSkippingIsAWeakerPromise(t *testing.T) {
	for promise, want := range map[string]bool{"": false, EveryChange: false, NewestChange: true} {
		loose := newBench(t, watchSettings(promise)).plan.Tested().LooseFor("LIN/" + WrongWatch)
		if slices.Contains(loose, "workload.watches") != want {
			t.Errorf("%q: got %q", promise, loose)
		}
	}
}

func TestAViolationNamesNoKeyThatWouldHideIt(t *testing.T) {
	b := newBench(t, watchSettings(EveryChange))
	b.addHistory("put k0 a 1 2 p1")
	ch, s := checkOf[*watchCheck](b.checks), &stream{Stream: watches.Stream{From: 5}, by: b.history[0]}
	ch.addEvent(s, watches.Event{Key: "k0", Value: "a", Position: 1})
	for _, harm := range []watches.Harm{watches.Repeated, watches.Unwanted} {
		v := ch.wrongEvent(watches.Problem{Harm: harm, MayBeReplaced: true, Operation: watches.None, Witness: watches.None}, []*stream{s}, nil)
		if strings.Contains(v.Detail, "[workload]") {
			t.Error(v.Detail)
		}
	}
}
