//go:build linux && amd64

package cluster

import (
	"cmp"
	"strings"
	"testing"

	"raftsim/internal/engine/native"
	"raftsim/internal/engine/program"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/requests"
)

// testsLess reports whether a store refuses the runs of one system as proof for a finding of another.
func testsLess(s, other *System) bool {
	return s.Tested("").WeakerThan(other.Tested("")) != nil
}

func TestEachWeakerKeyNarrowsTheScope(t *testing.T) {
	for _, c := range []struct{ more, less string }{
		{less: `faults: survives = ["pause"]`},
		{less: `faults: except = ["kill"]`},
		{less: "--faults=pause"},
		{less: `faults: window = "1s"`},
		{less: `faults: recovery = "1h"`},
		{less: `faults: work = "1m"`},
		{less: `faults: max_down = 64`},
		{more: `faults: max_down = 2`, less: `faults: max_down = 1`},
		{more: `faults: progress = "3s"`},
		{more: `faults: progress = "3s"`, less: `faults: progress = "4s"`},
		{more: `workload: unjudged = { compact = 1 }`},
		{less: `workload: seldom = ["get"]`},
		{less: `workload: reads = "monotonic"`},
		{more: `workload: reads = "monotonic"`, less: `workload: reads = "stale"`},
		{less: `workload: ignored_assertions = ["holds"]`},
		{less: `workload: keys = 1`},
		{more: `client: inspect = "state"`},
		{more: `client: count = 9`},
		{less: `server: except = ["power"]`},
		{more: `server: except = ["power"]`, less: `server: except = ["power", "kill"]`},
		{less: `server: may_exit = true`},
		{less: `server: memory = "4GiB"`},
		{less: `server: may_exit = ["lost its lease"]`},
		{less: `server: may_recover = true`},
		{less: `server: restart = false`},
		{more: `server: gives_up = ["disk has failed"]`},
		{more: `server: formed = { log = "has joined" }`},
		{more: `server: leads = { log = "won ${term}" }`, less: `server: leads = { log = "won" }`},
		{more: `server: leads = { log = "won", term = "in ${term}" }`, less: `server: leads = { log = "won" }`},
		{more: `server: leads = { log = "won ${term}" }`, less: `server: leads = { log = "${group} won ${term}" }`},
		{more: `server: leads = { log = "${group} won ${term}" }`, less: `server: leads = { log = "won" }`},
		{more: `server: ready = { port = 7000 }`},
		{more: `server: upgrade = { tags = ["second"] }`},
		{more: `server: count = [3, 5]`, less: `server: count = 3`},
		{more: `disk: model = "posix"`, less: `disk: model = "ext4-then-posix"`},
		{more: `disk: model = "ext4-then-posix"`, less: "--disk-model=ext4"},
	} {
		const plain = "server: "
		more, less := configured(t, cmp.Or(c.more, plain)), configured(t, cmp.Or(c.less, plain))
		if !testsLess(less, more) || testsLess(more, less) {
			t.Errorf("%+v: the scopes are %v and %v", c, more.Tested(""), less.Tested(""))
		}
	}
	if !testsLess(configured(t, "--setting=cache=1"), configured(t, "server: ")) {
		t.Error("one value of a setting stands for all")
	}
}

func TestAnotherClientMendsNothing(t *testing.T) {
	system := func(old, with string) *System {
		return systemFor(mustParse(t, strings.Replace(joinerFile, old, with, 1)))
	}
	first := system("", "")
	for _, meaning := range requests.Meanings() {
		key := string(meaning)
		with := key + " = [500]"
		if key != "missing" {
			with += "\nmissing = [404]"
		}
		if key != "refused" && !testsLess(system("missing = [404]", with), first) { // no request has a condition
			t.Errorf("%s does not narrow the scope", with)
		}
	}
	built := func(client, server string) *System {
		binaries := map[*clusterfile.Role][]*native.Binary{first.File.Clients[0]: {{Executable: program.Executable{Hash: client}}}, first.File.Servers[0]: {{Executable: program.Executable{Hash: server}}}}
		s := systemFor(first.File)
		s.Adopt(binaries, nil)
		return s
	}
	if old := built("a", "a").Servers(); built("b", "a").Servers() != old || built("a", "b").Servers() == old {
		t.Error("only another server must change the hash of the servers")
	}
}
