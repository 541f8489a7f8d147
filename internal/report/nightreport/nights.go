package nightreport

import "slices"

// nightColumns are the headings for [Outline.NightRows].
var nightColumns = []string{"night", "verdict", "runs", "violations", "no verdict", "new", "back again", "seen before", "situations"}

// NightRows returns the table of the last nights, the latest first.
func (o *Outline) NightRows(most int) (rows [][]string) {
	for _, n := range slices.Backward(o.Nights[max(0, len(o.Nights)-most):]) {
		rows = append(rows, []string{
			n.Name, verdictWord(n.Code), number(n.Runs()), number(n.Violated), number(n.Inconclusive + n.Failed),
			number(n.New), number(n.BackAgain), number(n.Known), number(n.Reached) + " of " + number(n.Situations),
		})
	}
	return rows
}

// These are exit codes of a night.
const (
	codeGreen      = 0
	codeFinding    = 1
	codeIncomplete = 3
)

func verdictWord(code int) string {
	switch code {
	case codeGreen:
		return "green"
	case codeFinding:
		return "findings"
	case codeIncomplete:
		return "incomplete"
	}
	return "failed"
}
