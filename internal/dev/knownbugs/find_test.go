//go:build linux && amd64

package main

import (
	"os"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
)

// The judge rejects every run, so only the sign makes the small case keep a kill.
func TestFindReplacesAPreparedCase(t *testing.T) {
	testlevel.Costly(t, "builds programs")
	testlevel.Repeats(t, "TestFromCampaignsToThePage")
	const name, list = "examples/log/findings/X.seed", listedDefect + `cases = { "findings/X.seed" = "prepared" }
[[defect.sign]]
rule = "LIN/own-judge"
record = ['^n1 started life=2']
`
	const prepared = `-- case.toml --
version = 1
scenario = "mixed"
seed = 1
base = "calm"
[cluster]
nodes = 1
[workload]
application = "native"
clients = 1
[run]
window = "1s"
-- overrides --
crash-at n1 #0 = at 333ms for 55ms
op c1 t0 = put k0 at n1 after 1ms
`
	enterExample(t, strings.Replace(list, "life=2", "life=99", 1))
	write(name, prepared)
	command(t, 0, "find --store missed --budget 1ns", "log-X-find: finished; 1 runs")
	pageHas(t, name, prepared)
	pageHas(t, "examples/log/bugs.toml", `"prepared"`)

	write("examples/log/bugs.toml", list)
	command(t, 0, "find --store store --runs 1", "raise --runs above 1")
	command(t, 0, "find --store store bugs.toml", "X.seed: 1 fault, 1 server")
	pageHas(t, "examples/log/bugs.toml", strings.Replace(list, "prepared", "narrowed", 1))
	if text := string(must(os.ReadFile(name))); strings.Contains(text, "333ms") || strings.Contains(text, "--faults") {
		t.Errorf("the case has the prepared fault, or the flags of its campaign:\n%s", text)
	}
	command(t, 0, "replay", "ok    "+name)
	command(t, 2, "find --store store log", "a system with an edited or prepared case")

	// A run without a kill fits the further sign. The old case fits only the first one.
	write(name, prepared)
	write("examples/log/findings/Y.seed", prepared)
	write("examples/log/bugs.toml", strings.Replace(list, `"prepared"`, `'prepared', 'findings/Y.seed' = 'search'`, 1)+
		"[[defect.sign]]\nrule = 'LIN/own-judge'\nabsent = ['^n1 started life=2']\n")
	command(t, 0, "find --store two", "X.seed: 1 fault")
}
