package world

import (
	"strings"
	"testing"
	"time"

	"raftsim/network"
)

// The trace says of each message that a cut link swallows that it is lost, and of no other one.
func TestTraceShowsLostMessages(t *testing.T) {
	p := newPlay(t, func(c *Config) { c.Servers, c.Window = 3, 3*time.Second },
		"isolate n1 #0 = at 1s for 900ms both-clients", "cut n2>n3 #0 = at 2s for 900ms one-way").runCleanly()
	lost, arrived := uint64(0), uint64(0)
	for _, s := range p.steps {
		switch {
		case strings.HasSuffix(s.line, network.Lost):
			lost++
		case strings.Contains(s.line, " app t") || strings.Contains(s.line, " reply from "):
			arrived++
		}
	}
	if cut := p.outcome.Counts.Network.CutAtArrival; lost != cut || cut == 0 || arrived == 0 {
		t.Errorf("the trace has %d lost messages, want %d; %d others arrived", lost, cut, arrived)
	}
}
