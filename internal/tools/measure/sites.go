package measure

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Sites are the places of the table wan, with the round trips between them. Get them from
// PaperSites, ReadSites or ParseSites.
type Sites struct {
	source string // where the round trips are from, for people
	names  []string
	trips  [][]time.Duration // by the numbers of two sites; symmetric, with zeros on the diagonal
}

// PaperSites returns five regions of Amazon EC2: California, Oregon, Ohio, Ireland and Seoul. The
// round trips are those of Table 1 in the paper on SDPaxos (SoCC 2018).
func PaperSites() *Sites {
	const ms = time.Millisecond
	return &Sites{
		source: "SDPaxos, SoCC 2018, Table 1",
		names:  []string{"CA", "OR", "OH", "IRE", "SEL"},
		trips: [][]time.Duration{
			{0, 20 * ms, 52 * ms, 139 * ms, 146 * ms},
			{20 * ms, 0, 68 * ms, 125 * ms, 133 * ms},
			{52 * ms, 68 * ms, 0, 84 * ms, 197 * ms},
			{139 * ms, 125 * ms, 84 * ms, 0, 229 * ms},
			{146 * ms, 133 * ms, 197 * ms, 229 * ms, 0},
		},
	}
}

// option returns the value of the option network.round_trips.
func (s *Sites) option() string {
	var rows []string
	for a, row := range s.trips[:len(s.trips)-1] {
		rows = append(rows, strings.Trim(fmt.Sprint(row[a+1:]), "[]"))
	}
	return strings.Join(rows, "; ")
}

// longest returns the longest round trip.
func (s *Sites) longest() time.Duration { return slices.Max(slices.Concat(s.trips...)) }
