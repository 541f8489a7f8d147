package campaign

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/scenarios"
)

func TestADetailCoversOnlyItsRepetitions(t *testing.T) {
	numbers := func(i int) string { return fmt.Sprint("key 7 is lost at ", i) }
	words := func(i int) string { return "key 7 is lost" + strings.Repeat(" again", i) }
	for name, c := range map[string]struct {
		text         func(int) string
		count        int
		last, detail string
		want         scenarios.Verdict
	}{
		"all are covered":          {text: numbers, count: 2000, last: "key 7 is lost at 0", detail: "key 7", want: scenarios.Pass},
		"another number":           {text: numbers, count: 20, last: "key 9 is lost at 0", detail: "key 7", want: scenarios.Violation},
		"other words":              {text: words, count: 300, last: "the log is lost", detail: "key 7", want: scenarios.Violation},
		"too many texts":           {text: numbers, count: 100_000, last: "key 9 is lost at 0", detail: "key 7", want: scenarios.Inconclusive},
		"an entry without details": {text: numbers, count: 100_000, last: "key 9 is lost at 0", want: scenarios.Pass},
	} {
		var found checker.Findings
		for i := range c.count {
			found.Add(checker.Violation{Property: checker.Test, Rule: "failed", Detail: c.text(i)})
		}
		found.Add(checker.Violation{Property: checker.Test, Rule: "failed", Detail: c.last})
		res := &scenarios.Result{Verdict: scenarios.Violation, Violations: found.All()}
		(&Known{entries: []KnownEntry{{Rule: "TEST/failed", Detail: c.detail}}}).Accept("any", res, time.Time{})
		if v, fails := res.Primary(); res.Verdict != c.want || fails && v.Detail != c.last {
			t.Errorf("%s: %v with %q, want %v", name, res.Verdict, v.Detail, c.want)
		}
	}
}
