package gotest

import (
	"strings"
	"testing"
)

func TestWrongOutputOfExamples(t *testing.T) {
	long := strings.Repeat("x", 200)
	for text, want := range map[string]string{
		"FAIL":                                  "",
		"got:\n\nwant (unordered):\na\n":        `got "", want (unordered) "a"`,
		"got:\n" + long + "\na\nwant:\n" + long: `from line 2 on, got "a", want ""`,
	} {
		if got := wrongOutputIn(strings.Split(text, "\n")); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
