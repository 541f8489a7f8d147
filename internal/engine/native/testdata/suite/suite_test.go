// Package suite has a test for the engine to build and run.
package suite

import (
	"os"
	"testing"
)

func TestRunsOnTheSimulatedMachine(t *testing.T) {
	if name, err := os.Hostname(); name != "n1" {
		t.Fatal(name, err)
	}
	if err := os.WriteFile(t.TempDir()+"/file", nil, 0o644); err != nil {
		t.Fatal(err)
	}
}
