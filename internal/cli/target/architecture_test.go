package target

import (
	"testing"

	"raftsim/scenarios"
)

func TestArchitectureOfOldAndNewFiles(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	made, err := cat.Case("mixed", 1)
	if err != nil {
		t.Fatal(err)
	}
	const sentence = "Written by simrun (devel), seed files version 1, go1.26.8 linux/amd64"
	for _, c := range []struct{ human, line, want string }{
		{human: sentence, want: "amd64"},
		{human: sentence, line: "arm64", want: "arm64"},
		{human: "my notes", line: "arm64", want: "arm64"},
		{human: "my notes"},
	} {
		expect := scenarios.Expect{Verdict: scenarios.Pass, Architecture: c.line}
		text, err := cat.FormatSeedFile(&scenarios.SeedFile{Human: c.human, Case: made, Expect: expect})
		if err != nil {
			t.Fatal(err)
		}
		file, err := cat.ParseSeedFile("a.seed", text)
		if err != nil {
			t.Fatal(err)
		}
		if got := architectureOf(file); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
