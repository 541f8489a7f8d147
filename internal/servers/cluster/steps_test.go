//go:build linux && amd64

package cluster

import (
	"strings"
	"testing"

	"raftsim/internal/engine/native"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/clusterfile"
)

// toolBinary is testdata/joiner/tool, after the first test that needs it.
var toolBinary *native.Binary

// joinersWith returns joinerFile with further tables.
func joinersWith(t *testing.T, tables string) *System {
	t.Helper()
	s := joiners(t, "", "#workload", tables)
	client := joinerBinaries[1]
	byRole, byStep := binariesOf(s), map[*clusterfile.Step]*native.Binary{}
	byRole[s.File.Operator] = client
	for _, step := range s.File.Steps {
		switch {
		case step.Client != nil:
			byStep[step] = client[0]
		case step.Package == "":
		case toolBinary == nil:
			whole := systemFor(s.File)
			if err := whole.Compile(t.Context()); err != nil {
				t.Fatal(err)
			}
			toolBinary = whole.OfStep(step)
			byStep[step] = toolBinary
		default:
			byStep[step] = toolBinary
		}
	}
	s.Adopt(byRole, byStep)
	return s
}

func TestEachStepRunsAtItsTime(t *testing.T) {
	s := joinersWith(t, `
[[step]]
when = "before-first-start"
package = "./tool"
args = ["${name}"]
capture = { id = "." }

[[step]]
when = "after-first-start"
except = ["n1"]
to = "n1"
request = "POST /note?join-of-${captured id}"

[[step]]
when = "after-start"
args = ["-tell=${name}"]
`)
	r := play(t, s, "crash-at n2 #0 = at 1.4s for 10ms")
	r.ends(t, "", "")
	for _, want := range []struct {
		server, note string
		times        int
	}{
		{"n1", "join-of-tool-n1", 0}, {"n1", "join-of-tool-n2", 1}, {"n1", "join-of-tool-n3", 1}, {"n2", "join-of", 0},
		{"n1", "command-for-n1", 1}, {"n2", "command-for-n2", 2}, {"n3", "command-for-n3", 1},
	} {
		if got := len(r.events(want.server, kind.Log, "has got "+want.note)); got != want.times {
			t.Errorf("%s has got %s %d times, want %d", want.server, want.note, got, want.times)
		}
	}
	if got := len(r.events("n3", kindStep, "(its command ran on c30, without the disk of n3)")); got != 1 {
		t.Errorf("%d steps of n3 name their machine, want only the command", got)
	}
}

func TestACommandThatAlwaysFailsIsQuoted(t *testing.T) {
	s := joinersWith(t, "[[step]]\nwhen = 'after-start'\nargs = ['-tell=nowhere']")
	r := play(t, s)
	r.ends(t, "LIVE/server-not-ready", "lookup nowhere")
	const most = 60 // one for each timeout, and the first quick ones
	if attempts := len(r.events("n1", kindStep, "")); attempts > most {
		t.Errorf("n1 has had %d attempts", attempts)
	}
}

// No client needs n2, so only the step shows that it is broken.
func TestAStepThatFailsAfterARestart(t *testing.T) {
	const kill = "crash-at n2 #0 = at 1.1s for 10ms"
	unseal := func(how, timeout string) *System {
		return joinersWith(t, "[[step]]\nwhen = 'after-start'\nrequest = 'POST /unseal?"+how+"'\ntimeout = '"+timeout+"'")
	}
	play(t, unseal("fails", "1s"), kill).ends(t, "LIVE/server-not-ready", "has failed")
	play(t, unseal("hangs", "1s"), kill).ends(t, "LIVE/server-not-ready", "timeout")
	play(t, unseal("hangs", "1m"), kill).ends(t, "LIVE/server-not-ready", "n2 has not finished the step")
	if r := play(t, unseal("unclear", "1s"), kill); len(r.Violations) > 0 || !strings.Contains(r.Undecided, "list it under ok") {
		t.Errorf("after an unclear answer: violations %v, undecided %q", r.Violations, r.Undecided)
	}
}

