package pagetest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
)

var (
	// shownFile matches the name of a file in a sentence, and the block below it that has its content.
	shownFile = regexp.MustCompile("`([a-z]+\\.(?:jsonl|edn|seed))`.*:\n\n((?:    .*\n|\n)+)")
	// emptyLineOfBlock may stand for lines that the page leaves out.
	emptyLineOfBlock = regexp.MustCompile(`(?m)^(    .*\n)\n(    )`)
)

// libraryPage has real servers. Their search for a smaller case counts runs, so a busy machine does not change it.
const libraryPage = "raft/raft-library.md"

// The reader of these pages works in an empty folder beside a clone.
func TestCommandsOfTheTutorials(t *testing.T) {
	testlevel.Costly(t, "builds programs")
	clone := newReader(t, "../../..")
	for _, name := range []string{
		"raft/your-own-state-machine.md", "raft/your-own-raft.md", "raft/connect-a-core.md", "reference/recorded-histories.md",
		"failures/from-failure-to-reason.md", "raft/scenarios.md", "raft/checkers.md", "reference/seed-files.md", "raft/seeds.md", libraryPage,
	} {
		t.Run(filepath.Base(name), func(t *testing.T) {
			page, err := os.ReadFile(filepath.Join(clone.root, "docs", name))
			if err != nil {
				t.Fatal(err)
			}
			// A busy machine must not cut the search for a smaller case short.
			r := &reader{root: t.TempDir(), env: append(clone.env, "SIM_SHRINK=5m")}
			text := strings.ReplaceAll(string(page), " --seeds ", " --shrink 5m --seeds ")
			if name == libraryPage {
				if reason := cannotRun("simrun "); reason != "" {
					testlevel.Lacks(t, reason)
				}
				text = string(page)
			}
			if err := os.Symlink(clone.root, filepath.Join(r.root, "raftsim")); err != nil {
				t.Fatal(err)
			}
			for _, m := range shownFile.FindAllStringSubmatch(text, -1) {
				content := strings.ReplaceAll("\n"+m[2], "\n    ", "\n")[1:]
				if err := os.WriteFile(filepath.Join(r.root, m[1]), []byte(content), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			commands := parse(emptyLineOfBlock.ReplaceAllString(text, "$1    ...\n$2")).commands
			if len(commands) == 0 {
				t.Error("the page has no command")
			}
			for _, c := range commands {
				if err := r.follow(c); err != nil {
					t.Fatalf("line %d: %s\n%v", c.line, c.text, err)
				}
			}
		})
	}
}
