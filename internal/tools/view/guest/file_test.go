package guest_test

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"raftsim/internal/run/realfile"
	"raftsim/internal/run/recordfile"
	"raftsim/internal/tools/view/guest"
	"raftsim/scenarios"
)

// A file gives a page the messages of its whole record. Only a failing run keeps its events.
func TestPlayFile(t *testing.T) {
	cat, _ := scenarios.NewCatalogue(scenarios.Builtin()...)
	for _, scenario := range []string{"canary", "harm"} {
		c, err := cat.Case(scenario, 1)
		if err != nil {
			t.Fatal(err)
		}
		rec, _, err := scenarios.NewRunner(cat).Record(c, nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(t.TempDir(), "run.record")
		if err := realfile.Publish(path, func(w io.Writer) error { return recordfile.Write(w, rec) }, os.Rename); err != nil {
			t.Fatal(err)
		}
		if rec, err = recordfile.Read(path); err != nil {
			t.Fatal(err)
		}
		var want, got []string
		guest.Play(rec, func(text string) { want = append(want, text) })
		kept, err := guest.PlayFile(path, func(text string) { got = append(got, text) })
		if err != nil || !slices.Equal(got, want) || len(kept.Events) > 0 != (scenario == "canary") {
			t.Errorf("%s: %d messages differ from %d, or the wrong events stay: %v", scenario, len(got), len(want), err)
		}
	}
}
