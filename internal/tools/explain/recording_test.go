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
