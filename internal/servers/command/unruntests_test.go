//go:build linux && amd64

package command

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

const unrunTests = `package inner

import (
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"testing/quick"
	"time"
)

func has(word string) bool { return os.Getenv("VARIANT") == word }

func TestCalm(t *testing.T) {}

func TestRecorded(t *testing.T) {
	if has("gone") {
		return
	}
	t.Run("sub", func(t *testing.T) {
		switch {
		case has("skips"):
			t.Skip()
		case has("fails"):
			t.Error("wrong")
		case has("panics"):
			panic("wrong")
		}
	})
}

var victimRuns, dirty = make(chan bool), false

func TestCause(t *testing.T) {
	if has("gone") {
		t.Skip()
	}
	t.Run("other", func(t *testing.T) {})
	if has("row") {
		return
	}
	t.Run("leaves", func(t *testing.T) {
		if dirty = has("fails"); has("panics") {
			go func() { <-victimRuns; panic("late") }()
		}
	})
}

func TestCauseIsAbsent(t *testing.T) { t.Skip() }

func TestVictim(t *testing.T) {
	close(victimRuns)
	if time.Sleep(time.Second); dirty {
		t.Error("dirty")
	}
}

func TestVictimLater(t *testing.T) {
	if has("mended") {
		t.Skip()
	}
}

func TestGolden(t *testing.T) {
	_, me, _, _ := runtime.Caller(0)
	whole, _ := filepath.Abs(me)
	for _, name := range []string{me, whole, filepath.Join(me, "../../go.mod")} {
		if _, err := os.ReadFile(name); err != nil {
			t.Error(err)
		}
	}
	os.RemoveAll("mine")
	if all, _ := os.ReadDir("."); len(all) != 2 {
		t.Error("the folder has", all)
	}
	t.Chdir(t.TempDir())
	for _, pattern := range []string{"../testdata/*.txt", "../../*.mod"} {
		if all, _ := filepath.Glob(filepath.Join(me, pattern)); len(all) != 1 {
			t.Error(pattern, "finds", all)
		}
	}
	if err := os.Mkdir("mine", 0o700); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(me); err == nil {
		t.Error("a real folder does not hide the module")
	}
}

func TestTable(t *testing.T) {
	for _, month := range map[bool][]int{false: {2}, true: {2, 12, 13}}[has("row")] {
		t.Errorf("%d is wrong", month)
	}
}

func TestRows(t *testing.T) {
	t.Run("group", func(t *testing.T) {
		t.Run("row", func(t *testing.T) { t.Skip("no database") })
	})
	if has("fails") {
		t.Error("wrong")
	}
}

func TestQuick(t *testing.T) {
	if err := quick.Check(func(n uint16, _, _ bool) bool { return n%500 != 7 }, nil); err != nil {
		t.Error(err)
	}
}

func TestMidnight(t *testing.T) {
	if now := time.Now(); now.Sub(now.Truncate(24*time.Hour)) > time.Second {
		t.Error("it is later")
	}
}

const database = "MINE_CONSTANT"

func needs(t *testing.T) {
	t.Helper()
	if os.Getenv("MINE_HELPER") == "" {
		t.Skip("skip: no service")
	}
}

func TestSkipMessage(t *testing.T) {
	if os.Getenv("MINE_"+"MESSAGE") == "" {
		t.Skip("set MINE_MESSAGE")
	}
	t.Error("it runs")
}

func TestSkipSource(t *testing.T) {
	if os.Getenv("MINE_SOURCE") == "" {
		t.SkipNow()
	}
}

func TestSkipConstant(t *testing.T) {
	if os.Getenv(database) == "" {
		t.Skip("no database")
	}
}

func TestSkipHelper(t *testing.T) { needs(t) }

func TestSkipOther(t *testing.T) {
	if os.Getenv("MINE_OTHER") != "" {
		t.Skip("not here")
	}
	t.Skip("no docker in PATH")
}
`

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
	enterModule(t, map[string]string{"inner/a_test.go": unrunTests, "inner/testdata/one.txt": "1", "gated/a_test.go": gatedTests})
	compileOnce(t)
	const test = "test ./inner --shrink 0 -count 2 -run Calm|"

	t.Run("replay", func(t *testing.T) {
		for _, failure := range []string{"fails", "panics"} {
			out := simrun(t, cli.ExitViolation, test+"Recorded --env VARIANT="+failure)
			replay := commandIn(t, out, "replay") + " --search 7 --env VARIANT="
			simrun(t, cli.ExitInconclusive, replay+"gone", "TestRecorded/sub has not passed")
			simrun(t, cli.ExitInconclusive, replay+"skips", "TestRecorded/sub has not passed")
			simrun(t, cli.ExitPass, replay+"mended", "passes now")
		}
	})

	t.Run("replay without an earlier test", func(t *testing.T) {
		for _, failure := range []string{"fails", "panics"} {
			out := simrun(t, cli.ExitViolation, test+"Cause|Victim --max-delay 0 --env VARIANT="+failure)
			replay := commandIn(t, out, "replay") + " --search 7 --env VARIANT="
			if failure == "panics" { // an older file lacks the line, and --measure adds it
				file := strings.Fields(replay)[1]
				edit(file, "# tests:", "# none:")
				simrun(t, cli.ExitViolation, replay+failure+" --measure", "The file now records that")
			}
			simrun(t, cli.ExitInconclusive, replay+"gone", "may need TestCause,")
			simrun(t, cli.ExitInconclusive, replay+"row", "a subtest of TestCause,")
			simrun(t, cli.ExitPass, replay+"mended", "passes now")
		}
	})

	t.Run("all subtests skip", func(t *testing.T) {
		const rows = "test ./inner --shrink 0 -run Rows"
		simrun(t, cli.ExitInconclusive, rows, "no test ran", "or all its subtests", "skipped TestRows/group/row: no database")
		simrun(t, cli.ExitPass, rows+"|Calm", "tests run to their end: 1\n")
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
		const both = test + "Gated ./gated "
		simrun(t, cli.ExitPass, both, "none  mine/gated", "skipped TestMain: skip: no service")
		t.Setenv("MINE_GATE", "1")
		simrun(t, cli.ExitPass, both+"-short", "none  mine/gated")
		simrun(t, cli.ExitPass, both+"-skip Gated", "none  mine/gated")
		simrun(t, cli.ExitInconclusive, both, "open  mine/gated", `"skip: no service"`, "give --env MINE_GATE,")
		simrun(t, cli.ExitInconclusive, both+"--env MINE_GATE --format junit --store gates", `errors="1"`, "no docker")
		simrun(t, cli.ExitInconclusive, "report gates", "mine/gated exits with 0 before its first test", "no docker")
	})

	t.Run("seeds", func(t *testing.T) {
		const calm, night = "test ./inner -run Calm -v ", "-count 2 --store seeds --night "
		simrun(t, cli.ExitPass, calm+"--seed 4f2a9c1", "SEED  83012033")
		simrun(t, cli.ExitPass, calm+"--seeds 7-9", "SEED  9", "3 seeds")
		simrun(t, cli.ExitPass, calm+"--seed random", "drawn: --seeds ")
		simrun(t, cli.ExitPass, calm+night+"a")
		simrun(t, cli.ExitPass, calm+night+"b", "repeats the seeds of night a on the same build: for new seeds, give --seed random")
		if out := simrun(t, cli.ExitPass, calm+night+"c --seed 2"); strings.Contains(out, "repeats") {
			t.Error(out)
		}
		drawn := regexp.MustCompile(`drawn for this night and build: --seeds \d+-\d+`)
		first := drawn.FindString(simrun(t, cli.ExitPass, calm+night+"d --seeds random --shard 1/2", "drawn for"))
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
