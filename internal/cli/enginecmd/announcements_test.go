package enginecmd

import (
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/report/summary"
	"raftsim/internal/run/contract"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

const announcedTests = `package mine

import ("os"; "os/exec"; "testing"; "time")

var never, store = make(chan int), map[string]int(nil)

func beat() { go func() { for range time.Tick(time.Second / 5) { if never == nil { return } } }() }

func TestEarly(t *testing.T) { t.Error("early") }
func TestSetup(t *testing.T) { store = map[string]int{} }
func TestHangA(t *testing.T) { beat(); <-never }
func TestHangB(t *testing.T) { beat(); <-never }
func TestNeeds(t *testing.T) { if store == nil { t.Error("no store") } }
func TestRows(t *testing.T) { for _, row := range []string{"left", "right"} { t.Run(row, func(t *testing.T) { t.Error(row) }) } }
func TestRefused(t *testing.T) { if _, err := exec.LookPath("git"); err != nil { t.Error("no git") } }
func TestBusy(t *testing.T) { for store == nil || os.Getenv("BUSY") != "" { time.Sleep(time.Nanosecond) } }
func TestLate(t *testing.T) { t.Error("late") }
`

func TestEachFailureIsAnnouncedWithItsFile(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"a_test.go": announcedTests})
	compileOnce(t)
	const stuck, failed = "; saved as simrun-out/mine-TEST-stuck-1", "; saved as simrun-out/mine-TEST-failed-1"

	// TestBusy never ends, so the run cannot tell what the later starts have shown.
	interrupted(t, "test --put-last 0 -run Hang|Busy", "seed 1: TestHangB", stuck+".seed", stuck+"-2.seed", "2 distinct failures", "replay: ")
	for file, test := range map[string]string{"1": "TestHangA", "1-2": "TestHangB"} {
		stem := "simrun-out/mine-TEST-stuck-" + file
		if !strings.Contains(textOf(stem+".seed"), test+": test timed out") || !strings.Contains(textOf(stem+".log"), "mine."+test) {
			t.Errorf("the files %s are not about %s", stem, test)
		}
	}

	simrun(t, cli.ExitViolation, "test --shrink 0 -run Rows|Refused", "TestRows/left: a_test.go:14: left"+failed+".seed", "TestRows/right: a_test.go:14: right"+failed+"-2.seed",
		"after a refusal of the simulator: TestRefused: a_test.go:15: no git"+failed+"-3.seed", "no git\n    simrun-out/mine-TEST-failed-1-3.seed")

	simrun(t, cli.ExitViolation, "test --out dropped -run Setup|HangA|Needs", "1 distinct failure")
	if files := must(filepath.Glob("dropped/*.seed")); len(files) != 1 {
		t.Errorf("a failure that comes only from a restart has left a file: %q", files)
	}

	out := interrupted(t, "test --out slow --put-last 300ms --env BUSY=1 -count 2 --workers 1 -run Early|Busy|Late", "seeds now run", "TestEarly of mine", "TestLate of mine")
	if early, late, _ := strings.Cut(out, "TestLate of mine"); strings.Contains(early, "has left out") || !strings.Contains(late, "has left out TestBusy") {
		t.Errorf("only TestLate may need TestBusy:\n%s", out)
	}
}

// countedRuns is a package whose runs take a moment.
type countedRuns struct {
	slowPackage
	begun *atomic.Int64
}

func (p countedRuns) NewWorld() scenarios.World { return p }

func (countedRuns) Diagnose(*scenarios.Case, *scenarios.Result, sim.Stopper) (summary.Diagnosis, *scenarios.Case) {
	return summary.Diagnosis{Class: summary.Crash}, nil
}

func (p countedRuns) Run(v *sim.Vocabulary, c scenarios.Task) (*contract.Outcome, error) {
	p.begun.Add(1)
	time.Sleep(time.Millisecond)
	return p.slowPackage.Run(v, c)
}

// The command makes the run for a log in Config.Found.
func TestTheRunForALogTakesAWorker(t *testing.T) {
	p, begun := newSlowPackages(), new(atomic.Int64)
	scenario := *must(p.config.Catalogue.Lookup("a"))
	scenario.Protocol = countedRuns{slowPackage: scenario.Protocol.(slowPackage), begun: begun}
	p.fails = func(seed uint64, _ bool) bool { return seed == 1 }
	must(campaign.Do(t.Context(), campaign.Config{
		Catalogue: must(scenarios.NewCatalogue(scenario)), Scenarios: []string{"a"}, Seeds: campaign.Range{First: 1, Last: 100}, Workers: 1,
		Found: func(campaign.Kept) {
			before := begun.Load()
			time.Sleep(50 * time.Millisecond)
			if begun.Load() != before {
				t.Error("a seed has run beside Found")
			}
		},
	}))
}
