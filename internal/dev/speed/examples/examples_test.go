//go:build linux && (amd64 || arm64)

package examples

import (
	"syscall"
	"testing"
	"time"

	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/scenarios/servers"
)

const examples = "../../../../scenarios/hosted/examples/"

// BenchmarkCampaign measures a campaign of an example with one worker, and who uses its CPU time.
func BenchmarkCampaign(b *testing.B) {
	for _, example := range []string{"etcd", "hashicorp", "nats", "dragonboat"} {
		b.Run(example, func(b *testing.B) {
			cat := clusterAt(b, examples+example)
			var m meter
			for b.Loop() {
				m.measure(b, func() time.Duration { return time.Duration(mixed(b, cat, 1, 6).Totals[0].Virtual) })
			}
			m.report(b)
		})
	}
}

// BenchmarkIdle measures five virtual minutes of etcd, with its start. The clients only make their first and
// their last operations.
func BenchmarkIdle(b *testing.B) {
	cat := clusterAt(b, examples+"etcd")
	c, err := campaign.Case(cat, "calm", 1, []string{"run.window=5m", "workload.pause=1h"})
	if err != nil {
		b.Fatal(err)
	}
	var m meter
	for b.Loop() {
		m.measure(b, func() time.Duration { return time.Duration(run(b, cat, c).Virtual) })
	}
	m.report(b)
}

// BenchmarkWorkers makes the same campaign of etcd with one worker and with two. It compares real times, so
// the machine must have two idle cores.
func BenchmarkWorkers(b *testing.B) {
	cat := clusterAt(b, examples+"etcd")
	var wall [2]time.Duration
	var meters [2]meter
	for b.Loop() {
		for i := range wall {
			meters[i].measure(b, func() time.Duration {
				s := mixed(b, cat, i+1, 30)
				wall[i] += s.Wall
				return time.Duration(s.Totals[0].Virtual)
			})
		}
	}
	b.ReportMetric(wall[0].Seconds()/wall[1].Seconds(), "times-as-fast")
	b.ReportMetric(meters[0].total().Seconds()/wall[0].Seconds(), "busy-cores-of-one")
	b.ReportMetric(meters[1].total().Seconds()/wall[1].Seconds(), "busy-cores-of-two")
}

func clusterAt(b *testing.B, path string) *scenarios.Catalogue {
	all, err := servers.Scenarios(b.Context(), path)
	if err != nil {
		b.Fatal(err)
	}
	return catalogue(b, all)
}

func catalogue(b *testing.B, all []scenarios.Scenario) *scenarios.Catalogue {
	cat, err := scenarios.NewCatalogue(all...)
	if err != nil {
		b.Fatal(err)
	}
	return cat
}

// mixed makes a campaign with the first seeds.
func mixed(b *testing.B, cat *scenarios.Catalogue, workers int, seeds uint64) *campaign.Summary {
	s, err := campaign.Do(b.Context(), campaign.Config{Catalogue: cat, Scenarios: []string{"mixed"}, Seeds: campaign.Range{First: 1, Last: seeds}, Workers: workers})
	if err != nil {
		b.Fatal(err)
	}
	return s
}

// run makes a run that must pass. Its runner is new, so that it takes nothing from an earlier run.
func run(b *testing.B, cat *scenarios.Catalogue, c *scenarios.Case) *scenarios.Result {
	res, err := scenarios.NewRunner(cat).Run(c, scenarios.RunOptions{})
	if err != nil {
		b.Fatal(err)
	}
	if res.Verdict != scenarios.Pass {
		b.Fatalf("%v: %v", res.Verdict, res.Violations)
	}
	return res
}

// meter adds up what runs use. Linux counts a guest when it has ended, which is at the end of its run.
type meter struct {
	virtual                  time.Duration
	host, programs, inKernel time.Duration // the last two are the user time and the system time of guests
	switches                 int64         // between processes or threads
}

// measure calls work, which returns its virtual time.
func (m *meter) measure(b *testing.B, work func() time.Duration) {
	m.add(b, -1)
	m.virtual += work()
	m.add(b, 1)
}

func (m *meter) add(b *testing.B, sign int64) {
	var host, guests syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &host) != nil || syscall.Getrusage(syscall.RUSAGE_CHILDREN, &guests) != nil {
		b.Fatal("getrusage fails")
	}
	m.host += time.Duration(sign * (host.Utime.Nano() + host.Stime.Nano()))
	m.programs += time.Duration(sign * guests.Utime.Nano())
	m.inKernel += time.Duration(sign * guests.Stime.Nano())
	m.switches += sign * (host.Nvcsw + host.Nivcsw + guests.Nvcsw + guests.Nivcsw)
}

func (m *meter) total() time.Duration { return m.host + m.programs + m.inKernel }

// speed returns virtual seconds per second of CPU time.
func (m *meter) speed() float64 { return m.virtual.Seconds() / m.total().Seconds() }

func (m *meter) report(b *testing.B) {
	b.ReportMetric(m.speed(), "virtual-s/CPU-s")
	b.ReportMetric(100*m.host.Seconds()/m.total().Seconds(), "%-host")
	b.ReportMetric(100*m.inKernel.Seconds()/m.total().Seconds(), "%-kernel-of-guests")
	b.ReportMetric(float64(m.switches)/m.virtual.Seconds(), "switches/virtual-s")
}
