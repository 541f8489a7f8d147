package gotest

import (
	"slices"
	"testing"

	"raftsim/internal/servers/native"
)

func TestEarlyExits(t *testing.T) {
	t.Setenv("MINE_WITHHELD", "1")
	const asksUnset, asksWithheld = `if os.Getenv("MINE_UNSET") == "" { os.Exit(0) }`, `if os.Getenv("MINE_WITHHELD") == "" { os.Exit(0) }`
	for _, c := range []struct {
		body, said    string
		short         bool
		skips, misses bool // misses: it lacks MINE_WITHHELD
	}{
		{body: asksUnset, skips: true},
		{body: asksUnset, said: "Skipping integration tests", skips: true},
		{body: asksUnset, said: "set MINE_UNSET to run them", skips: true},
		{body: asksUnset, said: "setup failed: no such file"},
		{body: asksUnset, said: "failed to set up the database"},
		{body: asksUnset, said: "cannot open the MINE_UNSET folder"},
		{body: asksUnset, said: "setup failed", short: true},
		{body: asksWithheld, skips: true, misses: true},
		{body: asksWithheld, said: "no service", misses: true},
		{body: asksWithheld, short: true, skips: true},
		{body: "helpers.Main(m)", said: "skipping in short mode", short: true, skips: true},
		{body: "helpers.Main(m)", said: "skipping", skips: true, misses: true},
		{body: "helpers.Main(m)", said: "skipping without MINE_UNSET", skips: true},
		{body: "helpers.Main(m)", misses: true},
	} {
		m := moduleCopy{
			sources: map[string][]byte{"a_test.go": []byte("package a\n\nfunc TestMain(m *testing.M) {\n" + c.body + "\n}\n")},
			files:   []native.File{{Name: "helpers/main.go", Content: []byte(asksUnset + asksWithheld)}},
		}
		skips, withheld := m.judgeExit(&Flags{Short: c.short}, c.said)
		if skips != c.skips || slices.Equal(withheld, []string{"MINE_WITHHELD"}) != c.misses {
			t.Errorf("%+v: skips: %v, withheld: %q", c, skips, withheld)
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
