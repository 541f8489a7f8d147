package export

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"raftsim/checker"
	"raftsim/checker/recorded"
	"raftsim/internal/tools/explain"
	"raftsim/scenarios"
)

func TestExportedTransactionsKeepTheConditionOfCas(t *testing.T) {
	account := func(call uint64, verb string, value ...any) checker.Account {
		return checker.Account{Client: 1, Call: call, Return: call + 1, Verb: verb, Asked: value, Answer: value}
	}
	for _, c := range []struct {
		old            any
		read           string
		refused, legal bool // a cas that is not refused has no response
	}{
		{old: "a", read: "a", refused: true},
		{old: nil, read: "a", refused: true, legal: true},
		{old: nil, read: "b", refused: true},
		{old: nil, read: "b"},
		{old: nil, read: "a", legal: true},
		{old: "a", read: "b", legal: true},
	} {
		cas := account(3, "cas", "k", []any{c.old, "b"})
		cas.Refused = c.refused
		if !c.refused {
			cas.Return = 0
		}
		r := explain.Recording{Result: &scenarios.Result{}}
		r.Accounts = []checker.Account{account(1, "txn", []any{"w", "k", "a"}), cas, account(5, "read", "k", c.read)}
		var text bytes.Buffer
		path := filepath.Join(t.TempDir(), "history.edn")
		if err := errors.Join(Jepsen(&text, &r), os.WriteFile(path, text.Bytes(), 0o600)); err != nil {
			t.Fatal(err)
		}
		got, err := recorded.Options{}.CheckTransactions(path, recorded.Txn, "strict-serializable", recorded.DefaultSteps)
		if err != nil || (got.Anomalies == nil) != c.legal {
			t.Errorf("%+v: got %+v, %v", c, got, err)
		}
	}
}