// The step after the restart succeeds, and must not make the run forget that the join has lost its answer.
func TestAnInterruptedJoinIsRememberedOverARestart(t *testing.T) {
	s := joinersWith(t, "[[step]]\nwhen = 'after-start'\nrequest = 'POST /note'\n"+
		"[[step]]\nwhen = 'after-first-start'\non = 'n1'\nrequest = 'POST /unseal?joins'")
	if r := play(t, s, "crash-at n1 #0 = at 1.1s for 10ms"); len(r.Violations) > 0 || !strings.Contains(r.Undecided, "already a member") {
		t.Errorf("violations %v, undecided %q", r.Violations, r.Undecided)
	}
}

func TestACaptureWithoutAValueIsQuoted(t *testing.T) {
	for _, field := range []string{"tokn", "empty"} {
		s := joinersWith(t, "[[step]]\nwhen = 'once'\nrequest = 'POST /unseal?only-once'\ncapture = { token = '"+field+"' }")
		play(t, s).ends(t, "LIVE/server-not-ready", "needs a value in the field "+field)
	}
}

// n2 and n3 listen only when n1 leads.
func TestStepsWaitForOtherServers(t *testing.T) {
	r := play(t, joinersWith(t, `
[[step]]
when = "after-first-start"
package = "./tool"
args = ["${name}"]
capture = { id = "." }

[[step]]
when = "after-first-start"
request = "POST /note?peers-${others ${captured id}}"

[[step]]
when = "once"
request = "POST /note?create"
`))
	r.ends(t, "", "")
	if created := r.wrote(t, "n1", "has got create"); created < r.wrote(t, "n3", "has got peers-tool-n1") || created < r.wrote(t, "n1", "tool-n3") {
		t.Errorf("the step for the cluster has run at %v, before those of the servers", created)
	}
}

func TestEachDiskHasOnlyTheFilesOfItsOwnCommands(t *testing.T) {
	const step = "[[step]]\nwhen = 'before-first-start'\npackage = './tool'\n"
	s := joinersWith(t, step+"args = ['write']\n"+step+"args = ['rename']\n"+step+"args = ['fail']\nok = ['exists']\n"+
		"[operator]\nremove = 'POST /note?${name}'\nadd = 'POST /note?${name}'")
	lines := operate(t, s, "op c2 t0 = replace-member k0 at n2 after 100ms").events("n2", kind.Log, "has the keys")
	first, last := lines[0].Text, lines[len(lines)-1].Text
	if first == last || strings.Count(first+last, "key-") != 2 || strings.Contains(first+last, "new") {
		t.Errorf("the first disk %s, and the second one %s", first, last)
	}
	if _, err := tryRun(t, joinersWith(t, step+"args = ['link']")); err == nil || !strings.Contains(err.Error(), "/data/link is a link") {
		t.Errorf("got %v", err)
	}
}

func TestASuccessWithoutOtherServersIsNoReplacement(t *testing.T) {
	s := joinersWith(t, "[operator]\nremove = 'POST /note?${name}'\nadd = 'POST /note?${name}'")
	c := operate(t, s, "op c2 t0 = replace-member k0 at n2 after 100ms").Evidence
	if c.Replaced != 0 || c.Unconfirmed != 1 {
		t.Errorf("%d replacements count, and %d do not", c.Replaced, c.Unconfirmed)
	}
}

func TestOperatorAsksForSnapshotsAndTransfers(t *testing.T) {
	s := joinersWith(t, "[operator]\nsnapshot = 'POST /note?snapshot-of-${name}'\ntransfer = 'POST /note?transfer-to-${name}'")
	r := operate(t, s, "op c2 t0 = take-snapshot k0 at n2 after 100ms", "op c2 t1 = transfer-leader k0 at n3 after 100ms")
	r.ends(t, "", "")
	r.wrote(t, "n2", "has got snapshot-of-n2")
	if others := len(r.events("n1", kind.Log, "transfer-to-n3")) + len(r.events("n2", kind.Log, "transfer-to-n3")); others != 1 {
		t.Errorf("the other servers have got %d requests for the transfer", others)
	}
}

func TestOperatorWaitsUntilTheClusterHasFormed(t *testing.T) {
	s := joinersWith(t, "[operator]\nsnapshot = 'POST /note?snapshot'")
	s.File.Servers[0].Formed.Log = "never"
	if got := operate(t, s, "formed = yes", "op c2 t0 = take-snapshot k0 at n2 after 100ms").events("n2", kind.Log, "has got snapshot"); len(got) > 0 {
		t.Error(got)
	}
}
