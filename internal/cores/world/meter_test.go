package world

import (
	"testing"

	"raftsim/internal/run/contract"
	"raftsim/raft/client"
)

// countingMeter is a meter that sums up what it receives.
type countingMeter struct {
	t                  *testing.T
	completed, unknown uint64
	clients            client.Counters
}

func (c *countingMeter) Operation(o contract.Metered) {
	if o.From > o.To || o.Client == 0 || o.Seq == 0 {
		c.t.Errorf("%+v", o)
	}
	if o.Unknown {
		c.unknown++
	} else {
		c.completed++
	}
}

func (c *countingMeter) Ended(clients client.Counters) { c.clients = clients }

// A meter receives every operation once, and does not affect the run.
func TestMeterHearsEverything(t *testing.T) {
	faults := []string{"isolate n1 #0 = at 600ms for 1s both", "isolate n2 #0 = at 600ms for 1s both"}
	alone := newPlay(t, nil, faults...).runCleanly()
	m := &countingMeter{t: t}
	p := newPlay(t, func(c *Config) { c.Meter = m }, faults...).runCleanly()
	if p.outcome.Digest != alone.outcome.Digest {
		t.Error("a meter changes the run")
	}
	n := &p.outcome.Counts.Operations
	if m.completed != n.Completed || m.unknown != n.Abandoned || m.unknown == 0 || m.completed == 0 {
		t.Errorf("heard of %d and %d unknown ones, there were %d and %d", m.completed, m.unknown, n.Completed, n.Abandoned)
	}
	if m.clients.Attempts <= m.completed || m.clients.Timeouts == 0 {
		t.Errorf("clients: %+v", m.clients)
	}
}
