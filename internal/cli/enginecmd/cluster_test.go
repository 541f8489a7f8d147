package enginecmd

import (
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/dev/testlevel"
)

var rewrite = flag.Bool("rewrite", false, "copy the module simclient into the folders start and python")

func TestCopyOfSimclient(t *testing.T) {
	var want []string
	for _, name := range must(filepath.Glob("../../../scenarios/hosted/simclient/*.*")) {
		if strings.HasSuffix(name, "_test.go") || filepath.Ext(name) == ".md" {
			continue
		}
		copied, content := filepath.Join("start", "sim", "simclient", filepath.Base(name)+".txt"), must(os.ReadFile(name))
		if filepath.Ext(name) == ".py" {
			copied = filepath.Join("python", filepath.Base(copied))
		} else {
			want = append(want, copied)
		}
		if *rewrite {
			must(0, os.WriteFile(copied, content, 0o644))
		} else if has, _ := os.ReadFile(copied); string(has) != string(content) {
			t.Errorf("%s differs from %s: run this test with -rewrite", copied, name)
		}
	}
	if got := must(filepath.Glob("start/sim/simclient/*")); !slices.Equal(got, want) {
		t.Errorf("the copy has %v, want %v", got, want)
	}
}

// The files of init cluster pass. The report and the seed file of a violation keep the flags of the command.
func TestStartRuns(t *testing.T) {
	t.Chdir(t.TempDir())
	simrun(t, cli.ExitPass, "init cluster mine", "--cluster mine campaign")
	needsSimulatedLinux(t, "mine")
	simrun(t, cli.ExitPass, "--cluster mine campaign mixed --seeds 1-3 --workers 1 --store store", "tested: the servers of mine/cluster.toml")
	simrun(t, cli.ExitPass, "report store", "tested: the servers of mine/cluster.toml;")
	simrun(t, cli.ExitViolation, "--cluster mine --server-arg=-data=/nowhere run calm --save a.seed", "chdir /nowhere", "--cluster mine --server-arg=-data=/nowhere replay")
	simrun(t, cli.ExitViolation, "replay a.seed", "this is the same run", "tested: the servers of mine/cluster.toml with --server-arg=-data=/nowhere")
	simrun(t, cli.ExitPass, "replay a.seed --server-arg=default --search 7", "passes now")
	t.Chdir("mine")
	simrun(t, cli.ExitViolation, "replay ../a.seed --explicit ../b.seed")
	t.Chdir("..")
	simrun(t, cli.ExitViolation, "replay b.seed", "this is the same run")
}

// With the scenario calm, half of the runs of a night would have no faults.
func TestJobsOfAClusterRunMixed(t *testing.T) {
	t.Chdir(t.TempDir())
	simrun(t, cli.ExitPass, "init cluster")
	simrun(t, cli.ExitPass, "init ci github --source https://example.com/raftsim.git", "scenarios  mixed\n")
}

// Without --cluster, simrun tests the built-in Raft, and says so.
func TestClusterFileAloneChangesNothing(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("PATH", "") // so a build would fail
	const campaign, hint = "campaign calm --seeds 1", "the built-in Raft; for the servers of cluster.toml, add --cluster ."
	simrun(t, cli.ExitPass, campaign, "tested: the built-in Raft\n")
	simrun(t, cli.ExitPass, "init cluster")
	for _, flags := range []string{"", " --quiet", " --format json", " --format junit", " --format github"} {
		t.Setenv("GITHUB_STEP_SUMMARY", "")
		simrun(t, cli.ExitPass, campaign+flags, hint)
	}
	simrun(t, cli.ExitPass, campaign, "--cluster . campaign mixed\n", "all pass, but the servers of cluster.toml did not run")
	simrun(t, cli.ExitPass, "run calm", hint)
	simrun(t, cli.ExitUsage, campaign+" --faults kill", "--faults needs a cluster.toml: name it with --cluster")
	simrun(t, cli.ExitUsage, "--cluster . measure", "measure tests only the built-in Raft, so it takes no --cluster")
	simrun(t, cli.ExitUsage, "--cluster . campaign mixde", `did you mean "mixed"`)
}

// One parser knows all flags. The help of a command has those that it uses.
func TestHelpAndCompletion(t *testing.T) {
	t.Chdir(t.TempDir())
	simrun(t, cli.ExitPass, "init cluster")
	simrun(t, cli.ExitPass, "help", "With a seed file:", "Only for the built-in Raft:", "--cluster file", " test ")
	simrun(t, cli.ExitPass, "help campaign", "--cluster file", "--server-version version", "--cover file")
	simrun(t, cli.ExitPass, "list --calls", "full:", " fsync", "partial: no O_TMPFILE\n    open openat\n")
	simrun(t, cli.ExitPass, "init --help", "init cluster writes", "init ci writes")
	if help := simrun(t, cli.ExitPass, "measure --help"); strings.Contains(help, "--cluster") {
		t.Errorf("measure offers a flag that it refuses:\n%s", help)
	}
	simrun(t, cli.ExitPass, "__complete campaign --clu", "--cluster\t")
	simrun(t, cli.ExitPass, "__complete run --disk-model e", "ext4\n")
	simrun(t, cli.ExitPass, "__complete --cluster . campaign --ignore L", "LIVE/server-not-ready\t")
}

