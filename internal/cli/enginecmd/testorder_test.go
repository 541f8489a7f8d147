//go:build linux && amd64

package enginecmd

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/dev/testlevel"
)

func enterOrder(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"a_test.go": string(must(os.ReadFile("testdata/order/a_test.go")))})
	compileOnce(t)
}

func TestProgramsGetTheFlagsOfGoTest(t *testing.T) {
	enterOrder(t)
	const test = "test --shrink 0 -run "
	simrun(t, cli.ExitViolation, test+"Flags", "set: test.paniconexit0 test.run test.timeout test.v.")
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
		writeKnown("finding = 'TEST/failed: Test" + name + "'")
		simrun(t, cli.ExitPass, test+" --env REASON=slow --env NOISE=saved")
		writeKnown("finding = 'TEST/failed: Test" + name + ": " + previous + ", in mine'")
		simrun(t, cli.ExitViolation, test+" --env REASON=slow --env NOISE=saved", hasOldName)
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
	ordered := must(os.ReadFile("testdata/ginkgo/ordered_test.go"))
	timing := textOf("testdata/ginkgo/timing_test.go")
	for module, version := range map[string]string{v1: "v1.16.5", v2: "v2.32.0"} {
		t.Run(version, func(t *testing.T) {
			if module == v1 {
				testlevel.Repeats(t, "TestSpecsOfGinkgoAreSubtests")
			}
			enterModule(t, map[string]string{
				"a_test.go": strings.Replace(source, v2, module, 1), "timing_test.go": strings.Replace(timing, v2, module, 1),
			})
			if out, err := exec.Command("go", "get", module+"@"+version).CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			if module == v2 {
				must(0, os.WriteFile("ordered_test.go", ordered, 0o644))
			}
			compileOnce(t)
			checkSpecs(t)
			for _, variant := range either(testlevel.WithRepeats(), []string{"append", "panic", "beside", "hang"}, []string{"append", "hang"}) {
				checkKnownSpec(t, variant)
			}
			checkHiddenSpecs(t)
			simrun(t, cli.ExitPass, "test --allow-timing -count 5 --env VARIANT=sleep", "timing_test.go:17")
			if module == v2 {
				simrun(t, cli.ExitInconclusive, withKnown(t, "ordered"), "did not end: TestSuite/a_vote_ends")
				simrun(t, cli.ExitPass, withKnown(t, "ordered,absent,append"))
			}
			if module == v1 { // it ran before its specs had names
				writeKnown("finding = 'TEST/stuck: TestSuite: does not end, in mine'", "finding = 'TEST/failed: TestSuite: suite.go, in mine'")
				simrun(t, cli.ExitViolation, "test --known known.toml --shrink 0 --env VARIANT=append", hasOldName, `finding = "TEST/failed: TestSuite/a_log_appends`)
			}
		})
	}
}

func checkSpecs(t *testing.T) {
	const test = "test --shrink 0 --known known.toml --env VARIANT="
	writeKnown()
	simrun(t, cli.ExitPass, test+"none -count 5", "; 20 completed tests,")
	simrun(t, cli.ExitPass, test+"flake -args -ginkgo.flakeAttempts=2")
	simrun(t, cli.ExitPass, test+"append -skip /appends")
	simrun(t, cli.ExitInconclusive, test+"skip")
	simrun(t, cli.ExitInconclusive, test+"none -run /missing")
	simrun(t, cli.ExitViolation, test+"setup", "wrong: setup")
	simrun(t, cli.ExitViolation, test+"hang", "(the test) waits to receive from a channel of bool in mine.awaitLeader")
	if got := actionsOf(t, cli.ExitViolation, "--shrink 0 --env VARIANT=append"); !slices.Contains(got, "fail TestSuite/a_log_appends_one") {
		t.Errorf("the events are %q", got)
	}
	checkOrder(t, "--env VARIANT=append", `mine\.lookUp`)
	checkOrder(t, "--env VARIANT=panic", `mine\.lookUp`)
}

