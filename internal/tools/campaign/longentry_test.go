package campaign

import (
	"slices"
	"strings"
	"testing"

	"raftsim/internal/check/names"
)

func TestALongEntryHasShortLinesAndKeepsItsStacks(t *testing.T) {
	deep := "db.write" + strings.Repeat(" < cobra.Command.execute#8", 12)
	limits := names.Limits{
		Symptoms: []string{"CRASH/program-ended:" + strings.Repeat(` a "file\"`, 20), "a lost write"},
		Callers:  []string{"db.write < db.open", deep},
	}
	lines := names.EntryLines(names.RuleMissingSync+": the write in db.write", limits)
	var known Known
	if err := known.Parse(nil, "known.toml", []byte("  "+strings.Join(lines, "\n  "))); err != nil {
		t.Fatal(err)
	}
	got := known.entries[0].Named().Limits
	isLong := func(line string) bool { return len("  "+line) > 80 }
	if slices.ContainsFunc(lines, isLong) || !slices.Equal(got.Symptoms, limits.Symptoms) || !slices.Equal(got.Callers, names.Union(limits.Callers)) {
		t.Errorf("%q from:\n%s", got, strings.Join(lines, "\n"))
	}
}
