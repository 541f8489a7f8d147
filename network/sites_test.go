package network

import (
	"strings"
	"testing"
	"time"

	"raftsim/sim"
)

func TestSitesAddHalfOfTheRoundTrip(t *testing.T) {
	sites, err := ParseSites("20ms 52ms; 68ms")
	if err != nil {
		t.Fatal(err)
	}
	sites.Servers = 4
	n := Network{config: Config{Delay: time.Millisecond, Sites: sites}}
	for _, c := range []struct {
		what     string
		from, to sim.ProcID
		ms       time.Duration
	}{
		{"n1 and n2", 1, 2, 11}, {"n1 and n3", 1, 3, 27}, {"n2 and n3", 2, 3, 35},
		{"n4 is at the first site", 4, 1, 1}, {"a later server is at the second", 5, 3, 35},
		{"c1 is beside n2", 1025, 2, 1}, {"c1 and n1", 1025, 1, 11}, {"c3 is beside n4", 1027, 4, 1}, {"c4 is beside n1", 1028, 1, 1},
		{"f3 is beside n3", 2051, 3, 1}, {"others are at the first site", 4000, 3, 27},
	} {
		if there, back := n.CalmDelay(c.from, c.to), n.CalmDelay(c.to, c.from); there != c.ms*time.Millisecond || back != there {
			t.Errorf("%s: %v and %v, want %d ms", c.what, there, back, c.ms)
		}
	}
	for servers, ms := range []time.Duration{0, 0, 20, 68, 68} {
		if got := sites.Longest(servers); got != ms*time.Millisecond {
			t.Errorf("%d servers: the longest round trip is %v, want %d ms", servers, got, ms)
		}
	}
}

func TestWrongSites(t *testing.T) {
	for text, want := range map[string]string{
		"20ms 52ms":            "one round trip less",
		"20ms 52ms; 68ms;":     "one round trip less",
		" ":                    "one round trip less",
		"20 52; 68":            `"20": a round trip must be 0s to 1h, with its unit`,
		"-1ms":                 `"-1ms"`,
		"61m":                  `"61m"`,
		strings.Repeat(";", 6): "7 rows: must be at most 6, for 7 sites",
	} {
		if _, err := ParseSites(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}
