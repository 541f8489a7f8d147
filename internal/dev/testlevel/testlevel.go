// Package testlevel tells a test how much to do. Only tests import it. There are four levels:
//
//	go test               the short forms, without the tests that build programs or drive a browser
//	RAFTSIM_FULL=1        also those tests: .ci/prerelease. With RAFTSIM_REPEATS=0, not those that repeat a mechanism: .ci/run
//	RAFTSIM_NIGHTLY=once  also the tests and cases that only the night has, with the sizes of the short forms: .ci/nightly --once
//	RAFTSIM_NIGHTLY=1     the long forms of all tests: .ci/nightly
package testlevel

import (
	"fmt"
	"hash/crc32"
	"os"
	"strings"
	"testing"
)

// Full reports whether the test makes its costly checks too. It does if RAFTSIM_FULL is 1, or if [Night].
// Otherwise its name goes into the file RAFTSIM_LEFT_OUT, from which .ci/run takes the tests that it must run again.
func Full(t testing.TB) bool {
	t.Helper()
	if os.Getenv("RAFTSIM_FULL") == "1" || Night() {
		return true
	}
	test, _, _ := strings.Cut(t.Name(), "/")
	addLine(t, os.Getenv("RAFTSIM_LEFT_OUT"), test)
	return false
}

// Costly skips the test unless [Full], and also with -short. The reason completes "this test", as in "builds programs".
func Costly(t testing.TB, reason string) {
	t.Helper()
	if !Full(t) || testing.Short() {
		t.Skipf("this test %s: RAFTSIM_FULL=1 go test runs it", reason)
	}
}

// Repeats skips a test in .ci/run, because it repeats the mechanism of another test with other inputs. That other test must stay
// in .ci/run. Call it in the function of the test, because .ci/prerelease selects the tests by that call.
func Repeats(t testing.TB, other string) {
	t.Helper()
	if !WithRepeats() {
		t.Skipf("this test repeats the mechanism of %s: .ci/prerelease runs it", other)
	}
}

// WithRepeats reports whether a test also makes the cases that repeat its own mechanism. Call it in the function of the test, too.
func WithRepeats() bool { return os.Getenv("RAFTSIM_REPEATS") != "0" }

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
	addLine(t, os.Getenv("RAFTSIM_SKIPPED"), fmt.Sprintf("SKIPPED %s: %s", t.Name(), why))
}

// addLine appends to a file, unless the path is "".
func addLine(t testing.TB, path, line string) {
	t.Helper()
	if path == "" {
		return
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if _, err := file.WriteString(line + "\n"); err != nil {
		t.Fatal(err)
	}
}

// Night reports whether tests make the checks that only the night has. They do if RAFTSIM_NIGHTLY is "once", or if [Long].
// Call it in the function of the test, because .ci/once.sh selects the tests by that call.
func Night() bool { return os.Getenv("RAFTSIM_NIGHTLY") == "once" || Long() }

// Cases returns all cases if [Night], and else the first few. Call it in the function of the test, too.
func Cases[Case any](few int, all []Case) []Case {
	if Night() {
		return all
	}
	return all[:few]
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

// InPart reports whether a long test makes its case with this name. With RAFTSIM_PART=2-of-10, it makes about a tenth of them, and
// without that variable all. The name alone decides the part, so a new case moves no other one, and a failed part keeps its failure.
func InPart(t testing.TB, name string) bool {
	t.Helper()
	text := os.Getenv("RAFTSIM_PART")
	if text == "" {
		return true
	}
	var part, parts uint32
	_, err := fmt.Sscanf(text, "%d-of-%d", &part, &parts)
	if err != nil || part < 1 || part > parts {
		t.Fatalf("RAFTSIM_PART is %q, and must be like 2-of-10", text)
	}
	return crc32.ChecksumIEEE([]byte(name))%parts == part-1
}
