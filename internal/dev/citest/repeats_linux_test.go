package citest

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
)

var (
	repeatsCall   = regexp.MustCompile(`testlevel\.(With)?Repeats\(`)
	namesTest     = regexp.MustCompile(`testlevel\.Repeats\(t, "(Test\w+)"\)`)
	skipsWholeFor = regexp.MustCompile(`\n\ttestlevel\.Repeats\(`)
)

// function is a function of a file of tests. Its test is "" if it is a helper.
type function struct{ file, test, text string }

// functionsOfTests returns the functions of all tests of the repository, except those of this package.
func functionsOfTests(t *testing.T) (all []function) {
	check(t, fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && (entry.Name() == "testdata" || entry.Name() == "citest" || name == ".git") {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(name, "_test.go") {
			return err
		}
		text, err := os.ReadFile(filepath.Join(root, name))
		for part := range strings.SplitSeq(string(text), "\nfunc ") {
			f := function{file: name, text: part}
			if match := testName.FindStringSubmatch(part); match != nil {
				f.test = match[1]
			}
			all = append(all, f)
		}
		return err
	}))
	return all
}

func TestEachRepeatedMechanismStaysInRun(t *testing.T) {
	functions, stays := functionsOfTests(t), map[string]bool{}
	for _, f := range functions {
		stays[f.test] = stays[f.test] || !skipsWholeFor.MatchString(f.text)
	}
	for _, f := range functions {
		named := namesTest.FindAllStringSubmatch(f.text, -1)
		if len(named) != strings.Count(f.text, "testlevel.Repeats(") {
			t.Errorf("%s: %s must give Repeats the name of one test", f.file, f.test)
		}
		for _, match := range named {
			if !stays[match[1]] {
				t.Errorf("%s: %s repeats %s, which .ci/run does not run", f.file, f.test, match[1])
			}
		}
		if f.test == "" && repeatsCall.MatchString(f.text) {
			t.Errorf("%s: a helper asks for repeats, so .ci/prerelease may lack its tests", f.file)
		}
	}
}

func TestPrereleaseRunsEachRepeat(t *testing.T) {
	const script = `go() { for word in "$@"; do [ "${last:-}" != -run ] || echo "${PWD#"$top"/},$word"; last=$word; done; }
		top=$PWD; source .ci/checks.sh; has_browser() { :; }; install_python() { :; }; stage_repeats`
	var calls []call
	for _, line := range words(t, script, "CI=") {
		folder, run, _ := strings.Cut(line, ",")
		calls = append(calls, call{folder: folder, run: run})
	}
	for _, f := range functionsOfTests(t) {
		if f.test != "" && repeatsCall.MatchString(f.text) {
			mustRunOnce(t, calls, path.Dir(f.file), f.test)
		}
	}
}

func TestOnlyRunLeavesRepeatsOut(t *testing.T) {
	for value, wantsSkip := range map[string]bool{"0": true, "": false} {
		t.Setenv("RAFTSIM_REPEATS", value)
		var inner *testing.T
		t.Run("sample", func(t *testing.T) {
			inner = t
			testlevel.Repeats(t, "TestOnlyRunLeavesRepeatsOut")
		})
		if inner.Skipped() != wantsSkip {
			t.Errorf("with RAFTSIM_REPEATS=%s, skipped is %v", value, inner.Skipped())
		}
	}
}
