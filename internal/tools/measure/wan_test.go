package measure

import (
	"bytes"
	"encoding/xml"
	"flag"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/run/contract"
	"raftsim/sim"
)

var rewrite = flag.Bool("rewrite", false, "write the table and the plot of wan.md anew")

var paperOnce = sync.OnceValues(func() (*Table, error) { return Make(WAN, 1) })

// paperTable returns the table wan of the built-in sites.
func paperTable(t *testing.T) *Table {
	t.Helper()
	testlevel.Costly(t, "measures all protocols at all sites")
	m, err := paperOnce()
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// Without conflicts, the latencies follow from the round trips. EPaxos waits for the second nearest
// other server. SDPaxos waits for that one and for the sequencer. Raft adds the round trip to the
// leader to the leader's own wait.
func TestLatenciesWithoutConflicts(t *testing.T) {
	t.Parallel()
	m := paperTable(t)
	for row, computed := range map[string]int64{
		"CA: EPaxos": 52, "CA: SDPaxos": 52, "CA: Raft": 52,
		"OR: EPaxos": 68, "OR: SDPaxos": 68, "OR: Raft": 72,
		"OH: EPaxos": 68, "OH: SDPaxos": 68, "OH: Raft": 104,
		"IRE: EPaxos": 125, "IRE: SDPaxos": 139, "IRE: Raft": 191,
		"SEL: EPaxos": 146, "SEL: SDPaxos": 146, "SEL: Raft": 198,
	} {
		for _, column := range []string{"0% p50", "0% p99"} {
			if got := m.Value(row, column); got < computed*milli || got > (computed+5)*milli {
				t.Errorf("%s, %s: %v, want at most 5 ms above %d ms", row, column, time.Duration(got), computed)
			}
		}
	}
}

// An operation counts if it ends after the loss, also if it gets no answer until the end.
func TestLongestWait(t *testing.T) {
	operations := []contract.Metered{{From: 0, To: 50}, {From: 50, To: 80}, {From: 100, To: 200, Unknown: true}, {From: 160, To: 300}}
	for to, want := range map[sim.Time]time.Duration{110: 30, 150: 50} {
		if got := longestWait(operations, 65, to); got != want {
			t.Errorf("until %d: %d, want %d", to, got, want)
		}
	}
}

// The page links to the text of the table, and shows the plot.
func TestPageIsCurrent(t *testing.T) {
	t.Parallel()
	const table, plot = "testdata/wan.txt", "wan.svg"
	m := paperTable(t)
	var text bytes.Buffer
	if err := m.WriteText(&text); err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string][]byte{table: text.Bytes(), plot: PaperSites().Plot(m)} {
		if *rewrite {
			if err := os.WriteFile(path, want, 0o644); err != nil {
				t.Fatal(err)
			}
		}
		got, _ := os.ReadFile(path)
		if diff := cmp.Diff(string(got), string(want)); diff != "" {
			t.Errorf("%s is out of date: RAFTSIM_FULL=1 go test ./internal/tools/measure -run TestPageIsCurrent -rewrite renews it (-old +new):\n%s", path, diff)
		}
	}
}

// The figures support each sentence with which the page recommends a protocol.
func TestAdviceOfThePage(t *testing.T) {
	t.Parallel()
	m := paperTable(t)
	doubled := 0
	for i, site := range PaperSites().names {
		of := func(protocol, column string) int64 { return m.Value(site+": "+protocol, column) }
		raft := of("Raft", "0% p50")
		saved := raft - of("SDPaxos", "0% p50")
		const first, second, firstShared, secondShared = "site 1 lost, 0%", "site 2 lost, 0%", "site 1 lost, 100%", "site 2 lost, 100%"
		for sentence, holds := range map[string]bool{
			"near the leader, the others save less than 5 ms": i > 1 || max(saved, raft-of("EPaxos", "0% p50")) < 5*milli,
			"SDPaxos saves 35 to 55 ms at distant sites":      i <= 1 || saved >= 35*milli && saved <= 55*milli,
			"conflicts cost SDPaxos nothing":                  of("SDPaxos", "100% p99") < of("SDPaxos", "0% p99")+milli,
			"EPaxos waits at most 200 ms after a loss":        max(of("EPaxos", first), of("EPaxos", second)) <= 200*milli,
			"the others stop for more than the timeout":       i == 0 || min(of("Raft", first), of("SDPaxos", first)) > 1000*milli,
			"at 5 %, the median of EPaxos stays":              of("EPaxos", "5% p50") < of("EPaxos", "0% p50")+milli,
			"at 100 %, EPaxos is the slowest":                 of("EPaxos", "100% p50") > max(of("Raft", "100% p99"), of("SDPaxos", "100% p99")),
			"then it waits for a recovery after each loss":    (i == 0 || of("EPaxos", firstShared) > 1000*milli) && (i == 1 || of("EPaxos", secondShared) > 1000*milli),
		} {
			if !holds {
				t.Errorf("%s: not true: %s", site, sentence)
			}
		}
		if tenths := 10 * of("EPaxos", "5% p99") / of("EPaxos", "0% p99"); tenths >= 17 && tenths <= 23 {
			doubled++
		}
	}
	if doubled < 2 {
		t.Errorf("at 5 %%, the 99th percentile of EPaxos about doubles at %d sites", doubled)
	}
}

// Three sites of a user, whose names look like markup. A majority is the nearest other site.
func TestOwnSites(t *testing.T) {
	testlevel.Costly(t, "measures a whole table")
	t.Parallel()
	const name = `<b>R&D "1"</b>`
	sites, err := ParseSites("own.csv", []byte("\tB\t東京\n"+name+"\t4\t10\nB\t\t12\n"))
	if err != nil {
		t.Fatal(err)
	}
	m, err := sites.Make(WAN, 1)
	if err != nil {
		t.Fatal(err)
	}
	for row, computed := range map[string]int64{name + ": Raft": 4, "東京: Raft": 14, "東京: EPaxos": 10, "東京: SDPaxos": 10} {
		if got := m.Value(row, "0% p50"); got < computed*milli || got > (computed+3)*milli {
			t.Errorf("%s: %v, want a little more than %d ms", row, time.Duration(got), computed)
		}
	}
	var drawn struct {
		Texts []string `xml:"text"`
	}
	plot := sites.Plot(m)
	if err := xml.Unmarshal(plot, &drawn); err != nil || !IsPlot(plot) {
		t.Fatalf("%v:\n%s", err, plot)
	}
	if all := strings.Join(drawn.Texts, "\n"); !strings.Contains(all, name+"\nB\n東京\n") {
		t.Errorf("the plot does not name the sites:\n%s", all)
	}
}
