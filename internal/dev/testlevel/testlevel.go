// Package testlevel tells a test how much to do. Only tests import it. There are three levels:
//
//	go test            the short forms, without the tests that build programs or drive a browser
//	RAFTSIM_FULL=1     the short forms of all tests: .ci/run
//	RAFTSIM_NIGHTLY=1  the long forms of all tests: .ci/prerelease and .ci/nightly
package testlevel

import (
	"fmt"
	"os"
	"testing"
)

// Full reports whether the costly tests run too. They do if RAFTSIM_FULL is 1, or if [Long].
func Full() bool { return os.Getenv("RAFTSIM_FULL") == "1" || Long() }

// Costly skips the test unless [Full], and also with -short. The reason completes "this test", as in "builds programs".
func Costly(t testing.TB, reason string) {
	t.Helper()
	if !Full() || testing.Short() {
		t.Skipf("this test %s: RAFTSIM_FULL=1 go test runs it", reason)
	}
}

// Lacks skips a test that this machine cannot run, and calls [NoteSkipped].
func Lacks(t testing.TB, why string) {
	t.Helper()
	NoteSkipped(t, why)
	t.Skip(why)
}

// NoteSkipped tells the scripts in .ci that this machine cannot make a check of the test, so that its stage does not
// count as passed. They name a file in RAFTSIM_SKIPPED.
func NoteSkipped(t testing.TB, why string) {
	t.Helper()
	path := os.Getenv("RAFTSIM_SKIPPED")
	if path == "" {
		return
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if _, err := fmt.Fprintf(file, "SKIPPED %s: %s\n", t.Name(), why); err != nil {
		t.Fatal(err)
	}
}

// Long reports whether tests make their long sweeps. They do if RAFTSIM_NIGHTLY is 1.
func Long() bool { return os.Getenv("RAFTSIM_NIGHTLY") == "1" }

// Size returns the number of seeds, cases or rounds of a sweep: long if [Long], else short.
func Size(short, long int) int {
	if Long() {
		return long
	}
	return short
}
