package checkcmd

import (
	"bufio"
	"fmt"
	"io"
	"strings"

	"raftsim/checker/recorded"
	"raftsim/internal/check/txn"
	"raftsim/internal/cli/document"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/layout"
	"raftsim/sim"
)

func (a *app) checkTransactions(path, model, isolation string, steps uint64, options recorded.Options) error {
	t, err := options.CheckTransactions(path, recorded.Model(model), isolation, steps)
	if err != nil {
		return orRecord(path, err)
	}
	r := &document.CheckReport{
		Model: model, Operations: t.Committed + t.Unknown, Answered: t.Committed, Failed: t.Aborted, Keys: t.Keys,
		Refused: []document.RefusalReport{}, Undecided: []string{}, Readings: append([]recorded.Reading{}, t.Readings...),
		Transactions: &document.TransactionsReport{
			Isolation: t.Isolation, Reads: t.Reads, Ambiguous: t.Ambiguous, Exact: t.Exact, Anomalies: anomalyReports(t.Anomalies),
		},
	}
	verdict, note := "inconclusive", ""
	r.Verdict, note = transactionsVerdict(&t.Result)
	switch r.Verdict {
	case validTransactions:
		verdict = "pass"
	case invalidTransactions:
		verdict = "violation"
		a.SetCode(exit.Violation)
	default:
		a.SetCode(exit.Inconclusive)
	}
	if a.IsJSON() {
		counts := map[string]uint64{"operations": uint64(r.Operations), "keys": uint64(r.Keys)}
		return a.WriteJSON("check", &document.Report{Verdict: verdict, Check: r, Counts: counts})
	}
	w := bufio.NewWriter(a.Out())
	writeTransactions(w, r, note)
	return exit.Unwritten(w.Flush())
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
		reads := layout.Counted(uint64(r.Ambiguous), "read")
		return "undecided", "Several writes could explain " + reads + ": write each value only once. " + search
	case r.Refusals > 0:
		return "undecided", "Only a search can check a refused cas. " + search
	}
	return "undecided", "The known dependencies show no anomaly, which is not a proof. " + search
}

func anomalyReports(anomalies []txn.Anomaly) []document.AnomalyReport {
	reports := []document.AnomalyReport{}
	for _, a := range anomalies {
		r := document.AnomalyReport{Name: a.Name(), Code: a.Code(), Lines: a.Transactions}
		r.Text = a.Explain(func(line int) string { return fmt.Sprint("line ", line) })
		for _, e := range a.Cycle {
			edge := document.EdgeReport{From: e.From, To: e.To, Kind: e.Kind.String(), Key: e.Key, Value: e.Value.Text, Newer: e.Newer.Text}
			r.Cycle = append(r.Cycle, edge)
		}
		reports = append(reports, r)
	}
	return reports
}

func writeTransactions(w io.Writer, r *document.CheckReport, note string) {
	verdict := r.Verdict
	switch verdict {
	case validTransactions:
		verdict = r.Transactions.Isolation
	case invalidTransactions:
		verdict = "not " + r.Transactions.Isolation
	}
	fmt.Fprintf(w, "%s: %s with %s on %s\n", verdict, layout.Counted(uint64(r.Operations), "transaction"),
		layout.Counted(uint64(r.Transactions.Reads), "read"), layout.Counted(uint64(r.Keys), "key"))
	if r.Answered < r.Operations || r.Failed > 0 {
		fmt.Fprintf(w, "%d committed, %d with an unknown outcome; %d more failed\n", r.Answered, r.Operations-r.Answered, r.Failed)
	}
	for _, a := range r.Transactions.Anomalies {
		fmt.Fprintf(w, "\n%s:\n", a.Name)
		for _, sentence := range a.Text[:min(orderShown, len(a.Text))] {
			layout.WrapWords(w, "  ", "    ", strings.Split(sim.Printable(sentence), " "))
		}
		if len(a.Text) > orderShown {
			fmt.Fprintf(w, "  (%d more: see --format json)\n", len(a.Text)-orderShown)
		}
	}
	if note != "" {
		fmt.Fprintln(w)
		layout.Wrap(w, "", "", note)
	}
	writeReadings(w, r.Readings)
}
