package export_test

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"raftsim/internal/tools/explain"
	"raftsim/internal/tools/export"
)

// shivizDefault is the regular expression that ShiViz suggests for logs.
var shivizDefault = regexp.MustCompile(`(?m)(?P<event>.*)\n(?P<host>\S*) (?P<clock>{.*})`)

// shivizHead are the first two lines of a file for ShiViz: the same expression, and nothing.
const shivizHead = `(?<event>.*)\n(?<host>\S*) (?<clock>{.*})` + "\n\n"

// TestShiViz reads logs with the rules of ShiViz: the events of a host are numbered from 1, and a clock
// counts events that exist. It also shows that clocks follow causes: an event knows all that the events
// know which it knows of.
func TestShiViz(t *testing.T) {
	each(t, func(t *testing.T, r *explain.Recording, written *bytes.Buffer) {
		if err := export.ShiViz(written, r); err != nil {
			t.Fatal(err)
		}
		type event struct {
			text, host string
			clock      map[string]int
		}
		var all []event
		clocks := make(map[string][]map[string]int)
		for _, m := range shivizDefault.FindAllStringSubmatch(strings.TrimSpace(written.String()), -1) {
			e := event{text: m[1], host: m[2]}
			if err := json.Unmarshal([]byte(m[3]), &e.clock); err != nil {
				t.Fatalf("%v: %q", err, m[0])
			}
			clocks[e.host] = append(clocks[e.host], e.clock)
			if own := e.clock[e.host]; own != len(clocks[e.host]) {
				t.Fatalf("event %d of %s has the number %d: %s", len(clocks[e.host]), e.host, own, e.text)
			}
			all = append(all, e)
		}
		if lines := strings.Count(written.String(), "\n"); lines != 2+2*len(all) || len(all) < 100 || !strings.HasPrefix(written.String(), shivizHead) {
			t.Errorf("ShiViz reads %d events from %d lines", len(all), lines)
		}
		received := 0
		for _, e := range all {
			for host, n := range e.clock {
				if n < 1 || n > len(clocks[host]) {
					t.Fatalf("%s %v: %s has %d events", e.text, e.clock, host, len(clocks[host]))
				}
				for other, known := range clocks[host][n-1] {
					if known > e.clock[other] {
						t.Fatalf("%s on %s %v knows event %d of %s, but not event %d of %s", e.text, e.host, e.clock, n, host, known, other)
					}
				}
			}
			received += min(len(e.clock)-1, 1)
		}
		if received == 0 {
			t.Error("no process hears from another")
		}
	})
}

// TestShiVizOrder shows that a server knows why it acts: which client has asked it, and which server
// asks for its vote.
func TestShiVizOrder(t *testing.T) {
	var b bytes.Buffer
	if err := export.ShiViz(&b, record(t, "canary", 2)); err != nil {
		t.Fatal(err)
	}
	begins := make(map[string]map[string]int) // by operation, or by candidate and term
	asked := regexp.MustCompile(`gets (c\d+#\d+) [^;]* from c\d+|votes for (n\d+ in term \d+)`)
	asks := regexp.MustCompile(`invokes .*\((c\d+#\d+)\)|stands for election (in term \d+)`)
	found := 0
	for _, m := range shivizDefault.FindAllStringSubmatch(b.String(), -1) {
		var clock map[string]int
		if err := json.Unmarshal([]byte(m[3]), &clock); err != nil {
			t.Fatal(err)
		}
		if a := asks.FindStringSubmatch(m[1]); a != nil && a[1] != "" {
			begins[a[1]] = map[string]int{m[2]: clock[m[2]]}
		} else if a != nil {
			begins[m[2]+" "+a[2]] = map[string]int{m[2]: clock[m[2]]}
		}
		for _, a := range asked.FindAllStringSubmatch(m[1], -1) {
			for host, n := range begins[a[1]+a[2]] {
				if found++; clock[host] < n {
					t.Errorf("%s: %v does not know event %d of %s", m[1], clock, n, host)
				}
			}
		}
	}
	if found < 20 {
		t.Errorf("only %d causes found", found)
	}
}
