package scenarios

import (
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"
)

// A seed file leaves out defaults, so another default would give it another meaning. Only add lines to the list.
func TestDefaultsOfAVersionNeverChange(t *testing.T) {
	name := fmt.Sprintf("testdata/defaults-%d.txt", FileVersion)
	pinned, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	var now strings.Builder
	for _, o := range ListOptions() {
		line := o.Key + " = " + o.Default + "\n"
		if now.WriteString(line); !strings.Contains("\n"+string(pinned), "\n"+line) {
			t.Errorf("%s lacks %q: add a new option there; another default needs another FileVersion", name, line)
		}
	}
	if now.Len() != len(pinned) {
		t.Errorf("%s has other options than the program", name)
	}
}

func TestSmallSeedFileHasOnlyDifferences(t *testing.T) {
	cat := builtin(t)
	c := &Case{Scenario: "calm", Seed: 1, Options: Defaults()}
	c.Options.Cluster.Nodes, c.Options.Cluster.PreVote = 5, false
	text, err := cat.FormatSeedFile(&SeedFile{Case: c, Expect: Expect{Verdict: Unstated}})
	want := "base = \"calm\"\n\n[cluster]\nnodes = 5\npre_vote = false\n\n[workload]\napplication = \"kv\"\n-- overrides --\n"
	if err != nil || !strings.HasSuffix(string(text), want) {
		t.Fatalf("%v:\n%s", err, text)
	}
	if read, err := cat.ParseSeedFile("small.seed", text); err != nil || !reflect.DeepEqual(read.Case, c) {
		t.Errorf("read again: %+v, %v", read, err)
	}
	c.Base.Noisy = true
	if text, _ = cat.FormatSeedFile(&SeedFile{Case: c}); !strings.Contains(string(text), "check_quorum = true") {
		t.Errorf("a file with random faults lacks options:\n%s", text)
	}
}