// checkKnownSpec checks that the entry for a failing spec covers neither its twin nor the rest of the suite.
func checkKnownSpec(t *testing.T, variant string) {
	test, spec := "test --shrink 0 --known known.toml --env VARIANT="+variant, "commits"
	if variant == "append" {
		spec = "appends"
	}
	writeKnown()
	out := simrun(t, cli.ExitViolation, test, "TestSuite/a_log_"+spec)
	writeKnown(regexp.MustCompile(`finding = .*`).FindString(out))
	simrun(t, cli.ExitPass, test)
	simrun(t, cli.ExitViolation, test+",twin", "TestSuite/a_log_commits#01")
	simrun(t, cli.ExitViolation, test+",after", "TestSuite: t.Fail()")
}

// withKnown lists the first failure of a variant of the suite as known, and returns its command.
func withKnown(t *testing.T, variant string) string {
	t.Helper()
	command := "test --shrink 0 --known known.toml --env VARIANT=" + variant
	writeKnown()
	writeKnown(regexp.MustCompile(`finding = .*`).FindString(simrun(t, cli.ExitViolation, command)))
	return command
}

func checkHiddenSpecs(t *testing.T) {
	test := withKnown(t, "append")
	simrun(t, cli.ExitViolation, test+",clean", "wrong: clean")
	simrun(t, cli.ExitViolation, test+",defer", "panic: closed")
	simrun(t, cli.ExitInconclusive, test+" -args -ginkgo.failFast", "did not end: TestSuite/a_log_commits")
	simrun(t, cli.ExitInconclusive, test+",pending -args -ginkgo.failOnPending", "pending specs")
	simrun(t, cli.ExitPass, test+",pending")
	simrun(t, cli.ExitInconclusive, withKnown(t, "setup"), "3 tests did not end")
	simrun(t, cli.ExitInconclusive, withKnown(t, "early"), "3 tests did not end")
	simrun(t, cli.ExitInconclusive, withKnown(t, "focus"), "focused specs")
	simrun(t, cli.ExitInconclusive, withKnown(t, "block")+",append", "before Ginkgo could report")
	simrun(t, cli.ExitViolation, withKnown(t, "late")+",hang", "a_log_commits")
	simrun(t, cli.ExitInconclusive, withKnown(t, "wrap,append")+",twin", "has not got a *testing.T")
}

func TestAnUnknownGinkgoHidesNoSpecs(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{
		"fork/go.mod": "module example.org/ginkgo\n",
		"fork/dsl.go": "package ginkgo\nfunc RunSpecs(t interface{ Fail() }, fails bool) {\nif fails { t.Fail() }\n}\n",
		"a_test.go": `package mine
import ("os"; "testing"; "example.org/ginkgo")
func TestSuite(t *testing.T) { ginkgo.RunSpecs(t, os.Getenv("VARIANT") == "spec") }
func TestPlain(t *testing.T) { if os.Getenv("VARIANT") == "plain" { t.Error("wrong") } }
`,
	})
	must(0, os.WriteFile("go.work", []byte("go 1.24\nuse .\nuse ./fork\n"), 0o644)) // go.mod does not name Ginkgo
	t.Setenv("GOWORK", "")
	compileOnce(t)
	const note = "simrun does not know this version of Ginkgo"
	simrun(t, cli.ExitViolation, "test --shrink 0 --env VARIANT=spec", "note: "+note)
	simrun(t, cli.ExitInconclusive, withKnown(t, "spec"), note)
	simrun(t, cli.ExitPass, withKnown(t, "plain"), "Ginkgo")
}

func TestOneEntryCoversNoSuiteAndNoOtherOutput(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{
		"runner/go.mod": "module example.org/runner\n",
		"runner/run.go": "package runner\nfunc Run(t interface{ Fail() }, fails bool) {\nif fails { println(\"1 failed\"); t.Fail() }\n}\n",
		"a_test.go": `package mine
import ("fmt"; "os"; "strings"; "testing"; "example.org/runner")
func TestSuite(t *testing.T) { runner.Run(t, os.Getenv("VARIANT") == "suite") }
func Example() {
	fmt.Println(strings.TrimPrefix(os.Getenv("VARIANT"), "suite"))
	// Output:
}
`,
	})
	must(0, os.WriteFile("go.work", []byte("go 1.24\nuse .\nuse ./runner\n"), 0o644))
	t.Setenv("GOWORK", "")
	compileOnce(t)
	simrun(t, cli.ExitInconclusive, withKnown(t, "suite"), "one failure can hide others")
	late := withKnown(t, "late")
	simrun(t, cli.ExitPass, late)
	simrun(t, cli.ExitViolation, strings.Replace(late, "=late", "=lost", 1))
}
