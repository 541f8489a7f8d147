package checker

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// The manual has the table of exemptions, row by row.
func TestExemptionsAreInTheManual(t *testing.T) {
	page, err := os.ReadFile("../docs/raft/checkers.md")
	if err != nil {
		t.Fatal(err)
	}
	table, names := "|---|---|---|\n", make(map[string]bool)
	for e := range AllExemptions.All() {
		if e.String() == "" || e.Subject() == "" || e.Reason() == "" || names[e.String()] {
			t.Errorf("exemption %d must have a subject, a reason and a name of its own", e)
		}
		names[e.String()] = true
		table += fmt.Sprintf("| `%v` | %s | %s |\n", e, e.Subject(), e.Reason())
	}
	if !strings.Contains(strings.ReplaceAll(string(page), "\r", ""), table+"\n") {
		t.Errorf("docs/raft/checkers.md must have this table:\n%s", table)
	}
}
