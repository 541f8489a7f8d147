package cluster

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/exits"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/servers/programs"
	"raftsim/scenarios"
)

const withChildren = `version = 1
[[server]]
binary = "./start"
include = ["server", "mkdir"]
args = [%q]
ready = { port = 8000, log = "${name} listens" }
%s
[[client]]
http = 8000
get = "GET /${key}"
put = "PUT /${key}/${value}"
missing = [404]
[faults]
timeout = "200ms"
%s
`

// serverWithChildren returns the server of testdata/children in a mode, behind a script. It takes further keys of the server and the faults.
func serverWithChildren(t *testing.T) func(mode, keys, faults string) *System {
	testlevel.Costly(t, "builds programs")
	dir := t.TempDir()
	if out, err := exec.Command("gcc", "-w", "-o", filepath.Join(dir, "server"), "testdata/children/server.c").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if err := os.WriteFile(filepath.Join(dir, "start"), []byte("#!/bin/sh -e\nmkdir -p /data/db\nexec /app/server \"$1\"\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	return func(mode, keys, faults string) *System {
		f, err := clusterfile.Parse(filepath.Join(dir, clusterfile.FileName), fmt.Appendf(nil, withChildren, mode, keys, faults), programs.Faults())
		if err != nil {
			t.Fatal(err)
		}
		return compiledOnce(t, "children", f)
	}
}

func TestFaultsHitOneChild(t *testing.T) {
	const kill, restart = "kill-child n1 #0 = at 0s child 2", "crash-at n1 #0 = at 300ms for 10ms"
	writes := "op c1 t0 = put k0 at n1 after 50ms\nop c1 t1 = get k0 at n1 after 500ms\n"
	server := serverWithChildren(t)
	late := strings.Replace(kill, "0s", "40ms", 1)

	careless := server("careless", "", "")
	play(t, careless, writes, restart).ends(t, "", "")
	r := play(t, careless, writes, restart, late)
	r.ends(t, "LIN/not-linearizable", "")
	r.first(t, "n1", kindChildKilled, "server[102]")
	r.first(t, "n1", kind.Log, "server[102]: saving")
	play(t, server("careless", `except = ["kill"]`, ""), writes, "power-at n1 #0 = at 300ms for 10ms", late).ends(t, "", "")

	r = play(t, server("careful", "", ""), writes, late)
	r.ends(t, "", "")
	if !slices.Contains(r.exemptions(), "exit-after-child") {
		t.Errorf("exemptions: %v", r.exemptions())
	}

	for _, mode := range []string{"late", "fragile"} { // the exemption covers neither
		play(t, server(mode, "", ""), writes, late).ends(t, "CRASH/program-ended", "")
	}

	r = play(t, careless, writes, "pause-child n1 #0 = at 40ms for 300ms child 1")
	r.ends(t, "", "")
	if paused := r.first(t, "n1", exits.KindChildEnded, "server[102]").At - r.first(t, "n1", kindChildPaused, "server[102]").At; time.Duration(paused) < 300*time.Millisecond {
		t.Errorf("the child ends %v after the start of its pause", time.Duration(paused))
	}
}

func TestAServerMayTakeLongToStopAfterTheKillOfAChild(t *testing.T) {
	const operations = "op c1 t0 = put k0 at n1 after 50ms\nop c1 t1 = get k0 at n1 after 300ms\nop c1 t2 = put k0 at n1 after 50ms"
	kill := fmt.Sprintf("kill-caller n1 #%d = at 0s for 1ms", nemesis.OrdinalOf(nemesis.HashOf(nemesis.HashStart, "renameat of snapshot")))
	server := serverWithChildren(t)
	for mode, want := range map[string]string{"closes": "", "reaps": "", "late": "CRASH/program-ended", "goes-on": "CRASH/program-ended"} {
		r := play(t, server(mode, "", ""), operations, kill)
		if isExcused := slices.Contains(r.exemptions(), "exit-after-child"); r.Signature != want || isExcused != (want == "") {
			t.Errorf("%s: %v, %v", mode, r.Violations, r.exemptions())
		}
	}
}

func TestFindingsNameTheChild(t *testing.T) {
	const write = "op c1 t0 = put k0 at n1 after 50ms\nop c1 t1 = get k0 at n1 after 500ms"
	server := serverWithChildren(t)
	for mode, want := range map[string]string{"faults": "in a child of server, SIGSEGV, in C.save", "aborts": "in a child of server, SIGABRT: no room"} {
		r := play(t, server(mode, "", ""), write)
		r.ends(t, "CRASH/program-ended", "in the child process server[102]")
		if got := r.findings(); len(got) == 0 || !strings.Contains(got[0], want) {
			t.Errorf("%s: %q", mode, got)
		}
	}
	play(t, server("spins", "", `work = "20ms"`), write).ends(t, "BOUND/busy-without-answers", "last in its child server[102]")
	v, _ := play(t, server("lazy", "", ""), write, "power-at n1 #0 = at 300ms for 10ms").Primary()
	if got := v.MissingSync.Stack; !strings.HasPrefix(got, "C.save") || !strings.HasSuffix(got, "in a child process of server") {
		t.Errorf("the missing sync is in %q: %v", got, v)
	}
	if v, _ = play(t, server("daemon", "", "")).Primary(); !strings.Contains(v.Limitations, "keep the server in the foreground") {
		t.Errorf("a daemon: %+v", v)
	}
}

func TestEachCrashOfAChildHasItsOwnFinding(t *testing.T) {
	const writes = "op c1 t0 = put k0 at n1 after 50ms\nop c1 t1 = put k0 at n1 after 50ms"
	server := serverWithChildren(t)
	if got := fmt.Sprint(play(t, server("both", "", ""), writes).findings()); !strings.Contains(got, "SIGSEGV") || !strings.Contains(got, "SIGABRT") {
		t.Errorf("a fault and a later abort give %s", got)
	}
	if got := fmt.Sprint(play(t, server("silent", "may_exit = true", ""), writes).findings()); !strings.Contains(got, "in a child of server, SIGSEGV") {
		t.Errorf("a fault without a standard error gives %s", got)
	}
}

func TestServerHasItsUser(t *testing.T) {
	server := serverWithChildren(t)
	for keys, want := range map[string]string{`user = "db"`: "db 1000 /data db", `user = "root"`: "root 0 /root"} {
		r := play(t, server("careful", keys, ""))
		r.ends(t, "", "")
		r.first(t, "n1", kind.Log, want)
	}
}

func TestAUserWritesOnlyWhereLinuxPermitsIt(t *testing.T) {
	const keys = `user = "db"
files = { "/var/lib/db/etc/conf" = "", "/etc/db.conf" = "" }`
	r := playNewest(t, serverWithChildren(t)("tries", keys, ""))
	r.ends(t, "", "")
	r.first(t, "n1", kind.Log, "writes /data/a /tmp/a /var/tmp/a /dev/shm/a /var/lib/db/a /etc/db.conf.")
}

func TestSeedsHitChildrenAndRepeat(t *testing.T) {
	cat := catalogueOf(t, serverWithChildren(t)("careful", "", `survives = ["kill", "pause", "power"]`))
	runner, kills, pauses := scenarios.NewRunner(cat), 0, 0
	wanted := 1
	if testlevel.WithRepeats() {
		wanted = 2
	}
	for seed := uint64(7); seed < 40 && (kills < wanted || pauses < wanted); seed++ {
		c, err := cat.Case("mixed", seed)
		if err != nil {
			t.Fatal(err)
		}
		r := recorded(t, cat, c)
		r.ends(t, "", "")
		kills += len(r.events("n1", kindChildKilled, ""))
		pauses += len(r.events("n1", kindChildPaused, ""))
		listed := cat.ExplicitOperations(c, mustRun(t, runner, c, scenarios.RunOptions{Record: true, RecordCalm: true}).Recorded)
		if mustRun(t, runner, listed, scenarios.RunOptions{}).Digest != r.Digest {
			t.Errorf("seed %d: the explicit case has another run", seed)
		}
	}
	if kills < wanted || pauses < wanted {
		t.Errorf("the seeds kill %d children, and pause %d", kills, pauses)
	}
}

// Each start works for 12 ms.
func TestStartsThatFaultsRepeatAreNotEndlessWork(t *testing.T) {
	s := serverWithChildren(t)("slow", "", `work = "20ms"`)
	cat := catalogueOf(t, s)
	file, err := cat.ParseSeedFile("test.seed", []byte(seedFile(s, time.Second, "crash-at n1 #0 = at 11ms for 1ms")))
	if err != nil {
		t.Fatal(err)
	}
	recorded(t, cat, file.Case).ends(t, "", "")
}

func TestProcessesAreTreatedAsOnLinux(t *testing.T) {
	const power, kill, pause = "power-at n1 #0 = at 300ms for 10ms", "crash-at n1 #0 = at 100ms for 10ms", "pause n1 #0 = at 300ms for 10ms"
	server := serverWithChildren(t)
	stale, polls := server("stale", "", ""), server("polls", "", "")
	play(t, stale, kill, power, "same-id n1 = yes").ends(t, "CRASH/program-ended", "already running")
	play(t, stale, kill, "same-id n1 = yes").ends(t, "", "")
	play(t, stale, power).ends(t, "", "")
	play(t, polls, pause, "interrupt n1 = yes").ends(t, "CRASH/program-ended", "Interrupted system call")
	play(t, polls, pause).ends(t, "", "")
}

func TestSeedsFindWhatOnlyLinuxDoesToProcesses(t *testing.T) {
	server := serverWithChildren(t)
	for _, row := range []struct{ mode, fault, event string }{
		{"stale", "power", kindSameID}, {"polls", "pause", kindInterrupted}, {"locks", "kill", kindChildKilled},
	} {
		cat := catalogueOf(t, server(row.mode, "", fmt.Sprintf("survives = [%q]", row.fault)))
		runner, isFound := scenarios.NewRunner(cat), false
		for seed := uint64(7); seed < 40 && !isFound; seed++ {
			c, err := cat.Case("mixed", seed)
			if err != nil {
				t.Fatal(err)
			}
			r := recorded(t, cat, c)
			hasFault := len(r.events("n1", row.event, "")) > 0 && (row.mode != "locks" || len(r.events("n1", row.event, "killed before")) > 0)
			isFound = hasFault && len(r.findings()) > 0
			if !isFound {
				continue
			}
			listed := cat.ExplicitOperations(c, mustRun(t, runner, c, scenarios.RunOptions{Record: true, RecordCalm: true}).Recorded)
			if mustRun(t, runner, listed, scenarios.RunOptions{}).Digest != r.Digest {
				t.Errorf("%s, seed %d: the explicit case has another run", row.mode, seed)
			}
		}
		if !isFound {
			t.Errorf("no seed finds the bug of the mode %s", row.mode)
		}
	}
}

func TestServerIsSparedAfterTheKillOfACaller(t *testing.T) {
	const writes = "op c1 t0 = put k0 at n1 after 50ms\nop c1 t1 = put k0 at n1 after 50ms"
	const restart = "crash-at n1 #0 = at 300ms for 10ms"
	locks := serverWithChildren(t)("locks", "", "")
	kill := fmt.Sprintf("kill-caller n1 #%d = at 0s for ", nemesis.OrdinalOf(nemesis.HashOf(nemesis.HashStart, "renameat of snapshot")))
	for length, want := range map[string]int{"100ms": 2, "500ms": 1} {
		r := play(t, locks, writes, restart, kill+length)
		r.first(t, "n1", kindChildKilled, "before renameat of snapshot")
		if got := len(r.events("n1", kind.Started, "")); got != want {
			t.Errorf("spared for %s, the server starts %d times", length, got)
		}
	}
}
