package gotest

import (
	"strings"
	"testing"
)

func TestProvenPasses(t *testing.T) {
	for _, c := range []struct {
		passed, skipped string
		want            int
	}{
		{passed: "A B", want: 2},
		{passed: "A", skipped: "AB AB/x", want: 1},
		{passed: "A", skipped: "A/x A/y", want: 0},
		{passed: "A A/x", skipped: "A/y", want: 2},
		{passed: "A A/x", skipped: "A/x/1", want: 0},
		{passed: "A A/x A/y", skipped: "A/x/1", want: 2},
		{passed: "A", skipped: "A/name/with/slashes", want: 0},
		{passed: "A/x", skipped: "A", want: 1},
		{passed: "FuzzA", want: 0},
		{passed: "FuzzA FuzzA/seed#0", want: 2},
	} {
		if got := ProvenPasses(strings.Fields(c.passed), strings.Fields(c.skipped)); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}
