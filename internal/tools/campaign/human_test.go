package campaign

import (
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/scenarios"
)

// An application may answer with any bytes. The line that reports them has no bytes that a terminal
// would interpret.
func TestViolationLineQuotesBytes(t *testing.T) {
	v := checker.Violation{
		Property: checker.Linearizability, Rule: "not-linearizable", Node: 2, At: 1_500_000_000, Step: 7,
		Detail: "read answered \"\x00\x00\x1b[2J\xff\n\", the model \u202e7.",
	}
	const want = `linearizability (LIN/not-linearizable) on n2 at 1.5s, step 7: read answered "\x00\x00\x1b[2J\xff\n", the model \u202e7.`
	if got := ViolationLine(v); got != want {
		t.Errorf("\n\t%s\nwant\n\t%s", got, want)
	}
}

// The file of a run without a violation says what was not judged.
func TestHumanSaysWhatWasNotJudged(t *testing.T) {
	cat := builtin(t)
	c, err := cat.Case("calm", 1)
	if err != nil {
		t.Fatal(err)
	}
	for want, res := range map[string]*scenarios.Result{
		" not checked: ": {Exemptions: checker.AllExemptions},
		"Undecided: no checker objected, but no read was answered.": {Verdict: scenarios.Inconclusive, Unanswered: true, Undecided: "no read was answered"},
	} {
		if text, err := Text(cat, c, res, "a.seed", Hints{}); err != nil || !strings.Contains(string(text), want) {
			t.Errorf("%v: %q is missing:\n%s", err, want, text)
		}
	}
}
