//go:build linux && amd64

package workload_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"raftsim/checker"
	"raftsim/internal/dev/testlevel"
)

func TestFailuresOfABinary(t *testing.T) {
	testlevel.Costly(t, "builds programs")
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/failing")); err != nil {
		t.Fatal(err)
	}
	server := filepath.Join(dir, "server")
	if output, err := exec.Command("gcc", "-o", server, server+".c").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	for mode, want := range map[string][]string{
		"assert":   {"program-ended: assertion failed: count == 0, in main:9"},
		"null":     {"program-ended: SIGSEGV, in C.main"},
		"main":     {"program-ended: db.Gap: main, in db.Log.load"},
		"thread":   {"program-panicked: db.Gap: thread, in db.Log.load"},
		"logged":   nil,
		"declared": nil,
	} {
		var got []string
		for _, v := range runnerOf(t, dir, mode)("calm", 1).Violations {
			if v.Property == checker.Crash {
				got = append(got, v.Rule+": "+v.Mark)
			}
		}
		if got = slices.Compact(got); !slices.Equal(got, want) {
			t.Errorf("%s: %q", mode, got)
		}
	}
}
