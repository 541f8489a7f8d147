package citest

// The release check and the pieces of the night must together make each check, and make it once.

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/BurntSushi/toml"

	"raftsim/internal/dev/testlevel"
)

const root = "../../.."

// words returns the output of a script that runs in the repository.
func words(t *testing.T, script string, variables ...string) []string {
	t.Helper()
	stagesFile(t)
	output, code := bash(root, script, variables...)
	if code != 0 {
		t.Fatalf("%s: exit code %d:\n%s", script, code, output)
	}
	return strings.Fields(output)
}

func TestEachStageHasAFunction(t *testing.T) {
	const script = `eval "$(sed -E -e '/^cd /d' -e '/^(remember_passes|case|run_stages) /,$d' .ci/%s)"; for name in "${stages[@]}"; do declare -F "stage_${name%%%%/*}" || exit; done`
	for _, name := range []string{"run", "prerelease", "nightly"} {
		if len(words(t, fmt.Sprintf(script, name), "RAFTSIM_CI_LIMITED=1")) == 0 {
			t.Errorf(".ci/%s has no stages", name)
		}
	}
}

// call is what a stage asks of go test.
type call struct{ folder, run, skip, part string }

// callsOf runs stages with a go command that only logs its tests.
func callsOf(t *testing.T, stages string) (all []call) {
	bin := t.TempDir()
	const fake = `#!/bin/bash
		if [ "$1" = list ]; then # each part of the stage test lists each module
			kept=$BIN/${PWD//\//-}
			[ -e "$kept" ] || PATH=${PATH#*:} go "$@" >"$kept" || exit
			exec cat "$kept"
		fi
		[ "$1" = test ] || PATH=${PATH#*:} exec go "$@"
		while [ $# -gt 0 ]; do
			case $1 in -C) folder=$2 ;; ./*) folder=${1#./} ;; -run) run=$2 ;; -skip) skip=$2 ;; esac
			shift
		done
		echo "$folder,$run,$skip,$RAFTSIM_PART" >>"$LOG"`
	check(t, os.WriteFile(filepath.Join(bin, "go"), []byte(fake), 0o755))
	script := `PATH=$BIN:$PATH; .ci/nightly ` + stages + ` &>"$BIN/output" || { cat "$BIN/output"; exit 1; }; cat "$LOG"`
	for _, line := range words(t, script, "BIN="+bin, "LOG="+filepath.Join(bin, "log"), "CI=") {
		fields := strings.Split(line, ",")
		all = append(all, call{folder: fields[0], run: fields[1], skip: fields[2], part: fields[3]})
	}
	return all
}

// selects reports whether the call runs a test, or a subtest.
func (c call) selects(name string) bool {
	levels := strings.Split(name, "/")
	matches := func(patterns []string) bool {
		for i, pattern := range patterns[:min(len(patterns), len(levels))] {
			if !regexp.MustCompile(pattern).MatchString(levels[i]) {
				return false
			}
		}
		return true
	}
	skip := strings.Split(c.skip, "/")
	isSkipped := c.skip != "" && len(skip) <= len(levels) && matches(skip)
	return matches(strings.Split(c.run, "/")) && !isSkipped
}

// mustRunOnce wants one call that runs a whole test, or one for each of its parts.
func mustRunOnce(t *testing.T, calls []call, folder, test string) {
	t.Helper()
	var parts []string
	for _, c := range calls {
		if c.folder == folder && c.selects(test) {
			parts = append(parts, c.part)
		}
	}
	isWhole := slices.Equal(parts, []string{""})
	hasAllParts := len(parts) > 1
	for i := range parts {
		hasAllParts = hasAllParts && slices.Contains(parts, fmt.Sprint(i+1, "-of-", len(parts)))
	}
	if !isWhole && !hasAllParts {
		t.Errorf("%s of %s must run once, but runs in the parts %q", test, folder, parts)
	}
}

var (
	testName  = regexp.MustCompile(`^(Test\w+)\(t \*testing\.T\)`)
	nightOnly = regexp.MustCompile(`testlevel\.(Night|Cases)\(|pagetest\.Check\(`)
	longForm  = regexp.MustCompile(`testlevel\.(Long|Size)\(|rapid\.Check\(|fixedseed\.|` + nightOnly.String())
)

// isLeftToRun reports whether the night leaves out those tests of a folder that have no long form. .ci/run has all of them.
func isLeftToRun(folder string) bool {
	return folder == "internal/cli/enginecmd" || strings.HasPrefix(folder, "scenarios/hosted/")
}

func TestEachLongTestRunsOnce(t *testing.T) {
	testlevel.Costly(t, "lists the packages of all modules")
	const stages = "test command manual promises grid"
	night, small := callsOf(t, stages), callsOf(t, "--once "+stages)
	check(t, fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && (entry.Name() == "testdata" || name == ".git" || name == "tools") { // tools has no long tests
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(name, "_test.go") {
			return err
		}
		text, err := os.ReadFile(filepath.Join(root, name))
		for function := range strings.SplitSeq(string(text), "\nfunc ") {
			folder, test, isLong := path.Dir(name), testName.FindStringSubmatch(function), longForm.MatchString(function)
			switch {
			case test == nil && isLong && isLeftToRun(folder):
				t.Errorf("%s: a helper has a long form, so the night may lack its tests", name)
			case test == nil, test[1] == "TestCommandsOfTheGuides": // its pages follow below
			case isLeftToRun(folder) && !isLong:
			case folder == "internal/dev/pagetest" && !strings.Contains(function, "testlevel."):
			default:
				mustRunOnce(t, night, folder, test[1])
				if nightOnly.MatchString(function) {
					mustRunOnce(t, small, folder, test[1])
				}
			}
		}
		return err
	}))
	pages, _ := filepath.Glob(root + "/docs/*/*.md") // the pattern is valid
	for _, page := range pages {
		mustRunOnce(t, night, "internal/dev/pagetest", "TestCommandsOfTheGuides/"+filepath.Base(page))
	}
}

func TestPartsHaveEachCaseOnce(t *testing.T) {
	for i := range 100 {
		count := 0
		for part := 1; part <= 9; part++ {
			t.Setenv("RAFTSIM_PART", fmt.Sprint(part, "-of-9"))
			if testlevel.InPart(t, fmt.Sprint("case ", i)) {
				count++
			}
		}
		if count != 1 {
			t.Errorf("case %d is in %d parts", i, count)
		}
	}
}

func TestEachExampleHasItsPieces(t *testing.T) {
	pieces := words(t, ".ci/nightly --list servers fixes")
	lists, _ := filepath.Glob(root + "/scenarios/hosted/examples/*/bugs.toml") // the pattern is valid
	want := []string{"servers/etcd/memory"}
	for _, file := range lists {
		example := filepath.Base(filepath.Dir(file))
		want = append(want, "servers/"+example+"/busy", "servers/"+example+"/folder", "servers/"+example+"/user")
		var list struct {
			Bug []struct{ Version, Case string }
		}
		_, err := toml.DecodeFile(file, &list)
		check(t, err)
		for _, b := range list.Bug {
			if b.Case != "" {
				want = append(want, "fixes/"+example+"@"+b.Version)
			}
		}
	}
	slices.Sort(want)
	slices.Sort(pieces)
	if want = slices.Compact(want); !slices.Equal(pieces, want) {
		t.Errorf("the pieces are %q, want %q", pieces, want)
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
