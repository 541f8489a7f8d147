package campaign

import (
	"context"
	"errors"
	"reflect"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/internal/run/contract"
	"raftsim/internal/store/plaindata"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
	"raftsim/sim"
)

// notebook is a journal in memory.
type notebook struct {
	state   []byte
	counted []uint64 // seeds
	count   func(seed uint64)
	full    error // of Keep
}

func (n *notebook) Resume() ([]byte, time.Duration)        { return n.state, time.Hour }
func (n *notebook) Save(c *Checkpoint) error               { n.state = c.State; return nil }
func (n *notebook) Keep(Kept) error                        { return n.full }
func (n *notebook) Smallest(string) (*shrink.Result, bool) { return nil, false }

func (n *notebook) Count(run Run, _ []Shown, _ error) {
	if n.counted = append(n.counted, run.Seed); n.count != nil {
		n.count(run.Seed)
	}
}

// shortRegister is a cheap scenario whose harness panics at seed 2.
func shortRegister(t *testing.T) *scenarios.Catalogue {
	s, err := catalogue(t, scenarios.Builtin()...).Lookup("register")
	if err != nil {
		t.Fatal(err)
	}
	return catalogue(t, scenarios.Scenario{Name: "short", Protocol: panicsAtTwo{s.Protocol}, Make: func(seed uint64) *scenarios.Case {
		c := s.Make(seed)
		c.Options.Run.Window = 100 * time.Millisecond
		return c
	}})
}

type panicsAtTwo struct{ scenarios.Protocol }

func (p panicsAtTwo) NewWorld() scenarios.World { return worldPanicsAtTwo{p.Protocol.NewWorld()} }

type worldPanicsAtTwo struct{ scenarios.World }

func (w worldPanicsAtTwo) Run(v *sim.Vocabulary, c scenarios.Task) (*contract.Outcome, error) {
	if c.Seed == 2 {
		panic("two")
	}
	return w.World.Run(v, c)
}

func TestResumeKeepsFailuresOfTheHarness(t *testing.T) {
	c := Config{Catalogue: shortRegister(t), Scenarios: []string{"short"}, Seeds: Range{1, 20}, Workers: 1, KeepRuns: 100}
	want, wantErr := Do(t.Context(), c)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	n := &notebook{count: func(seed uint64) {
		if seed == 3 {
			interrupt()
		}
	}}
	c.Journal = n
	if s, _ := Do(ctx, c); !s.Interrupted {
		t.Fatalf("%d runs were not interrupted", s.Runs)
	}
	c.Workers = 2
	got, err := Do(t.Context(), c)
	if !Internal(err) || err.Error() != wantErr.Error() || len(got.Failures) != 1 || len(n.counted) != 20 {
		t.Errorf("error %v, want %v; failures %v, counted %v", err, wantErr, got.Failures, n.counted)
	}
	got.Wall, got.Workers, got.Failures, got.ByPurpose = want.Wall, want.Workers, want.Failures, want.ByPurpose
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v\nwant %+v", got, want)
	}
	c.Seeds.Last++
	if _, err := Do(t.Context(), c); err == nil || Internal(err) {
		t.Errorf("other seeds: %v", err)
	}
}

// endsAtInterrupt is a protocol whose runs end with an interrupt. Seed 1 lasts until then. Seed 2 fails, and causes the interrupt.
type endsAtInterrupt struct {
	scenarios.Protocol
	scenarios.World
	ctx       context.Context
	interrupt func()
}

func (h endsAtInterrupt) NewWorld() scenarios.World { h.World = h.Protocol.NewWorld(); return h }

func (h endsAtInterrupt) Run(v *sim.Vocabulary, c scenarios.Task) (*contract.Outcome, error) {
	if c.Seed == 1 || h.ctx.Err() != nil {
		<-h.ctx.Done()
		return nil, &sim.StoppedError{Where: "TestLong"}
	}
	defer h.interrupt()
	o, err := h.World.Run(v, c)
	o.Violations = append(o.Violations, checker.Violation{Property: checker.Test, Rule: "failed"})
	return o, err
}

func TestInterruptKeepsFailuresAfterADroppedRun(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	whole, n, dropped := shortRegister(t), new(notebook), ""
	short, _ := whole.Lookup("short") // Do would report its absence
	plain := scenarios.Scenario{Name: short.Name, Make: short.Make, Protocol: short.Protocol.(panicsAtTwo).Protocol}
	halts := plain
	halts.Protocol = endsAtInterrupt{Protocol: plain.Protocol, ctx: ctx, interrupt: interrupt}
	c := Config{Catalogue: catalogue(t, halts), Scenarios: []string{"short"}, Seeds: Range{1, 2}, Workers: 2, Journal: n, Out: t.TempDir()}
	c.Dropped = func(_ string, _ uint64, where string) { dropped += where }
	s, err := Do(ctx, c)
	if err != nil || !s.Interrupted || s.Runs != 1 || dropped != "TestLong" || len(s.Kept) != 1 || s.Kept[0].File == "" || s.Kept[0].Problem != nil {
		t.Fatalf("error %v, dropped %q, %+v", err, dropped, s)
	}
	c.Catalogue = catalogue(t, plain)
	if s, err = Do(t.Context(), c); err != nil || s.Runs != 2 || !reflect.DeepEqual(n.counted, []uint64{1, 2}) {
		t.Errorf("resumed: error %v, %d runs, counted %v", err, s.Runs, n.counted)
	}
}

func TestResumeHasOnlyTheTimeThatIsLeft(t *testing.T) {
	n := new(notebook)
	c := Config{Catalogue: shortRegister(t), Scenarios: []string{"short"}, Seeds: Range{3, 9}, Workers: 1, Time: time.Hour, Journal: n}
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	if _, err := Do(ctx, c); err != nil {
		t.Fatal(err)
	}
	st, err := plaindata.Decode[state](n.state)
	if err != nil {
		t.Fatal(err)
	}
	st.Used = c.Time
	n.state = plaindata.Encode(st)
	if s, err := Do(t.Context(), c); err != nil || s.Runs != 1 || s.Wall < c.Time {
		t.Errorf("%d runs in %v, %v; want only the first", s.Runs, s.Wall, err)
	}
}

func TestAFindingThatCannotBeStoredEndsTheCampaign(t *testing.T) {
	n := &notebook{full: errors.New("the disk is full")}
	var told []Kept
	_, err := Do(t.Context(), Config{
		Catalogue: catalogue(t, scenarios.Builtin()...), Scenarios: []string{"canary"}, Seeds: Range{1, 1<<64 - 1}, Workers: 1, Journal: n,
		Found: func(k Kept) { told = append(told, k) },
	})
	if err != n.full || len(told) == 0 || !errors.Is(told[0].Problem, n.full) {
		t.Errorf("error %v, findings %+v", err, told)
	}
}
