package scenarios

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/faults"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/report/sentences"
	"raftsim/sim"
)

// In runs of EPaxos and SDPaxos every fault strikes, everything that they count happens, and nothing breaks.
func TestPaxosSurvivesItsFaults(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	// These branches need thousands of runs. Package internal/paxos has a prepared case for each.
	rare := []string{"epaxos_obstacle_committed", "epaxos_obstacle_waits"}
	seeds := uint64(300)
	if testlevel.Long() {
		rare, seeds = nil, 20_000
	}
	for _, name := range []string{"epaxos", "sdpaxos"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cat := builtin(t)
			v, err := cat.Vocabulary(name)
			if err != nil {
				t.Fatal(err)
			}
			r := NewRunner(cat)
			var struck [256]uint64
			counted := make(map[string]uint64)
			for seed := uint64(1); seed <= seeds; seed++ {
				res, err := r.Run(mustCase(t, cat, name, seed), RunOptions{CheckOnce: seed <= 50})
				if err != nil {
					t.Fatal(err)
				}
				if res.Verdict != Pass || res.Stages.WitnessNo > 0 || res.Stages.WitnessYes == 0 {
					t.Errorf("seed %d: %v %v, %+v", seed, res.Verdict, res.Violations, res.Stages)
				}
				for _, n := range res.Own {
					counted[n.Name] += n.Count
				}
				for _, s := range v.Specs() {
					if faults.Counted(s.Purpose) {
						struck[s.Purpose] += res.Counts.Faults.Of(s.Purpose)
					} else {
						struck[s.Purpose] += res.Fates[s.Purpose].Departed
					}
				}
			}
			for _, s := range v.Specs() {
				if v.Class(sim.Disturbance{Key: sim.MakeKey(s.Purpose, sim.Subject{})}) == sim.ClassFault && struck[s.Purpose] == 0 {
					t.Errorf("%s never struck", s.Name)
				}
			}
			for counter, n := range counted {
				if n == 0 && !slices.Contains(rare, counter) {
					t.Errorf("%s is 0", counter)
				}
			}
		})
	}
}

func TestEverySeedOfPaxosMakesAValidCase(t *testing.T) {
	cat := builtin(t)
	for seed := range few(10_000, 1000) {
		mustCase(t, cat, "epaxos", seed)
		mustCase(t, cat, "sdpaxos", seed)
	}
}

// Options and lines that would do nothing are refused.
func TestPaxosRefusesWhatItHasNot(t *testing.T) {
	cat := builtin(t)
	for set, want := range map[string]string{
		"cluster.pre_vote=false":      "cluster.pre_vote: scenario epaxos does not use it",
		"cluster.initial_leader=1":    "cluster.initial_leader: scenario epaxos does not use it",
		"workload.window=2":           "workload.window: scenario epaxos does not use it",
		"network.lost_kinds=pre-vote": `unknown kind of message "pre-vote": must be among accept,`,
		"network.lost_kinds=order":    `unknown kind of message "order"`,
		"cluster.nodes=8":             "1 to 7",
	} {
		c := &Case{Scenario: "epaxos", Options: Defaults()}
		c.Options.Workload.Application = "epaxos"
		err := c.Options.Set(set)
		if err == nil {
			err = cat.Check(c)
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", set, err)
		}
	}
	v, _ := cat.Vocabulary("epaxos")
	for line, want := range map[string]string{
		"op c1 t0 = get-leader k0 after 1ms": "read only through their logs",
		"lost n1>c1 accept t1.1 #0 = yes":    "no message of kind accept goes from n1 to c1",
		"crash-at n4 #0 = at 1s for 1s":      "n4 does not exist",
	} {
		d, err := v.ParseLine(line)
		if o := Defaults(); err == nil {
			err = paxosProtocol{}.CheckDisturbance(v, d, &o)
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", line, err)
		}
	}
}

