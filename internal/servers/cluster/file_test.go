package cluster

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/engine/native"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/servers/programs"
	"raftsim/scenarios"
	"raftsim/sim"
)

func catalogueOf(t *testing.T, s *System) *scenarios.Catalogue {
	t.Helper()
	cat, err := scenarios.NewCatalogue(s.Scenarios()...)
	if err != nil {
		t.Fatal(err)
	}
	return cat
}

// All cases of seeds are valid, at each time scale and size.
func TestCasesAreValid(t *testing.T) {
	for _, change := range [][]string{{`timeout = "2s"` + "\nwindow", `timeout = "1ms"` + "\nwindow"}, {`"2s"`, `"5m"`, "count = 2", "count = 28"}, {`"2s"`, `"10ms"`, "count = 2", "count = 1"}} {
		text := strings.NewReplacer(append(change, "survives", "#", "except", "#")...).Replace(sample(t))
		cat := catalogueOf(t, systemFor(mustParse(t, text)))
		for seed := range uint64(50) {
			c, err := cat.Case("mixed", seed)
			if err == nil {
				err = c.Options.Validate()
			}
			if err != nil {
				t.Fatalf("%v, seed %d: %v", change, seed, err)
			}
		}
	}
}

func TestSeedsDrawServersAndKeys(t *testing.T) {
	f := mustParse(t, sample(t))
	var servers, keys [6]int
	for seed := range uint64(300) {
		o := nemesis.MixedCase(f, seed).Options
		servers[o.Cluster.Nodes]++
		keys[o.Workload.Keys]++
		if calm := nemesis.CalmCase(f, seed).Options.Cluster.Nodes; calm != 3 {
			t.Fatalf("calm has %d servers", calm)
		}
	}
	const withLargeData = 4 // their usual clients rest, and have one key
	if servers[3]+servers[5] != 300 || servers[5] < 30 || servers[5] > 70 || keys[0]+keys[1] != withLargeData || slices.Contains(keys[2:], 0) {
		t.Errorf("runs by servers: %v, by keys: %v", servers, keys)
	}
}

func TestSettingsReachBothEnds(t *testing.T) {
	for _, s := range []clusterfile.Setting{{Low: 3, High: 3}, {Low: 0, High: 1}, {Low: 5, High: 13}, {Values: []string{"a", "b", "c"}}} {
		seen := make([]bool, s.Steps()+1)
		for seed := range uint64(300) {
			words := sim.KnobWords(seed, "test")
			seen[nemesis.DrawSetting(s, &words).N] = true
		}
		if slices.Contains(seen, false) {
			t.Errorf("%+v: %v", s, seen)
		}
	}
}

func sample(t *testing.T) string {
	t.Helper()
	data, err := os.ReadFile("../clusterfile/testdata/version1.toml")
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func mustParse(t testing.TB, text string) *clusterfile.File {
	t.Helper()
	f, err := clusterfile.Parse("cluster.toml", []byte(text), programs.Faults())
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// No file that is cut short, or that lacks a line, makes the reader panic. A file that it accepts has valid cases.
func TestIncompleteFiles(t *testing.T) {
	lines := strings.SplitAfter(sample(t), "\n")
	for i := range lines {
		for _, text := range []string{strings.Join(lines[:i], ""), strings.Join(slices.Delete(slices.Clone(lines), i, i+1), "")} {
			if f, err := clusterfile.Parse("cluster.toml", []byte(text), programs.Faults()); err == nil {
				catalogueOf(t, systemFor(f))
			} else if !errors.As(err, new(*scenarios.FileError)) {
				t.Errorf("line %d: %v", i+1, err)
			}
		}
	}
}

// Real servers have their own heartbeats and elections.
func TestSlowLinksAndDisksAreValid(t *testing.T) {
	cat := catalogueOf(t, systemFor(mustParse(t, sample(t))))
	for option, valid := range map[string]bool{
		"network.delay=150ms": true, "network.round_trips=2ms 160ms; 160ms": true, "network.bandwidth=500": true,
		"disk.sync_latency=2s": true, "disk.sync_per_byte=5ms": true,
		"network.delay=0s": false, "network.spread=2h": false, "network.bandwidth=-1": false,
		"disk.sync_latency=-1s": false, "disk.sync_latency=2h": false, "disk.sync_per_byte=2s": false,
	} {
		c, err := cat.Case("calm", 1)
		if err != nil || c.Options.Set(option) != nil {
			t.Fatal(option, err)
		}
		if err := c.Options.Validate(); (err == nil) != valid {
			t.Errorf("%s: got %v", option, err)
		}
	}
}

func systemFor(f *clusterfile.File, serverArgs ...string) *System {
	return NewSystem(&programs.Set{File: f, ServerArgs: serverArgs})
}

func binariesOf(s *System) map[*clusterfile.Role][]*native.Binary {
	binaries := map[*clusterfile.Role][]*native.Binary{}
	for _, r := range s.File.Roles {
		binaries[r] = s.Of(r)
	}
	return binaries
}

// giveServers replaces the builds of the first kind of server.
func giveServers(s *System, builds ...*native.Binary) {
	binaries := binariesOf(s)
	binaries[s.File.Servers[0]] = builds
	s.Adopt(binaries, nil)
}
