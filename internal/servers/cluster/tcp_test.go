//go:build linux && amd64

package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/run/kind"
	"raftsim/internal/run/seedflags"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/tools/explain"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
	"raftsim/sim"
)

func streamServers(t *testing.T, bug string) *System {
	t.Helper()
	f := mustParse(t, `version = 1
faults = { timeout = "200ms", recovery = "3s", survives = ["reset"] }
snapshots = { bulk_writes = 0 }
[[server]]
name = "front"
dir = "testdata/stream"
package = "."
args = ["n2"]
ready = { port = 8000 }
[[server]]
name = "back"
dir = "testdata/stream"
package = "."
args = ["n1"]
ready = { port = 8000 }
[[client]]
http = 8000
ask = "front"
get = "GET /?k=${key}"
put = "PUT /?k=${key}&v=${value}"
missing = [404]`)
	return compiledOnce(t, "stream", f, bug)
}

func streamCase(t *testing.T, bug string, lines ...string) (*scenarios.Catalogue, *scenarios.Case) {
	t.Helper()
	s := streamServers(t, bug)
	cat := catalogueOf(t, s)
	newest := strings.NewReplacer("runtime = 2", fmt.Sprint("behaviour = ", seedflags.NewestBehaviour), "[cluster]", "operations = 'listed'\n[cluster]")
	file, err := cat.ParseSeedFile("test.seed", []byte(newest.Replace(seedFile(s, 2*time.Second, lines...))))
	if err != nil {
		t.Fatal(err)
	}
	return cat, file.Case
}

func recorded(t *testing.T, cat *scenarios.Catalogue, c *scenarios.Case) trial {
	t.Helper()
	rec, res, err := scenarios.NewRunner(cat).Record(c, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	return trial{res, rec}
}

func TestOnlyACarelessReaderMindsASplitWrite(t *testing.T) {
	const split, reset = "short n1>n2 t1007000 #0 = 7 bytes for 100ms", "reset n1 #0 = at 60ms servers"
	for _, c := range []struct {
		bug   string
		lines []string
		want  scenarios.Verdict
	}{
		{"none", []string{split, reset}, scenarios.Pass},
		{"reads-once", nil, scenarios.Pass},
		{"reads-once", []string{split}, scenarios.Violation},
		{"keeps-part", []string{split}, scenarios.Pass},
		{"keeps-part", []string{reset}, scenarios.Pass},
		{"keeps-part", []string{split, reset}, scenarios.Violation},
	} {
		cat, made := streamCase(t, c.bug, c.lines...)
		if r := recorded(t, cat, made); r.Verdict != c.want {
			t.Errorf("%s with %q: %v %v", c.bug, c.lines, r.Verdict, r.Violations)
		}
	}
}

func TestASmallSendBufferBlocksAWriteToAServerThatIsCutOff(t *testing.T) {
	lines := []string{"isolate n2 #0 = at 100ms for 1500ms both", "op c1 t0 = put k0 at n1 from 700ms"}
	for _, c := range []struct {
		bug, buffer string
		isStopped   bool
	}{{"holds-lock", "", false}, {"holds-lock", "send-buffer = 4608", true}, {"none", "send-buffer = 4608", false}} {
		cat, made := streamCase(t, c.bug, append(lines, c.buffer)...)
		r := recorded(t, cat, made)
		isBlocked := len(r.events("n1", kind.BlockedWrite, "to n2 (port 7000)")) > 0
		if isStopped := len(r.events("c1", kind.Abandoned, "")) > 0; isStopped != c.isStopped || isBlocked != (c.buffer != "") {
			t.Errorf("%s with %q: stopped is %t, and blocked %t", c.bug, c.buffer, isStopped, isBlocked)
		}
	}
}

func TestSeedsFindAShortReadAndShrinkingKeepsOnlyThat(t *testing.T) {
	cat := catalogueOf(t, streamServers(t, "reads-once"))
	for seed := uint64(7); seed < 40; seed++ {
		c, err := cat.Case("mixed", seed)
		if err != nil {
			t.Fatal(err)
		}
		hasBuffer := slices.ContainsFunc(c.Overrides, func(d sim.Disturbance) bool { return d.Key.Purpose() == nemesis.PurposeSendBuffer })
		if !hasBuffer || recorded(t, cat, c).Verdict != scenarios.Violation {
			continue
		}
		small, err := shrink.Do(t.Context(), shrink.Config{Catalogue: cat, Case: c, Workers: 1, Runs: 100})
		if err != nil {
			t.Fatal(err)
		}
		e, err := explain.FromRecord(recorded(t, cat, small.Case).record, "")
		if err != nil {
			t.Fatal(err)
		}
		needs := strings.Join(e.Needs, "\n")
		if strings.Count(needs, "TCP sends only") != 1 || !strings.Contains(needs, "has a short read") || strings.Contains(needs, "send buffer") {
			t.Errorf("seed %d needs:\n%s", seed, needs)
		}
		return
	}
	t.Error("no seed has a short read and a send buffer")
}

func TestImpossibleLinesOfTCPAreRefused(t *testing.T) {
	s := streamServers(t, "none")
	for line, want := range map[string]string{
		"send-buffer = 100":                         "must be 4608 to 2097152 bytes",
		"short n1>c1 t1108000 #0 = 3 bytes for 1ms": "must be a server",
		"short n1>n2 t1007000 #0 = 3":               "must be like 3 bytes for 200µs",
	} {
		if _, err := catalogueOf(t, s).ParseSeedFile("test.seed", []byte(seedFile(s, time.Second, line))); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", line, err)
		}
	}
}
