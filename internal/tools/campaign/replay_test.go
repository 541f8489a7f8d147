package campaign

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"raftsim/scenarios"
)

// A file without the section expect is replayed and compared with nothing.
func TestReplayWithoutExpectation(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct{ scenario, words string }{{"calm", "passes"}, {"canary", "violation"}} {
		c, err := cat.Case(test.scenario, 1)
		if err != nil {
			t.Fatal(err)
		}
		v, err := cat.Vocabulary(test.scenario)
		if err != nil {
			t.Fatal(err)
		}
		text, err := (&scenarios.SeedFile{Case: c, Expect: scenarios.Expect{Verdict: scenarios.Unstated}}).Format(v)
		if err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(t.TempDir(), "by-hand.seed")
		if err := os.WriteFile(path, text, 0o600); err != nil {
			t.Fatal(err)
		}
		f, err := Read(cat, path)
		if err != nil {
			t.Fatal(err)
		}
		r, err := Replay(cat, f, scenarios.RunOptions{}, time.Minute)
		if err != nil || r.String() != test.words || !r.Unstated || r.SameDigest {
			t.Errorf("%s: %s, %+v, %v; want %s", test.scenario, r, r, err, test.words)
		}
	}
}

// A file that an editor has saved again holds the same case still: it is neither replaced nor
// written a second time.
func TestWriteFileOverOneSavedAgain(t *testing.T) {
	path := filepath.Join(t.TempDir(), "x.seed")
	const text = "for people\n\n-- case.toml --\nversion = 1\n-- expect --\nsteps = 3\n"
	for _, saved := range []string{
		text, "\ufeff" + text, strings.ReplaceAll(text, "\n", "\r\n"), strings.ReplaceAll(text, "\n", "  \n"), strings.TrimSuffix(text, "\n"),
		"other words\n" + text,
	} {
		if err := os.WriteFile(path, []byte(saved), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := WriteFile(path, []byte(text), false); err != nil {
			t.Errorf("over %q: %v", saved, err)
		}
		if now, err := os.ReadFile(path); err != nil || string(now) != saved {
			t.Errorf("%q became %q (%v)", saved, now, err)
		}
	}
}
