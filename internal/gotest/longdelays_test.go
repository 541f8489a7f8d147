package gotest

import (
	"testing"
	"time"
)

func TestLongDelaysFollowTheElectionTimeout(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		withoutLeader, withLeader []time.Duration
		want                      time.Duration
	}{
		"short timeouts":      {withoutLeader: []time.Duration{30 * ms}, want: 64 * ms},
		"the median counts":   {withoutLeader: []time.Duration{20 * ms, 200 * ms, 300 * ms, 9000 * ms}, withLeader: []time.Duration{5000 * ms}, want: 512 * ms},
		"it stands at once":   {withoutLeader: []time.Duration{ms}, withLeader: []time.Duration{9000 * ms, 1000 * ms}, want: 2048 * ms},
		"it never times out":  {withoutLeader: []time.Duration{ms}},
		"longer than a delay": {withoutLeader: []time.Duration{time.Hour}, want: LongestDelay},
	} {
		w := &world{timeouts: map[string]timeouts{}}
		for _, waited := range c.withoutLeader {
			w.noteCandidacy("TestA/row", waited, false)
		}
		for _, waited := range c.withLeader {
			w.noteCandidacy("TestA", waited, true)
		}
		if got := w.timeouts["TestA"].longestDelay(); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
