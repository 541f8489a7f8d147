package workload

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/run/contract"
	"raftsim/internal/servers/requests"
	"raftsim/sim"
)

// addTransaction adds an operation like "txn 1 2 k0=a k1<b": a name, the call, the return or 0, reads, writes, and perhaps "aborted".
func (w *Workload) addTransaction(line string) {
	o := &operation{op: op{Client: "c1", Number: uint64(len(w.history) + 1)}, client: 1}
	fmt.Sscan(line, &o.Name, &o.call, &o.ret)
	o.verb = &w.plan.verbs[position(w.plan.verbs, o.Name)]
	if o.ret > 0 {
		o.outcome = answered
	}
	var rows []requests.Row
	for _, word := range strings.Fields(line)[3:] {
		switch at := strings.IndexAny(word, "=<"); {
		case at < 0:
			o.outcome = failed
		case o.is(Scan):
			rows = append(rows, requests.Row{Key: word[:at], Value: word[at+1:]})
		case o.is(Txn):
			o.steps = append(o.steps, access{Write: word[at] == '<', Key: word[:at], Value: word[at+1:]})
		case o.Name == "cas": // it is refused
			o.Key, o.Old, o.Value = word[:at], word[at+1:], "new"
		default:
			o.Key, o.key, o.seen = word[:at], numberAfter("k", word[:at]), word[at+1:]
		}
	}
	if o.is(Scan) {
		checkOf[*transactionCheck](w.checks).takeRows(o, rows)
	}
	w.history, w.events = append(w.history, o), max(w.events, o.call, o.ret)
}

