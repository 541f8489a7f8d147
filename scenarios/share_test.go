package scenarios

import (
	"runtime"
	"strings"
	"testing"
)

func TestShareInASeedFile(t *testing.T) {
	const file = "mine\n-- case.toml --\nversion = 1\nscenario = 'calm'\nseed = 1\nbase = 'calm'\n-- overrides --\n// a note\n" +
		"-- expect --\nverdict = 'violation'\nsignature = 'ES/two-leaders'\ndigest = '0000000000000001'"
	cat, err := NewCatalogue(Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	own, other := similarComment("amd64"), similarComment("arm64")
	if runtime.GOARCH == "arm64" {
		own, other = other, own
	}
	want := Share{Failed: 7, Runs: 20}
	for _, text := range []string{file, strings.ReplaceAll(file, "\n", "\r\n")} {
		twice := want.Into(Share{Runs: 3}.Into([]byte(text)))
		if n := strings.Count(string(twice), "\n"); n != strings.Count(text, "\n")+1 {
			t.Errorf("want one more line:\n%s", twice)
		}
		f, err := cat.ParseSeedFile("a.seed", twice)
		if err != nil || f.Expect.Similar != want {
			t.Fatalf("%v, %v", f, err)
		}
		if again, _ := cat.FormatSeedFile(f); !strings.HasSuffix(string(again), "\n"+own+" 7 of 20\n") {
			t.Errorf("the file lacks the share:\n%s", again)
		}
	}
	// The count of another architecture proves no fix here, and stays in the file.
	foreign := file + "\n" + other + " 5 of 5\n"
	if f, err := cat.ParseSeedFile("a.seed", []byte(foreign)); err != nil || f.Expect.Similar != (Share{}) {
		t.Errorf("%v, %v", f, err)
	}
	if both := string(want.Into([]byte(foreign))); !strings.Contains(both, " 5 of 5\n") || !strings.Contains(both, " 7 of 20\n") {
		t.Errorf("the file lacks a share:\n%s", both)
	}
	for _, bad := range []string{"", "many", "21 of 20", "-1 of 20", "0 of 0", "7 of 20 or so", "1 of 99999999999", "7 of 20 with behaviour x", "7 of 20 with behaviour -1"} {
		if _, err := cat.ParseSeedFile("a.seed", []byte(file+"\n"+own+" "+bad)); err == nil || !strings.HasPrefix(err.Error(), "a.seed:13: ") {
			t.Errorf("%q: %v", bad, err)
		}
	}
}
