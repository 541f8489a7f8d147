package workload

import (
	"fmt"
	"strings"
	"testing"

	"raftsim/internal/servers/requests"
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
		default:
			o.Key, o.key, o.seen = word[:at], numberAfter("k", word[:at]), word[at+1:]
		}
	}
	if o.is(Scan) {
		w.takeRows(o, rows)
	}
	w.history, w.events = append(w.history, o), max(w.events, o.call, o.ret)
}

func TestLevelsOfTransactions(t *testing.T) {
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
		{history: "scan 3 4 =a", want: "scan lacks a key"},
		{history: "txn 3 4 k1<; scan 5 6 /t/k0=a"},
		{history: "scan 3 4 =a =b =a", want: "scan repeats a key"},
		{history: "scan 3 4 k0=a k1=b x=a", want: "scan has a row that no client wrote"},
		{history: "scan 3 4 k0=a k1=a", level: "snapshot", want: "scan saw a value that no client wrote to its key"},
	} {
		operations := map[string]int{"get": 1, "put": 1, Scan: 1, Txn: 1}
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
