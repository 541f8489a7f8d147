package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/scenarios"
)

func TestMergeAndPrune(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.CopyFS(filepath.Join(dir, "old"), os.DirFS("../../../internal/store/testdata/v1")); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	if err := os.WriteFile("old/nights/night-999/notes.txt", nil, 0o666); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		line string
		code int
		want []string // in the output, with single spaces between words
	}{
		{"merge --out new", 2, []string{"needs at least one store"}},
		{"merge old", 2, []string{"--out is missing"}},
		{"merge gone --out new", 2, []string{"gone: ", "a store is a folder that campaign --store writes"}},
		{"merge old --out new --shards -1", 2, []string{"--shards -1: must be 1 to 100000"}},
		{"merge old --out new --night " + strings.Repeat("n", 61), 2, []string{"--night", "1 to 60 bytes"}},
		{"merge old --out .", 2, []string{`--out: . is not a store: it has "old"`}},
		{"merge old --out old/simrun-store-1.txt", 2, []string{"is a file"}},
		{"prune new", 2, []string{"new: "}}, // the mistakes above have not made it
		{"prune .", 2, []string{". is not a store"}},
		{"prune old --keep 0", 2, []string{"--keep 0: must be at least 1"}},

		{"merge gone old old --out new", 1, []string{
			"left out: gone", "notes.txt it is not a file of a store", "merged 1 store into new: 12 new files", "night 997: 150 runs, not green",
			"new, and hidden by the broad entry at known.toml:5: LIN/", "shard 2 of 2 has not ended", "name the night with --night",
		}},
		{"merge new gone --out new --night today --shards 3", 3, []string{"0 new files", "night today: 0 runs, not green all 3 shards of night today are missing"}},
		{"merge new --out new --format json", 3, []string{`"exit_code": 3`, `"night": "today"`, `"reasons": [ "all 3 shards`}},
		{"merge gone --out first --night today", 3, []string{"no shard of night today has written a result"}},
		{"prune old", 0, []string{"notes.txt", "findings of 3 nights, deleted 0 outdated files"}},
		{"prune new --keep 1 --format json", 0, []string{`"nights": 4`, `"new_sums": 1`, `"deleted_files": 1`}},
		{"merge new old --out new --night 997", 1, []string{"1 new file night 997: 150 runs"}},
	} {
		var stdout, stderr strings.Builder
		code := Main(cat, strings.Fields(step.line), &stdout, &stderr)
		text := stdout.String() + stderr.String()
		if code != step.code || code == ExitUsage && (stdout.Len() > 0 || strings.Count(text, "\n") != 1) {
			t.Errorf("%s: exit code %d, want %d:\n%s", step.line, code, step.code, text)
		}
		for _, want := range step.want {
			if !strings.Contains(strings.Join(strings.Fields(text), " "), want) {
				t.Errorf("%s does not print %q:\n%s", step.line, want, text)
			}
		}
	}
}
