package programs

import (
	"strings"
	"testing"

	"raftsim/internal/check/evidence"
	"raftsim/internal/engine/native"
	"raftsim/internal/engine/program"
	"raftsim/internal/servers/clusterfile"
)

func gapsOf(s *Set) string {
	c := evidence.Counts{Runs: 1, Answered: evidence.ByName{{Name: "get", Count: 1}}}
	s.NoteSameBuilds(&c)
	return strings.Join(evidence.Judge(&c).GapLines(), "\n")
}

func TestUpgradeToTheSameProgram(t *testing.T) {
	const (
		same      = "no evidence: both builds of the upgrade are the same program: "
		other     = same + "name another build"
		inherited = same + `the upgrade inherits the key version; for the code of your folder or go.mod, write upgrade = { version = "" }`
		released  = "module = 'example.com/db'\nversion = 'v1.0.0'\n"
		here      = "upgrade = { dir = '.' }\n"
	)
	a, b := native.Binary{Executable: program.Executable{Hash: "a"}}, native.Binary{Executable: program.Executable{Hash: "b"}}
	for _, c := range []struct {
		keys, flag string
		second     native.Binary
		uncovered  string
		want       string
	}{
		{keys: here, second: a, want: other},
		{keys: here, second: b},
		{keys: here, second: a, flag: "--faults=kill"},
		{keys: released + here, second: a, want: inherited},
		{keys: released + "upgrade = { version = 'v1.0.0' }", second: a, want: other},
		{keys: released + here, second: a, flag: "--upgrade-version=v1.0.0", want: other},
		{keys: "upgrade = { dir = 'copy' }", second: b, uncovered: "b", want: other},
		{keys: "upgrade = { dir = 'new' }", second: b, uncovered: "c"},
		{keys: here + "env = { A = '${before v2.0.0 old}' }", second: native.Binary{Executable: program.Executable{Hash: "a", Version: "v1.0.0"}}},
		{keys: here + "env = { A = '${before v0.1.0 old}' }", second: native.Binary{Executable: program.Executable{Hash: "a", Version: "v1.0.0"}}, want: other},
		{keys: here + "[[server]]\nname = 'proxy'\npackage = './proxy'\n" + here, second: a, want: "thin evidence: cannot be injected into this cluster: upgrade of server (both"},
	} {
		f := mustParse(t, "version = 1\n[[server]]\npackage = './server'\n"+c.keys+"\n[[client]]\npackage = './client'\n[workload]\nmodel = 'kv'\n")
		s := &Set{File: f}
		choices, err := f.ParseChoices(strings.Fields(c.flag))
		if err != nil || f.Choose(choices) != nil {
			t.Fatal("wrong flag", c.flag)
		}
		s.uncovered = map[*native.Binary]string{&a: c.uncovered}
		s.binaries = map[*clusterfile.Role][]*native.Binary{f.Roles[0]: {&a, &c.second}, f.Roles[1]: {&a, &b}}
		if got := gapsOf(s); !strings.HasPrefix(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%q %s, without coverage %q: got %q, want %q", c.keys, c.flag, c.uncovered, got, c.want)
		}
	}
}
