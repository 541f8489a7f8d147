//go:build linux && amd64

package enginecmd

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/dev/testlevel"
)

// lostWrite fails with a server of init cluster that does not sync its file, if the put ends within 20 ms.
const lostWrite = `-- case.toml --
version = 1
scenario = "mixed"
seed = 3
base = "calm"
operations = "listed"
[cluster]
nodes = 1
[workload]
application = "native"
clients = 1
keys = 1
[run]
window = "1s"
-- overrides --
power-at n1 #1 = at 20ms for 100ms
op c1 t0 = put k0 at n1 after 0s
`

const (
	serverFile = "node/main.go"
	syncs      = "check(f.Sync())"
	syncsNot   = "// no sync"
)

// tool runs a program, and returns its output. It must succeed or fail.
func tool(t *testing.T, succeeds bool, line ...string) string {
	t.Helper()
	out, err := exec.Command(line[0], line[1:]...).CombinedOutput()
	if (err == nil) != succeeds {
		t.Fatalf("%v: %v\n%s", line, err, out)
	}
	return strings.TrimSpace(string(out))
}

// enterProject makes the module of a user the working directory. It has the server of init cluster.
func enterProject(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"case.seed": lostWrite})
	command(t, cli.ExitPass, "init cluster")
	must(0, os.Rename("sim/server", "node"))
	edit("cluster.toml", "dir = \"sim\"\npackage = \"./server\"", `package = "./node"`)
	edit("go.mod", "go 1.24", "go 1.26")
}

// plantBug writes lost.seed, which records the violation.
func plantBug(t *testing.T) {
	edit(serverFile, syncs, syncsNot)
	command(t, cli.ExitViolation, "replay case.seed --explicit lost.seed")
}

// delayStart changes the server so that only a similar run shows the bug.
func delayStart() {
	edit(serverFile, `"sync"`, `"sync"; "time"`)
	edit(serverFile, "flag.Parse()", "flag.Parse(); time.Sleep(25 * time.Millisecond)")
}

// No commit has cluster.toml or the client, and the server in the checkout does not build.
func TestBisectServer(t *testing.T) {
	for _, name := range strings.Fields(tool(t, true, "git", "rev-parse", "--local-env-vars")) {
		t.Setenv(name, "")
		os.Unsetenv(name)
	}
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	enterProject(t)
	commit := func(subject string) string {
		tool(t, true, "git", "add", "go.mod", "node")
		tool(t, true, "git", "-c", "user.name=a", "-c", "user.email=a@example.com", "commit", "-m", subject)
		return tool(t, true, "git", "rev-parse", "HEAD")
	}
	tool(t, true, "git", "init")
	commit("good")
	plantBug(t)
	culprit := commit("bug")
	edit(serverFile, "func main", "fun main")
	commit("typo")
	edit(serverFile, "fun main", "func main")
	delayStart()
	commit("delay")
	command(t, cli.ExitInconclusive, "replay lost.seed --search 0", "another build")
	edit(serverFile, "func main", "uncommitted")
	state := func() string {
		return tool(t, true, "git", "status", "--short") + tool(t, true, "git", "diff") + tool(t, true, "git", "worktree", "list")
	}
	before := state()
	simrun(t, cli.ExitPass, "bisect lost.seed --good HEAD~3", "tested: the servers of cluster.toml", culprit+" is the first commit", "delay: shows the violation")
	must(0, os.WriteFile("old.seed", []byte(strings.Replace(textOf("lost.seed"), "behaviour = 10", "behaviour = 9", 1)), 0o644))
	simrun(t, cli.ExitUsage, "bisect old.seed --good HEAD~3 --bad HEAD~2 --search 2", "can be luck (before: 2 of 2 similar runs; now: 0 of 2)")
	simrun(t, cli.ExitPass, "bisect old.seed --good HEAD~3 --bad HEAD~2 --search 10", culprit+" is the first commit")
	must(0, os.Remove("old.seed"))
	command(t, cli.ExitUsage, "bisect lost.seed --good HEAD~3 --bad HEAD~1", "cannot be tried at HEAD~1", "does not build", "syntax error")
	if after := state(); after != before {
		t.Errorf("the checkout was\n%s\nand is\n%s", before, after)
	}

	edit(serverFile, "uncommitted", "func main")
	outside := filepath.Join(t.TempDir(), "copy")
	must(0, os.CopyFS(outside, os.DirFS(".")))
	command(t, cli.ExitUsage, "--cluster "+outside+" bisect lost.seed --good HEAD~3", "no source of the program under test is in the git repository")
}

