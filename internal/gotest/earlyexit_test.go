package gotest

import (
	"slices"
	"strings"
	"testing"

	"raftsim/internal/engine/native"
)

func TestOnlyADeclaredExitIsASkip(t *testing.T) {
	lines := []string{"", "skipping", "open skiplist.db", "short read", "DB is not set", "00:10:07 kein Dienst", "17", "\x1b[1mno\tdocker"}
	for _, declared := range lines {
		flags := Flags{Short: true}
		exit, skips := flags.EarlyExit("a", declared)
		flags.MaySkip = []string{"a=" + exit.Text}
		if _, other := flags.EarlyExit("b", declared); skips || other {
			t.Errorf("%q is a skip without a declaration", declared)
		}
		for _, line := range lines {
			if _, skips := flags.EarlyExit("a", strings.ReplaceAll(line, "10:07", "31:00")); skips != (line == declared) {
				t.Errorf("%q with %q: %v", line, flags.MaySkip, skips)
			}
		}
	}
}

func TestVariablesOfAnEarlyExit(t *testing.T) {
	t.Setenv("MINE_WITHHELD", "1")
	const asksUnset, asksWithheld = `if os.Getenv("MINE_UNSET") == "" { os.Exit(0) }`, `if os.Getenv("MINE_WITHHELD") == "" { os.Exit(0) }`
	for _, c := range []struct {
		body, said string
		short      bool
		misses     bool // it lacks MINE_WITHHELD
	}{
		{body: asksUnset},
		{body: asksWithheld, misses: true},
		{body: asksWithheld, said: "no service", short: true, misses: true},
		{body: "helpers.Main(m)", short: true},
		{body: "helpers.Main(m)", said: "skipping without MINE_UNSET"},
		{body: "helpers.Main(m)", misses: true},
	} {
		m := moduleCopy{
			sources: map[string][]byte{"a_test.go": []byte("package a\n\nfunc TestMain(m *testing.M) {\n" + c.body + "\n}\n")},
			files:   []native.File{{Name: "helpers/main.go", Content: []byte(asksUnset + asksWithheld)}},
		}
		withheld := m.withheldFromMain(&Flags{Short: c.short}, c.said)
		if slices.Equal(withheld, []string{"MINE_WITHHELD"}) != c.misses {
			t.Errorf("%+v: withheld: %q", c, withheld)
		}
	}
}

func TestSelectedTests(t *testing.T) {
	m := moduleCopy{sources: map[string][]byte{
		"a_test.go": []byte("package a\nfunc TestMain(m *testing.M) {}\nfunc TestA(t *testing.T) {}\nfunc Testify() {}\nfunc ExampleB() {}\nfunc ExampleC() {\n// Output:\n}\n"),
		"b_test.go": []byte("//go:build long\n\npackage a\nfunc TestLong(t *testing.T) {}\n"),
	}}
	if got := m.builtTests(new(Flags)); !slices.Equal(got, []string{"TestA", "ExampleC"}) {
		t.Errorf("the tests are %q", got)
	}
	for patterns, want := range map[[2]string]bool{
		{"", ""}: true, {"B/x|A/y", ""}: true, {"Test(B|A)$/x", "A/y"}: true, {"[/A]", ""}: true, {"B/A", ""}: false, {"", "B/x|A"}: false,
	} {
		if got := (&Flags{Run: patterns[0], Skip: patterns[1]}).selects("TestA"); got != want {
			t.Errorf("-run and -skip %q: %v", patterns, got)
		}
	}
}
