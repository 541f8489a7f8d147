//go:build linux && amd64

package command

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

func enterOrder(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"a_test.go": string(must(os.ReadFile("testdata/order/a_test.go")))})
	compileOnce(t)
}

func TestProgramsGetTheFlagsOfGoTest(t *testing.T) {
	enterOrder(t)
	const test = "test --shrink 0 -run "
	out := simrun(t, cli.ExitViolation, test+"Flags", "set: test.paniconexit0 test.run test.timeout test.v.")
	replay := commandIn(t, out, "replay")
	edit(strings.Fields(replay)[1], "revision = 2", "revision = 0")
	simrun(t, cli.ExitViolation, replay, "test.parallel test.run test.short test.skip")
	simrun(t, cli.ExitViolation, test+"Flags -short -parallel 2", "test.parallel test.run test.short test.timeout")
	simrun(t, cli.ExitPass, test+"EightAtOnce -cpu 1")
	simrun(t, cli.ExitViolation, test+"EightAtOnce -parallel 7")
}

func TestOtherLinesDoNotNameABareCall(t *testing.T) {
	enterOrder(t)
	for name, previous := range map[string]string{"Stops": "t.FailNow(): slow saved", "GoesOn": "t.Fail(): saved saved"} {
		test := "test --shrink 0 --known known.toml -run " + name
		writeKnown()
		out := simrun(t, cli.ExitViolation, test+" --env REASON=slow --env NOISE=saved")
		writeKnown(regexp.MustCompile(`finding = .*`).FindString(out))
		simrun(t, cli.ExitPass, test+" --env REASON=slow --env NOISE=closed")
		simrun(t, cli.ExitViolation, test+" --env REASON=lost --env NOISE=saved")
		for _, old := range []string{"", ": " + previous + ", in mine"} {
			writeKnown("finding = 'TEST/failed: Test" + name + old + "'")
			simrun(t, cli.ExitPass, test+" --env REASON=slow --env NOISE=saved")
		}
	}
}

func TestExplainShowsTheOrderBeforeAFailure(t *testing.T) {
	enterOrder(t)
	for _, end := range []string{"fatal", "bare", "panic"} {
		checkOrder(t, "-run Order --env END="+end, `mine\.publish[^;]*;[^;]*mine\.lookUp[^;]*; - the test fails`)
	}
	checkOrder(t, "-run Late", `mine\.lookUp[^;]*; - the test fails. - Only then, [^;]*mine\.publish`)
}

// checkOrder explains a failure without delays. The order must match a pattern, and must not have the clean-up.
func checkOrder(t *testing.T, flags, pattern string) {
	t.Helper()
	folder := t.TempDir()
	simrun(t, cli.ExitViolation, "test --shrink 0 --max-delay 0 --out "+folder+" "+flags)
	out := simrun(t, cli.ExitPass, "explain "+must(filepath.Glob(folder + "/*.seed"))[0])
	order := regexp.MustCompile(`in their order:.*? The (log|delays)`).FindString(strings.Join(strings.Fields(out), " "))
	if !regexp.MustCompile(pattern).MatchString(order) || strings.Contains(order, "shutDown") {
		t.Errorf("%s: the order is wrong:\n%s", flags, out)
	}
}

func TestSpecsOfGinkgoAreSubtests(t *testing.T) {
	buildsServers(t)
	const v1, v2 = "github.com/onsi/ginkgo", "github.com/onsi/ginkgo/v2"
	source := string(must(os.ReadFile("testdata/ginkgo/a_test.go")))
	for module, version := range map[string]string{v1: "v1.16.5", v2: "v2.32.0"} {
		t.Run(version, func(t *testing.T) {
			enterModule(t, map[string]string{"a_test.go": strings.Replace(source, v2, module, 1)})
			if out, err := exec.Command("go", "get", module+"@"+version).CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			compileOnce(t)
			checkSpecs(t)
			if module == v1 { // it ran before its specs had names
				writeKnown("finding = 'TEST/stuck: TestSuite: does not end, in mine'", "finding = 'TEST/failed: TestSuite: suite.go, in mine'")
				simrun(t, cli.ExitPass, "test --known known.toml --env VARIANT=hang,append")
			}
		})
	}
}

func checkSpecs(t *testing.T) {
	const test = "test --shrink 0 --known known.toml --env VARIANT="
	writeKnown()
	simrun(t, cli.ExitPass, test+"none -count 5", "tests run to their end: 20")
	simrun(t, cli.ExitPass, test+"flake -args -ginkgo.flakeAttempts=2")
	simrun(t, cli.ExitPass, test+"append -skip /appends")
	simrun(t, cli.ExitInconclusive, test+"skip")
	simrun(t, cli.ExitInconclusive, test+"none -run /missing")
	simrun(t, cli.ExitViolation, test+"setup", "wrong: setup")
	simrun(t, cli.ExitViolation, test+"hang", "(the test) waits to receive from a channel of bool in mine.awaitLeader")
	for variant, spec := range map[string]string{"append": "appends", "panic": "commits", "beside": "commits", "hang": "commits"} {
		writeKnown()
		out := simrun(t, cli.ExitViolation, test+variant, "TestSuite/a_log_"+spec)
		writeKnown(regexp.MustCompile(`finding = .*`).FindString(out))
		simrun(t, cli.ExitPass, test+variant)
		simrun(t, cli.ExitViolation, test+variant+",twin", "TestSuite/a_log_commits#01")
		simrun(t, cli.ExitViolation, test+variant+",after", "TestSuite: t.Fail()")
	}
	if got := actionsOf(t, cli.ExitViolation, "--shrink 0 --env VARIANT=append"); !slices.Contains(got, "fail TestSuite/a_log_appends") {
		t.Errorf("the events are %q", got)
	}
	checkOrder(t, "--env VARIANT=append", `mine\.lookUp`)
	checkOrder(t, "--env VARIANT=panic", `mine\.lookUp`)
}
