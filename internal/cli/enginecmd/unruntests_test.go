//go:build linux && amd64

package enginecmd

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

const gatedTests = `package gated

import (
	"flag"
	"os"
	"testing"
)

func TestMain(m *testing.M) {
	flag.Parse()
	if testing.Short() {
		return
	}
	if os.Getenv("MINE_GATE") == "" {
		println("skip: no service")
		os.Exit(0)
	}
	if _, err := os.Stat("/run/docker.sock"); err != nil {
		println("no docker")
		return
	}
	m.Run()
}

func TestGated(t *testing.T) { t.Error("it runs") }
`

func TestTestsThatDoNotRunEarnNoPass(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"inner/a_test.go": textOf("testdata/unrun/a_test.go"), "inner/testdata/one.txt": "1", "gated/a_test.go": gatedTests})
	compileOnce(t)
	const test = "test ./inner --shrink 0 -count 2 -run Calm|"

	t.Run("replay", func(t *testing.T) {
		for _, failure := range []string{"fails", "panics"} {
			out := simrun(t, cli.ExitViolation, test+"Recorded --max-delay 0 --env VARIANT="+failure)
			replay := commandIn(t, out, "replay") + " --search 7 --env VARIANT="
			simrun(t, cli.ExitInconclusive, replay+"gone", "TestRecorded/sub has not passed")
			simrun(t, cli.ExitInconclusive, replay+"skips", "TestRecorded/sub has not passed")
			simrun(t, cli.ExitInconclusive, replay+"hides", "TestRecorded/sub has only subtests that skip")
			simrun(t, cli.ExitPass, replay+"mended", "passes now")
		}
	})

	t.Run("replay without an earlier test", func(t *testing.T) {
		for _, failure := range []string{"fails", "panics"} {
			out := simrun(t, cli.ExitViolation, test+"Cause|Victim --max-delay 0 --env VARIANT="+failure)
			replay := commandIn(t, out, "replay") + " --search 7 --env VARIANT="
			withoutTest, withoutRow := "may need TestCause,", "a subtest of TestCause,"
			if failure == "panics" { // an older file lacks the line, and --measure adds it
				const blamed = "the recorded test TestCause/leaves has not passed" // it has started the goroutine
				withoutTest, withoutRow = blamed, blamed
				file := strings.Fields(replay)[1]
				edit(file, "# tests:", "# none:")
				simrun(t, cli.ExitViolation, replay+failure+" --measure", "The file now records that")
			}
			simrun(t, cli.ExitInconclusive, replay+"gone", withoutTest)
			simrun(t, cli.ExitInconclusive, replay+"row", withoutRow)
			simrun(t, cli.ExitPass, replay+"mended", "passes now")
		}
	})

	t.Run("all subtests skip", func(t *testing.T) {
		const rows = "test ./inner --shrink 0 -run Rows"
		simrun(t, cli.ExitInconclusive, rows, "no test ran", "or all its subtests", "skipped TestRows/group/row: no database")
		simrun(t, cli.ExitInconclusive, "test ./inner -run Fuzz", "no test ran")
		simrun(t, cli.ExitPass, rows+"|Calm", "; 1 completed test,")
		replay := commandIn(t, simrun(t, cli.ExitViolation, rows+" --env VARIANT=fails"), "replay")
		simrun(t, cli.ExitPass, replay+" --search 7 --env VARIANT=mended", "passes now")
	})

	t.Run("inputs from the clock", func(t *testing.T) {
		const plain = "test ./inner --shrink 0 --max-delay 0 -run "
		out := simrun(t, cli.ExitViolation, plain+"Quick -count 40", "failed on input")
		if strings.Contains(out, "40 of 40") {
			t.Errorf("all seeds have the same inputs:\n%s", out)
		}
		simrun(t, cli.ExitViolation, commandIn(t, out, "replay"), "reproduced")
		for _, end := range []string{", in mine/inner", " true false, in mine/inner", " true false"} { // today's name, and two former ones
			writeKnown(`finding = "TEST/failed: TestQuick: t.Error(err): failed on input` + end + `"`)
			simrun(t, cli.ExitPass, plain+"Quick -count 40 --known known.toml")
		}
		for _, input := range []string{"", " 文 true"} {
			writeKnown(`finding = 'TEST/failed: TestInputsWithWords: t.Errorf("%v: %s", err, os.Getenv("VARIANT")): failed on input` + input + ` slow, in mine/inner'`)
			simrun(t, cli.ExitPass, plain+"WithWords -count 10 --known known.toml --env VARIANT=slow")
			simrun(t, cli.ExitViolation, plain+"WithWords --known known.toml --env VARIANT=lost")
			simrun(t, cli.ExitViolation, plain+"WithWords --known known.toml --env VARIANT=")
		}

		replay := commandIn(t, simrun(t, cli.ExitViolation, plain+"Midnight"), "replay")
		file := strings.Fields(replay)[1]
		edit(file, "clock-within = 1h0m0s", "clock-within = 25h")
		simrun(t, cli.ExitUsage, replay, "at most 24h")
		edit(file, "clock-within = 25h\n", "") // as in older files
		simrun(t, cli.ExitPass, replay+" --search 7 --env VARIANT=other", "passes now")
	})

	t.Run("caller", func(t *testing.T) { simrun(t, cli.ExitPass, test+"Golden", "2 passed") })

	t.Run("variables", func(t *testing.T) {
		t.Setenv("MINE_OTHER", "1")
		simrun(t, cli.ExitPass, test+"Skip", "5 skipped", "skipped TestSkipConstant: no database", "-v shows the other")
		for _, name := range []string{"MINE_MESSAGE", "MINE_SOURCE", "MINE_CONSTANT", "MINE_HELPER"} {
			t.Setenv(name, "1")
			simrun(t, cli.ExitInconclusive, test+"Skip", "open  mine/inner", "give --env "+name+",")
			t.Setenv(name, "")
		}
		t.Setenv("MINE_MESSAGE", "1")
		simrun(t, cli.ExitViolation, test+"Skip --env MINE_MESSAGE", "it runs")
		simrun(t, cli.ExitPass, test+"Skip --env MINE_MESSAGE=")
	})

	t.Run("TestMain", func(t *testing.T) {
		const undeclared = test + "Gated ./gated "
		const both = undeclared + "--may-skip mine/gated=service "
		simrun(t, cli.ExitInconclusive, undeclared, "give --may-skip 'mine/gated=skip: no service'")
		simrun(t, cli.ExitPass, both, "none  mine/gated", "skipped TestMain: skip: no service")
		simrun(t, cli.ExitInconclusive, both+"-short", "give --may-skip mine/gated")
		simrun(t, cli.ExitPass, both+"-short --may-skip mine/gated", "none  mine/gated")
		t.Setenv("MINE_GATE", "1")
		simrun(t, cli.ExitPass, both+"-skip Gated", "none  mine/gated")
		simrun(t, cli.ExitInconclusive, both, "open  mine/gated", `"skip: no service"`, "give --env MINE_GATE,")
		simrun(t, cli.ExitInconclusive, both+"--env MINE_GATE --format junit --store gates", `errors="1"`, "no docker")
		simrun(t, cli.ExitInconclusive, "report gates", "mine/gated exits with 0 before its first test", "no docker")
	})

	t.Run("seeds", func(t *testing.T) {
		const calm, night = "test ./inner -run Calm -v ", "-count 2 --store seeds --night "
		simrun(t, cli.ExitPass, calm+"--seed 4f2a9c1", "SEED  83012033")
		simrun(t, cli.ExitPass, calm+"--seeds 7-9", "SEED  9", "3 seeds")
		simrun(t, cli.ExitPass, calm+"--seed random", "chosen: --seeds ")
		simrun(t, cli.ExitPass, calm+night+"a")
		simrun(t, cli.ExitPass, calm+night+"b", "repeats the seeds of night a on the same build: for new seeds, give --seed random")
		if out := simrun(t, cli.ExitPass, calm+night+"c --seed 2"); strings.Contains(out, "repeats") {
			t.Error(out)
		}
		drawn := regexp.MustCompile(`chosen for this night and build: --seeds \d+-\d+`)
		first := drawn.FindString(simrun(t, cli.ExitPass, calm+night+"d --seeds random --shard 1/2", "chosen for"))
		simrun(t, cli.ExitPass, calm+night+"d --seed random --shard 2/2", first)
		simrun(t, cli.ExitPass, calm+night+"d --seed random --shard 2/2", first, "has ended before")
		if out := simrun(t, cli.ExitPass, calm+night+"e --seed random"); strings.Contains(out, first) {
			t.Error(out)
		}
	})

	t.Run("mistakes", func(t *testing.T) {
		simrun(t, cli.ExitUsage, "test inner/a_test.go", "is a file: name packages")
		simrun(t, cli.ExitUsage, test+"Calm -args -nope", "refuse the words after -args: flag provided but not defined: -nope")
		replay := commandIn(t, simrun(t, cli.ExitViolation, test+"Table"), "replay")
		simrun(t, cli.ExitUsage, "export --go "+strings.Fields(replay)[1], "keep the file, and run ", replay)
	})

	t.Run("rows", func(t *testing.T) {
		const table = test + "Table --known known.toml"
		entries := regexp.MustCompile(`(?m)^  (\[\[known|finding|detail|reason).*\n`)
		writeKnown()
		proposed := entries.FindAllString(simrun(t, cli.ExitViolation, table, `detail = ": 2 is wrong"`), -1)
		must(0, os.WriteFile("known.toml", []byte(strings.Join(proposed, "")), 0o600))
		simrun(t, cli.ExitPass, table)
		simrun(t, cli.ExitViolation, table+" --env VARIANT=row", `detail = ": 12 is wrong"`)
		writeKnown(proposed[1])
		simrun(t, cli.ExitViolation, table+" --env VARIANT=row", "in mine/inner, again with other numbers")
		writeKnown(proposed[1], strings.Replace(proposed[1], "mine/inner", "mine/inner, again with other numbers", 1))
		simrun(t, cli.ExitPass, table+" --env VARIANT=row", `hides different messages: "12 is wrong", "13 is wrong"`)
	})
}
