package main

import (
	"strings"
	"testing"
)

// A shell gets the commands and flags of simrun-hosted, and one last line.
func TestCompletion(t *testing.T) {
	t.Chdir(t.TempDir())
	for typed, want := range map[string][]string{
		"": {"init\t", "test\t", "campaign\t"}, "te": {"test\t"}, "init ": {"ci\n"}, "init ci ": {"gitlab\n"}, "test . --ru": {"--runs\t"},
		"--": {"--program\t", "--format\t"}, "run --se": {"--seed\t"}, "--program ": {":0\n"}, "--program=": {":0\n"}, "--program . run ": {"calm\t"},
	} {
		var out, complaints strings.Builder
		code := run(strings.Split("__complete "+typed, " "), &out, &complaints)
		for _, word := range want {
			if text := "\n" + out.String(); code != 0 || !strings.Contains(text, "\n"+word) || strings.Count(text, "\n:") != 1 {
				t.Errorf("%q: exit code %d, want %q:%s%s", typed, code, word, text, &complaints)
			}
		}
	}
}
