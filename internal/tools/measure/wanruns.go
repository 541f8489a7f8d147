package measure

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/run/contract"
	"raftsim/internal/run/stage"
	"raftsim/raft/client"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

const (
	localDelay  = 100 * time.Microsecond // of a message within a site
	wanSync     = 500 * time.Microsecond
	clientsMost = 30
	putsPerSite = 1000 // in a run, if each answer comes within a heartbeat
	lossRuns    = 5

	// These times are in timeouts.
	warmTimeouts     = 2 // before a measurement: the leader is elected, and sessions are open
	patienceTimeouts = 8 // before a client asks the server of another site
	lossTimeouts     = 6 // from a loss to the end of the measurement
)

// wideArea makes the runs of the table wan. All its times grow with the longest round trip.
type wideArea struct {
	*bench
	heartbeat, timeout time.Duration
}

func newWideArea(b *bench) *wideArea {
	const step = 25 * time.Millisecond
	heartbeat := (b.sites.longest() + 2*localDelay + 2*wanSync).Truncate(step) + step
	return &wideArea{bench: b, heartbeat: heartbeat, timeout: 4 * heartbeat}
}

func (w *wideArea) clientsPerSite() int { return clientsMost / len(w.sites.names) }

// load says what the clients of a run do. A client begins a put every one to two heartbeats, but waits
// for the answer to the last one.
type load struct {
	conflicts int // percentage of the puts that go to the shared key
	window    time.Duration
}

// newCase returns a case whose clients do only puts. Key 0 is the shared one, and key j that of client j.
func (w *wideArea) newCase(p protocol, l load, seed uint64) (*scenarios.Case, error) {
	o, sites := scenarios.Defaults(), len(w.sites.names)
	o.Cluster.Nodes, o.Cluster.HeartbeatInterval, o.Cluster.ElectionTimeout = sites, w.heartbeat, w.timeout
	o.Cluster.SegmentBytes = 1 << 20
	o.Network.Delay, o.Network.Spread, o.Network.RoundTrips = localDelay, 0, w.sites.option()
	o.Disk.SyncLatency = wanSync
	c := &o.Workload
	c.Clients = w.clientsPerSite() * sites
	c.Keys, c.Classes = c.Clients+1, []string{workload.ClassRegister}
	c.Sticky, c.Interval, c.Pause = true, w.heartbeat, 0
	c.AttemptTimeout, c.OperationTimeout = patienceTimeouts*w.timeout, patienceTimeouts*w.timeout
	o.Run.Window, o.Run.LivenessTimeouts = l.window, 4*patienceTimeouts
	o.Run.DecodeDisks, o.Run.MaxSteps = false, 20_000_000
	p.set(&o)

	shared, err := workload.KV{}.ParseChoice("put k0")
	if err != nil {
		return nil, err
	}
	made := &scenarios.Case{Scenario: p.scenario, Seed: seed, Options: o, Base: scenarios.Base{Noisy: true, Seed: seed}, ListedOperations: true}
	for id := 1; id <= c.Clients; id++ {
		own, err := workload.KV{}.ParseChoice(fmt.Sprint("put k", id))
		if err != nil {
			return nil, err
		}
		words := sim.KnobWords(seed, fmt.Sprint("wan puts of client ", id))
		for k := range uint64(l.window/w.heartbeat + 1) {
			put := sim.Value{N: own, For: words.Between(0, int64(w.heartbeat))}
			if words.Below(100) < uint64(l.conflicts) {
				put.N = shared
			}
			key := sim.MakeKey(workload.PurposeOperation, sim.Subject{A: stage.ClientBase + sim.ProcID(id), Epoch: k})
			made.Overrides = append(made.Overrides, sim.Disturbance{Key: key, Value: put})
		}
	}
	return made, nil
}

// siteMeter keeps the operations of a run by the sites of their clients, in the order of their ends.
type siteMeter [][]contract.Metered

// Operation implements contract.Meter.
func (m siteMeter) Operation(o contract.Metered) {
	site := o.Client % uint64(len(m))
	m[site] = append(m[site], o)
}

// Ended implements contract.Meter.
func (siteMeter) Ended(client.Counters) {}

// operations makes one run, which must pass, and returns its operations.
func (w *wideArea) operations(p protocol, l load, seed uint64, lines ...string) (siteMeter, error) {
	c, err := w.newCase(p, l, seed)
	if err != nil {
		return nil, err
	}
	m := make(siteMeter, len(w.sites.names))
	r, err := w.runCase(c, m, lines...)
	if err == nil && r.Verdict != scenarios.Pass {
		err = fmt.Errorf("the run is %v", r.Verdict)
	}
	return m, err
}

// latencies returns the sorted durations of the puts of each site, in a run without faults.
func (w *wideArea) latencies(p protocol, conflicts int) ([][]time.Duration, error) {
	from := warmTimeouts * w.timeout
	l := load{conflicts: conflicts, window: from + time.Duration(putsPerSite/w.clientsPerSite())*w.heartbeat*3/2}
	m, err := w.operations(p, l, w.seed)
	if err != nil {
		return nil, err
	}
	times := make([][]time.Duration, len(m))
	for site, operations := range m {
		for _, o := range operations {
			switch {
			case o.Unknown:
				return nil, fmt.Errorf("a client at %s has given up a put", w.sites.names[site])
			case o.From >= sim.Time(from) && o.From < sim.Time(l.window):
				times[site] = append(times[site], o.To.Sub(o.From))
			}
		}
		if len(times[site]) == 0 {
			return nil, fmt.Errorf("no put was measured at %s", w.sites.names[site])
		}
		slices.Sort(times[site])
	}
	return times, nil
}

// outages returns for each site the longest wait for an answer after the loss of a site, as the
// median of several runs. The lost site has -1.
func (w *wideArea) outages(p protocol, lost loss) ([]int64, error) {
	waits := make([][]time.Duration, len(w.sites.names))
	words := sim.KnobWords(w.seed, "wan losses")
	for range lossRuns {
		at := warmTimeouts*w.timeout + time.Duration(words.Between(0, int64(w.timeout)))
		down := lossTimeouts * w.timeout
		l := load{conflicts: lost.conflicts, window: at + down}
		m, err := w.operations(p, l, words.Next(), fmt.Sprintf("crash-at n%d #0 = at %v for %v", lost.site+1, at, down))
		if err != nil {
			return nil, err
		}
		for site, operations := range m {
			waits[site] = append(waits[site], longestWait(operations, sim.Time(at), sim.Time(l.window)))
		}
	}
	medians := make([]int64, len(waits))
	for site, all := range waits {
		slices.Sort(all)
		medians[site] = percentile(all, 50)
	}
	medians[lost.site] = -1
	return medians, nil
}

// longestWait returns the longest duration of the operations that end after from. It counts no time
// after to.
func longestWait(operations []contract.Metered, from, to sim.Time) (longest time.Duration) {
	for _, o := range operations {
		if o.To > from {
			longest = max(longest, min(o.To, to).Sub(o.From))
		}
	}
	return longest
}
