//go:build linux && amd64

package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/faults"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/nemesis"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// drawnStall searches for a run in which a goroutine stands still in watchLocks, and returns the number of that
// place. It also checks when random stalls strike.
func drawnStall(t *testing.T) uint32 {
	t.Helper()
	cat := catalogueOf(t, systemOf(t, "locks", "#faults", "survives = ['goroutine']"))
	runner := scenarios.NewRunner(cat)
	for seed := range uint64(40) {
		c, err := cat.Case("mixed", seed+1)
		if err != nil {
			t.Fatal(err)
		}
		rec, res, err := runner.Record(c, nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		r := trial{res, rec}
		early := r.Fates[purposeNamed("early")].Departed > 0
		for _, e := range r.events("n1", kind.Goroutine, "") {
			if !early && !slices.ContainsFunc(rec.Events, func(a record.Event) bool { return a.Kind == kind.Completed && a.At <= e.At }) {
				t.Errorf("seed %d: %s, before the first answer", seed+1, e.Text)
			}
			if e.At.Add(time.Duration(e.Int("for"))) > sim.Time(c.Options.Run.Window) {
				t.Errorf("seed %d: %s, after the fault window", seed+1, e.Text)
			}
		}
		for _, e := range r.events("", kind.Fault, "a goroutine of n1 is paused") {
			var place uint32
			if _, err := fmt.Sscanf(e.Str("line"), "goroutine n1 #%d", &place); err == nil && strings.Contains(e.Text, "in main.watchLocks (main.go:") {
				return place
			}
		}
	}
	t.Fatal("no seed has a stall in watchLocks")
	return 0
}

func cueNumber(words ...string) uint32 {
	return nemesis.OrdinalOf(nemesis.HashOf(nemesis.HashStart, strings.Join(words, "")))
}

func TestStalls(t *testing.T) {
	s, place := systemOf(t, "locks"), drawnStall(t)
	stall := fmt.Sprintf("goroutine n1 #%d = at 600ms for 70ms", place)

	r := play(t, s, stall)
	r.ends(t, "", "")
	began := time.Duration(r.first(t, "n1", kind.Goroutine, "main.watchLocks").At)
	if began < 600*ms || began > 625*ms || r.wrote(t, "n1", "held up") < began+70*ms {
		t.Errorf("the stall begins at %v, and the program notices it at %v", began, r.wrote(t, "n1", "held up"))
	}
	if len(r.events("n1", kind.Log, "held up")) != 1 || len(r.events("n2", kind.Log, "held up"))+len(r.events("n1", kind.Log, "overslept")) > 0 {
		t.Error("the stall must hold up one goroutine of n1, once")
	}
	if noticed := play(t, s, stall+" times 3").wrote(t, "n1", "held up"); noticed < began+210*ms || noticed > began+220*ms {
		t.Errorf("three stalls from %v on end at %v", began, noticed)
	}

	for cue, want := range map[string]time.Duration{fmt.Sprint("stall #", place): began, fmt.Sprint("stall-end #", place): began + 70*ms} {
		r = play(t, s, stall, "aimed n1 "+cue+" = at 0s for 100ms kill itself after 0s")
		r.first(t, "n1", kindStalledAtEnd, "main.watchLocks")
		if at := r.restartOf(t, "n1") - 100*ms; at < want || at > want+ms || len(r.events("n1", kind.Log, "held up")) > 0 {
			t.Errorf("%s: the kill comes at %v; want %v, before the goroutine goes on", cue, at, want)
		}
	}
	r = play(t, s, stall, fmt.Sprintf("aimed n1 milestone #%d = at 0s for 100ms kill itself after 0s", cueNumber("held up")))
	if at := r.restartOf(t, "n1") - 100*ms; at != r.wrote(t, "n1", "held up")+1 {
		t.Errorf("the kill at the milestone comes at %v", at)
	}
	r = play(t, s, stall, fmt.Sprintf("aimed n1 stall #%d = at 0s for 100ms term itself after 0s", place))
	if count := r.Fates[nemesis.PurposeTermAt].Departed; count != 1 {
		t.Errorf("a SIGTERM at a cue counts %d times", count)
	}
}

// restartOf returns when a server has first started again, or 0.
func (r trial) restartOf(t *testing.T, server string) time.Duration {
	t.Helper()
	if all := r.events(server, kind.Started, "starts again"); len(all) > 0 {
		return time.Duration(all[0].At)
	}
	return 0
}

func TestAimedFaults(t *testing.T) {
	s := systemOf(t, "", "#server", "leads = { log = 'tick 3' }")
	aimed := func(what string) trial {
		r := play(t, s, fmt.Sprintf("aimed n1 log #%d = at 550ms for 200ms %s after 7ms", cueNumber("tick"), what))
		r.ends(t, "", "")
		return r
	}
	r := aimed("kill itself")
	fault := r.first(t, "", kind.Fault, `7ms after n1 logs a line like "tick", n1 is killed, and is back after 200ms`)
	if want := r.wrote(t, "n1", "tick 6") + 7*ms; time.Duration(fault.At) != want || r.restartOf(t, "n1") != want+200*ms || r.Counts.Crashes != 1 {
		t.Errorf("%d kills, the first at %v; want one at %v", r.Counts.Crashes, fault.At, want)
	}
	leader := r.events("n1", kind.Led, "")[0].At < r.events("n2", kind.Led, "")[0].At || r.first(t, "n2", kind.Led, "").Number > r.first(t, "n1", kind.Led, "").Number
	for target, want := range map[string][2]bool{"others": {false, true}, "all": {true, true}, "leader": {!leader, leader}} {
		r := aimed("power " + target)
		if got := [2]bool{r.restartOf(t, "n1") > 0, r.restartOf(t, "n2") > 0}; got != want || r.Counts.PowerLosses == 0 {
			t.Errorf("%s: n1 and n2 lose power: %v, want %v", target, got, want)
		}
	}
	aimed("term itself").first(t, "n1", kind.Log, "has got SIGTERM")
	aimed("pause itself").first(t, "n1", kind.Log, "has overslept")
	if r := aimed("stall itself"); r.Digest == play(t, s).Digest || r.Counts.Faults.Of(faults.PurposeStall) != 1 {
		t.Error("the disk does not stall")
	}
	for blow, want := range map[string][]string{"isolate": {"n1", "n2"}, "deafen": {"n2"}, "mute": {"n1"}} {
		var senders []string
		for _, e := range aimed(blow + " itself").record.Events {
			if e.Kind == kind.Link && e.Int("cut") == 1 {
				senders = append(senders, e.Proc)
			}
		}
		if !slices.Equal(senders, want) {
			t.Errorf("%s cuts the links from %v, want %v", blow, senders, want)
		}
	}
}

func TestFaultsAimAtRecoveries(t *testing.T) {
	s := systemOf(t, "slow-start")
	for step, first := range []struct {
		fault string
		at    time.Duration
	}{
		nemesis.RecoveryStart: {"crash-at n1 #0 = at 500ms for 100ms", 600 * ms}, nemesis.RecoveryReady: {"crash-at n1 #0 = at 500ms for 100ms", 900 * ms},
		nemesis.RecoveryResume: {"pause n1 #0 = at 500ms for 100ms", 600 * ms}, nemesis.RecoveryHeal: {"isolate n1 #0 = at 500ms for 100ms both", 600 * ms},
	} {
		r := play(t, s, first.fault, fmt.Sprintf("aimed n1 recovery #%d = at 0s for 100ms kill others after 0s", step))
		if at := r.restartOf(t, "n2") - 100*ms; at < first.at || at > first.at+50*ms {
			t.Errorf("step %d: n2 is killed at %v, want soon after %v", step, at, first.at)
		}
	}
}

// A reset ends the connection on which a client waits for its answer.
func TestResets(t *testing.T) {
	s := systemOf(t, "")
	for which, wanted := range map[string]bool{"clients": true, "servers": false} {
		r := play(t, s, "pause n1 #0 = at 500ms for 300ms", "reset n1 #0 = at 700ms "+which)
		r.ends(t, "", "")
		if got := len(r.events("c1", kind.Failed, "connection reset by peer")) > 0; got != wanted {
			t.Errorf("%s: the client gets a reset: %v", which, got)
		}
	}
}

func purposeNamed(name string) sim.Purpose {
	all := nemesis.Specs()
	return all[slices.IndexFunc(all, func(s sim.Spec) bool { return s.Name == name })].Purpose
}
