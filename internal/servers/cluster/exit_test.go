//go:build linux && amd64

package cluster

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/dev/conformance"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/kind"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

const restart = "crash-at n1 #0 = at 500ms for 100ms"

func TestProcessesGetTheirSettings(t *testing.T) {
	s := systemOf(t, "added-${number}", "#server", `args = ["${others ${name}}", "${setting size}"]`+"\nenv = { ID = '${name}' }\nfiles = { '/etc/conf' = 'at ${address}' }")
	r := play(t, s, "setting size = 4")
	r.wrote(t, "n2", `arguments ["n1" "5" "added-2"], ID=n2, conf "at 10.0.0.2"`)
	r.wrote(t, "n2", "runs as root")
}

func TestProcessIDs(t *testing.T) {
	s := systemOf(t, "log-id", "#faults", "survives = ['kill']")
	play(t, s, restart).wrote(t, "n1", "has the id 137")
	cat := catalogueOf(t, s)
	for seed := range uint64(20) {
		c, err := cat.Case("mixed", seed+1)
		if err != nil {
			t.Fatal(err)
		}
		rec, res, err := scenarios.NewRunner(cat).Record(c, nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		if r := (trial{res, rec}); len(r.events("n1", kind.Started, "")) > 1 {
			r.wrote(t, "n1", "has the id 137")
			r.wrote(t, "n1", "reads /proc: true")
			return
		}
	}
	t.Error("no seed restarts a server")
}

func TestTheLinesOfOlderCasesChangeNothing(t *testing.T) {
	s := systemOf(t, "log-id")
	without := play(t, s, restart)
	without.wrote(t, "n1", "reads /proc: true")
	if with := play(t, s, restart, "kernel-files = yes", "new-boot = yes", "new-id n1 t2 = yes"); with.Digest != without.Digest {
		t.Error("the lines have changed the run")
	}
}

func TestOnlyAPowerLossIsABoot(t *testing.T) {
	const loss = "power-at n1 #0 = at 1200ms for 100ms"
	s := systemOf(t, "log-boot")
	r := play(t, s, restart, loss)
	r.wrote(t, "n1", "has a mark: true, and has been up for 4600.")
	r.first(t, "n1", kindForgot, "/dev/shm/mark")
	r.wrote(t, "n1", "has a mark: false, and has been up for 0.")
}

func TestOrderOfStart(t *testing.T) {
	const joiner = "[[server]]\nname = 'joiner'\npackage = '.'\nafter = 'server'\nready = { log = 'serves' }\nleads = { log = 'tick 1' }"
	r := play(t, systemOf(t, "slow-start", "#server", joiner), "aim-crash #0 = at 1s for 100ms leader")
	r.ends(t, "", "")
	for proc, want := range map[string]time.Duration{"n1": 0, "n2": 0, "n3": 300 * ms, "c1": 600 * ms} {
		if at := time.Duration(r.first(t, proc, kind.Started, "").At); at < want || at > want+50*ms {
			t.Errorf("%s starts at %v, want %v", proc, at, want)
		}
	}
	r.first(t, "n3", kind.Ended, "is killed")
}

func TestExits(t *testing.T) {
	const term, full = "term-at n1 #0 = at 500ms for 100ms", "no-space n1 #4 = after 0 for 100ms"
	for _, c := range []struct{ mistake, key, line, signature, part string }{
		{"panic", "", restart, "CRASH/program-ended", "panic: cannot start again, in main.afterRestart"},
		{"panic", "may_exit = true", restart, "CRASH/program-ended", "cannot start again"},
		{"panic-in-file", "may_exit = true", restart, "CRASH/program-ended", "panic: cannot start again, in main.afterRestart"},
		{"panic-in-line", "may_exit = true", restart, "CRASH/program-ended", "panic: cannot start again, in main.afterRestart"},
		{"panic-in-crowd", "may_exit = true", restart, "CRASH/program-ended", "panic: cannot start again, in main.afterRestart"},
		{"exit-once", "", restart, "CRASH/program-ended", "exit code 1: asks for a restart"},
		{"exit-once", "may_exit = true", restart, "", ""},
		{"exit-once", "may_exit = ['for a restart']", restart, "", ""},
		{"exit-once", "may_exit = ['for a break']", restart, "CRASH/program-ended", "asks for a restart"},
		{"panic", "may_exit = ['cannot start']", restart, "CRASH/program-ended", "cannot start again"},
		{"exit", "may_exit = true", restart, "LIVE/server-not-ready", "n1 does not"},
		{"panic-at-term", "", term, "CRASH/program-ended", "cannot stop"},
		{"panic-at-error", "", full, "CRASH/program-ended", "something else"},
		{"", "gives_up = ['tick 3']", "", "CRASH/program-ended", "the program gave up: tick 3"},
		{"stop-at-error", "", full, "LIVE/no-progress", ""},
		{"hang", "", restart, "LIVE/server-not-ready", "n1 does not listen at port 7000 3s after"},
	} {
		t.Run(c.mistake+" "+c.key, func(t *testing.T) {
			r := play(t, systemOf(t, c.mistake, "#server", c.key), c.line)
			if r.ends(t, c.signature, c.part); c.signature == "" && !slices.Contains(r.exemptions(), "exit-allowed") {
				t.Errorf("exemptions %v", r.exemptions())
			}
		})
	}
}

// An error of the disk explains the end of the process that gets it.
func TestExcusedEnds(t *testing.T) {
	for _, c := range []struct{ mistake, key, lines, exemption string }{
		{"stop-at-error", "gives_up = ['stops its work']", "no-space n1 #4 = after 0 for 100ms", "exit-on-full-disk"},
		// The sync fails when its process is dead, so the next process gets the error.
		{"sync-old", "", "slow-sync n1 #4 = 600ms\nsync-fails n1 #4 = yes\ncrash-at n1 #0 = at 600ms for 600ms", "exit-on-disk-error"},
	} {
		r := play(t, systemOf(t, c.mistake, "#server", c.key), c.lines)
		if r.ends(t, "", ""); !slices.Contains(r.exemptions(), c.exemption) {
			t.Errorf("%s: exemptions %v", c.mistake, r.exemptions())
		}
	}
}

// A server that is damaged before it is ever ready owes nothing. The clients start without it. If other servers
// wait for it, nothing can be judged.
func TestDamageBeforeTheFirstReadiness(t *testing.T) {
	const damage = "damage n2 #0 = at 100ms for 100ms rot 0 10 01"
	r := play(t, systemOf(t, "marker slow-start"), damage)
	r.wrote(t, "n2", "the marker is damaged")
	if r.ends(t, "", ""); !slices.Contains(r.exemptions(), "damaged-server") {
		t.Errorf("exemptions %v", r.exemptions())
	}
	const joiner = "[[server]]\nname = 'joiner'\npackage = '.'\nafter = 'server'"
	if r = play(t, systemOf(t, "marker slow-start", "#server", joiner), damage); r.Verdict != scenarios.Inconclusive {
		t.Errorf("verdict %v, violations %v", r.Verdict, r.Violations)
	}
}

func TestTooManyKeysAreNoViolation(t *testing.T) {
	s := systemOf(t, "")
	cat := catalogueOf(t, s)
	file, err := cat.ParseSeedFile("test.seed", []byte(strings.Replace(seedFile(s, 100*ms), "keys = 2", "keys = 1000", 1)))
	if err != nil {
		t.Fatal(err)
	}
	r, err := scenarios.NewRunner(cat).Run(file.Case, scenarios.RunOptions{})
	if err != nil || r.Verdict != scenarios.Inconclusive || !strings.Contains(r.Undecided, "raise recovery") {
		t.Errorf("error %v, result %+v", err, r)
	}
}

// The limit of work is one of virtual time, so the run ends at the same step each time. Answers renew it.
func TestBusyWithoutAnswers(t *testing.T) {
	play(t, systemOf(t, "", "#faults", "work = '3ms'")).ends(t, "", "")
	s := systemOf(t, "churn", "#faults", "work = '20ms'")
	r := play(t, s, restart)
	r.ends(t, "BOUND/busy-without-answers", "worked for 20ms of virtual time, and no client got an answer meanwhile; n1 did 9")
	if again := play(t, s, restart); again.Digest != r.Digest || time.Duration(r.Virtual) > 650*ms {
		t.Errorf("the run ends at %v, with the digests %x and %x", r.Virtual, r.Digest, again.Digest)
	}
	if stack := r.first(t, "n1", kind.Waits, "works").Str("stack"); !strings.Contains(stack, "main.afterRestart") {
		t.Errorf("the stacks lack the loop: %s", stack)
	}
}

func TestJudgeRunsAfterAStandstill(t *testing.T) {
	for _, c := range []struct{ mistake, key, first string }{
		{"hang", "", "LIVE/no-progress"}, {"hang", "ready = { port = 7000 }", "LIVE/server-not-ready"},
		{"churn", "", "BOUND/busy-without-answers"}, {"hoard", "", "CRASH/program-too-large"},
	} {
		s := systemOf(t, c.mistake, "ready = { port = 7000 }", c.key, `["client"]`, `["client", "judge-rejects"]`, "#faults", "work = '20ms'")
		r := play(t, s, restart)
		if len(r.Violations) != 2 || r.Violations[0].Signature() != c.first || !strings.Contains(r.Violations[1].Detail, "dislikes get") {
			t.Errorf("%s: violations %v, want %s and that of the judge", c.mistake, r.Violations, c.first)
		}
	}
}

func TestSupervisor(t *testing.T) {
	for key, want := range map[string]time.Duration{"restart = true": 800 * ms, "restart = false": 1500 * ms} {
		starts := play(t, systemOf(t, "exit-once", "#server", "may_exit = true\n"+key), restart).events("n1", kind.Started, "")
		if len(starts) != 3 || time.Duration(starts[2].At) < want || time.Duration(starts[2].At) > want+50*ms {
			t.Errorf("%s: starts %+v, want the third at %v", key, starts, want)
		}
	}
	r := play(t, systemOf(t, "ignore-term"), "term-at n1 #0 = at 200ms for 100ms")
	r.ends(t, "", "")
	if at := time.Duration(r.first(t, "n1", kind.Signalled, "SIGKILL").At); at != 1200*ms {
		t.Errorf("the kill comes at %v", at)
	}
}

// Panics, limits and standstills show where the program is.
func TestStacks(t *testing.T) {
	for _, c := range []struct{ mistake, signature, kind string }{
		{"panic", "CRASH/program-ended", kind.Panicked}, {"spin", "CRASH/program-busy", kind.Panicked},
		{"hoard", "CRASH/program-too-large", kind.Panicked}, {"hang", "LIVE/server-not-ready", kind.Waits},
	} {
		s := systemOf(t, c.mistake)
		if c.mistake == "spin" {
			s.patience = time.Second
		}
		r := play(t, s, restart)
		if r.ends(t, c.signature, ""); c.kind == kind.Panicked {
			r.ends(t, c.signature, "in main.afterRestart (main.go:")
		}
		all := r.events("n1", c.kind, "")
		if len(all) == 0 || !strings.Contains(all[len(all)-1].Str("stack"), "main.afterRestart") {
			t.Errorf("%s: %+v", c.mistake, all)
		}
	}
}

func TestClientThatEnds(t *testing.T) {
	play(t, systemOf(t, "", `["client"]`, `["client", "panic"]`)).ends(t, "CRASH/client-ended", "c1: the program ended with exit code 2: panic: the client gives up")
}

func TestPanicOfTheJudgeIsNoViolation(t *testing.T) {
	_, err := tryRun(t, systemOf(t, "", `["client"]`, `["client", "judge-panics"]`))
	if err == nil || !strings.Contains(err.Error(), "Client.Judge gave no verdict: the program ended with exit code 2: panic: the judge gives up, in main.") {
		t.Errorf("%v", err)
	}
}

func TestJudgeAtALimitIsInconclusive(t *testing.T) {
	for mistake, amount := range map[string]string{"judge-spins": "1s of real CPU time", "judge-hoards": "MiB of memory"} {
		s := systemOf(t, "", `["client"]`, `["client", "`+mistake+`"]`)
		if mistake == "judge-spins" {
			s.patience = time.Second
		}
		if r := play(t, s); r.Verdict != scenarios.Inconclusive || !strings.Contains(r.Undecided, amount) || !strings.Contains(r.Undecided, "NoEffect") {
			t.Errorf("%s: verdict %v, undecided %q", mistake, r.Verdict, r.Undecided)
		}
	}
}

func TestWrongReadyKey(t *testing.T) {
	for _, key := range []string{"port = 7001", `log = "listens"`} {
		play(t, systemOf(t, "", "port = 7000", key)).ends(t, "LIVE/server-not-ready", "ready = { "+key+" } of cluster.toml. It listens at port 7000")
	}
}

func TestAdviceOnAServerThatIsNotReady(t *testing.T) {
	const starting = ". If the server is still starting, raise recovery under [faults]"
	play(t, systemOf(t, "hang"), "crash-at n1 #0 = at 500ms for 100ms").ends(t, "LIVE/server-not-ready", starting)
	r := play(t, systemOf(t, "", "port = 7000", `log = "listens"`))
	r.ends(t, "LIVE/server-not-ready", "ready reads only standard output and error")
	if detail := r.Violations[0].Detail; strings.Contains(detail, starting) {
		t.Errorf("the server listens: %s", detail)
	}
}

// Without the key ready, only the clients notice a server that hangs.
func TestStandstill(t *testing.T) {
	r := play(t, systemOf(t, "hang", "ready = { port = 7000 }", ""), restart)
	r.ends(t, "LIVE/no-progress", "connection refused")
}

func TestUnsupportedIsNoViolation(t *testing.T) {
	_, err := tryRun(t, systemOf(t, "exec"), restart)
	if !errors.As(err, new(*native.UnsupportedError)) || !strings.Contains(err.Error(), "n1") {
		t.Errorf("%v", err)
	}
}

func TestConformance(t *testing.T) {
	s := systemOf(t, "panic")
	conformance.Check(t, catalogueOf(t, s), conformance.Failure{
		Seed: seedFile(s, 500*ms, "setting size = 4", "schedule n1 t1 = 5", "crash-at n1 #0 = at 300ms for 150ms"),
		Rule: "CRASH/program-ended", Decides: "crash-at",
		Needs:         []string{"n1 is killed", "The setting size is 5, and not 1.", "n1 does its concurrent work"},
		Lines:         shrink.Size{Faults: 1, Timings: 1, Settings: 1},
		WithoutEffect: true,
		Foreign:       []string{"LC/missing-commitment", "cluster.pre_vote", "faults.members"},
	})
}
