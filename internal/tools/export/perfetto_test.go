package export_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"raftsim/internal/tools/explain"
	"raftsim/internal/tools/export"
)

// chromeEvent has the fields that Chrome's trace format gives to the phases that are used. Pointers are
// fields that every event must have.
type chromeEvent struct {
	Name *string         `json:"name"`
	Ph   *string         `json:"ph"`
	Ts   *float64        `json:"ts"`
	Pid  *int            `json:"pid"`
	Tid  *int            `json:"tid"`
	Cat  string          `json:"cat"`
	Dur  *float64        `json:"dur"`
	ID   string          `json:"id"`
	S    string          `json:"s"`
	Bp   string          `json:"bp"`
	Args json.RawMessage `json:"args"`
}

type row struct{ pid, tid int }

// TestPerfetto reads traces with the rules of Chrome's trace format: every event has its required
// fields, slices of a row do not overlap, and each arrow leads from the step that sent a message to
// the step that received it.
func TestPerfetto(t *testing.T) {
	each(t, func(t *testing.T, r *explain.Recording, written *bytes.Buffer) {
		if err := export.Perfetto(written, r); err != nil {
			t.Fatal(err)
		}
		var trace struct {
			DisplayTimeUnit string        `json:"displayTimeUnit"`
			TraceEvents     []chromeEvent `json:"traceEvents"`
		}
		d := json.NewDecoder(written)
		d.DisallowUnknownFields()
		if err := d.Decode(&trace); err != nil {
			t.Fatal(err)
		}
		if trace.DisplayTimeUnit != "ms" {
			t.Errorf("displayTimeUnit %q", trace.DisplayTimeUnit)
		}
		sender := make(map[string]uint64) // by the step that received the message
		for _, m := range r.Moments {
			sender[fmt.Sprint(m.Step)] = m.Sent
		}
		phases := make(map[string]int)
		named := make(map[row]bool)
		slicesOf := make(map[row][]chromeEvent)
		arrows, open := make(map[string]chromeEvent), make(map[string]float64)
		for _, e := range trace.TraceEvents {
			if e.Name == nil || e.Ph == nil || e.Ts == nil || e.Pid == nil || e.Tid == nil || *e.Name == "" || *e.Ts < 0 {
				t.Fatalf("a required field is missing: %+v", e)
			}
			at := row{*e.Pid, *e.Tid}
			phases[*e.Ph]++
			bad := false
			switch *e.Ph {
			case "M":
				named[at] = true
			case "X":
				bad = e.Dur == nil || *e.Dur < 0
				slicesOf[at] = append(slicesOf[at], e)
			case "i":
				bad = e.S != "g" && e.S != "t"
			case "s":
				arrows[e.ID] = e
			case "f":
				from, ok := arrows[e.ID]
				bad = !ok || e.Bp != "e" || *from.Ts >= *e.Ts || fmt.Sprint(stepAt(slicesOf[at], *e.Ts)) != e.ID ||
					stepAt(slicesOf[row{*from.Pid, *from.Tid}], *from.Ts) != sender[e.ID]
				delete(arrows, e.ID)
			case "b":
				open[e.ID] = *e.Ts
			case "e":
				from, ok := open[e.ID]
				bad = !ok || from > *e.Ts
				delete(open, e.ID)
			default:
				bad = true
			}
			if bad || !named[at] {
				t.Fatalf("%s event, named row %v: %+v", *e.Ph, named[at], e)
			}
		}
		if len(arrows)+len(open) > 0 || phases["s"] == 0 || phases["X"] == 0 {
			t.Errorf("%d arrows and %d faults have no end; %v", len(arrows), len(open), phases)
		}
		if broken := len(r.Result.Violations); broken > phases["i"] {
			t.Errorf("%d violations, %d instants", broken, phases["i"])
		}
		for at, list := range slicesOf {
			slices.SortStableFunc(list, func(a, b chromeEvent) int { return cmp.Compare(*a.Ts, *b.Ts) })
			for i := range list[1:] {
				if a, b := list[i], list[i+1]; *a.Ts+*a.Dur > *b.Ts+1e-6 {
					t.Fatalf("row %v: %s from %f for %f overlaps %s from %f", at, *a.Name, *a.Ts, *a.Dur, *b.Name, *b.Ts)
				}
			}
		}
	})
}

// stepAt returns the number of the step at a time, or 0 if not exactly one slice touches that time.
func stepAt(list []chromeEvent, at float64) uint64 {
	var found struct{ Step uint64 }
	count := 0
	for _, e := range list {
		if *e.Ts <= at && at <= *e.Ts+*e.Dur {
			if count++; json.Unmarshal(e.Args, &found) != nil || count > 1 {
				return 0
			}
		}
	}
	return found.Step
}
