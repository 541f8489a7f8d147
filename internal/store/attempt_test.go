package store

import (
	"testing"
	"time"
)

func TestOldNightIsGreenOnlyByName(t *testing.T) {
	const day = 24 * time.Hour
	start := time.Date(2027, 3, 31, 2, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		night      string
		saved, now time.Duration // after the start
		code       int
	}{
		{saved: time.Hour, now: 8 * time.Hour},
		{saved: time.Hour, now: day, code: codeIncomplete},
		{saved: 20 * time.Hour, now: day, code: codeIncomplete},
		{saved: day, now: day + time.Minute},
		{saved: time.Hour, now: day, night: "n"},
	} {
		s, err := Create(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		green := &Checkpoint{Plan: Plan{Night: "n", Shards: 1}, Shard: 1, Started: start, Saved: start.Add(c.saved), Next: 1, Ended: true}
		green.Tally.Scenarios = map[string]Runs{"calm": {Passed: 1}}
		if err := s.Save(green); err != nil {
			t.Fatal(err)
		}
		h, err := HistoryOf([]*Store{s}, Expect{Night: c.night, Now: start.Add(c.now)})
		if err != nil {
			t.Fatal(err)
		}
		if got := h.Verdict(); got.Code != c.code {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}
