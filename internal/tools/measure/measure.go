// Package measure prints what design decisions cost and gain: tables of latency and throughput in
// virtual time.
//
// The runs of a table take place in a world with costs: links have a bandwidth, disks need time for
// each byte, and servers are busy while they work. In virtual time the figures are exact, and the
// same seed gives the same table on every machine. They compare designs in the world that the table
// describes. They say nothing about a real machine.
//
// The judges check each run. If one breaks a rule, the table is an error.
package measure

import (
	"fmt"
	"strings"
	"time"

	"raftsim/scenarios"
	"raftsim/sim"
)

// maker makes one table.
type maker struct {
	name, doc string
	make      func(*bench) (*Table, error)
}

func makers() []maker {
	return []maker{
		{"commit", "batch, pipeline, parallel append and asynchronous apply, each against one request at a time", makeCommit},
		{"leader", "ways to find the leader: latency, detours, and the time without service after its loss", makeLeader},
		{"reads", "kinds of reads: latency, messages, log entries, old answers", makeReads},
		{"blocking", "the delay that an operation without a majority causes for later ones on other keys", makeBlocking},
		{"queue", "queues of a slow link: unlimited, limited, or with replaced messages", makeQueue},
		{WAN, "Raft, EPaxos and SDPaxos at distant sites: latency, and the time without service after the loss of a site", makeWAN},
	}
}

// Described is the name of a table with its description.
type Described struct{ Name, Doc string }

// Tables returns all tables in the order in which they are printed.
func Tables() (all []Described) {
	for _, m := range makers() {
		all = append(all, Described{m.name, m.doc})
	}
	return all
}

// Make makes the table with this name. Its runs use the given seed.
func Make(name string, seed uint64) (*Table, error) { return PaperSites().Make(name, seed) }

// Make is like the function Make, but the table wan uses these sites.
func (s *Sites) Make(name string, seed uint64) (*Table, error) {
	return makeTable(name, seed, window, s)
}

func makeTable(name string, seed uint64, window time.Duration, sites *Sites) (*Table, error) {
	var names []string
	for _, m := range makers() {
		if m.name != name {
			names = append(names, m.name)
			continue
		}
		cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
		if err != nil {
			return nil, err
		}
		t, err := m.make(&bench{runner: scenarios.NewRunner(cat), catalogue: cat, seed: seed, window: window, sites: sites})
		if err != nil {
			return nil, fmt.Errorf("table %s: %w", name, err)
		}
		t.Name, t.Seed = name, seed
		return t, nil
	}
	if near := sim.Nearest(name, names); near != "" {
		return nil, fmt.Errorf("unknown table %q: did you mean %q?", name, near)
	}
	return nil, fmt.Errorf("unknown table %q: one of %s", name, strings.Join(names, ", "))
}
