//go:build linux && amd64

package command

import (
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

func TestServersAreCarriedOver(t *testing.T) {
	enterProject(t)
	plantBug(t)
	old := textOf("lost.seed")
	simrun(t, cli.ExitViolation, "replay lost.seed", "reproduced", "with --carry-over")

	// The run passes in both runtimes, so it takes a similar one.
	delayStart()
	simrun(t, cli.ExitInconclusive, "replay lost.seed --search 0", "cannot tell", "replay --carry-over")
	simrun(t, cli.ExitInconclusive, "replay lost.seed --search 0 --carry-over", "not carried over", "a build that has the bug", "cannot tell", "campaign mixed --time")
	simrun(t, cli.ExitViolation, "replay lost.seed --carry-over", "lost.seed: moved", "new seed file: lost-runtime2.seed")
	for _, part := range []string{"runtime = 2", "at n1 from ", "# similar runs that fail: 5 of "} {
		if text := textOf("lost-runtime2.seed"); !strings.Contains(text, part) || textOf("lost.seed") != old {
			t.Errorf("the old file has changed, or the new one lacks %q:\n%s", part, text)
		}
	}
	simrun(t, cli.ExitViolation, "replay lost-runtime2.seed --carry-over", "not carried over", "reproduced", "this is the same run")
}

func TestGoTestsAreCarriedOver(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"a_test.go": votes})
	write := func(old, with string) {
		must(0, os.WriteFile("a_test.go", []byte(strings.ReplaceAll(votes, old, with)), 0o600))
	}
	head, _, _ := strings.Cut(textOf(strings.TrimPrefix(commandIn(t, simrun(t, cli.ExitViolation, "test -count=100 -failfast --shrink 0"), "replay"), "replay ")), "-- overrides")
	for seed, code := 1, cli.ExitPass; code == cli.ExitPass; seed++ {
		noisy := strings.NewReplacer("\nbehaviour = ", "\n# behaviour = ", `base = "calm"`, fmt.Sprintf(`base = "noise %d"`, seed)).Replace(head)
		must(0, os.WriteFile("old.seed", []byte(noisy+"-- overrides --\n"), 0o600))
		code = runSimrun([]string{"replay", "old.seed"}, io.Discard, io.Discard)
	}
	simrun(t, cli.ExitPass, "shrink --time 0 old.seed")

	// In runtime 1, a comment gives the places of its function other keys.
	const carried = "old-small-runtime2.seed"
	write("	mu.Lock()\n	free", "	// a comment\n	mu.Lock()\n	free")
	simrun(t, cli.ExitViolation, "replay --carry-over old-small.seed", "moved", carried)
	if text := textOf(carried); strings.Count(text, "\ndelay ") != 1 || !strings.Contains(text, "mine.vote") {
		t.Errorf("want one delay with its function:\n%s", text)
	}
	write("	mu.Lock()\n	free", "	println()\n	mu.Lock()\n	free")
	simrun(t, cli.ExitViolation, "replay "+carried, "reproduced")
	write("vote(", "ballot(")
	simrun(t, cli.ExitViolation, "replay --search 20 "+carried, ": moved", "the program no longer has: mine.vote.")
}