// corpusTest replays the seed files beside it, and those of a missing folder.
const corpusTest = `package regress

import (
	"testing"

	"raftsim/scenarios"
	"raftsim/scenarios/servers"
	"raftsim/scenarios/simtest"
)

func TestCorpus(t *testing.T) {
	all, err := servers.Scenarios(t.Context(), "..", "--server-arg=-cache=false")
	if err != nil {
		t.Fatal(err)
	}
	cat, err := scenarios.NewCatalogue(all...)
	if err != nil {
		t.Fatal(err)
	}
	simtest.Corpus(t, cat, "missing")
	simtest.Corpus(t, cat, ".")
}
`

// The test is in another module than the server, so only servers.Scenarios can tell go test that the server has changed.
func TestExportedTest(t *testing.T) {
	root := must(filepath.Abs("../../.."))
	enterProject(t)
	plantBug(t)
	must(0, os.WriteFile("old.seed", shareLine.ReplaceAll([]byte(textOf("lost.seed")), nil), 0o644))
	command(t, cli.ExitPass, "export old.seed --go -o sim/old_test.go", "can pass by luck")
	edit("sim/old_test.go", "func Test", "func TestOld")
	simrun(t, cli.ExitViolation, "replay lost.seed --measure")
	must(0, os.WriteFile("arm.seed", []byte(strings.Replace(textOf("lost.seed"), "that fail:", "that fail on arm64:", 1)), 0o644))
	command(t, cli.ExitPass, "export arm.seed --go -o sim/arm_test.go")
	edit("sim/arm_test.go", "func Test", "func TestARM")
	idle := strings.Replace(textOf("lost.seed"), "-- overrides --\n", "-- overrides --\npower n1 remove t1 #50 = for 100ms\n", 1)
	must(0, os.WriteFile("idle.seed", []byte(idle), 0o644))
	command(t, cli.ExitPass, "export idle.seed --go -o sim/idle_test.go")
	edit("sim/idle_test.go", "func Test", "func TestIdle")
	must(0, os.WriteFile("older.seed", []byte(strings.Replace(idle, "behaviour = 10", "behaviour = 9", 1)), 0o644))
	command(t, cli.ExitPass, "export older.seed --go -o sim/older_test.go")
	edit("sim/older_test.go", "func Test", "func TestEarlierIdle")
	command(t, cli.ExitPass, "--server-arg=-cache=false export lost.seed --go -o sim/lost_test.go")
	if text := string(must(os.ReadFile("sim/lost_test.go"))); !strings.Contains(text, `"../cluster.toml", "--server-arg=-cache=false")`) {
		t.Error(text)
	}
	must(0, os.WriteFile("sim/corpus_test.go", []byte(corpusTest), 0o644))
	must(0, os.WriteFile("sim/kept.seed", []byte(textOf("lost.seed")), 0o644))
	must(0, os.WriteFile("sim/go.sum", must(os.ReadFile(filepath.Join(root, "go.sum"))), 0o644))
	tool(t, true, "go", "-C", "sim", "mod", "edit", "-require=raftsim@v0.0.0", "-replace=raftsim="+root)
	test := []string{"go", "-C", "sim", "test", "-mod=mod", "-vet=off", "-ldflags=-w", "-v", "."}
	fails := func(how string) {
		t.Helper()
		out := tool(t, false, test...)
		for _, want := range []string{how, "--- FAIL: TestCorpus/kept", "--- SKIP: TestCorpus/none"} {
			if !strings.Contains(out, want) {
				t.Errorf("want %q:\n%s", want, out)
			}
		}
	}
	edit(serverFile, syncsNot, syncs)
	out := tool(t, false, test...)
	// Only a file with a share of this architecture and search, and whose faults strike, can tell.
	for _, want := range []string{"passes now (before: 5 of ", "--- PASS: TestMixed", "--- PASS: TestCorpus/kept", "--- SKIP: TestOld", "--- SKIP: TestARM", "--- FAIL: TestIdle", "--- FAIL: TestEarlierIdle"} {
		if !strings.Contains(out, want) {
			t.Errorf("want %q:\n%s", want, out)
		}
	}
	must(0, os.Remove("sim/idle_test.go"))
	must(0, os.Remove("sim/older_test.go"))
	simrun(t, cli.ExitInconclusive, "replay arm.seed --search 10", "cannot tell (before: not measured")
	must(0, os.Remove("sim/arm_test.go"))
	edit(serverFile, syncs, syncsNot)
	if testlevel.Night() {
		fails("(LIN/not-linearizable), step")
	}
	delayStart()
	fails("a similar run breaks LIN/not-linearizable")
}
