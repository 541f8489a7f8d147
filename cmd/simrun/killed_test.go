//go:build unix

package main

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"
	"testing"
	"time"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/dev/testlevel"
)

// kill starts a campaign in a process of its own, and kills it after it has printed a text and the store has so many
// runs. The process never passes the seed gate.
func (p place) kill(flags string, gate uint64, text string, runs uint64) {
	p.t.Helper()
	cmd := exec.Command("simrun-stored", p.arguments(flags)...)
	cmd.Env = append(os.Environ(), fmt.Sprint("GATE=", gate))
	stderr, err := cmd.StderrPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		p.t.Fatal(err)
	}
	defer cmd.Wait()
	defer cmd.Process.Kill()
	var said strings.Builder
	for lines := bufio.NewScanner(stderr); !strings.Contains(said.String(), text); said.WriteString(lines.Text() + "\n") {
		if !lines.Scan() {
			p.t.Fatalf("the campaign has ended before %q:\n%s", text, &said)
		}
	}
	for p.history().Last().Tally.Total().Judged() < runs {
		time.Sleep(5 * time.Millisecond)
	}
}

func TestTwentyKillsChangeNothing(t *testing.T) {
	testlevel.Costly(t, "starts and kills twenty processes")
	p, calm := newPlace(t), newPlace(t)
	flags := "--night 1 --build a --seeds 1-60" + newPlace(t).known(fmt.Sprintf("finding = %q", bugThree))
	var saved uint64
	for kill := range uint64(20) {
		gate := 20 + 2*kill
		switch kill % 4 {
		case 0: // while it shrinks, or completes its files
			p.kill(flags, gate, "first in buggy seed 5", 0)
			if h := p.history(); h.Findings[0].Identity != bugTwo || h.Findings[0].Case == nil {
				t.Fatalf("the printed finding is not in the store: %+v", h.Findings)
			}
		case 2: // it may lose its last runs
			p.kill(flags, gate, "at the gate", 0)
		default:
			saved = 2 * (gate - 1)
			p.kill(flags+" --checkpoint 10ms", gate, "at the gate", saved)
		}
		if last := p.history().Last(); len(last.Plans[0].Unfinished) != 1 {
			t.Fatalf("the killed shard looks ended: %+v", last.Plans)
		}
	}
	cat := system(nil, 2, 3)
	got, _ := p.campaign(cat, flags, 1)
	equal(t, "runs of the killed processes", got.Campaign.Store.Resumed, saved)
	want, _ := calm.campaign(cat, flags, 1)
	sameReport(t, got, want)
	a, b := p.history(), calm.history()
	equal(t, "night", a.Last().Tally, b.Last().Tally)
	equal(t, "findings", a.Findings, b.Findings)
	equal(t, "verdict", a.Verdict(), b.Verdict())
	equal(t, "finished cases", []bool{a.Findings[0].Case.Shrunk, a.Findings[1].Case.Shrunk}, []bool{true, true})
}

// SIGTERM saves all runs that were made. Without a name of the night, the same command goes on with that night.
func TestSIGTERMSavesACheckpoint(t *testing.T) {
	p := newPlace(t)
	const flags = "quiet --build a --seeds 1- --time 1h"
	heard := make(chan os.Signal, 1)
	signal.Notify(heard, syscall.SIGTERM)
	defer signal.Stop(heard)
	terminated := func(at uint64, flags string) *cli.Report {
		r, _ := p.campaign(system(func(seed uint64) {
			if seed == at {
				syscall.Kill(os.Getpid(), syscall.SIGTERM)
				<-heard
			}
		}), flags, cli.ExitInterrupted)
		equal(t, "verdict", r.Verdict, "inconclusive")
		equal(t, "saved runs", p.history().Last().Tally.Total().Judged(), r.Campaign.Runs)
		return r
	}
	first := terminated(20, flags+" --night yesterday")
	second := terminated(first.Campaign.Runs+5, flags)
	equal(t, "resumed", []any{second.Campaign.Store.Night, second.Campaign.Store.Resumed}, []any{"yesterday", first.Campaign.Runs})
}
