package gotest

import (
	"slices"
	"testing"
)

func TestGates(t *testing.T) {
	for body, want := range map[string]bool{
		`if os.Getenv("UNSET") == "" { os.Exit(0) }`:          true,
		`if _, ok := os.LookupEnv(name); !ok { return }`:      true,
		`dsn := os.Getenv(name); if len(dsn) == 0 { return }`: true,
		`if on() && docker() { os.Exit(m.Run()) }`:            true,
		`if os.Getenv("GIVEN") == "1" { return }`:             true,
		`if testing.Short() || !docker() { return }`:          true,
		`require()`: true,
		`if os.Getenv("UNSET") != "" || !docker() { return }`:      false,
		`if os.Getenv("UNSET") == "" { log.SetOutput(nil) }`:       false,
		`if os.Getenv("UNSET") == "" { m.Run(); return }`:          false,
		`if err := dial(os.Getenv(name)); err != nil { return }`:   false,
		`x := os.Getenv(name); x = x + "a"; if x == "" { return }`: false,
		`quiet(); TestMain(m)`:                                     false,
	} {
		m := moduleCopy{sources: map[string][]byte{"a_test.go": []byte(`package a
			const name = "UNSET"
			func on() bool { return os.Getenv(name) != "" }
			func require() { if !on() { os.Exit(0) } }
			func quiet() { if !on() { return } }
			func TestMain(m *testing.M) { ` + body + ` }`)}}
		if got := m.readGates(&Flags{Short: true, Env: []string{"GIVEN=1"}}).closes("TestMain"); got != want {
			t.Errorf("%s: closed: %v", body, got)
		}
	}
}

func TestSelectedTests(t *testing.T) {
	m := moduleCopy{sources: map[string][]byte{
		"a_test.go": []byte("package a\nfunc TestMain(m *testing.M) {}\nfunc TestA(t *testing.T) {}\nfunc Testify() {}\nfunc ExampleB() {}\nfunc ExampleC() {\n// Output:\n}\n"),
		"b_test.go": []byte("//go:build long\n\npackage a\nfunc TestLong(t *testing.T) {}\n"),
	}}
	if got := m.readGates(new(Flags)).tests; !slices.Equal(got, []string{"TestA", "ExampleC"}) {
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
