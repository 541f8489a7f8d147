package workload

import (
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/servers/judge"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// replicas are two servers with one log of writes. Each reads from the part of the log that it has applied.
type replicas struct {
	bench   *bench
	log     []messages.Op
	at      []sim.Time
	applied func(o messages.Op) int // how many writes the server of a read has applied
}

func (r *replicas) serve(o messages.Op) messages.Message {
	s, log := newStore(), r.log
	if o.Name == "get" || o.Name == "read" {
		log = log[:r.applied(o)]
	} else {
		r.log, r.at = append(r.log, o), append(r.at, r.bench.Now())
	}
	for _, write := range log {
		s.serve(write)
	}
	return s.serve(o)
}

// before returns the number of writes that are older than so much.
func (r *replicas) before(lag time.Duration) int {
	n, _ := slices.BinarySearch(r.at, r.bench.Now().Add(-lag))
	return n
}

// lagging returns servers of which n2 is two seconds behind.
func lagging(b *bench) *replicas {
	r := &replicas{bench: b}
	r.applied = func(o messages.Op) int {
		if o.Server == "n2" {
			return r.before(2 * time.Second)
		}
		return len(r.log)
	}
	return r
}

func TestServersThatKeepOnlyAWeakerPromise(t *testing.T) {
	for _, model := range []string{"kv", "register", "log", "set"} {
		for _, c := range []struct{ kept, demanded, signature, advice string }{
			{workplan.Stale, workplan.Stale, "", ""},
			{workplan.Stale, workplan.Monotonic, "SESS/read-went-back", "weaker guarantee of stale reads"},
			{workplan.Stale, workplan.Linearizable, "LIN/not-linearizable", "weaker guarantee of stale reads"},
			{workplan.Monotonic, workplan.Stale, "", ""},
			{workplan.Monotonic, workplan.Monotonic, "", ""},
			{workplan.Monotonic, workplan.Linearizable, "LIN/not-linearizable", "weaker guarantee of monotonic reads"},
		} {
			t.Run(model+" "+c.kept+" as "+c.demanded, func(t *testing.T) {
				b := newBench(t, workplan.Settings{Model: model, Reads: c.demanded})
				r, read := lagging(b), map[string]int{}
				if applied := r.applied; c.kept == workplan.Monotonic {
					r.applied = func(o messages.Op) int {
						read[o.Client+o.Key] = max(read[o.Client+o.Key], applied(o))
						return read[o.Client+o.Key]
					}
				}
				if o := b.play(r.serve); c.signature == "" {
					wantPass(t, b, o)
				} else {
					wantViolation(t, o, c.signature, c.advice)
				}
			})
		}
	}
}

// The key k1 has one write, and the final write of c1 would hide its loss.
const oneWrite = "op c1 t7 = put k1 at n1 after 1s"

func TestEndOfARunWithWeakReads(t *testing.T) {
	const never = time.Hour
	// blind returns servers that show no write from the end of the faults until some time after it.
	blind := func(until time.Duration, servers ...string) func(*bench) func(messages.Op) messages.Message {
		return func(b *bench) func(messages.Op) messages.Message {
			r := &replicas{bench: b}
			r.applied = func(o messages.Op) int {
				if o.Final && slices.Contains(servers, o.Server) && b.Now() < sim.Time(benchWindow+until) {
					return 0
				}
				return len(r.log)
			}
			return r.serve
		}
	}
	for name, c := range map[string]struct {
		servers           func(*bench) func(messages.Op) messages.Message
		gone              sim.ProcID
		signature, detail string
	}{
		"all replay their logs for long": {servers: blind(14*time.Second, "n1", "n2")},
		"one catches up late":            {servers: blind(14*time.Second, "n2")},
		"one that owes nothing is old":   {servers: blind(never, "n2"), gone: 2},
		"all have lost a write":          {servers: blind(never, "n1", "n2"), signature: "DUR/write-lost", detail: "c1#2 put k1 c1-2 -> ok"},
		"the other one has lost a write": {servers: blind(never, "n1"), gone: 2, signature: "DUR/write-lost", detail: "get k1 -> nothing"},
		"n1 has lost a write":            {servers: blind(never, "n1"), signature: "SMS/servers-disagree", detail: "k1 has one state at n1, and another at n2"},
		"n2 has lost a write":            {servers: blind(never, "n2"), signature: "SMS/servers-disagree", detail: "k1 has one state at n2, and another at n1"},
		"one gets no further writes": {signature: "SMS/servers-disagree", detail: "still gave these answers in time", servers: func(b *bench) func(messages.Op) messages.Message {
			r := &replicas{bench: b}
			r.applied = func(o messages.Op) int { return map[string]int{"n1": len(r.log), "n2": min(1, len(r.log))}[o.Server] }
			return r.serve
		}},
		"each client stays with a server of its own": {signature: "SMS/servers-disagree", detail: "one state at n2, and another at n1", servers: func(b *bench) func(messages.Op) messages.Message {
			stores := map[string]*store{"c1": newStore(), "c2": newStore()}
			return func(o messages.Op) messages.Message {
				m := stores[o.Client].serve(o)
				m.Server = "n" + o.Client[1:]
				return m
			}
		}},
		"one is old, and then fails": {signature: "LIVE/no-final-reads", detail: "told to ask n2", servers: func(b *bench) func(messages.Op) messages.Message {
			serve := blind(never, "n2")(b)
			return func(o messages.Op) messages.Message {
				if o.Server == "n2" && b.Now() > sim.Time(benchWindow+time.Second) {
					return messages.Message{Is: "failed"}
				}
				return serve(o)
			}
		}},
		"one that owes nothing fails": {gone: 2, servers: func(*bench) func(messages.Op) messages.Message {
			s := newStore()
			return func(o messages.Op) messages.Message {
				if o.Server == "n2" {
					return messages.Message{Is: "failed"}
				}
				return s.serve(o)
			}
		}},
		"one that owes nothing invents": {gone: 2, signature: "SESS/stale-read-of-no-state", detail: "get k0 -> x", servers: func(*bench) func(messages.Op) messages.Message {
			s := newStore()
			return func(o messages.Op) messages.Message {
				if o.Server == "n2" && o.Final && o.Name == "get" {
					return ok("x")
				}
				return s.serve(o)
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBench(t, workplan.Settings{Model: "kv", Reads: workplan.Stale}, oneWrite)
			b.excused = func(id sim.ProcID) bool { return id == c.gone }
			if o := b.play(c.servers(b)); c.signature == "" {
				wantPass(t, b, o)
			} else {
				wantViolation(t, o, c.signature, c.detail)
			}
		})
	}
}

func TestAMinorityMayStayOld(t *testing.T) {
	b := newBench(t, workplan.Settings{Model: "kv", Reads: workplan.Stale}, oneWrite)
	b.config.Servers, b.retired = []sim.ProcID{1, 2, 3}, make([]bool, 3)
	b.excused = func(id sim.ProcID) bool { return id != 2 }
	wantPass(t, b, b.play(func(o messages.Op) messages.Message {
		if o.Name == "get" {
			return ok("")
		}
		return ok(nil)
	}))
}

// The write takes effect after so many of the final operations.
func TestWriteThatLandsLate(t *testing.T) {
	for after := range 12 {
		b := newBench(t, workplan.Settings{Model: "kv", Reads: workplan.Stale}, oneWrite, "op c1 t8 = put k1 at n1 after 1s")
		r, finals := lagging(b), 0
		var late messages.Op
		wantPass(t, b, b.play(func(o messages.Op) messages.Message {
			if o.Name == "put" && late.Name == "" {
				late = o
				return messages.Message{Is: "unknown"}
			}
			if o.Final && finals == after*8 {
				r.serve(late)
			}
			if o.Final {
				finals++
			}
			return r.serve(o)
		}))
	}
}

// Two writes overlap, so either can be the last. All servers show the first one until the clients go on.
func TestOldStateThatIsALegalEnd(t *testing.T) {
	b := newBench(t, workplan.Settings{Model: "kv", Reads: workplan.Stale}, "op c1 t0 = put k0 at n1 after 1s", "op c2 t0 = put k0 at n1 after 1s")
	r := &replicas{bench: b}
	r.applied = func(o messages.Op) int {
		if len(r.log) == 2 {
			return 1
		}
		return len(r.log)
	}
	wantPass(t, b, b.play(r.serve))
}

func TestTooLittleTimeToAgreeIsNoViolation(t *testing.T) {
	b := newBench(t, workplan.Settings{Model: "kv", Reads: workplan.Stale}, oneWrite)
	r := lagging(b)
	late := b.play(func(o messages.Op) messages.Message {
		if o.Final && o.Name == "put" && b.Now() < sim.Time(4*benchWindow-time.Second) {
			return messages.Message{Is: "failed"}
		}
		return r.serve(o)
	})
	b = newBench(t, workplan.Settings{Model: "kv", Reads: workplan.Stale, Keys: 300})
	many := b.play(lagging(b).serve)
	if len(late.Violations)+len(many.Violations) > 0 || !strings.Contains(late.CutOff, "raise recovery") || late.CutOff != many.CutOff {
		t.Errorf("late writes: %v, %q; many keys: %v, %q", late.Violations, late.CutOff, many.Violations, many.CutOff)
	}
}

func TestOperationWithOnlyErrorsNeedsAnAnswerInTheRounds(t *testing.T) {
	b := newBench(t, workplan.Settings{Model: "kv", Reads: workplan.Stale})
	r := lagging(b)
	wantViolation(t, b.play(func(o messages.Op) messages.Message {
		if o.Name == "cas" {
			return messages.Message{Is: "unknown"}
		}
		return r.serve(o)
	}), "LIVE/no-progress", "has no answer to cas")
}

func TestLossGetsNoAdvice(t *testing.T) {
	for _, promise := range []string{workplan.Linearizable, workplan.Monotonic} {
		b, s := newBench(t, workplan.Settings{Model: "kv", Reads: promise}, oneWrite, "op c1 t8 = get k1 at n1 after 1s"), newStore()
		empty := newStore()
		o := b.play(func(o messages.Op) messages.Message {
			if o.Final {
				return empty.serve(o)
			}
			return s.serve(o)
		})
		if len(o.Violations) == 0 || strings.Contains(o.Violations[0].Detail, "weaker guarantee") {
			t.Errorf("%s: %v", promise, o.Violations)
		}
	}
}

func TestDisagreementHidesNoLoss(t *testing.T) {
	b := newBench(t, workplan.Settings{Model: "kv", Reads: workplan.Stale}, oneWrite, "op c1 t8 = put k1 at n1 after 10ms")
	r := &replicas{bench: b}
	r.applied = func(o messages.Op) int { return min(len(r.log), map[string]int{"n1": 1, "n2": 0}[o.Server]) }
	var rules []string
	for _, v := range b.play(r.serve).Violations {
		rules = append(rules, v.Rule)
	}
	if !slices.Contains(rules, "servers-disagree") || !slices.Contains(rules, judge.WriteLost) {
		t.Errorf("no server has the second write, but the run breaks only %v", rules)
	}
}
