package cli

import (
	"fmt"
	"io"

	"raftsim/checker"
	"raftsim/internal/run/contract"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// ExemptionReport is an exemption of the judges: something that they did not judge.
type ExemptionReport struct {
	Name    string `json:"name"`           // does not change: "no-pre-vote"
	Subject string `json:"subject"`        // what is not judged
	Reason  string `json:"reason"`         // why
	Runs    uint64 `json:"runs,omitempty"` // that used it
}

func exemptionReport(e checker.Exemption, runs uint64) ExemptionReport {
	return ExemptionReport{Name: e.String(), Subject: e.Subject(), Reason: e.Reason(), Runs: runs}
}

// setNotJudged adds the exemptions that runs have used to a report.
func (r *Report) setNotJudged(x campaign.ExemptRuns) {
	for e := range checker.AllExemptions.All() {
		if x[e] > 0 {
			r.NotJudged = append(r.NotJudged, exemptionReport(e, x[e]))
		}
	}
}

func (a *app) listExemptions() error {
	var all []ExemptionReport
	var rows []row
	for e := range checker.AllExemptions.All() {
		all = append(all, exemptionReport(e, 0))
		rows = append(rows, row{e.String(), e.Subject() + " not checked: " + e.Reason()})
	}
	return a.writeList("exemptions", len(all), all, func(w io.Writer) { writeTable(w, "", longestName, rows) })
}

// runNotes returns the lines that say what a run has not judged or tried.
func runNotes(res *scenarios.Result) []string {
	return append(untriedNotes(res.Untried), campaign.NotJudged(res.Exemptions)...)
}

// judgedShare says for which part of the faults the runs of Raft judged progress. It returns nothing if
// there were no such runs.
func judgedShare(s *campaign.Summary) []string {
	var all, judged uint64
	for i := range s.Totals {
		all, judged = all+s.Totals[i].Counts.FaultMillis, judged+s.Totals[i].Counts.JudgedMillis
	}
	if all == 0 {
		return nil
	}
	return []string{fmt.Sprintf("in all, progress was checked for %d %% of the time with faults", 100*judged/all)}
}

// untriedNotes says what runs left out because of the consensus core.
func untriedNotes(left contract.Untried) []string {
	if left == 0 {
		return nil
	}
	return []string{"not tried, because server.Abilities does not declare it: " + list(left.Names())}
}

// writeNotes writes each note as a paragraph.
func writeNotes(w io.Writer, indent string, notes []string) {
	for _, note := range notes {
		writeWrapped(w, indent, indent+"  ", note)
	}
}
