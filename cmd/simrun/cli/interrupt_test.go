//go:build unix

package cli

import (
	"errors"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"raftsim/internal/cli/console"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/scenarios"
)

const signalledVariable = "RAFTSIM_TEST_SIGNALLED"

// signalled makes a campaign in a process of its own, which repeats the calling test. That process
// calls send in its first run, or in the first run of its search for a smaller case.
func signalled(t *testing.T, format string, shrinking bool, send func()) (report string, status syscall.WaitStatus) {
	out := os.Getenv(signalledVariable)
	if out == "" {
		child := exec.Command(os.Args[0], "-test.run=^"+strings.ReplaceAll(t.Name(), "/", "$/^")+"$")
		child.Env = append(os.Environ(), signalledVariable+"="+t.TempDir(), "GITHUB_STEP_SUMMARY=")
		text, err := child.Output()
		if !errors.As(err, new(*exec.ExitError)) {
			t.Fatalf("%v\n%s", err, text)
		}
		return string(text), child.ProcessState.Sys().(syscall.WaitStatus)
	}
	canary, err := builtinScenarios(t).Lookup("canary")
	if err != nil {
		t.Fatal(err)
	}
	var once sync.Once
	cat, err := scenarios.NewCatalogue(scenarios.Scenario{
		Name: "signalled", Make: canary.Make,
		NewCore: func(c raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
			if found, _ := filepath.Glob(filepath.Join(out, "*.seed")); !shrinking || len(found) > 0 {
				once.Do(send)
			}
			return raft.New(c, now, initial)
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	seeds := map[bool]string{false: "1-100", true: "1"}[shrinking]
	os.Exit(Main(cat, []string{"campaign", "--seeds", seeds, "--workers", "1", "--shrink", "1m", "--out", out, "--format", format}, os.Stdout, os.Stderr))
	return "", 0
}

// signalSelf sends a signal to this process, and leaves time for its delivery.
func signalSelf(s syscall.Signal) {
	_ = syscall.Kill(os.Getpid(), s) // the exit status shows a failure
	time.Sleep(30 * time.Millisecond)
}

// timeout(1) sends its signal twice.
func TestCampaignUnderTimeoutKeepsItsReport(t *testing.T) {
	for format, want := range map[string]string{
		console.Text: "interrupted ", console.GitHub: "::error title=interrupted::", console.JSON: `"interrupted": true`, console.JUnit: `<error message="interrupted">`,
	} {
		for _, when := range []string{"running", "shrinking"} {
			t.Run(format+"_"+when, func(t *testing.T) {
				report, status := signalled(t, format, when == "shrinking", func() {
					signalSelf(syscall.SIGTERM)
					signalSelf(syscall.SIGTERM)
				})
				if status.ExitStatus() != ExitInterrupted || !strings.Contains(report, want) || !strings.Contains(report, "ES/term-went-back") {
					t.Errorf("status %#x, want exit code 130 and %q:\n%s", status, want, report)
				}
			})
		}
	}
}

// To the campaign, a sleep is like an endless loop: the run never asks whether it must stop.
func TestASignalEndsACampaignWhoseCoreDoesNotReturn(t *testing.T) {
	for when, want := range map[string]string{"running": "interrupted after 0 runs", "shrinking": "ES/term-went-back"} {
		t.Run(when, func(t *testing.T) {
			t.Parallel()
			report, status := signalled(t, console.Text, when == "shrinking", func() {
				signalSelf(syscall.SIGTERM)
				time.Sleep(time.Hour)
			})
			if status.ExitStatus() != ExitInterrupted || !strings.Contains(report, want) || strings.Contains(report, "did not end") {
				t.Errorf("status %#x, want exit code 130 and %q:\n%s", status, want, report)
			}
		})
	}
}

func TestSecondCtrlCEndsTheProgram(t *testing.T) {
	// A background job ignores the signal, and a child inherits that unless its parent catches it. signal.Ignored cannot tell:
	// it is false once an earlier test has caught the signal.
	if os.Getenv(signalledVariable) == "" {
		caught := make(chan os.Signal, 1)
		signal.Notify(caught, os.Interrupt)
		defer signal.Stop(caught)
	}
	report, status := signalled(t, console.Text, false, func() {
		for range 1000 {
			signalSelf(syscall.SIGINT)
		}
	})
	if status.Signal() != syscall.SIGINT {
		t.Errorf("status %#x:\n%s", status, report)
	}
}
