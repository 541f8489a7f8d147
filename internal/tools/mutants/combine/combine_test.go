package combine

import (
	"testing"

	"raftsim/internal/tools/mutants"
)

// Nearly all patches of the tree fit into one program.
func TestPatchesOfTheTree(t *testing.T) {
	root := "../../../.."
	files, err := mutants.Patches(root)
	if err != nil {
		t.Fatal(err)
	}
	var bugs [][]mutants.Change
	var names []string
	for _, file := range files {
		p, err := mutants.ReadPatch(file)
		if err != nil {
			t.Fatal(err)
		}
		if p.Test != (mutants.Test{}) {
			continue
		}
		changes, err := p.Apply(root)
		if err != nil {
			t.Fatal(err)
		}
		bugs, names = append(bugs, changes), append(names, p.Row)
	}
	_, contains, err := Files(root, bugs)
	if err != nil {
		t.Fatal(err)
	}
	for i, inside := range contains {
		if !inside {
			t.Errorf("%s needs a program of its own", names[i])
		}
	}
}
