package explain

import (
	"reflect"
	"slices"
	"testing"

	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
)

// A recorder finds in a run what RecordingOf finds in its whole record, and keeps few events.
func TestRecorderNeedsNoWholeRecord(t *testing.T) {
	whole, moments := recorded(t, "canary", 2, nil), NewRecorder()
	part := recorded(t, "canary", 2, &record.Writer{Filter: moments.Add})
	if !reflect.DeepEqual(moments.Finish(part), RecordingOf(whole)) || len(part.Events) > len(whole.Events)/10 {
		t.Errorf("the moments differ, or %d of %d events stay", len(part.Events), len(whole.Events))
	}
}

// The clients of real servers say only later what an operation has asked for.
func TestRecorderHearsLaterWords(t *testing.T) {
	moments := NewRecorder()
	w := &record.Writer{Filter: moments.Add}
	first := w.Begin(1, 5, 0, 1, kind.Invoked, "invokes a")
	second := w.Add(1, kind.Invoked, "invokes b")
	w.Begin(3, 9, 0, 1, kind.Step, "")
	w.Extend(first, "what", " (x)")
	w.Extend(second, "what", " (y)")
	r := moments.Finish(w.Finish(record.Summary{Steps: 3}))
	if told := r.Moments[0].Told; told != "invokes a (x); invokes b (y)" || !slices.Equal(r.Times, StepTimes{0, 5, 5, 9}) {
		t.Errorf("%q at %v", told, r.Times)
	}
}

// A run that leaves out the details that a tool does not read gives that tool the same result.
func TestToolsNeedNoOtherDetails(t *testing.T) {
	values := func(r *record.Record) (n int) {
		for _, e := range r.Events {
			n += len(e.Values)
		}
		return n
	}
	for _, scenario := range []string{"canary", "membership"} {
		whole, part := recorded(t, scenario, 2, nil), recorded(t, scenario, 2, &record.Writer{Without: NotInMoments})
		if !reflect.DeepEqual(RecordingOf(part), RecordingOf(whole)) || values(part) > values(whole)/2 {
			t.Errorf("%s: the moments differ, or %d of %d values stay", scenario, values(part), values(whole))
		}
	}
	var wholeTimes, partTimes StepTimes
	isOfPacket := func(e record.Event) bool { return e.Kind == kind.Fault && e.Int("message") == 1 }
	whole := recorded(t, "mixed", 2, &record.Writer{Stream: func(e *record.Event) { wholeTimes.Note(e) }})
	part := recorded(t, "mixed", 2, &record.Writer{Stream: func(e *record.Event) { partTimes.Note(e) }, Without: record.AllDetails})
	if !slices.Equal(partTimes, wholeTimes) || slices.ContainsFunc(part.Events, isOfPacket) || !slices.ContainsFunc(whole.Events, isOfPacket) {
		t.Error("the times of steps differ, or only the whole record must have faults of packets")
	}
	whole, part = recorded(t, "canary", 2, nil), recorded(t, "canary", 2, &record.Writer{Without: Unread})
	if !reflect.DeepEqual(explanationOf(t, part), explanationOf(t, whole)) || values(part) >= values(whole) {
		t.Errorf("the explanations differ, or %d of %d values stay", values(part), values(whole))
	}
}
