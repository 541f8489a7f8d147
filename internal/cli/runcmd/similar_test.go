package runcmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/internal/store"
	"raftsim/sim"
)

func TestOnlyALostGapNeedsANewSearch(t *testing.T) {
	for name, want := range map[string]string{"hold-goroutine": "search again", "lost": "shrink the file"} {
		v, err := sim.NewVocabulary(nil, sim.Spec{Purpose: 1, Name: name, Fault: true, Value: sim.FlagFormat{}})
		if err != nil {
			t.Fatal(err)
		}
		idle := []sim.Disturbance{{Key: sim.MakeKey(1, sim.Subject{}), Value: sim.Value{N: 1}}}
		if got := idleText(v, idle); !strings.Contains(got, want) {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestMeasureWritesACopyOfAStoredCase(t *testing.T) {
	t.Chdir(t.TempDir())
	s, err := store.Create("store")
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	c := store.Case{Night: "a"}
	if err := s.AddCase(&c, []byte("stored"), nil); err != nil {
		t.Fatal(err)
	}
	if _, err := writeMeasured(s.Path(c.File), []byte("measured")); err != nil {
		t.Fatal(err)
	}
	stored, _ := s.ReadFile(c.File)
	copied, _ := os.ReadFile(filepath.Join("simrun-out", filepath.Base(c.File)))
	if string(stored) != "stored" || string(copied) != "measured" {
		t.Errorf("the store has %q, and the copy %q", stored, copied)
	}
}
