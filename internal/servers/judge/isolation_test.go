package judge

import (
	"fmt"
	"strings"
	"testing"

	"raftsim/internal/check/evidence"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// addTransaction adds an operation like "txn 1 2 k0=a k1<b": a name, the call, the return or 0, reads, writes, and perhaps "aborted".
func (w *scriptedRun) addTransaction(line string) {
	o := &history.Operation{Op: messages.Op{Client: "c1", Number: uint64(len(w.History) + 1)}, ClientID: 1}
	fmt.Sscan(line, &o.Name, &o.Call, &o.Return)
	o.Verb = &w.Plan.Verbs[workplan.IndexOf(w.Plan.Verbs, o.Name)]
	if o.Return > 0 {
		o.Outcome = history.Answered
	}
	var rows []requests.Row
	for _, word := range strings.Fields(line)[3:] {
		switch at := strings.IndexAny(word, "=<"); {
		case at < 0:
			o.Outcome = history.Failed
		case o.Is(workplan.Scan):
			rows = append(rows, requests.Row{Key: word[:at], Value: word[at+1:]})
		case o.Is(workplan.Txn):
			o.Steps = append(o.Steps, requests.Access{Write: word[at] == '<', Key: word[:at], Value: word[at+1:]})
		case o.Name == "cas": // it is refused
			o.Key, o.Old, o.Value = word[:at], word[at+1:], "new"
		default:
			o.Key, o.KeyNumber, o.Seen = word[:at], workplan.NumberAfter("k", word[:at]), word[at+1:]
		}
	}
	if o.Is(workplan.Scan) {
		w.transactions.TakeRows(o, rows, func(string, string) bool { return false })
	}
	w.History, w.Events = append(w.History, o), max(w.Events, o.Call, o.Return)
}

func TestLevelsOfTransactions(t *testing.T) {
	const both, deleted = "read skew (G-single); write skew (G2-item)", "txn 3 0 k0< k1<; txn 4 0 k0< k1<; "
	const skew = "txn 3 5 k0=a k1<c; txn 4 6 k1=b k0<d"
	for _, c := range []struct{ level, reads, ops, want string }{
		{ops: skew, want: "write skew (G2-item)"},
		{ops: skew, level: "serializable", want: "write skew (G2-item)"},
		{ops: skew, level: "snapshot"},
		{ops: skew + "; txn 7 8 k2<e; get 9 10 k2=", want: "get saw an old value; write skew (G2-item)"},
		{ops: "txn 3 5 k0=a k0<c; txn 4 6 k0=a k0<d", level: "snapshot", want: "lost update (P4)"},
		{ops: "txn 3 5 k0=a k0<c; txn 4 6 k0=a k0<d", level: "read-committed"},
		{ops: "txn 3 5 k0<c k1<d; scan 4 6 =a =d", want: "read skew (G-single)"},
		{ops: "txn 3 0 k0<c k1<d; get 4 5 k0=c; get 6 7 k1=b", want: "read skew (G-single)"},
		{ops: "txn 3 0 k0<c k1<d; get 4 5 k0=c; get 6 7 k1=b", reads: workplan.Stale},
		{ops: "txn 3 0 k0<c k1<d; scan 4 5 =a =b; scan 6 7 =c =d"},
		{ops: "txn 3 4 k0<c aborted; get 5 6 k0=c", want: "aborted read (G1a)"},
		{ops: "txn 3 4 k0<c aborted; get 5 6 k0=c", reads: workplan.Stale, want: "aborted read (G1a)"},
		{ops: "txn 3 6 k0<c k0<d; get 4 5 k0=c", want: "intermediate read (G1b)"},
		{ops: "txn 3 4 k0<c k0=a", want: "own write not seen (internal)"},
		{ops: "txn 3 4 k0<c; txn 5 6 k0=a k0<d", want: "txn saw an old value"},
		{ops: "txn 3 4 k0<c; scan 5 6 =a =b", level: "serializable"},
		{ops: "txn 3 4 k0<c; scan 5 6 =a =b", reads: workplan.Stale, want: "stale read (G-single-realtime)"},
		{ops: "txn 3 4 k0<c; scan 5 6 =c =b; get 7 8 k0=a", reads: workplan.Monotonic},
		{ops: "get 3 4 k1=", level: "read-committed", want: "get saw an old value"},
		{ops: skew + "; get 7 8 k0=a", want: "get saw an old value; write skew (G2-item)"},
		{ops: skew + "; txn 7 8 k0=a", want: "txn saw an old value; write skew (G2-item)"},
		{ops: skew + "; txn 7 8 k0<e aborted; get 9 10 k0=e", want: "aborted read (G1a); write skew (G2-item)"},
		{ops: skew + "; txn 7 9 k0<e k1<f; scan 8 10 =d =f", want: "read skew (G-single); write skew (G2-item)"},
		{ops: "txn 3 4 k0<c; txn 5 6 k0=a k0=a", want: "txn saw an old value"},
		{ops: "txn 3 4 k0<c; scan 5 6 =a =b", level: "session-snapshot", want: "stale read (G-single-process)"},
		{ops: "txn 3 0 k0<c; scan 5 6 =a =b; scan 7 8 =c =b", level: "session-serializable"},
		{ops: "txn 3 4 own<c; scan 5 6 =a =b", want: "scan lacks a key"},
		{ops: "txn 3 4 own<c k0<d; scan 5 6 =d =b", level: "snapshot", want: "read skew (G-single)"},
		{ops: "txn 3 6 own<c; scan 4 5 =a =b; scan 7 8 =a =b /t/own=c"},
		{ops: "cas 3 4 k0=a", level: "read-committed", want: "cas was refused without a restart"},
		{ops: "txn 3 8 k2<e k3<f; txn 4 7 k2= k3=f k0=a k1<c; txn 5 6 k1=b k0<d", want: both},
		{ops: "txn 3 8 k2<e k3<f; txn 4 7 k2= k3=f k1<c; txn 5 6 k1=b k2<d", want: both},
		{ops: deleted + "scan 5 6 =a", want: "the reads of one transaction break strict-snapshot (no-order)"},
		{ops: deleted + "get 5 6 k1=; get 7 8 k0=a", want: "the reads of several transactions break strict-snapshot (no-order)"},
		{ops: deleted + "cas 5 6 k1=b; get 7 8 k0=a", want: "a refused cas breaks strict-snapshot (no-order)"},
		{ops: "scan 3 4 =a", want: "scan lacks a key"},
		{ops: "txn 3 4 k1<; scan 5 6 /t/k0=a"},
		{ops: "scan 3 4 =a =b =a", want: "scan repeats a key"},
		{ops: "scan 3 4 k0=a k1=b x=a", want: "scan has a row that no client wrote"},
		{ops: "scan 3 4 k0=a k1=a", level: "snapshot", want: "scan saw a value that no client wrote to its key"},
	} {
		operations := map[string]int{"get": 1, "put": 1, "cas": 1, workplan.Scan: 1, workplan.Txn: 1}
		b := scripted(t, workplan.Settings{Model: "kv", Isolation: c.level, Reads: c.reads, Operations: operations}, 1)
		for line := range strings.SplitSeq("txn 1 2 k0<a k1<b; "+c.ops, "; ") {
			b.addTransaction(line)
		}
		var marks []string
		j := b.judgeAll()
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
		b := scripted(t, workplan.Settings{Model: "kv", Operations: map[string]int{"get": 1, "put": 1, workplan.Txn: 1}}, 1)
		b.config.Budget = 1
		for _, line := range []string{"txn 1 4 k0<a", "txn 2 5 k0<", "txn 3 6 " + read} {
			b.addTransaction(line)
		}
		_, why := b.transactions.judgeTransactions(nil)
		var c evidence.Counts
		b.transactions.AddEvidence(&c)
		if c.WithoutOrder != 1 || strings.Contains(why, "Remove the operation delete") != isUndecided {
			t.Errorf("%s: got %d runs and %q", read, c.WithoutOrder, why)
		}
	}
}

// addOldSnapshots adds the history of a correct store with snapshot isolation, whose snapshots lag behind.
func (w *scriptedRun) addOldSnapshots(seed uint64, deletes bool) {
	const keys, clients = 3, 3
	words := sim.KnobWords(seed, "store")
	states := [][keys]string{{}}
	var seen [clients]int
	var written [keys]int
	for i := range 300 {
		client, key, other := words.Below(clients), words.Below(keys), words.Below(keys)
		seen[client] = max(seen[client], len(states)-1-int(words.Below(5)))
		if !w.Plan.Isolation.Sessions() {
			seen[client] = max(0, len(states)-1-int(words.Below(5)))
		}
		view, value := states[seen[client]], fmt.Sprint("v", i)
		if deletes && words.Below(4) == 0 {
			value = ""
		}
		steps := workplan.OneOf(&words, "", fmt.Sprintf("k%d=%s ", other, view[other])) + fmt.Sprintf("k%d<%s", key, value)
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
		w.History[i].ClientID = client + 1
	}
}

func TestTransactionsOnOldSnapshotsPass(t *testing.T) {
	for _, level := range []string{"session-snapshot", "snapshot", "read-committed"} {
		for seed := range uint64(10) {
			b := scripted(t, workplan.Settings{Model: "kv", Isolation: level, Operations: map[string]int{"get": 1, "put": 1, workplan.Txn: 1}}, 1)
			b.addOldSnapshots(seed, seed%2 == 1)
			if j := b.judgeAll(); len(j.Violations) > 0 || b.transactions.lacksOrder {
				t.Errorf("%s, seed %d: got %v, %q", level, seed, j.Violations, j.Undecided)
			}
		}
	}
}

func TestViolationSaysIfTheLevelAloneAllowsIt(t *testing.T) {
	for level, allows := range map[string]bool{"serializable": true, "session-serializable": false, "strict-snapshot": false} {
		b := scripted(t, workplan.Settings{Model: "kv", Isolation: level, Operations: map[string]int{"get": 1, "put": 1, workplan.Txn: 1}}, 1)
		for _, line := range []string{"txn 1 2 k0<a", "txn 3 4 k0<b", "get 5 6 k0=a"} {
			b.addTransaction(line)
		}
		if v := b.judgeAll().Violations; len(v) != 1 || strings.Contains(v[0].Detail, "alone would allow") != allows {
			t.Errorf("%s: got %v", level, v)
		}
	}
}

func TestUncheckedPartsOfTransactionsAreNamed(t *testing.T) {
	for ops, want := range map[string]string{
		"scan 3 4 k0=a k1=b":                           "",
		"scan 3 4 k0=a k1=b; txn 5 6 k1<; scan 7 8 =a": "listed-keys",
		"txn 3 5 k0<c k1<d; scan 4 6 k0=a k1=d":        "shared-reads",
	} {
		b := scripted(t, workplan.Settings{Model: "kv", Operations: map[string]int{"get": 1, "put": 1, workplan.Scan: 1, workplan.Txn: 1}}, 1)
		for line := range strings.SplitSeq("txn 1 2 k0<a k1<b; "+ops, "; ") {
			b.addTransaction(line)
		}
		b.judgeAll()
		var c evidence.Counts
		b.transactions.AddEvidence(&c)
		got := ""
		for _, need := range c.Needs {
			if need.Optional && need.Met == 0 {
				got += need.Name
			}
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", ops, got, want)
		}
	}
}
