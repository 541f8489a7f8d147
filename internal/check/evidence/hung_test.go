package evidence

import (
	"strings"
	"testing"
)

func TestHungTests(t *testing.T) {
	for where, want := range map[string]string{
		"TestA":                               "TestA",
		"TestA.\nCase: the Go tests":          "TestA",
		"TestA/v1.2, at m.TestA (a.go:5)":     "TestA/v1.2",
		"TestA,\n  TestB/x; it had made many": "TestA TestB/x",
		"TestA; failed before: TestB: bug":    "TestA",
		"no test, at m.TestMain (a.go:5)":     "",
	} {
		if got := strings.Join(HungTests("Broke: the run did not end within 1m0s; it is in "+where), " "); got != want {
			t.Errorf("%q: got %q, want %q", where, got, want)
		}
	}
}
