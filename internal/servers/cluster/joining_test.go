//go:build linux && amd64

package cluster

import (
	"slices"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/exits"
)

// joinerBinaries has the server and the client of joinerFile, after the first test that needs them.
var joinerBinaries [][]*native.Binary

// joiners returns joinerFile with some texts replaced. Its servers get these further arguments.
func joiners(t *testing.T, arguments string, replace ...string) *System {
	t.Helper()
	testlevel.Costly(t, "builds programs")
	if joinerBinaries == nil {
		s := systemFor(mustParse(t, joinerFile))
		if err := s.Compile(t.Context()); err != nil {
			t.Fatal(err)
		}
		joinerBinaries = [][]*native.Binary{s.Of(s.File.Servers[0]), s.Of(s.File.Clients[0])}
	}
	f := mustParse(t, strings.NewReplacer(replace...).Replace(joinerFile))
	s, byRole := systemFor(f, strings.Fields(arguments)...), map[*clusterfile.Role][]*native.Binary{}
	for _, r := range f.Servers {
		byRole[r] = joinerBinaries[0]
	}
	byRole[f.Clients[0]] = joinerBinaries[1]
	s.Adopt(byRole, nil)
	return s
}

func TestServersWaitForTheLeader(t *testing.T) {
	r := play(t, joiners(t, "", "#server", "after_leader = true", `"has won"`, `"${name} has won"`))
	r.ends(t, "", "")
	won, second, third := r.wrote(t, "n1", "has won"), r.first(t, "n2", kindReady, "").At, r.first(t, "n3", kind.Started, "").At
	if r.wrote(t, "n2", "starts") < won || third < second || slices.Contains(r.exemptions(), "exit-allowed") {
		t.Errorf("n1 leads at %v, n2 is ready at %v, n3 starts at %v; exemptions %v", won, second, third, r.exemptions())
	}
	if e := r.first(t, "c1", kind.Completed, "from n1"); e.Str("server") != "n1" {
		t.Errorf("after a redirect, the answer is from %s", e.Str("server"))
	}

	r = play(t, joiners(t, "", "#server", "after_leader = true", `"has won"`, `"has lost"`))
	r.ends(t, "LIVE/server-not-ready", `no server has written a line with "has lost"`)
}

func TestAFailedJoinIsARetry(t *testing.T) {
	r := play(t, joiners(t, ""))
	r.ends(t, "", "")
	if len(r.events("n2", exits.KindExcused, "tries again")) < 2 || !slices.Contains(r.exemptions(), "exit-allowed") {
		t.Errorf("n2 has not tried again; exemptions %v", r.exemptions())
	}
	for bug, want := range map[string]string{"panics": "a bug", "never-joins": "wrong token", "exits-later": "too late"} {
		play(t, joiners(t, "-mistake="+bug)).ends(t, "CRASH/program-ended", want)
	}

	// A server that waits for the leader may be ready before its join fails, but not long before.
	r = play(t, joiners(t, "-mistake=joins-late", "#server", "after_leader = true"))
	r.ends(t, "", "")
	if len(r.events("n2", kind.Log, "-join=n1")) != 2 {
		t.Error("n2 has not tried again with its first arguments")
	}
	play(t, joiners(t, "-mistake=exits-later", "#server", "after_leader = true")).ends(t, "CRASH/program-ended", "too late")
	r = play(t, joiners(t, "-mistake=answers-and-exits", "#server", "after_leader = true"))
	if len(r.events("n2", exits.KindExcused, "")) > 0 || len(r.events("n2", kind.Panicked, "the log is damaged")) == 0 {
		t.Errorf("the exit of a server that has answered is excused; violations: %v", r.Violations)
	}

	// An exit after a kill can be a failed recovery, unless the file says that the server joins.
	const kill, second = "crash-at n2 #0 = at 150ms for 10ms", "[[server]]\nname = 'second'\npackage = '.'\nafter = 'server'\nargs = ['-join=n1']"
	play(t, joiners(t, "-mistake=slow"), kill).ends(t, "CRASH/program-ended", "cannot join")
	play(t, joiners(t, "-mistake=slow", "count = 3", "count = 1", "#server", second), kill).ends(t, "", "")
}

func TestOnlyAServerWithoutAResponseMayStillBeJoining(t *testing.T) {
	for mistake, want := range map[string]bool{"exits-later": true, "answers-and-exits": false, "panics": false} {
		r := play(t, joiners(t, "-mistake="+mistake, "#server", "after_leader = true"))
		if note := r.Violations[0].Limitations; strings.Contains(note, "still joining") != want {
			t.Errorf("%s has the note %q", mistake, note)
		}
	}
}

