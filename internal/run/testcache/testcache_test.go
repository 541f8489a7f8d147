package testcache

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
)

func TestOnlyAFixedSeedIsCached(t *testing.T) {
	testlevel.Costly(t, "runs go test")
	isCached := func(seed string) bool {
		cmd := exec.CommandContext(t.Context(), "go", "test", "-vet=off", "./testdata/probe")
		cmd.Env = append(os.Environ(), "RAPID_SEED="+seed)
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return strings.Contains(string(out), "(cached)")
	}
	isCached("5")
	if !isCached("5") {
		t.Error("the result of a fixed seed is not cached")
	}
	for try := range 2 {
		if isCached("0") {
			t.Errorf("try %d with a random seed is answered from the cache", try+1)
		}
	}
}
