package measure

import (
	"fmt"
	"slices"
	"time"

	"raftsim/scenarios"
)

// WAN is the name of the table that compares protocols at distant sites.
const WAN = "wan"

// protocol is a protocol of the table wan.
type protocol struct {
	name, scenario string
	set            func(*scenarios.Options) // the options that only this protocol has
}

func protocols() []protocol {
	return []protocol{
		{"Raft", "calm", func(o *scenarios.Options) {
			o.Cluster.InitialLeader, o.Cluster.Reforward = 1, clientsMost
		}},
		{"EPaxos", "epaxos", func(o *scenarios.Options) { o.Workload.Application = "epaxos" }},
		{"SDPaxos", "sdpaxos", func(o *scenarios.Options) { o.Workload.Application = "sdpaxos" }},
	}
}

// conflictRates returns the percentages of puts that go to the shared key.
func conflictRates() []int { return []int{0, 5, 50, 100} }

// loss is the loss of a site, by its number from 0, at a percentage of conflicts.
type loss struct{ site, conflicts int }

func losses() []loss { return []loss{{0, 0}, {0, 100}, {1, 0}, {1, 100}} }

func (s *Sites) rowName(site int, p protocol) string { return s.names[site] + ": " + p.name }

func latencyColumn(conflicts, percentile int) string {
	return fmt.Sprintf("%d%% p%d", conflicts, percentile)
}

func (l loss) column() string { return fmt.Sprintf("site %d lost, %d%%", l.site+1, l.conflicts) }

func makeWAN(b *bench) (*Table, error) {
	w := newWideArea(b)
	t := &Table{Title: "Raft with forwarding, EPaxos and SDPaxos at distant sites"}
	for _, conflicts := range conflictRates() {
		for _, p := range []int{50, 99} {
			t.Columns = append(t.Columns, Column{Name: latencyColumn(conflicts, p), Heading: fmt.Sprintf("%d%%: p%d", conflicts, p), Unit: Nanoseconds})
		}
	}
	for i, l := range losses() {
		t.Columns = append(t.Columns, Column{Name: l.column(), Heading: fmt.Sprintf("%s lost %d%%", w.sites.names[l.site], l.conflicts), Unit: Nanoseconds, Below: i == 0})
	}
	all := protocols()
	for site := range w.sites.names {
		for _, p := range all {
			t.Rows = append(t.Rows, Row{Name: w.sites.rowName(site, p)})
		}
	}
	var samples []int
	for i, p := range all {
		add := func(site int, values ...int64) {
			row := &t.Rows[site*len(all)+i]
			row.Values = append(row.Values, values...)
		}
		for _, conflicts := range conflictRates() {
			times, err := w.latencies(p, conflicts)
			if err != nil {
				return nil, fmt.Errorf("%s at %d%% conflicts: %w", p.name, conflicts, err)
			}
			for site, sorted := range times {
				add(site, percentile(sorted, 50), percentile(sorted, 99))
				samples = append(samples, len(sorted))
			}
		}
		for _, l := range losses() {
			outages, err := w.outages(p, l)
			if err != nil {
				return nil, fmt.Errorf("%s, %s conflicts: %w", p.name, l.column(), err)
			}
			for site, outage := range outages {
				add(site, outage)
			}
		}
	}
	t.Model, t.Notes = w.describe(slices.Min(samples))
	return t, nil
}

// describe returns the model and the notes of the table.
func (w *wideArea) describe(samples int) (model, notes []string) {
	s := w.sites
	model = []string{
		fmt.Sprintf("one server at each of %d sites, with round trips of up to %v (%s); each message takes %v more, and a sync takes %v;",
			len(s.names), s.longest().Round(time.Microsecond), s.source, localDelay, wanSync),
		fmt.Sprintf("Raft's leader and the sequencer of SDPaxos begin at %s; heartbeat %v, timeout %v", s.names[0], w.heartbeat, w.timeout),
		fmt.Sprintf("each site has %d clients, which ask its server; a client begins a put every %v to %v, but waits for the response to the last one",
			w.clientsPerSite(), w.heartbeat, 2*w.heartbeat),
		"5%: this share of the puts conflicts, because it goes to one shared key; the others go to the client's own key",
	}
	return model, []string{
		fmt.Sprintf("p50, p99: time from a put to its response, over at least %d puts of the site", samples),
		fmt.Sprintf("lost: the server of that site crashes and stays down; the figure is the longest time that a put then waits for its response, up to %d timeouts, as the median of %d runs", lossTimeouts, lossRuns),
	}
}