func TestFirstStart(t *testing.T) {
	s := joiners(t, "", "#server", "after_leader = true\nfiles = { '/etc/conf' = '${first new}${later old}' }", "#top", "date = 2031-02-03")
	r := play(t, s, "crash-at n2 #0 = at 1s for 100ms")
	r.ends(t, "", "")
	r.wrote(t, "n2", `starts in 2031-02-03 with ["-join=n1"] and "new"`)
	r.wrote(t, "n2", `with [] and "old"`)
}

func TestRequestsFindALostWrite(t *testing.T) {
	play(t, joiners(t, "-mistake=forgets")).ends(t, "LIN/not-linearizable", "")
}

func TestAnAnswerWithoutARuleIsQuoted(t *testing.T) {
	r := play(t, joiners(t, "", "missing = [404]", ""))
	r.ends(t, "LIVE/no-progress", `"n1 answers 404 page not found". No rule covers this answer. If it always means that the key has no value, add missing = ["not found"]`)
}

func TestClientsAskOneKind(t *testing.T) {
	const front = "[[server]]\nname = 'front'\npackage = '.'\ncount = 2"
	r := play(t, joiners(t, "", "#server", front, "#client", "ask = 'front'"))
	r.ends(t, "", "")
	asked := func(server string) int { return len(r.events("c1", kind.Invoked, " at "+server)) }
	if asked("n1")+asked("n2")+asked("n3") > 0 || asked("n4") == 0 || asked("n5") == 0 {
		t.Errorf("the client has asked n1 %d times, n4 %d times and n5 %d times", asked("n1"), asked("n4"), asked("n5"))
	}
}

// No client asks this server, so only its ports tell a hang from a line that it writes once.
func TestAServerThatHangsAtItsStartIsNotReady(t *testing.T) {
	const back = "[[server]]\nname = 'back'\npackage = '.'\nargs = ['-mistake=hangs-again']\nready = { log = 'is up' }"
	s := joiners(t, "", "count = 3", "count = 1", "#server", back, "#client", "ask = 'server'")
	play(t, s, "crash-at n2 #0 = at 1s for 100ms").ends(t, "LIVE/server-not-ready", "since its restart")
}

func TestClientsCannotDoWithoutTheirOnlyServer(t *testing.T) {
	const front = "[[server]]\nname = 'front'\npackage = '.'\nargs = ['-mistake=checks-its-file']\n[disk]\nmodel = 'ext4'"
	r := play(t, joiners(t, "", "#server", front, "#client", "ask = 'front'"), "damage n4 #0 = at 1s for 100ms rot 0 10 01")
	if len(r.Violations) > 0 || !slices.Contains(r.exemptions(), "majority-lost") {
		t.Errorf("violations %v, exemptions %v", r.Violations, r.exemptions())
	}
}

// joinerFile has servers that join, and clients without Go.
const joinerFile = `version = 1
snapshots = { bulk_writes = 300, time_jump = "10s" }
#top
[[server]]
dir = "testdata/joiner"
package = "."
count = 3
args = ["${first ${except n1 -join=n1}}"]
ready = { port = 8000 }
leads = { log = "has won" }
#server
[[client]]
http = 8000
get = "GET /kv/${key}"
put = { request = "PUT /kv/${key}", body = "${value}" }
missing = [404]
#client
[faults]
timeout = "200ms"
recovery = "3s"
#workload
`

func TestAWrongLineOfTheLeaderIsNamed(t *testing.T) {
	if advice := adviceOn(t, joiners(t, "", `"has won"`, `"has lost"`)); len(advice) != 1 || !strings.Contains(advice[0], `line with "has lost"`) {
		t.Errorf("got %q", advice)
	}
	if advice := adviceOn(t, joiners(t, "")); len(advice) > 0 {
		t.Errorf("got %q", advice)
	}
}

func TestMessagesHaveTheNameOfTheFile(t *testing.T) {
	named := func(replace ...string) *System {
		s := systemOf(t, "", replace...)
		s.File.Path = "sim/other.toml"
		return s
	}
	play(t, named("port = 7000", "port = 7001")).ends(t, "LIVE/server-not-ready", " of other.toml.")
	if _, err := tryRun(t, named("get = 1,", "get = 1, cas = 1,")); err == nil || !strings.Contains(err.Error(), " of other.toml") {
		t.Errorf("got %v", err)
	}
	s := named("#server", "leads = { log = 'has won' }")
	if advice := adviceOn(t, s); len(advice) != 1 || !strings.HasSuffix(advice[0], " of other.toml") {
		t.Errorf("got %q", advice)
	}
}