// Commands that make no run do not wait for a build, and a saved record needs no cluster.toml.
func TestNoBuildWithoutRuns(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("PATH", "") // so a build would fail
	simrun(t, cli.ExitPass, "export canary --record -o a.record")
	simrun(t, cli.ExitPass, "init cluster")
	command(t, cli.ExitPass, "list", "the faults that cluster.toml says")
	edit("cluster.toml", "count = 1", "count = many")
	command(t, cli.ExitPass, "explain a.record", "tested: a recorded run of the built-in Raft")
	command(t, cli.ExitPass, "view -o a.html a.record")
	command(t, cli.ExitPass, "export a.record --perfetto")
	command(t, cli.ExitUsage, "--cluster . export mixed --record -o a.record --force", "cluster.toml:9")
}

// simrun refuses to guess between the servers of two projects.
func TestSeedFileFindsItsCluster(t *testing.T) {
	enterModule(t, map[string]string{"a/cluster.toml": "", "a/b/c/x.seed": "", "a/d/other.toml": "", "e/cluster.toml": "", "out/x.seed": ""})
	type search struct{ folder, seedFile, remembered, want string } // "" for a refusal
	all := []search{
		{".", "a/b/c/x.seed", "", "a/cluster.toml"},
		{"a/b/c", "x.seed", "", "../../cluster.toml"},
		{"a", "b/c/x.seed", "", "cluster.toml"},
		{"e", "../out/x.seed", "", "cluster.toml"},
		{"e", "../a/b/c/x.seed", "", ""},
		{"e", "../out/x.seed", "gone/cluster.toml", ""},
		{".", "out/x.seed", "a/d/other.toml", "a/d/other.toml"},
		{"e", "../out/x.seed", "a/d/other.toml", "../a/d/other.toml"},
		{".", "out/x.seed", "", ""},
	}
	if os.Symlink("../a/b/c", "e/link") == nil {
		all = append(all, search{".", "e/link/x.seed", "", "a/cluster.toml"})
	}
	for _, c := range all {
		t.Run(c.folder, func(t *testing.T) {
			t.Chdir(c.folder)
			m := remembered{file: c.seedFile, cluster: c.remembered}
			if got, err := m.findCluster(); filepath.ToSlash(got) != c.want || (err != nil) != (c.want == "") {
				t.Errorf("%+v: got %q, %v", c, got, err)
			}
		})
	}
}

// A fault that is permitted alone strikes in many runs. The report names a permitted fault that never struck.
func TestFewPermittedFaults(t *testing.T) {
	buildsServers(t)
	t.Chdir(t.TempDir())
	command(t, cli.ExitPass, "init cluster")
	edit("cluster.toml", `except = ["rot"]`, "window = '2s'\nsurvives = ['failed-sync', 'upgrade']") // it has no second build
	campaign := func(flags string) (report cli.Report) {
		out := command(t, cli.ExitPass, "campaign mixed --seeds 7-26 --workers 1 --format json --quiet"+flags)
		must(0, json.Unmarshal([]byte(out[strings.Index(out, "{\n"):]), &report))
		return report
	}
	if r := campaign(""); r.Counts["syncs_failed"] < 5 || r.Campaign.NeverFired != nil {
		t.Errorf("%d syncs failed, and these faults never struck: %v", r.Counts["syncs_failed"], r.Campaign.NeverFired)
	}
	edit("cluster.toml", "'upgrade'", "'full-disk'")
	if idle := campaign(" --set disk.full=1/1000000").Campaign.NeverFired; !slices.Equal(idle, []string{"no-space"}) {
		t.Errorf("these faults never struck: %v", idle)
	}
	// Texts have the names of cluster.toml.
	const rare = "--cluster . campaign mixed --seeds 7-26 --workers 1 --set disk.full=1/1000000 --store store"
	simrun(t, cli.ExitPass, rare, "faults that never took effect: full-disk")
	simrun(t, cli.ExitPass, "--cluster . campaign mixed --seeds 7 -v", "never checked: failures that come more than a timeout after")
	if testlevel.WithRepeats() {
		simrun(t, cli.ExitPass, rare+" --format junit", "never injected in 20 runs: full-disk")
	}
	simrun(t, cli.ExitPass, "report store -v", "- full-disk", "switched off in this night: messages, clock, goroutine, aimed, reset, sigterm,")
	simrun(t, cli.ExitInconclusive, "--cluster . campaign mixed --seeds 7-16 --faults full-disk --set disk.full=1/1000000", "inconclusive: no fault took effect")
	simrun(t, cli.ExitPass, "--cluster . run mixed -v --faults kill --seed 3", "kill (at any time) ")
	simrun(t, cli.ExitPass, "--cluster . list disturbances", "sigterm (at a call): a server gets SIGTERM")
	simrun(t, cli.ExitUsage, "--cluster . run mixed --set faults.kill=1", "kill is a fault, not an option")
}

// The step build of the jobs for CI relies on this.
func TestShardWithoutSeedsCompiles(t *testing.T) {
	buildsServers(t)
	t.Chdir(t.TempDir())
	t.Setenv("GOFLAGS", "-tags=prod")
	command(t, cli.ExitPass, "init cluster")
	edit("sim/server/main.go", "check(f.Sync())", "missing()")
	command(t, cli.ExitUsage, "campaign --seeds 1 --shard 2/2", "undefined: missing", "without -tags of your GOFLAGS")
}

// A mistake in a client shows before the long build of a server.
func TestClientsBuildFirst(t *testing.T) {
	buildsServers(t)
	t.Chdir(t.TempDir())
	command(t, cli.ExitPass, "init cluster")
	edit("sim/server/main.go", "check(f.Sync())", "inServer()")
	edit("sim/client/main.go", "defer c.Close()", "inClient()")
	command(t, cli.ExitUsage, "run calm", "undefined: inClient")
}
