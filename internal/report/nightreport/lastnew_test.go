package nightreport

import "testing"

func TestRunsSinceTheLastNewFinding(t *testing.T) {
	found, quiet := Night{Name: "7", New: 1, Passed: 10}, Night{Passed: 30, Violated: 2}
	for want, nights := range map[string][]Night{
		"":                              {quiet},
		"; last new finding in night 7": {quiet, found},
		"; last new finding in night 7, and none in the 64 runs since": {quiet, found, quiet, quiet},
	} {
		if got := sinceLastNew(nights); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
