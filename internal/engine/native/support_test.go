package native

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

var rewrite = flag.Bool("rewrite", false, "write the list of calls in ../linux/README.md anew")

// The list has each call of the table once, except one that no guest can use.
func TestListOfCallsIsWhole(t *testing.T) {
	listed := []string{"clone3"}
	for _, row := range Calls() {
		listed = append(listed, row.Names...)
	}
	for number, name := range names {
		at := slices.Index(listed, name)
		if known := calls[number].names != ""; known != (at >= 0) {
			t.Errorf("%s: known %v, listed %v", name, known, at >= 0)
		}
		if at >= 0 {
			listed = slices.Delete(listed, at, at+1)
		}
	}
	if len(listed) > 0 {
		t.Errorf("unknown, or listed twice: %v", listed)
	}
}

func TestManualHasTheCalls(t *testing.T) {
	const page, head = "../linux/README.md", "These do less than on Linux: "
	bySupport := make(map[Support][]string)
	for _, row := range Calls() {
		bySupport[row.Support] = append(bySupport[row.Support], row.Names...)
	}
	slices.Sort(bySupport[Partial])
	list := fmt.Sprintf("`%s`. Of the rest, %d have a fixed result, and %d always fail.",
		strings.Join(bySupport[Partial], "`, `"), len(bySupport[Fixed]), len(bySupport[Refused]))
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, found := strings.Cut(string(text), head)
	got, after, _ := strings.Cut(rest, "\n")
	switch {
	case found && *rewrite:
		if err := os.WriteFile(page, []byte(before+head+list+"\n"+after), 0o644); err != nil {
			t.Fatal(err)
		}
	case got != list:
		t.Errorf("%s has\n%s\nwant\n%s\nRun this test with -rewrite.", page, got, list)
	}
}
