//go:build linux && amd64

package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/faults"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/programs"
	"raftsim/internal/tools/explain"
	"raftsim/scenarios"
	"raftsim/sim"
)

func playFor(t *testing.T, s *System, window time.Duration, lines ...string) trial {
	t.Helper()
	cat := catalogueOf(t, s)
	file, err := cat.ParseSeedFile("test.seed", []byte(seedFile(s, window, lines...)))
	if err != nil {
		t.Fatal(err)
	}
	rec, res, err := scenarios.NewRunner(cat).Record(file.Case, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	return trial{res, rec}
}

// Only n1 serves, like a leader that keeps its office.
func TestProgressDuringFaults(t *testing.T) {
	const (
		demand, broken = "window = '10s'\nprogress = '2500ms'", "LIVE/quorum-without-answer"
		killed         = "crash-at n1 #0 = at 500ms for 6s"
	)
	for name, c := range map[string]struct{ key, lines, signature, exemption string }{
		"a killed server":          {key: demand, lines: killed, signature: broken},
		"a hung disk":              {key: "window = '10s'\nprogress = '8s'", lines: "stall n1 #0 = at 500ms for 20s", signature: broken},
		"without the key":          {lines: killed, exemption: "only-after-faults"},
		"another server is down":   {key: demand, lines: "crash-at n2 #0 = at 500ms for 6s"},
		"a short outage":           {key: demand, lines: "crash-at n1 #0 = at 500ms for 2s"},
		"one near the limit":       {key: demand, lines: "crash-at n1 #0 = at 500ms for 2400ms", exemption: "short-faults"},
		"no majority":              {key: demand, lines: killed + "\npause n2 #0 = at 600ms for 20s"},
		"a cut in the majority":    {key: demand, lines: killed + "\nisolate n2 #0 = at 600ms for 6s both"},
		"a server that just began": {key: demand, lines: killed + "\ncrash-at n2 #0 = at 600ms for 2s"},
		"never a majority":         {key: demand, lines: "pause n2 #0 = at 600ms for 20s\npause n3 #0 = at 600ms for 20s", exemption: "short-faults"},
		"a wrong clock":            {key: demand, lines: killed + "\nwall-step n2 #0 = at 100ms by 1s", exemption: "slow-in-faults"},
		"an outage at the end":     {key: demand, lines: "pause n1 #0 = at 13300ms for 6s", exemption: "idle-clients"},
		"a client that rests":      {key: demand, lines: killed + "\nop c1 t0 = get k0 at n1 after 9s", exemption: "idle-clients"},
		"a very slow sync":         {key: demand, lines: "slow-sync n1 #5 = 8s", exemption: "short-faults"},
		"faults in the outage":     {key: demand, lines: killed + "\nreset n1 #0 = at 2500ms servers\nreset n1 #1 = at 4500ms servers", exemption: "short-faults"},
	} {
		t.Run(name, func(t *testing.T) {
			r := playFor(t, systemOf(t, "", "count = 2\nready", "count = 3\nready", "#faults", c.key), 16*time.Second, c.lines)
			if c.signature != "" {
				r.ends(t, c.signature, "although a majority (n2, n3) worked")
				e, err := explain.FromRecord(r.record, c.signature)
				if err != nil || !strings.Contains(strings.Join(e.Stack, "\n"), "main.") {
					t.Errorf("the explanation has no goroutines: %v", err)
				}
				return
			}
			r.ends(t, "", "")
			if got := r.exemptions(); !slices.Equal(got, strings.Fields(c.exemption)) {
				t.Errorf("exemptions %v, want %q", got, c.exemption)
			}
		})
	}
}

func TestProgressNeedsAWindow(t *testing.T) {
	_, err := clusterfile.Parse(clusterfile.FileName, []byte(strings.Replace(testFile, "#faults", "progress = '1s'", 1)), programs.Faults())
	if err == nil || !strings.Contains(err.Error(), "cluster.toml:25: faults.progress: needs a window of at least 2.5s") {
		t.Errorf("got %v", err)
	}
}

// The window is the shortest that the file accepts.
func TestEachLongPauseOfTheLeaderIsAnOutage(t *testing.T) {
	s := systemOf(t, "", "count = 2\nready", "count = 5\nready", "#faults", "window = '4s'\nprogress = '2500ms'")
	cat := catalogueOf(t, s)
	pausesFirst := func(d sim.Disturbance) bool { return d.Key == sim.MakeKey(faults.PurposePause, sim.Subject{A: 1}) }
	var runs int
	for seed := range uint64(300) {
		c, _ := cat.Case("mixed", seed)
		if !slices.ContainsFunc(c.Overrides, pausesFirst) {
			continue
		}
		runs++
		res, err := scenarios.NewRunner(cat).Run(c, scenarios.RunOptions{})
		if err != nil {
			t.Fatal(err)
		} else if res.Identity() != "LIVE/quorum-without-answer" {
			t.Errorf("seed %d has the finding %q", seed, res.Identity())
		}
	}
	if runs < 2 {
		t.Errorf("only %d seeds pause n1", runs)
	}
}

// The judge notices the end of a stall only when it looks, and a seed looks when it draws an operation.
func TestRecordedCaseHasTheOutageOfItsSeed(t *testing.T) {
	s := systemOf(t, "", "count = 2\nready", "count = 3\nready", `["client"]`, `["client", "peek"]`,
		"keys = 2", "unjudged = { peek = 6 }\nalways = ['peek']", "#faults", "window = '5s'\nprogress = '1s'")
	cat := catalogueOf(t, s)
	file, err := cat.ParseSeedFile("test.seed", []byte(seedFile(s, 5*time.Second, "crash-at n1 #0 = at 500ms for 5s", "stall n2 #0 = at 400ms for 700ms")))
	if err != nil {
		t.Fatal(err)
	}
	runner := scenarios.NewRunner(cat)
	var peeks bool // the second client
	for seed := range uint64(20) {
		c, _ := cat.Case("calm", seed)
		c.Overrides = append(c.Overrides, file.Case.Overrides...)
		drawn, err := runner.Run(c, scenarios.RunOptions{Record: true})
		if err != nil {
			t.Fatal(err)
		}
		again, err := runner.Run(c.Explicit(drawn.Recorded), scenarios.RunOptions{})
		if err != nil {
			t.Fatal(err)
		}
		if got, want := fmt.Sprint(again.Violations), fmt.Sprint(drawn.Violations); got != want {
			t.Errorf("seed %d has %s, but its case has %s", seed, want, got)
		}
		vocabulary, _ := cat.Vocabulary("calm")
		for _, d := range drawn.Recorded {
			line := vocabulary.Line(d)
			peeks = peeks || strings.HasPrefix(line, "op c2 ") && strings.Contains(line, "= peek")
		}
	}
	if !peeks {
		t.Error("in all seeds, the second client only looks for outages")
	}
}
