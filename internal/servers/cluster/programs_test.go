//go:build linux && amd64

package cluster

import (
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/native"
	"raftsim/internal/servers/clusterfile"
)

// firstSystems has the first system that compiledOnce has got for each name.
var firstSystems = map[string]*System{}

// compiledOnce returns the system of a file with its programs. All files with one name must have the same roles, steps and
// sources. Only the first one compiles them, because the check that a program is up to date costs more than most runs.
func compiledOnce(t testing.TB, name string, f *clusterfile.File, serverArgs ...string) *System {
	t.Helper()
	testlevel.Costly(t, "builds programs")
	first := firstSystems[name]
	if first == nil {
		first = systemFor(f)
		if err := first.Compile(t.Context()); err != nil {
			t.Fatal(err)
		}
		firstSystems[name] = first
	}
	byRole, byStep := map[*clusterfile.Role][]*native.Binary{}, map[*clusterfile.Step]*native.Binary{}
	for i, r := range first.File.Roles {
		for _, b := range first.Of(r) {
			byRole[f.Roles[i]] = append(byRole[f.Roles[i]], reopened(t, b))
		}
	}
	for i, step := range first.File.Steps {
		if b := first.OfStep(step); b != nil {
			byStep[f.Steps[i]] = reopened(t, b)
		}
	}
	set := *first.Set
	set.File, set.ServerArgs = f, serverArgs
	set.Adopt(byRole, byStep)
	return NewSystem(&set)
}

// reopened returns a binary that remembers no refused call and no missing file of an earlier test.
func reopened(t testing.TB, b *native.Binary) *native.Binary {
	t.Helper()
	fresh, err := native.Open(&b.Executable)
	if err != nil {
		t.Fatal(err)
	}
	return fresh
}
