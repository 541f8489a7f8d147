package watches

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"raftsim/internal/dev/fixedseed"
)

const slots = 5

// isLegal tries each order of the operations, with a position for each. log has the events so far.
func isLegal(left []Operation, position uint64, log []Event, streams []Stream) bool {
	if position > slots {
		isOwed := slices.ContainsFunc(left, func(o Operation) bool { return o.Return != Never })
		return !isOwed && !slices.ContainsFunc(streams, func(s Stream) bool { return !fits(s, eventsFor(s, log)) })
	}
	for at, o := range left {
		mustWait := slices.ContainsFunc(left, func(other Operation) bool { return other.Return < o.Call })
		if mustWait || o.Position != 0 && o.Position != position {
			continue
		}
		rest := slices.Delete(slices.Clone(left), at, at+1)
		if !changes(o, log) && isLegal(rest, position+1, log, streams) {
			return true
		}
		if isLegal(rest, position+1, append(slices.Clone(log), eventOf(o, position)), streams) {
			return true
		}
	}
	return isLegal(left, position+1, log, streams)
}

// fits reports whether a stream has the first of some events, except for those that it may skip.
func fits(s Stream, all []Event) bool {
	left := s.Events
	for at, e := range all {
		switch {
		case len(left) > 0 && left[0] == e:
			left = left[1:]
		case !s.Skips || len(eventsFor(Stream{Key: e.Key}, all[at+1:])) == 0:
			return len(left) == 0
		}
	}
	return len(left) == 0
}

func changes(o Operation, log []Event) bool {
	earlier := eventsFor(Stream{Key: o.Key}, log)
	return o.Values != nil || len(earlier) > 0 && earlier[len(earlier)-1].Value != ""
}

func eventOf(o Operation, position uint64) Event {
	return Event{Key: o.Key, Value: append(o.Values, "")[0], Position: position, At: 100}
}

func eventsFor(s Stream, log []Event) []Event {
	return slices.DeleteFunc(slices.Clone(log), func(e Event) bool { return e.Position < s.From || !s.covers(e.Key) })
}

// drawHistory returns a legal one. Unless it is exact, some operations lack their position or their outcome.
func drawHistory(t *rapid.T, isExact bool) (all []Operation, log []Event) {
	for at := range int64(slots - 1) {
		o := Operation{Key: rapid.SampledFrom([]string{"a", "b"}).Draw(t, "key"), Position: uint64(at + 1)}
		o.Call, o.Return = 4*at-rapid.Int64Range(0, 5).Draw(t, "before"), 4*at+rapid.Int64Range(0, 5).Draw(t, "after")
		if rapid.Bool().Draw(t, "puts") {
			o.Values = []string{fmt.Sprint(at)}
		}
		o.Changes = changes(o, log)
		if o.Changes {
			log = append(log, eventOf(o, o.Position))
		}
		switch lack := rapid.IntRange(0, 3).Draw(t, "lack"); {
		case isExact:
		case lack == 0:
			o.Position, o.Return, o.Changes = 0, Never, false
		case lack == 1:
			o.Position, o.Changes = 0, o.Values != nil
		default:
			o.Changes = o.Values != nil
		}
		all = append(all, o)
	}
	return all, log
}

func drawStream(t *rapid.T, log []Event) Stream {
	s := Stream{Key: rapid.SampledFrom([]string{"", "a"}).Draw(t, "key"), From: rapid.Uint64Range(1, 3).Draw(t, "from")}
	s.Skips = rapid.Bool().Draw(t, "skips")
	s.Events = slices.DeleteFunc(eventsFor(s, log), func(Event) bool { return s.Skips && rapid.Bool().Draw(t, "skipped") })
	if len(s.Events) == 0 {
		return s
	}
	switch at := rapid.IntRange(0, len(s.Events)-1).Draw(t, "at"); rapid.IntRange(0, 8).Draw(t, "damage") {
	case 1:
		s.Events = slices.Delete(s.Events, at, at+1)
	case 2:
		s.Events = slices.Insert(s.Events, at, rapid.SampledFrom(log).Draw(t, "further"))
	case 3:
		s.Events[at].Position = rapid.Uint64Range(1, slots).Draw(t, "position")
	case 4:
		s.Events[at].Value = rapid.SampledFrom([]string{"", "0", "1"}).Draw(t, "value")
	}
	return s
}

