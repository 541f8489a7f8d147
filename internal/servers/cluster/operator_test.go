//go:build linux && amd64

package cluster

import (
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/run/kind"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

const operatorTable = `[[client]]
name = "operator"
dir = "testdata/program"
package = "."
args = ["client", "operator"]
operations = ["retire", "reinstate", "replace", "restart"]
final = ["settle"]
pause = "300ms"
[settings]`

// withOperator returns a system whose client c2 is an operator.
func withOperator(t *testing.T, mistakes string, replace ...string) *System {
	return systemOf(t, mistakes, append(replace, "count = 2\n[settings]", operatorTable)...)
}

// listedCase returns a case with two clients, which do only the operations in these lines.
func listedCase(t *testing.T, s *System, lines ...string) (*scenarios.Catalogue, *scenarios.Case) {
	t.Helper()
	cat := catalogueOf(t, s)
	text := strings.NewReplacer("clients = 1", "clients = 2", "[cluster]", "operations = \"listed\"\n[cluster]").Replace(seedFile(s, 1500*time.Millisecond, lines...))
	file, err := cat.ParseSeedFile("test.seed", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return cat, file.Case
}

func operate(t *testing.T, s *System, lines ...string) trial {
	t.Helper()
	cat, c := listedCase(t, s, lines...)
	rec, res, err := scenarios.NewRunner(cat).Record(c, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	return trial{res, rec}
}

const retireN2 = "op c2 t0 = retire k0 at n2 after 100ms"

func TestRetiredServerStaysDown(t *testing.T) {
	const kill = "crash-at n2 #0 = at 600ms for 10ms"
	r := operate(t, withOperator(t, ""), retireN2, kill, "upgrade #0 = at 800ms for 10ms forward", "upgrade #1 = at 1.1s for 10ms back")
	r.ends(t, "", "")
	r.first(t, "n2", kind.Operated, "is retired by c2")
	r.wrote(t, "c2", "retired: [n2], faults: []")
	r.wrote(t, "c2", "retired: [n2], faults: [kill upgrade]")
	if len(r.events("n2", kind.Started, "")) != 1 || len(r.events("n1", kind.Started, "")) != 3 || !slices.Contains(r.exemptions(), "retired-server") {
		t.Errorf("starts %v and %v, exemptions %v", r.events("n1", kind.Started, ""), r.events("n2", kind.Started, ""), r.exemptions())
	}
	r = operate(t, withOperator(t, "hang"), retireN2, kill, "op c2 t1 = reinstate k0 at n2 after 700ms")
	r.ends(t, "LIVE/server-not-ready", "n2 does not listen")
}

func TestRetiredServerMayExitButNotPanic(t *testing.T) {
	const restart = "op c2 t1 = restart k0 at n2 after 10ms"
	operate(t, withOperator(t, "n2-leaves")).ends(t, "CRASH/program-ended", "was removed")
	operate(t, withOperator(t, "n2-leaves"), retireN2).ends(t, "", "")
	operate(t, withOperator(t, "panic-at-term"), retireN2, restart).ends(t, "CRASH/program-ended", "cannot stop")
	if r := operate(t, withOperator(t, ""), restart); r.wrote(t, "n2", "has got SIGTERM") == 0 || len(r.events("n2", kind.Started, "")) != 2 {
		t.Errorf("starts: %v", r.events("n2", kind.Started, ""))
	}
}

func TestReplacedServerHasAnEmptyDisk(t *testing.T) {
	s := withOperator(t, "", "#server", `files = { "/etc/conf" = "of ${name}" }`)
	r := operate(t, s, "op c1 t0 = put k0 at n1 after 10ms", "op c2 t0 = replace k0 at n1 after 200ms", "crash-at n1 #0 = at 1s for 10ms")
	r.ends(t, "LIN/not-linearizable", "get k0 -> nothing")
	if got := r.events("n1", kind.Log, `arguments ["joins"], ID=, conf "of n1"`); len(got) != 2 {
		t.Errorf("the starts with the further argument are %v", got)
	}
}

// The damage goes with the old disk, and so does the excuse.
func TestReplacedServerIsNotDamaged(t *testing.T) {
	r := operate(t, withOperator(t, "marker hang-as-new"), "damage n2 #0 = at 100ms for 100ms rot 0 10 01", "op c2 t0 = replace k0 at n2 after 1s")
	r.wrote(t, "n2", "the marker is damaged")
	r.ends(t, "LIVE/server-not-ready", "n2")
}

func TestDamageAmongFewMembers(t *testing.T) {
	s := withOperator(t, "marker", "count = 2\nready", "count = 3\nready")
	const damage = "damage n1 #0 = at 600ms for 100ms rot 0 10 01"
	if r := operate(t, s, retireN2, damage); len(r.events("n1", kind.Log, "is damaged")) > 0 {
		t.Error("one of two members is damaged")
	}
	r := operate(t, s, "op c1 t0 = put k0 at n1 after 10ms", "op c2 t0 = retire k0 at n2 after 900ms", damage)
	if r.ends(t, "", ""); !slices.Contains(r.exemptions(), "majority-lost") {
		t.Errorf("exemptions %v", r.exemptions())
	}
}

func TestOperatorsRepeat(t *testing.T) {
	s := withOperator(t, "locks", "count = 2\nready", "count = [3, 1, 5]\nready")
	compareVariants(t, s, testlevel.Size(1, 15), testlevel.Size(2, 6), "replacements")
}

// shrink keeps to a promise, although another one is broken in all runs. It also lowers the number of servers.
func TestShrinkKeepsToAPromise(t *testing.T) {
	s := withOperator(t, "", "count = 2\nready", "count = [3, 1]\nready", `["client"]`, `["client", "judge-promises"]`)
	cat, c := listedCase(t, s, "power-at n1 #0 = at 300ms for 10ms", "crash-at n2 #0 = at 600ms for 10ms")
	const identity = "LIN/own-judge: after-power"
	small, err := shrink.Do(t.Context(), shrink.Config{Catalogue: cat, Case: c, Signature: "LIN/own-judge", Identity: identity, Workers: 1, Runs: 30})
	if err != nil || small.Identity != identity || small.After.Faults != 1 || small.After.Servers != 1 {
		t.Errorf("%+v, %v", small, err)
	}
}

// The program of c1 could restart a server, too. But a seed file that gives it this operation would not open.
func TestShrinkLeavesTheOperatorItsOperations(t *testing.T) {
	cat, c := listedCase(t, withOperator(t, "exit", `["client"]`, `["client", "operator"]`), "op c2 t0 = restart k0 at n1 after 100ms")
	small, err := shrink.Do(t.Context(), shrink.Config{Catalogue: cat, Case: c, Workers: 1, Runs: 40})
	if err != nil || small.After.Clients != 2 {
		t.Errorf("%+v, %v", small, err)
	}
}
