package cluster

import (
	"strings"
	"testing"

	"raftsim/faults"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/servers/programs"
	"raftsim/network"
	"raftsim/sim"
)

const plainFile = `version = 1
[[server]]
package = "./server"
#server
[[client]]
package = "./client"
#client
[settings]
cache = { min = 1, max = 9 }
[faults]
#faults
[disk]
#disk
[workload]
model = "kv"
operations = { get = 1, put = 1 }
#workload
`

// configured returns the system of plainFile with one more line, like "faults: window = ...", or with a flag.
func configured(t *testing.T, change string) *System {
	t.Helper()
	table, line, _ := strings.Cut(change, ": ")
	f := mustParse(t, strings.Replace(plainFile, "#"+table+"\n", line+"\n", 1))
	var args []string
	if argument, ok := strings.CutPrefix(change, programs.FlagServerArg+"="); ok {
		args = []string{argument}
	} else if strings.HasPrefix(change, "--") {
		choices, err := f.ParseChoices([]string{change})
		if err != nil || f.Choose(choices) != nil {
			t.Fatal("wrong flag", change)
		}
	}
	return systemFor(f, args...)
}

func TestEachKeyAndFlagChangesTheConfiguration(t *testing.T) {
	seen := make(map[string]string)
	for _, change := range []string{
		"", "server: count = 2", "server: count = [2, 4]", `server: env = { A = "1" }`, `server: may_exit = ["a"]`, `client: after = "server"`,
		"client: count = 7", `client: pause = "7ms"`,
		`faults: survives = ["kill"]`, `faults: except = ["kill"]`, `faults: window = "3s"`, `faults: work = "3s"`, `disk: model = "ext4"`,
		"workload: keys = 9", `workload: pause = "7ms"`, `workload: timeout = "3s"`, `workload: always = ["get"]`,
		`workload: unjudged = { compact = 1 }`, `workload: unjudged = { compact = 2 }`, "workload: unjudged = { compact = 1 }\nseldom = [\"compact\"]", `workload: milestones = ["a"]`, `workload: ignored_assertions = ["a"]`,
		"--faults=power", "--setting=cache=1", "--setting=cache=2", "--server-arg=-a",
	} {
		hash := configured(t, change).Configuration()
		if other, twice := seen[hash]; twice {
			t.Errorf("%q has the configuration of %q", change, other)
		}
		seen[hash] = change
	}
	if seen[configured(t, "--disk-model=ext4").Configuration()] != `disk: model = "ext4"` {
		t.Error("the flag and the key of the disk model differ")
	}
}

func TestTheFormOfAFileIsNotItsConfiguration(t *testing.T) {
	text := "# A comment moves all lines.\n" + strings.NewReplacer("get = 1, put = 1", "put = 1, get = 1", "min = 1, max = 9", "max = 9, min = 1").Replace(plainFile)
	f, err := clusterfile.Parse("another/folder/other.toml", []byte(text), programs.Faults())
	if err != nil {
		t.Fatal(err)
	}
	if systemFor(f).Configuration() != configured(t, "").Configuration() {
		t.Error("comments, the order of keys or the folder change the configuration")
	}
}

func TestPermittedFaults(t *testing.T) {
	all, kill := configured(t, "--faults=all"), configured(t, "--faults=kill")
	for p, want := range map[sim.Purpose][2]bool{
		faults.PurposeAimCrash: {true, true}, faults.PurposeClockStep: {true, false}, network.PurposeLost: {true, false}, nemesis.PurposeUpgrade: {false, false},
	} {
		if got := [2]bool{all.Permits(p), kill.Permits(p)}; got != want {
			t.Errorf("purpose %d: got %v, want %v", p, got, want)
		}
	}
}

func TestOnlyAFixChangesThePrograms(t *testing.T) {
	programs := func(old, with string) string {
		return systemFor(mustParse(t, strings.Replace(sample(t), old, with, 1))).Programs()
	}
	first := programs("", "")
	if programs("may_exit = true", "may_exit = false") != first || programs("--cache=", "--size=") == first {
		t.Error("an excuse must not change the programs, and an argument must")
	}
}