// Check never refuses a legal history. If each response has its position, it also refuses each other one.
func TestCheckAgreesWithAllOrders(t *testing.T) {
	harms := map[Harm]int{}
	fixedseed.Check(t, 20_000, func(t *rapid.T) {
		isExact := rapid.Bool().Draw(t, "exact")
		operations, log := drawHistory(t, isExact)
		streams := []Stream{drawStream(t, log), drawStream(t, log)}
		found, legal := Check(operations, streams, nil), isLegal(operations, 1, nil, streams)
		for _, p := range found {
			harms[p.Harm]++
		}
		isDecided := isExact && !mayHideAGap(operations, streams)
		if (legal || isDecided) && legal != (found == nil) {
			t.Fatalf("got %+v for %+v and %+v", found, operations, streams)
		}
	})
	if len(harms) != int(MissedDelete)+1 {
		t.Errorf("only these harms were found: %v", harms)
	}
}

// mayHideAGap reports whether a stream skips, and a delete has found no value. Check lets each stream decide if that is a change.
func mayHideAGap(operations []Operation, streams []Stream) bool {
	skips := slices.ContainsFunc(streams, func(s Stream) bool { return s.Skips })
	return skips && slices.ContainsFunc(operations, func(o Operation) bool { return !o.Changes })
}

func TestAStreamCannotSkipToAFutureWrite(t *testing.T) {
	operations := []Operation{
		{Key: "a", Values: []string{"x"}, Call: 1, Return: 2, Position: 1, Changes: true},
		{Key: "b", Values: []string{"y"}, Call: 3, Return: 4, Position: 2, Changes: true},
		{Key: "a", Values: []string{"z"}, Call: 6, Return: 7, Position: 3, Changes: true},
	}
	for at, want := range map[int64]int{5: 1, 6: 0} {
		s := Stream{From: 1, Skips: true, Events: []Event{{Key: "b", Value: "y", Position: 2, At: at}, eventOf(operations[2], 3)}}
		if p := Check(operations, []Stream{s}, nil); len(p) != want {
			t.Errorf("at %d: got %+v", at, p)
		}
	}
}

func TestAReadShowsThatAnUnknownDeleteHasAnEvent(t *testing.T) {
	operations := []Operation{
		{Key: "a", Values: []string{"x"}, Call: 1, Return: 2, Position: 1, Changes: true},
		{Key: "a", Values: []string{"y"}, Call: 6, Return: 7, Position: 3, Changes: true},
		{Key: "a", Call: 3, Return: Never},
		{Key: "a", Call: 4, Return: 5, OnlyReads: true},
	}
	streams := []Stream{{From: 1, Events: []Event{eventOf(operations[0], 1), eventOf(operations[1], 3)}}}
	if p := Check(operations[:3], streams, nil); p != nil {
		t.Errorf("without the read: got %+v", p)
	}
	if p := Check(operations, streams, nil); len(p) != 1 || p[0].Harm != MissedDelete {
		t.Errorf("got %+v", p)
	}
}

func TestEventsInDoubtNeedACause(t *testing.T) {
	operations := []Operation{{Key: "a", Values: []string{"x"}, Call: 2, Return: 3}, {Key: "a", Call: 5, Return: Never}}
	for e, isInvented := range map[Event]bool{
		{Key: "a", Value: "x", At: 4}: false, {Key: "a", At: 6}: false,
		{Key: "a", Value: "y", At: 4}: true, {Key: "b", Value: "x", At: 4}: true, {Key: "a", At: 4}: true,
	} {
		e.Position = 1
		p := Check(operations, []Stream{{From: 1, Events: []Event{e}}}, Doubts{{Low: 1, High: 1}})
		if (p != nil) != isInvented || isInvented && p[0].Harm != Invented {
			t.Errorf("%+v: got %+v", e, p)
		}
	}
}

func TestAStreamThatRepeatsMayHaveOnlyRealOlderEvents(t *testing.T) {
	writes := []Operation{
		{Key: "a", Values: []string{"1"}, Call: 1, Return: 2, Position: 1, Changes: true},
		{Key: "a", Values: []string{"2"}, Call: 3, Return: 4, Position: 2, Changes: true},
	}
	for _, c := range []struct {
		key, old string
		repeats  bool
		want     []Harm
	}{
		{"a", "1", true, nil}, {"b", "", true, nil}, {"a", "", true, []Harm{Invented}}, {"a", "9", true, []Harm{Invented}},
		{"a", "2", true, []Harm{Misplaced}}, {"a", "1", false, []Harm{Unwanted}},
	} {
		events := []Event{{Key: c.key, Value: c.old, Position: 1, At: 5}, {Key: "a", Value: "2", Position: 2, At: 5}}
		var got []Harm
		for _, p := range Check(writes, []Stream{{From: 2, Events: events, Repeats: c.repeats}}, nil) {
			got = append(got, p.Harm)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
