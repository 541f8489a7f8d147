package world_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/internal/cores/watch/facts"
	"raftsim/internal/dev/testlevel"
	"raftsim/raft/server"
	"raftsim/raft/statemachine"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
)

// shortMixedCase returns the cases of scenario mixed, with a fault window of at most 3 seconds.
func shortMixedCase(seed uint64) *scenarios.Case {
	c := scenarios.MakeMixed(seed)
	o := &c.Options
	o.Run.Window = min(o.Run.Window, 3*time.Second)
	o.Faults.Window = min(o.Faults.Window, o.Run.Window)
	o.Cluster.Nodes = max(o.Cluster.Nodes, 3)
	o.Run.MaxInstantSteps = 2000
	return c
}

// seedSearch runs the seeds of shortMixedCase with one change.
type seedSearch struct {
	t         testing.TB
	catalogue *scenarios.Catalogue
	runner    *scenarios.Runner
	change    func(*scenarios.Case)
	varies    bool // the application makes each run of a case another one
}

func newSeedSearch(t testing.TB, s scenarios.Scenario) *seedSearch {
	t.Helper()
	s.Name, s.Make = "short", shortMixedCase
	cat, err := scenarios.NewCatalogue(s)
	if err != nil {
		t.Fatal(err)
	}
	return &seedSearch{t: t, catalogue: cat, runner: scenarios.NewRunner(cat)}
}

func (b *seedSearch) run(seed uint64) *scenarios.Result {
	b.t.Helper()
	c, err := b.catalogue.Case("short", seed)
	if err != nil {
		b.t.Fatal(err)
	}
	if b.change != nil {
		b.change(c)
	}
	res, err := b.runner.Run(c, scenarios.RunOptions{CheckOnce: true})
	if err != nil {
		b.t.Fatalf("seed %d: %v", seed, err)
	}
	if !b.varies {
		b.sameWithFewest(c, res)
	}
	return res
}

// sameWithFewest checks for each broken rule that the judges which it needs find it in the same
// step, without the other judges.
func (b *seedSearch) sameWithFewest(c *scenarios.Case, all *scenarios.Result) {
	b.t.Helper()
	checked := map[string]bool{}
	for _, v := range all.Violations {
		signature := v.Signature()
		if checked[signature] {
			continue
		}
		checked[signature] = true
		few := facts.SelectionFor(signature)
		res, err := b.runner.Run(c, scenarios.RunOptions{Watch: few, Until: signature, NoDigest: true})
		if err != nil {
			b.t.Fatal(err)
		}
		i := slices.IndexFunc(res.Violations, func(o checker.Violation) bool { return o.Signature() == signature })
		if i < 0 || res.Violations[i].Step != v.Step {
			b.t.Errorf("seed %d: watchers %+v do not find %v, but %v", c.Seed, few, v, res.Violations)
		}
	}
}

// seedsMax bounds the search for a seed that shows a bug.
const seedsMax = 100

// expect runs seeds until every entry of want has been found. It refuses runs with a result that is
// in neither list. An entry is the beginning of signatures: "LM/" stands for all rules of log
// matching.
func (b *seedSearch) expect(want, also []string) {
	b.t.Helper()
	open := slices.Clone(want)
	in := func(list []string, signature string) bool {
		return slices.ContainsFunc(list, func(s string) bool { return strings.HasPrefix(signature, s) })
	}
	for seed := uint64(1); seed <= seedsMax && len(open) > 0; seed++ {
		res := b.run(seed)
		if res.Signature != "" && !in(want, res.Signature) && !in(also, res.Signature) {
			b.t.Errorf("seed %d: unexpected %v", seed, res.Violations[0])
		}
		open = slices.DeleteFunc(open, func(s string) bool {
			return slices.ContainsFunc(res.Violations, func(v checker.Violation) bool { return strings.HasPrefix(v.Signature(), s) })
		})
	}
	if len(open) > 0 {
		b.t.Errorf("%v: not the result of any of %d seeds", open, seedsMax)
	}
}

// complete are the abilities of these cores, which are this project's Raft with one bug each.
var complete = server.AllAbilities()

// Every judge finds a core with a matching bug under ordinary faults, and names the property that
// the core breaks.
func TestWrongCoresAreFoundOut(t *testing.T) {
	for i, w := range buggyCoreCases() {
		if !testlevel.Full(t) && i%3 != 0 {
			continue
		}
		t.Run(w.name, func(t *testing.T) {
			b := newSeedSearch(t, scenarios.Scenario{NewCore: w.bug.newCore, Abilities: &complete})
			b.change = w.change
			b.expect(w.want, w.also)
		})
	}
}

// Without a bug, the wrapper that carries the bugs changes nothing: no judge objects, and every run
// equals that of the core alone.
func TestRightCoreIsLeftAlone(t *testing.T) {
	plain, wrapped := newSeedSearch(t, scenarios.Scenario{}), newSeedSearch(t, scenarios.Scenario{NewCore: bug{}.newCore})
	for seed := uint64(1); seed <= uint64(testlevel.Size(10, 40)); seed++ {
		want, got := plain.run(seed), wrapped.run(seed)
		if got.Verdict == scenarios.Violation || got.Digest != want.Digest || got.Steps != want.Steps {
			t.Errorf("seed %d: %v %s, digest %x in %d steps; without a wrapper %x in %d",
				seed, got.Verdict, got.Signature, got.Digest, got.Steps, want.Digest, want.Steps)
		}
	}
}

