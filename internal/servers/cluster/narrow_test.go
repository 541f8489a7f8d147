//go:build linux && amd64

package cluster

import (
	"strings"
	"testing"

	"raftsim/internal/servers/clusterfile"
)

func TestDrawsHasTheFlagsThatNarrowASearch(t *testing.T) {
	const want = "--faults=messages,aimed,power --only-operations=get"
	f := withFlags(t, "--disk-model=ext4 "+want)
	if got := (systemFor(f)).Draws(); got != want {
		t.Errorf("a store gets %q", got)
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
