package network

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"raftsim/sim"
)

// MaxSites is the highest number of sites.
const MaxSites = 7

// Sites places the processes at sites that are far from each other. In the zero value, all
// processes are at one site.
//
// Server i is at site i. If there are more servers than sites, the next server is at the first site
// again. Client j is at the site of the server that it asks first, which is server j mod Servers + 1.
// Front i is at the site of server i. Other processes are at the first site.
type Sites struct {
	Servers int // number of servers that clients know at first

	count int
	trips [MaxSites][MaxSites]time.Duration
}

// These are the first ids of clients, fronts and other processes, see sim.ProcID.
const clientBase, frontBase, otherBase = 1024, 2048, 3072

// ParseSites parses the upper triangle of a table of round trips. Semicolons separate the rows. Row
// i has the round trips from site i to the later sites: "20ms 52ms; 68ms" has three sites.
func ParseSites(text string) (Sites, error) {
	s := Sites{count: strings.Count(text, ";") + 2}
	if s.count > MaxSites {
		return Sites{}, fmt.Errorf("%d rows: must be at most %d, for %d sites", s.count-1, MaxSites-1, MaxSites)
	}
	for a, row := range strings.Split(text, ";") {
		words := strings.FieldsFunc(row, func(r rune) bool { return r == ' ' || r == ',' })
		if len(words) != s.count-1-a {
			return Sites{}, errors.New(`each row must have one round trip less than the row before, and the last row one, like "20ms 52ms; 68ms"`)
		}
		for i, word := range words {
			trip, err := time.ParseDuration(word)
			if err != nil || trip < 0 || trip > time.Hour {
				return Sites{}, fmt.Errorf("%q: a round trip must be 0s to 1h, with its unit, like 20ms", word)
			}
			b := a + 1 + i
			s.trips[a][b], s.trips[b][a] = trip, trip
		}
	}
	return s, nil
}

// Longest returns the longest round trip between the sites of the first n servers.
func (s *Sites) Longest(n int) (trip time.Duration) {
	for a := range min(n, s.count) {
		for b := range a {
			trip = max(trip, s.trips[a][b])
		}
	}
	return trip
}

// delay returns half of the round trip between the sites of two processes.
func (s *Sites) delay(from, to sim.ProcID) time.Duration {
	if s.count == 0 {
		return 0
	}
	return s.trips[s.of(from)][s.of(to)] / 2
}

// of returns the site of a process, from 0.
func (s *Sites) of(id sim.ProcID) int {
	servers := max(s.Servers, 1)
	switch n := int(id); {
	case n == 0 || n == frontBase || n >= otherBase:
		return 0
	case n > frontBase:
		return (n - frontBase - 1) % servers % s.count
	case n >= clientBase:
		return (n - clientBase) % servers % s.count
	default:
		return (n - 1) % s.count
	}
}
