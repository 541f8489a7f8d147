package view_test

import (
	"fmt"
	"testing"

	"raftsim/checker"
	"raftsim/internal/dev/browsertest"
	"raftsim/internal/run/kind"
	"raftsim/internal/tools/view"
	"raftsim/internal/tools/view/guest"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// TestLatencyOfPassingRun has an operation in each millisecond, of which three in a row do not succeed.
func TestLatencyOfPassingRun(t *testing.T) {
	const operations, unknown, failed, failedInAccount = 5000, 2000, 2001, 2002
	rec := &record.Record{Summary: record.Summary{
		Verdict: "pass", End: 6e9, Processes: []record.Process{{Name: "n1", Role: "server"}},
		Accounts: []checker.Account{{Client: 1, Seq: failedInAccount, Failed: true}},
	}}
	add := func(at int64, what string, number int64, more ...record.Value) {
		values := append(more, record.Value{Name: "number", Is: number})
		rec.Events = append(rec.Events, record.Event{Number: uint64(len(rec.Events) + 1), At: sim.Time(at), Proc: "c1", Kind: what, Values: values})
	}
	for n := range int64(operations) {
		add(n*1e6, kind.Invoked, n)
		switch n {
		case unknown:
			add(n*1e6+9e5, kind.Abandoned, n)
		case failedInAccount:
			add(n*1e6, kind.Abandoned, n)
		case failed:
			add(n*1e6, kind.Abandoned, n, record.Value{Name: "failed", Is: int64(1)})
		default:
			add(n*1e6+1e5, kind.Completed, n)
		}
	}
	c := play(t, rec)
	for _, want := range []string{"virtual time", "4,997 succeeded", "2 failed", "1 with unknown outcome", "longest outage: 0.002"} {
		c.Shows("#latency summary", want)
	}
	c.Click(browsertest.MiddleOf("#outcomes button"))
	c.Shows("#clock", "2.000000")
	c.Run("goTo(0)")
	c.Click(browsertest.MiddleOf("#points .abandoned"))
	c.Shows("#picked h2", "c1, operation 2000")
	c.Shows("#clock", "2.000000")
}

func TestLatencyOfOlderRecord(t *testing.T) {
	c := play(t, saved(t, "etcd-unshrunk"))
	for _, look := range []string{"completed", "named", "in-fault", "elected", "outage"} {
		c.Wait("document.querySelector('#points ." + look + "')")
	}
	screenshot(t, c, "latency")
}

func TestPageFindsTheOutageOfItsRun(t *testing.T) {
	c := browser(t)
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	must(t, err)
	mixed, err := cat.Case("mixed", 3)
	must(t, err)
	res, err := scenarios.Run(mixed)
	must(t, err)
	c.Open(write(t, &view.Page{Request: guest.Request{Scenario: "mixed", Seed: "3"}}), 1440, 900, false)
	c.Wait("document.body?.dataset.digest")
	if got, want := c.Run("String(original.longestOutage().length)"), fmt.Sprint(res.Evidence.Outage.Length); got != want {
		t.Errorf("the outage lasts %s ns in the page, and %s ns in the run", got, want)
	}
}

func TestSubtitleStatesTheViolation(t *testing.T) {
	play(t, saved(t, "answer")).Shows("#verdict", "get k0 → (empty). It contradicts c1#")
}