// The coordinator crashes before its first command commits. The story has each step of the recovery, in order.
func TestRecoveriesAreTold(t *testing.T) {
	cat := builtin(t)
	for name, steps := range map[string][]string{
		"epaxos": {
			"proposes c1#2 put k0 as n2.1", "n2          crashes", "begins to recover n2.1 in ballot 3", "promises ballot 3 for n2.1, and reports that it has pre-accepted {} unchanged",
			"the fast path may have committed it", "reports no obstacle for n2.1", "so it proposes n2.1 with {}", "commits n2.1 with {} in ballot 3", "executes n2.1",
		},
		"sdpaxos": {
			"proposes c1#2 put k0 as n2.1", "n2          crashes", "gives slot 1 to n2.1", "begins to recover n2.1 in ballot 3", "reports its vote of ballot 0",
			"the newest vote is that of n3 in ballot 0", "commits n2.1 in ballot 3", "executes n2.1",
		},
	} {
		c := &Case{Scenario: name, Options: Defaults(), ListedOperations: true}
		c.Options.Workload.Application, c.Options.Workload.Clients, c.Options.Run.Window = name, 1, 3*time.Second
		v, _ := cat.Vocabulary(name)
		for _, line := range []string{"op c1 t0 = put k0 after 1ms", "crash n2 sent t1 #2 = for 1h"} {
			d, err := v.ParseLine(line)
			if err != nil {
				t.Fatal(err)
			}
			c.Overrides = append(c.Overrides, d)
		}
		var told page
		if res, err := NewRunner(cat).Run(c, RunOptions{Narrator: &told}); err != nil || res.Verdict != Pass {
			t.Fatal(res, err)
		}
		rest := told.String()
		for _, step := range steps {
			var found bool
			if _, rest, found = strings.Cut(rest, step); !found {
				t.Fatalf("%s: %q is not told in its place:\n%.3000s", name, step, told.String())
			}
		}
	}
}

func TestDisturbancesOfPaxosHaveTheirOwnWords(t *testing.T) {
	v, _ := builtin(t).Vocabulary("sdpaxos")
	for line, want := range map[string]string{
		"lost n3>n2 commit t2.4 #1 = yes":      "the 2nd commit for n2.4 from n3 to n2 is lost",
		"lost n3>n2 vote t7 #0 = yes":          "the vote from n3 to n2 in view 7 is lost",
		"lost n3>n2 status t0 #0 = yes":        "the status from n3 to n2 is lost",
		"lost n3>c2 reply t2.4 #0 = yes":       "the reply to c2#4 from n3 to c2 is lost",
		"crash n1 recovered t2 #0 = for 100ms": "in a recovery, and has told no other server",
	} {
		d, err := v.ParseLine(line)
		if got := sentences.Of(v, d); err != nil || !strings.Contains(got, want) || strings.Contains(got, "term") {
			t.Errorf("%s: %q, %v", line, got, err)
		}
	}
}

// BenchmarkProtocols compares the costs of whole runs with all judges: those of campaigns, and calm ones with the
// same servers and clients.
func BenchmarkProtocols(b *testing.B) {
	cat, _ := NewCatalogue(Builtin()...)
	bench := func(name string, caseOf func(seed uint64) *Case) {
		b.Run(name, func(b *testing.B) {
			r := NewRunner(cat)
			var answers uint64
			for seed := uint64(1); b.Loop(); seed++ {
				res, err := r.Run(caseOf(seed), RunOptions{})
				if err != nil {
					b.Fatal(err)
				}
				answers += res.Counts.Operations.Completed
			}
			b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(answers), "µs/answer")
		})
	}
	for _, name := range []string{"mixed", "epaxos", "sdpaxos"} {
		bench("campaign/"+name, func(seed uint64) *Case {
			c, _ := cat.Case(name, seed)
			return c
		})
		for _, servers := range []int{3, 5} {
			bench(fmt.Sprintf("calm-%d/%s", servers, name), func(seed uint64) *Case {
				c := noisy(seed, Defaults())
				made, _ := cat.Case(name, 1)
				o := &c.Options
				c.Scenario, o.Workload.Application, o.Cluster.Nodes, o.Run.Window = name, made.Options.Workload.Application, servers, 5*time.Second
				return c
			})
		}
	}
}
