package showcmd

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/target"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/view"
	"raftsim/scenarios"
)

// TestPages writes the pages of two findings: one has a smaller case, and beside the other one is a
// file that is not a page.
func TestPages(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	con := console.New("simrun", io.Discard, io.Discard)
	a, dir := &app{con, target.New(con, cat, target.Program{})}, t.TempDir()
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		return path
	}
	const calm = "-- case.toml --\nversion = 1\nscenario = \"calm\"\nseed = 1\nbase = \"calm\"\n-- overrides --\n"
	first, small := write("first.seed", calm), write("first-small.seed", calm)
	second, notes := write("second.seed", calm), write("second.html", "Notes.")
	program := &view.Program{Packed: []byte("packed"), Loader: []byte("loader")}
	pages, err := (&Pager{app: a, program: program}).WritePages(t.Context(), []campaign.Kept{{File: first, Small: small}, {File: second}, {}})
	want := filepath.Join(dir, "first-small.html")
	if len(pages) != 1 || pages[first] != want || err == nil || !strings.Contains(err.Error(), notes+": it exists") {
		t.Fatalf("pages %v, error %v", pages, err)
	}
	if text, err := os.ReadFile(want); err != nil || !view.IsPage(text) || !bytes.Contains(text, []byte("calm seed 1")) {
		t.Errorf("%v: %.200s", err, text)
	}
	if text, _ := os.ReadFile(notes); string(text) != "Notes." {
		t.Errorf("a file of the user was replaced: %.100s", text)
	}
}
