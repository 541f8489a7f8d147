package programs

import (
	"testing"

	"raftsim/internal/check/evidence"
	"raftsim/internal/run/variables"
	"raftsim/internal/servers/clusterfile"
)

func TestAPathThatAVariableHasSelectedIsPartOfTheSubject(t *testing.T) {
	top := t.TempDir()
	t.Chdir(top)
	type call struct{ value, folder string }
	setOf := func(c call) *Set {
		t.Setenv("FOLDER", c.value)
		s := &Set{File: &clusterfile.File{Paths: new(variables.Paths)}}
		s.File.Path = s.File.Paths.Add(c.folder + "/cluster.toml")
		s.RememberPath(s.File.Path)
		return s
	}
	isWeaker := func(now, before *Set) bool {
		var records [2]evidence.Tested
		now.AddPlace(&records[0])
		before.AddPlace(&records[1])
		return records[0].PromisesOf("LIN/").WeakerThan(records[1].PromisesOf("LIN/")) != nil
	}
	selected := call{value: "kvserver", folder: "kvserver"}
	for _, c := range []struct {
		before, now call
		isOther     bool
	}{
		{before: selected, now: selected},
		{before: selected, now: call{folder: "kvserver"}},
		{before: selected, now: call{value: "kvserver", folder: "/other/checkout/kvserver"}},
		{before: selected, now: call{value: top + "/kvserver", folder: top + "/kvserver"}},
		{before: call{folder: "kvserver"}, now: call{value: "kvserver-2", folder: "kvserver-2"}},
		{before: selected, now: call{value: "kvserver-2", folder: "kvserver-2"}, isOther: true},
		{before: selected, now: call{value: "other/kvserver", folder: "other/kvserver"}, isOther: true},
		{before: selected, now: call{value: "b", folder: "b"}, isOther: true},
		{before: selected, now: call{folder: "."}, isOther: true}, // ./${FOLDER} without the variable
		{before: call{value: top + "/a", folder: top + "/a"}, now: call{value: top + "/b", folder: top + "/b"}, isOther: true},
	} {
		if isWeaker(setOf(c.now), setOf(c.before)) != c.isOther {
			t.Errorf("%+v", c)
		}
	}
	bundled := setOf(selected) // the variable of the worker names the first cluster, and the bundle has another
	other := &Bundled{Packed: Packed{Path: "${FOLDER}/cluster.toml", Selected: subjectAt("other")}}
	if err := bundled.Use(other); err != nil || !isWeaker(bundled, setOf(selected)) {
		t.Errorf("the bundle fits: %v", err)
	}
}
