package conformance

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

// forgetful is a seed file in which the only server loses power, and its disk has lied about syncs.
func forgetful(scenario, application, run, lines string) string {
	return fmt.Sprintf(`-- case.toml --
version = 1
scenario = %q
seed = 1
base = "calm"
[cluster]
nodes = 1
[workload]
application = %q
clients = 1
keys = 1
pause = "100ms"
[disk]
lying_sync = true
[run]
window = "4s"
%s
-- overrides --
power-at n1 #0 = at 3s for 10ms
%s`, scenario, application, run, lines)
}

// builtin returns a catalogue with one built-in scenario. change may be nil.
func builtin(t *testing.T, name string, change func(*scenarios.Scenario)) *scenarios.Catalogue {
	all, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	must(t, err)
	found, err := all.Lookup(name)
	must(t, err)
	s := *found
	if change != nil {
		change(&s)
	}
	cat, err := scenarios.NewCatalogue(s)
	must(t, err)
	return cat
}

func TestRaft(t *testing.T) {
	Check(t, builtin(t, "calm", nil), Failure{
		Seed: forgetful("calm", "kv", "decode_disks = false", "election n1 t0 #0 = 7ms\n"), Rule: "ES/term-went-back", Decides: "power-at",
		Needs: []string{"n1 loses power", "An election timeout of n1 is 7ms above", "disk.lying_sync = true"},
		Lines: shrink.Size{Faults: 1, Elections: 1}, Foreign: []string{"CRASH/program-ended"},
	})
}

func registerFailure() Failure {
	return Failure{
		Seed: forgetful("register", "register", "", ""), Rule: "DUR/version-forgotten", Decides: "power-at",
		Needs: []string{"n1 loses power", "disk.lying_sync = true"},
		Lines: shrink.Size{Faults: 1}, Foreign: []string{"ES/two-leaders-in-term", "cluster.pre_vote"},
	}
}

func TestRegister(t *testing.T) { Check(t, builtin(t, "register", nil), registerFailure()) }

func TestPaxos(t *testing.T) {
	for _, name := range []string{"epaxos", "sdpaxos"} {
		t.Run(name, func(t *testing.T) {
			Check(t, builtin(t, name, nil), Failure{
				Seed: forgetful(name, name, "decode_disks = false", ""), Rule: "SMS/different-commands", Decides: "power-at",
				Needs: []string{"n1 loses power", "disk.lying_sync = true"},
				Lines: shrink.Size{Faults: 1}, Foreign: []string{"ES/two-leaders-in-term", "cluster.pre_vote"},
			})
		})
	}
}

// built is a protocol with a build.
type built struct {
	scenarios.Protocol
	build string
}

func (b built) Describe() scenarios.Description {
	d := b.Protocol.(scenarios.Describer).Describe()
	d.Build = b.build
	return d
}

func TestFileOfAnotherBuildReplaysWithANotice(t *testing.T) {
	f, path := registerFailure(), filepath.Join(t.TempDir(), "my.seed")
	must(t, os.WriteFile(path, []byte(f.Seed+"-- expect --\nverdict = \"violation\"\nsignature = \""+f.Rule+"\"\ndigest = \"0000000000000001\"\nsteps = 1\nprogram = \"old/1\"\n"), 0o644))
	lost := filepath.Join(t.TempDir(), "lost.seed")
	text, err := os.ReadFile(path)
	must(t, err)
	must(t, os.WriteFile(lost, append(text, "# finding: "+f.Rule+": another one\n"...), 0o644))
	for _, c := range []struct {
		build, path string
		notice      bool
	}{{"old/1", lost, false}, {"new/1", lost, true}, {"new/1", path, false}} {
		build, path, notice := c.build, c.path, c.notice
		r := trial{cat: builtin(t, "register", func(s *scenarios.Scenario) { s.Protocol = built{s.Protocol, build} })}
		for command, code := range map[string]int{"replay": cli.ExitViolation, "explain": cli.ExitPass} {
			if text := r.command(t, code, command, path); strings.Contains(strings.Join(strings.Fields(text), " "), "another build") != notice || !strings.Contains(text, f.Rule) {
				t.Errorf("%s with the build %s: %s", command, build, text)
			}
		}
	}
}
