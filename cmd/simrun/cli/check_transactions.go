package cli

import (
	"bufio"
	"fmt"
	"io"
	"strings"

	"raftsim/checker/recorded"
	"raftsim/internal/check/txn"
	"raftsim/sim"
)

// TransactionsReport is the part of a [CheckReport] that only transactions have.
type TransactionsReport struct {
	Isolation string          `json:"isolation"`
	Reads     int             `json:"reads"`
	Ambiguous int             `json:"ambiguous"` // reads that fit several writes
	Exact     bool            `json:"exact"`     // there is an anomaly, or the search found a legal order
	Anomalies []AnomalyReport `json:"anomalies"`
}

// AnomalyReport shows that transactions violate their isolation level.
type AnomalyReport struct {
	Name  string       `json:"name"`  // like "write skew (G2-item)"
	Code  string       `json:"code"`  // like "G2-item"
	Lines []int        `json:"lines"` // of the last event of each transaction
	Text  []string     `json:"text"`
	Cycle []EdgeReport `json:"cycle,omitempty"`
}

// EdgeReport says why the transaction of one line comes before that of another one.
type EdgeReport struct {
	From  int    `json:"from"`
	To    int    `json:"to"`
	Kind  string `json:"kind"` // ww, wr, rw, process or realtime
	Key   string `json:"key,omitempty"`
	Value string `json:"value,omitempty"` // what From wrote or read; of a list, the last item
	Newer string `json:"newer,omitempty"` // what To wrote
}

func (a *app) checkTransactions(path, model, isolation string, steps uint64, options recorded.Options) error {
	t, err := options.CheckTransactions(path, recorded.Model(model), isolation, steps)
	if err != nil {
		return orRecord(path, err)
	}
	r := &CheckReport{
		Model: model, Operations: t.Committed + t.Unknown, Answered: t.Committed, Failed: t.Aborted, Keys: t.Keys,
		Refused: []RefusalReport{}, Undecided: []string{}, Readings: append([]recorded.Reading{}, t.Readings...),
		Transactions: &TransactionsReport{
			Isolation: t.Isolation, Reads: t.Reads, Ambiguous: t.Ambiguous, Exact: t.Exact, Anomalies: anomalyReports(t.Anomalies),
		},
	}
	verdict, note := "inconclusive", ""
	r.Verdict, note = transactionsVerdict(&t.Result)
	switch r.Verdict {
	case validTransactions:
		verdict = "pass"
	case invalidTransactions:
		verdict, a.code = "violation", ExitViolation
	default:
		a.code = ExitInconclusive
	}
	if a.json() {
		counts := map[string]uint64{"operations": uint64(r.Operations), "keys": uint64(r.Keys)}
		return a.writeJSON("check", &Report{Verdict: verdict, Check: r, Counts: counts})
	}
	w := bufio.NewWriter(a.out)
	writeTransactions(w, r, note)
	return a.wrote(w.Flush())
}

const validTransactions, invalidTransactions = "valid", "invalid"

func transactionsVerdict(r *txn.Result) (verdict, note string) {
	search := "The search for a legal order gave up; more --steps look further."
	if r.Skipped > 0 {
		search = fmt.Sprintf("The search for a legal order takes at most %d transactions that share keys or sessions: "+
			"record a shorter history, or change to new keys from time to time.", txn.MaxSearched)
	}
	switch {
	case len(r.Anomalies) > 0:
		return invalidTransactions, ""
	case r.Committed == 0:
		return "no answer", "No transaction ends with the type ok, so nothing was checked."
	case r.Observed == 0:
		return "nothing observed", "No committed transaction read a value that another one wrote."
	case r.Exact:
		return validTransactions, ""
	case r.Ambiguous > 0:
		reads := counted(uint64(r.Ambiguous), "read")
		return "undecided", "Several writes could explain " + reads + ": write each value only once. " + search
	case r.Refusals > 0:
		return "undecided", "Only a search can check a refused cas. " + search
	}
	return "undecided", "The known dependencies show no anomaly, which is not a proof. " + search
}

func anomalyReports(anomalies []txn.Anomaly) []AnomalyReport {
	reports := []AnomalyReport{}
	for _, a := range anomalies {
		r := AnomalyReport{Name: a.Name(), Code: a.Code(), Lines: a.Transactions}
		r.Text = a.Explain(func(line int) string { return fmt.Sprint("line ", line) })
		for _, e := range a.Cycle {
			edge := EdgeReport{From: e.From, To: e.To, Kind: e.Kind.String(), Key: e.Key, Value: e.Value.Text, Newer: e.Newer.Text}
			r.Cycle = append(r.Cycle, edge)
		}
		reports = append(reports, r)
	}
	return reports
}

func writeTransactions(w io.Writer, r *CheckReport, note string) {
	verdict := r.Verdict
	switch verdict {
	case validTransactions:
		verdict = r.Transactions.Isolation
	case invalidTransactions:
		verdict = "not " + r.Transactions.Isolation
	}
	fmt.Fprintf(w, "%s: %s with %s on %s\n", verdict, counted(uint64(r.Operations), "transaction"),
		counted(uint64(r.Transactions.Reads), "read"), counted(uint64(r.Keys), "key"))
	if r.Answered < r.Operations || r.Failed > 0 {
		fmt.Fprintf(w, "%d committed, %d with an unknown outcome; %d more failed\n", r.Answered, r.Operations-r.Answered, r.Failed)
	}
	for _, a := range r.Transactions.Anomalies {
		fmt.Fprintf(w, "\n%s:\n", a.Name)
		for _, sentence := range a.Text[:min(orderShown, len(a.Text))] {
			wrapWords(w, "  ", "    ", strings.Split(sim.Printable(sentence), " "))
		}
		if len(a.Text) > orderShown {
			fmt.Fprintf(w, "  (%d more: see --format json)\n", len(a.Text)-orderShown)
		}
	}
	if note != "" {
		fmt.Fprintln(w)
		writeWrapped(w, "", "", note)
	}
	writeReadings(w, r.Readings)
}
