package simtest

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// smaller looks for the smallest case that shows a failure, writes it beside the failure's seed
// file, and returns a report and the path. The path is "" if it finds none.
func smaller(cat *scenarios.Catalogue, known *campaign.Known, c *scenarios.Case, signature, file string, h campaign.Hints, l limit, longest time.Duration) (text, small string) {
	if longest = l.search(longest); longest <= 0 {
		return "", ""
	}
	ctx, cancel := context.WithTimeout(context.Background(), longest)
	defer cancel()
	small, found, err := known.Smaller(ctx, cat, c, nil, signature, file, h, l.next())
	switch {
	case err != nil && found == nil:
		return "\n  no smaller case: " + err.Error(), ""
	case err != nil:
		return "\n  the smaller case could not be written: " + err.Error(), ""
	case found == nil:
		return fmt.Sprintf("\n  no smaller case found in %v: search longer with -sim.shrink=5m", longest.Round(100*time.Millisecond)), ""
	}
	text = shrunkText(campaign.Kept{Small: small, Shrunk: found}, longest)
	if list := h.Small(small); len(list) > 0 {
		text += "\n" + commands(list)
	}
	return text, small
}

// shrunkText reports the result of a search that could take so long.
func shrunkText(k campaign.Kept, longest time.Duration) string {
	if k.Shrunk.Whole {
		return fmt.Sprintf("\n  shrunk to %s: %s", k.Shrunk.After, k.Small)
	}
	why := cmp.Or(campaign.RefutedSentence(k.Shrunk),
		fmt.Sprintf("the search was cut short after %v: search longer with -sim.shrink=5m", longest.Round(100*time.Millisecond)))
	return fmt.Sprintf("\n  shrunk so far to %s: %s\n  %s", k.Shrunk.After, k.Small, why)
}

// keepArtifacts copies seed files to the test's artifacts, if go test runs with -artifacts.
func keepArtifacts(t testing.TB, files ...string) {
	asked := flag.Lookup("test.artifacts")
	test, ok := t.(interface{ ArtifactDir() string })
	if !ok || asked == nil || asked.Value.String() != "true" {
		return
	}
	for _, path := range files {
		text, err := os.ReadFile(path)
		if err == nil {
			err = os.WriteFile(filepath.Join(test.ArtifactDir(), filepath.Base(path)), text, 0o644)
		}
		if err != nil {
			t.Logf("artifacts: %v", err)
		}
	}
}