func TestLevelsOfTransactions(t *testing.T) {
	const both, deleted = "read skew (G-single); write skew (G2-item)", "txn 3 0 k0< k1<; txn 4 0 k0< k1<; "
	const skew = "txn 3 5 k0=a k1<c; txn 4 6 k1=b k0<d"
	for _, c := range []struct{ level, reads, history, want string }{
		{history: skew, want: "write skew (G2-item)"},
		{history: skew, level: "serializable", want: "write skew (G2-item)"},
		{history: skew, level: "snapshot"},
		{history: skew + "; txn 7 8 k2<e; get 9 10 k2=", want: "get saw an old value; write skew (G2-item)"},
		{history: "txn 3 5 k0=a k0<c; txn 4 6 k0=a k0<d", level: "snapshot", want: "lost update (P4)"},
		{history: "txn 3 5 k0=a k0<c; txn 4 6 k0=a k0<d", level: "read-committed"},
		{history: "txn 3 5 k0<c k1<d; scan 4 6 =a =d", want: "read skew (G-single)"},
		{history: "txn 3 0 k0<c k1<d; get 4 5 k0=c; get 6 7 k1=b", want: "read skew (G-single)"},
		{history: "txn 3 0 k0<c k1<d; get 4 5 k0=c; get 6 7 k1=b", reads: stale},
		{history: "txn 3 0 k0<c k1<d; scan 4 5 =a =b; scan 6 7 =c =d"},
		{history: "txn 3 4 k0<c aborted; get 5 6 k0=c", want: "aborted read (G1a)"},
		{history: "txn 3 4 k0<c aborted; get 5 6 k0=c", reads: stale, want: "aborted read (G1a)"},
		{history: "txn 3 6 k0<c k0<d; get 4 5 k0=c", want: "intermediate read (G1b)"},
		{history: "txn 3 4 k0<c k0=a", want: "own write not seen (internal)"},
		{history: "txn 3 4 k0<c; txn 5 6 k0=a k0<d", want: "txn saw an old value"},
		{history: "txn 3 4 k0<c; scan 5 6 =a =b", level: "serializable"},
		{history: "txn 3 4 k0<c; scan 5 6 =a =b", reads: stale, want: "stale read (G-single-realtime)"},
		{history: "txn 3 4 k0<c; scan 5 6 =c =b; get 7 8 k0=a", reads: monotonic},
		{history: "get 3 4 k1=", level: "read-committed", want: "get saw an old value"},
		{history: skew + "; get 7 8 k0=a", want: "get saw an old value; write skew (G2-item)"},
		{history: skew + "; txn 7 8 k0=a", want: "txn saw an old value; write skew (G2-item)"},
		{history: skew + "; txn 7 8 k0<e aborted; get 9 10 k0=e", want: "aborted read (G1a); write skew (G2-item)"},
		{history: skew + "; txn 7 9 k0<e k1<f; scan 8 10 =d =f", want: "read skew (G-single); write skew (G2-item)"},
		{history: "txn 3 4 k0<c; txn 5 6 k0=a k0=a", want: "txn saw an old value"},
		{history: "txn 3 4 k0<c; scan 5 6 =a =b", level: "session-snapshot", want: "stale read (G-single-process)"},
		{history: "txn 3 0 k0<c; scan 5 6 =a =b; scan 7 8 =c =b", level: "session-serializable"},
		{history: "txn 3 4 own<c; scan 5 6 =a =b", want: "scan lacks a key"},
		{history: "txn 3 4 own<c k0<d; scan 5 6 =d =b", level: "snapshot", want: "read skew (G-single)"},
		{history: "txn 3 6 own<c; scan 4 5 =a =b; scan 7 8 =a =b /t/own=c"},
		{history: "cas 3 4 k0=a", level: "read-committed", want: "cas was refused without a restart"},
		{history: "txn 3 8 k2<e k3<f; txn 4 7 k2= k3=f k0=a k1<c; txn 5 6 k1=b k0<d", want: both},
		{history: "txn 3 8 k2<e k3<f; txn 4 7 k2= k3=f k1<c; txn 5 6 k1=b k2<d", want: both},
		{history: deleted + "scan 5 6 =a", want: "the reads of one transaction break strict-snapshot (no-order)"},
		{history: deleted + "get 5 6 k1=; get 7 8 k0=a", want: "the reads of several transactions break strict-snapshot (no-order)"},
		{history: deleted + "cas 5 6 k1=b; get 7 8 k0=a", want: "a refused cas breaks strict-snapshot (no-order)"},
		{history: "scan 3 4 =a", want: "scan lacks a key"},
		{history: "txn 3 4 k1<; scan 5 6 /t/k0=a"},
		{history: "scan 3 4 =a =b =a", want: "scan repeats a key"},
		{history: "scan 3 4 k0=a k1=b x=a", want: "scan has a row that no client wrote"},
		{history: "scan 3 4 k0=a k1=a", level: "snapshot", want: "scan saw a value that no client wrote to its key"},
	} {
		operations := map[string]int{"get": 1, "put": 1, "cas": 1, Scan: 1, Txn: 1}
		b := newBench(t, Settings{Model: "kv", Isolation: c.level, Reads: c.reads, Operations: operations})
		for line := range strings.SplitSeq("txn 1 2 k0<a k1<b; "+c.history, "; ") {
			b.addTransaction(line)
		}
		var marks []string
		j := b.Workload.judge()
		for _, v := range j.Violations {
			marks = append(marks, v.Mark)
		}
		if got := strings.Join(marks, "; ") + j.Undecided + j.Contradiction; got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestTransactionsWhoseSearchGivesUp(t *testing.T) {
	for read, isUndecided := range map[string]bool{"k0=a": false, "k0=": true} {
		b := newBench(t, Settings{Model: "kv", Operations: map[string]int{"get": 1, "put": 1, Txn: 1}})
		b.Workload.config.Budget = 1
		for _, line := range []string{"txn 1 4 k0<a", "txn 2 5 k0<", "txn 3 6 " + read} {
			b.addTransaction(line)
		}
		_, why := checkOf[*transactionCheck](b.checks).judgeTransactions(nil)
		var c evidence.Counts
		checkOf[*transactionCheck](b.checks).addEvidence(&c)
		if c.WithoutOrder != 1 || strings.Contains(why, "Remove the operation delete") != isUndecided {
			t.Errorf("%s: got %d runs and %q", read, c.WithoutOrder, why)
		}
	}
}

// addOldSnapshots adds the history of a correct store with snapshot isolation, whose snapshots lag behind.
func (w *Workload) addOldSnapshots(seed uint64, deletes bool) {
	const keys, clients = 3, 3
	words := sim.KnobWords(seed, "store")
	states := [][keys]string{{}}
	var seen [clients]int
	var written [keys]int
	for i := range 300 {
		client, key, other := words.Below(clients), words.Below(keys), words.Below(keys)
		seen[client] = max(seen[client], len(states)-1-int(words.Below(5)))
		if !w.plan.isolation.Sessions() {
			seen[client] = max(0, len(states)-1-int(words.Below(5)))
		}
		view, value := states[seen[client]], fmt.Sprint("v", i)
		if deletes && words.Below(4) == 0 {
			value = ""
		}
		steps := oneOf(&words, "", fmt.Sprintf("k%d=%s ", other, view[other])) + fmt.Sprintf("k%d<%s", key, value)
		switch {
		case words.Below(3) == 0:
			steps = fmt.Sprintf("k0=%s k1=%s k2=%s", view[0], view[1], view[2])
		case written[key] > seen[client]:
			steps += " aborted"
		default:
			next := states[len(states)-1]
			next[key], written[key], seen[client] = value, len(states), len(states)
			states = append(states, next)
		}
		w.addTransaction(fmt.Sprintf("txn %d %d %s", 2*i+1, 2*i+2, steps))
		w.history[i].client = client + 1
	}
}

func TestTransactionsOnOldSnapshotsPass(t *testing.T) {
	for _, level := range []string{"session-snapshot", "snapshot", "read-committed"} {
		for seed := range uint64(10) {
			b := newBench(t, Settings{Model: "kv", Isolation: level, Operations: map[string]int{"get": 1, "put": 1, Txn: 1}})
			b.addOldSnapshots(seed, seed%2 == 1)
			if j := b.Workload.judge(); len(j.Violations) > 0 || checkOf[*transactionCheck](b.checks).lacksOrder {
				t.Errorf("%s, seed %d: got %v, %q", level, seed, j.Violations, j.Undecided)
			}
		}
	}
}

func TestViolationSaysIfTheLevelAloneAllowsIt(t *testing.T) {
	for level, allows := range map[string]bool{"serializable": true, "session-serializable": false, "strict-snapshot": false} {
		b := newBench(t, Settings{Model: "kv", Isolation: level, Operations: map[string]int{"get": 1, "put": 1, Txn: 1}})
		for _, line := range []string{"txn 1 2 k0<a", "txn 3 4 k0<b", "get 5 6 k0=a"} {
			b.addTransaction(line)
		}
		if v := b.Workload.judge().Violations; len(v) != 1 || strings.Contains(v[0].Detail, "alone would allow") != allows {
			t.Errorf("%s: got %v", level, v)
		}
	}
}

// playScans runs a correct store, whose scans return the values of k0 and k1 after a change.
func (b *bench) playScans(change func(values []string)) *contract.Outcome {
	s := newStore()
	return b.play(func(o op) message {
		if o.Name != Scan {
			return s.serve(o)
		}
		values := []string{s.values["k0"], s.values["k1"]}
		change(values)
		return ok(values)
	})
}

func TestScansWithSwappedValues(t *testing.T) {
	for _, keys := range [][]string{nil, {"t:k0", "t:k1"}, {"k1", "k0"}} {
		b := newBench(t, Settings{
			Model: "kv", Keys: 2, Operations: map[string]int{"get": 1, "put": 1, Scan: 1}, Clients: []ClientSettings{{Count: 2, Scanned: keys}},
		})
		o := b.playScans(slices.Reverse)
		var c evidence.Counts
		checkOf[*transactionCheck](b.checks).addListingEvidence(&c)
		if (len(o.Violations) > 0) != slices.Contains(keys, "t:k0") || (len(c.Needs) > 0) != (keys == nil) {
			t.Errorf("%v: got %v and %v", keys, o.Violations, c.Needs)
		}
	}
}

func TestUncheckedPartsOfTransactionsAreNamed(t *testing.T) {
	for history, want := range map[string]string{
		"scan 3 4 k0=a k1=b":                           "",
		"scan 3 4 k0=a k1=b; txn 5 6 k1<; scan 7 8 =a": "listed-keys",
		"txn 3 5 k0<c k1<d; scan 4 6 k0=a k1=d":        "shared-reads",
	} {
		b := newBench(t, Settings{Model: "kv", Operations: map[string]int{"get": 1, "put": 1, Scan: 1, Txn: 1}})
		for line := range strings.SplitSeq("txn 1 2 k0<a k1<b; "+history, "; ") {
			b.addTransaction(line)
		}
		b.Workload.judge()
		var c evidence.Counts
		checkOf[*transactionCheck](b.checks).addEvidence(&c)
		got := ""
		for _, need := range c.Needs {
			if need.Optional && need.Met == 0 {
				got += need.Name
			}
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", history, got, want)
		}
	}
}

func TestScansConverge(t *testing.T) {
	for _, reads := range []string{linearizable, stale} {
		for until, passes := range map[time.Duration]bool{3 * benchWindow: true, time.Hour: false} {
			b := newBench(t, Settings{
				Model: "kv", Keys: 2, Reads: reads, Isolation: "read-committed", Operations: map[string]int{"get": 1, "put": 1, Scan: 1},
			})
			o := b.playScans(func(values []string) {
				if b.now() < sim.Time(until) {
					values[1] = ""
				}
			})
			if passes {
				wantPass(t, b, o)
			} else {
				wantViolation(t, o, "LIN/wrong-listing", "lacks the last write of k1")
			}
		}
	}
}
