package grid

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/cli/enginecmd"
	"raftsim/internal/dev/testlevel"
)

const requestsWithTransactions = requestsWithPositions + `
scan = { request = "GET /scan", row_key = "Key", row_value = "Value" }
put-both = { request = "POST /put-both?k=${key}&v=${value}&k2=${other}&v2=${other_value}", position = "Revision" }
get-put = { request = "POST /get-put?from=${other}&k=${key}&v=${value}", json = "Steps.0.Value", position = "Revision" }
`

func TestTransactionsFromAFile(t *testing.T) {
	p := promised{requests: requestsWithTransactions, workload: "positions = 'store'"}
	p.mustPass(t, "transaction")
	p.mustFail(t, "write-skew", "LIN/not-isolated: write skew")
	p.mustFail(t, "read-skew", "LIN/not-isolated: read skew")
	p.mustFail(t, "short-list", "LIN/not-linearizable: scan lacks a key")
}

func TestTransactionsFromGo(t *testing.T) {
	p := promised{workload: "model = 'kv'\npositions = 'store'\noperations = { get = 1, put = 1, delete = 1, watch = 1, txn = 3 }"}
	p.mustPass(t, "transaction")
	p.mustFail(t, "write-skew", "LIN/not-isolated: write skew")
	p.workload = strings.Replace(p.workload, "delete = 1, watch = 1, ", "", 1) // an aborted delete has no value that would name it
	p.mustFail(t, "abort-writes", "LIN/not-isolated: aborted read")
}

func TestTransactionsPassAtTheLevelOfTheServer(t *testing.T) {
	servers := []struct{ bug, level string }{
		{"write-skew", "snapshot"}, {"old-snapshot", "serializable"}, {"read-skew", "read-committed"},
		{"none", "session-serializable"}, {"write-skew", "session-snapshot"},
	}
	if !testlevel.WithRepeats() {
		servers = servers[:1]
	}
	for _, c := range servers {
		p := promised{requests: requestsWithTransactions, workload: fmt.Sprintf("positions = 'store'\nisolation = %q", c.level)}
		r := p.campaign(t, c.bug, "--seeds", fmt.Sprint("1-", testlevel.Size(6, 300)))
		if r.ExitCode != cli.ExitPass {
			t.Errorf("%v: want a pass; got %v", c, r)
		}
	}
}

func TestTransactionsThatReadNothingAreInconclusive(t *testing.T) {
	requests := strings.Replace(requestsWithTransactions, `"Steps.0.Value"`, `"Steps.0.Valeu", missing = [200]`, 1)
	p := promised{requests: requests, workload: "positions = 'store'\nisolation = 'read-committed'"}
	p.mustLack(t, "no get-put read a value")
}

func TestTransactionsInARecord(t *testing.T) {
	out := t.TempDir()
	p := promised{requests: requestsWithTransactions, workload: "positions = 'store'"}
	p.campaign(t, "write-skew", "--seeds", "1")
	clusters, _ := filepath.Glob(filepath.Join(out, "..", "*", "cluster.toml"))
	if len(clusters) != 1 {
		t.Fatalf("want the file of the campaign; got %v", clusters)
	}
	prints := func(want string, args ...string) {
		var text strings.Builder
		code := enginecmd.Main(args, &text, &text)
		if code > cli.ExitViolation || !strings.Contains("\n"+text.String(), want) {
			t.Fatalf("%v: want %q; got exit code %d and %s", args, want, code, &text)
		}
	}
	record, history := filepath.Join(out, "run.record"), filepath.Join(out, "run.edn")
	prints("", "export", "mixed", "--seed", "1", "--cluster", clusters[0], "--record", "-o", record)
	prints("forbids this: write skew (G2-item).\n  c", "explain", record)
	prints("", "export", record, "--jepsen", "-o", history)
	prints("write skew", "check", history, "--model", "rw-register", "--isolation", "strict-serializable")
	prints("\nstrict-snapshot: ", "check", history, "--model", "rw-register", "--isolation", "strict-snapshot")
}

func TestScansMustCatchUp(t *testing.T) {
	p := promised{requests: requestsWithTransactions, workload: "positions = 'store'\nisolation = 'read-committed'"}
	p.mustFail(t, "unlisted-key", "LIN/wrong-listing: scan did not catch up")
}
