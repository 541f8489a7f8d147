//go:build linux && amd64

package cluster

import (
	"strings"
	"testing"

	"raftsim/internal/servers/clusterfile"
)

func TestFlagsLikeACase(t *testing.T) {
	s := withOperator(t, "")
	_, c := listedCase(t, s, "lost n1>c1 data t1 #3 = yes", "aimed n1 log #1 = at 0s for 1s power itself after 0s", "op c1 t0 = get k0 at n1 after 1ms")
	const want = "--faults=messages,aimed,power --only-operations=get"
	if got := strings.Join(s.FlagsLike(c), " "); got != want {
		t.Errorf("got %s", got)
	}
	f := withFlags(t, "--disk-model=ext4 "+want)
	if got := (systemFor(f)).Draws(); got != want {
		t.Errorf("a store gets %q", got)
	}
}

func TestCasesLikeAnotherOneAreValid(t *testing.T) {
	s := withOperator(t, "", "count = 2\nready", "count = [3, 5]\nready")
	cat, other := listedCase(t, s, "setting size = 4")
	for seed := range uint64(200) {
		c, err := cat.Case("mixed", seed)
		if err != nil {
			t.Fatal(err)
		}
		s.SetLike(c, other)
		if err := cat.Check(c); err != nil || c.Options.Cluster.Nodes != 3 || c.Overrides[0] != other.Overrides[0] {
			t.Fatalf("seed %d: %v: %+v", seed, err, c)
		}
	}
}

// withFlags returns a small file with some flags.
func withFlags(t *testing.T, flags string) *clusterfile.File {
	f := mustParse(t, "version = 1\n[[server]]\npackage = 'example.com/db'\n[[client]]\npackage = './client'\n[workload]\nmodel = 'kv'\n")
	choices, err := f.ParseChoices(strings.Fields(flags))
	if err == nil {
		err = f.Choose(choices)
	}
	if err != nil {
		t.Fatal(err)
	}
	return f
}
