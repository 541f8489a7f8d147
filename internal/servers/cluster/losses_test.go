//go:build linux && amd64

package cluster

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"raftsim/internal/run/kind"
	"raftsim/scenarios"
)

type toldStory struct{ strings.Builder }

func (s *toldStory) Tell(line []byte) { fmt.Fprintf(s, "%s\n", line) }

func TestStoryTellsTheLossesOfTheRecord(t *testing.T) {
	s, lines := systemOf(t, ""), []string{"power n1 sync t1 #4 = for 100ms", "damage n1 #0 = at 1s rot 0 10 01"}
	r, cat := playFor(t, s, 2*time.Second, lines...), catalogueOf(t, s)
	file, err := cat.ParseSeedFile("test.seed", []byte(seedFile(s, 2*time.Second, lines...)))
	if err != nil {
		t.Fatal(err)
	}
	var story toldStory
	for _, o := range []scenarios.RunOptions{{}, {Narrator: &story}} {
		res, err := scenarios.NewRunner(cat).Run(file.Case, o)
		if err != nil || res.Digest != r.Digest {
			t.Fatalf("the run differs from the recorded one, or fails: %v", err)
		}
	}
	loss := r.first(t, "n1", kind.DiskLoss, "/data/log")
	if len(loss.Strs("holds")) != 1 || loss.Int("written") <= loss.Int("synced") || r.record.Event(loss.Cause).Kind != kind.Ended {
		t.Errorf("the loss is %+v", loss)
	}
	for _, text := range []string{loss.Text, r.first(t, "n1", kind.DiskCorrupted, "/data/log").Text} {
		if !strings.Contains(story.String(), text) {
			t.Errorf("the story lacks %q", text)
		}
	}
}
