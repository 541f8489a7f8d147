package cli

import (
	"cmp"
	"os"
	"strings"
	"testing"

	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/scenarios"
)

func newOwnCore(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
	return server.NewRaft(cfg, now, initial)
}

func TestAFileOfAnotherCoreShowsNoFix(t *testing.T) {
	t.Chdir(t.TempDir())
	own, _ := scenarios.NewCatalogue(scenarios.With(newOwnCore, server.Abilities{})...)
	builtin, _ := scenarios.NewCatalogue(scenarios.Builtin()...)
	c, _ := own.Case("calm", 1)
	text, err := own.FormatSeedFile(&scenarios.SeedFile{
		Human: "\n  reproduce: ./mine replay a.seed\n\nWritten by simrun (devel), raftsim v1.0.0, seed files version 1",
		Case:  c, Expect: scenarios.Expect{Verdict: scenarios.Violation, Signature: "ES/two-leaders-in-term"},
	})
	const line = "# core: raftsim/cmd/simrun/cli.newOwnCore\n"
	for name, core := range map[string]string{
		"new.seed": line, "other.seed": "# core: example.org/raft\r\n", "old.seed": "",
		"sibling.seed": "# core: raftsim/cmd/simrun/cli.newOther\n", "closure.seed": "# core: own\n",
	} {
		if err != nil || os.WriteFile(name, []byte(strings.Replace(string(text), line, core, 1)), 0o600) != nil {
			t.Fatal(name, err)
		}
	}
	says(t, own, ExitPass, "passes now", "replay --search 0 new.seed")
	says(t, own, ExitUsage, "the Raft core example.org/raft", "replay other.seed")
	says(t, own, ExitUsage, "cli.newOther", "replay sibling.seed")
	says(t, own, ExitPass, "check that this program has the core", "replay --search 0 closure.seed")
	says(t, builtin, ExitUsage, "use ./mine,", "replay new.seed")
	says(t, builtin, ExitUsage, "use ./mine,", "explain new.seed")

	says(t, own, ExitPass, "does not name its Raft core", "replay --search 0 old.seed")
	says(t, builtin, ExitInconclusive, "use ./mine,", "replay --search 0 old.seed")
	says(t, builtin, ExitInconclusive, "use ./mine,", "explain old.seed")
}

func TestClosuresOfOtherCoresShowNoFix(t *testing.T) {
	t.Chdir(t.TempDir())
	type first struct{ server.Core }
	type second struct{ server.Core }
	catalogue := func(isFirst bool) *scenarios.Catalogue {
		cat, _ := scenarios.NewCatalogue(scenarios.With(func(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
			core, err := server.NewRaft(cfg, now, initial)
			if isFirst {
				return first{core}, err
			}
			return &second{core}, err
		}, server.Abilities{})...)
		return cat
	}
	c, _ := catalogue(true).Case("calm", 1)
	text, err := catalogue(true).FormatSeedFile(&scenarios.SeedFile{Case: c, Expect: scenarios.Expect{Verdict: scenarios.Violation, Signature: "ES/two-leaders-in-term"}})
	if err := cmp.Or(err, os.WriteFile("a.seed", text, 0o600)); err != nil {
		t.Fatal(err)
	}
	says(t, catalogue(true), ExitPass, "passes now", "replay --search 0 a.seed")
	says(t, catalogue(false), ExitUsage, "cli.first", "replay a.seed")
}

func TestTheNextCommandKeepsValuesThatLookLikeFlags(t *testing.T) {
	t.Chdir(t.TempDir())
	cat, _ := scenarios.NewCatalogue(scenarios.Builtin()...)
	for _, kept := range []string{"--out -shard=2", "--out --", "--out --seeds", "-v --out=-time"} {
		says(t, cat, ExitPass, "campaign calm "+kept+" --seeds random", "campaign --seeds 1 calm "+kept)
	}
}

func TestCommandsKeepTheModFileOfGoTool(t *testing.T) {
	for line, want := range map[string]string{
		"go tool simrun test": "", "go tool -modfile=sim.mod simrun": "-modfile=sim.mod ", "go tool --modfile sim.mod simrun": "-modfile=sim.mod ",
	} {
		if got := modFileFlag(strings.Fields(line)); got != want {
			t.Errorf("%s: got %q", line, got)
		}
	}
}
