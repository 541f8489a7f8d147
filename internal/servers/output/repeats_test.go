package output

import (
	"fmt"
	"strings"
	"testing"

	"raftsim/internal/run/stage"
	"raftsim/internal/servers/journal"
)

type toldStory struct{ strings.Builder }

func (s *toldStory) Tell(line []byte) { fmt.Fprintf(s, "%s\n", line) }

func TestStoryFoldsRepeats(t *testing.T) {
	var story toldStory
	var run stage.Run
	s := New(Config{Run: &run, Journal: journal.New(&run, &story), Who: 1})
	for i := range 100 {
		s.tellLine(fmt.Sprintf("12:00:00,%03d cannot reach 2", i))
		s.tellLine("at connect")
	}
	s.tellLine("12:00:01,000 cannot reach 3")
	if got := story.String(); strings.Count(got, "writes:") != 2*repeatsTold+1 || !strings.Contains(got, "repeated 180 ") {
		t.Error(got)
	}
}