// A panic of a core is a violation and ends its process, but not the run: the server returns, and
// clients are served.
func TestRunGoesOnAfterPanic(t *testing.T) {
	for _, w := range buggyCoreCases() {
		if w.name != "a leader panics when it is first elected" {
			continue
		}
		b := newSeedSearch(t, scenarios.Scenario{NewCore: w.bug.newCore, Abilities: &complete})
		panics := uint64(0)
		for seed := uint64(1); seed <= 10; seed++ {
			res := b.run(seed)
			panics += res.Counts.Panics
			if res.Counts.Panics > 0 && (res.Counts.Restarts < res.Counts.Panics || res.Counts.Elections == 0 || res.Counts.Executed < 20) {
				t.Errorf("seed %d: after %d panics there were %d restarts, %d elections, %d commands",
					seed, res.Counts.Panics, res.Counts.Restarts, res.Counts.Elections, res.Counts.Executed)
			}
			for _, v := range res.Violations {
				if v.Property != checker.Crash || !strings.HasPrefix(v.Detail, "core: term 1 must not have a leader; in world_test.") || !strings.Contains(v.Detail, "_test.go:") {
					t.Errorf("seed %d: %v", seed, v)
				}
			}
		}
		if panics == 0 {
			t.Error("no panic in 10 seeds")
		}
	}
}

// buggyMap is the map with a bug in the state machine.
type buggyMap struct {
	workload.KV
	name string
	made func() statemachine.StateMachine
}

func (m buggyMap) Name() string                          { return m.name }
func (m buggyMap) NewMachine() statemachine.StateMachine { return m.made() }

// droppingMap is a map that drops every tenth command. It counts from the start of its process.
type droppingMap struct {
	*statemachine.KV
	count int
}

func (f *droppingMap) Apply(index uint64, command, dst []byte) []byte {
	if f.count++; f.count%10 == 0 {
		return append(dst, byte(statemachine.ResultOK))
	}
	return f.KV.Apply(index, command, dst)
}

// staleMap is a map that answers reads from the state of ten commands ago. All replicas do the
// same.
type staleMap struct {
	*statemachine.KV
	old   *statemachine.KV
	queue [][]byte
}

func (s *staleMap) Apply(index uint64, command, dst []byte) []byte {
	s.queue = append(s.queue, slices.Clone(command))
	if len(s.queue) > 10 {
		s.old.Apply(index, s.queue[0], nil)
		s.queue = s.queue[1:]
	}
	if c, err := statemachine.DecodeCommand(command); err == nil && c.Op == statemachine.OpGet {
		s.KV.Apply(index, command, nil)
		return s.old.Apply(index, command, dst)
	}
	return s.KV.Apply(index, command, dst)
}

// lossyRestoreMap is a map that loses key 0 when a snapshot is restored.
type lossyRestoreMap struct{ *statemachine.KV }

func (f *lossyRestoreMap) Restore(b []byte) error {
	err := f.KV.Restore(b)
	f.KV.Apply(0, statemachine.AppendDelete(nil, 0, 1), nil)
	return err
}

// If a state machine is not a function of the log, the comparison of replicas finds it. If it
// answers wrongly on all replicas, the history of the clients does. If an answer is impossible for
// any operation, the client that reads it does.
func TestWrongStateMachinesAreFoundOut(t *testing.T) {
	machines := 0
	for _, tc := range []struct {
		name string
		made func() statemachine.StateMachine
		want []string
		also []string
	}{
		{
			name: "replicas-differ",
			made: func() statemachine.StateMachine {
				machines++
				return &droppingMap{KV: statemachine.NewKV(), count: machines % 3}
			},
			want: []string{"SMS/state-differs"}, also: []string{"LIN/answer-makes-no-sense", "LIN/not-linearizable"},
		},
		{
			name: "stale-reads",
			made: func() statemachine.StateMachine {
				return &staleMap{KV: statemachine.NewKV(), old: statemachine.NewKV()}
			},
			want: []string{"LIN/not-linearizable"},
		},
		{
			name: "nonsense",
			made: func() statemachine.StateMachine { return &droppingMap{KV: statemachine.NewKV()} },
			// The count begins anew after a restart.
			want: []string{"LIN/answer-makes-no-sense"}, also: []string{"LIN/not-linearizable", "SMS/state-differs"},
		},
		{
			name: "snapshots-forget",
			made: func() statemachine.StateMachine { return &lossyRestoreMap{statemachine.NewKV()} },
			want: []string{"SMS/snapshot-differs"}, also: []string{"SMS/state-differs"},
		},
		{
			name: "writes-to-commands",
			made: func() statemachine.StateMachine { return &writingMap{statemachine.NewKV()} },
			want: []string{"LM/entry-differs"},
		},
		{name: "right", made: func() statemachine.StateMachine { return statemachine.NewKV() }},
	} {
		t.Run(tc.name, func(t *testing.T) {
			b := newSeedSearch(t, scenarios.Scenario{Application: buggyMap{name: tc.name, made: tc.made}})
			b.varies = tc.name == "replicas-differ"
			b.expect(tc.want, tc.also)
			if len(tc.want) > 0 {
				return
			}
			for seed := uint64(1); seed <= 10; seed++ {
				if res := b.run(seed); res.Verdict != scenarios.Pass {
					t.Errorf("seed %d: %v", seed, res.Violations)
				}
			}
		})
	}
}

// writingMap is a map that writes into its commands, which are the bytes of the log.
type writingMap struct{ *statemachine.KV }

func (m *writingMap) Apply(index uint64, command, dst []byte) []byte {
	dst = m.KV.Apply(index, command, dst)
	if len(command) > 0 {
		command[len(command)-1]++
	}
	return dst
}
