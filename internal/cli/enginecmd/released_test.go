package enginecmd

import (
	"encoding/json"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/cli/listcmd"
	"raftsim/internal/gotest"
	"raftsim/internal/run/seedflags"
	"raftsim/internal/servers/cluster"
	"raftsim/internal/servers/programs"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

const storedFinding = "LIN/not-linearizable: get missed a write"

// enterReleased enters a copy of files that commit 42a42530 has written. Their server is that of init cluster, without the
// sync of its file.
func enterReleased(t *testing.T) { enterFilesOf(t, "42a42530") }

// enterFilesOf is enterReleased for any commit with a folder in testdata.
func enterFilesOf(t *testing.T, commit string) {
	released := must(filepath.Abs(filepath.Join("testdata", commit)))
	t.Chdir(t.TempDir())
	simrun(t, cli.ExitPass, "init cluster")
	must(0, os.Remove("cluster.toml"))
	must(0, os.CopyFS(".", os.DirFS(released)))
	edit("sim/server/main.go", "check(f.Sync())", "")
}

// releases has the folders of testdata that enterFilesOf takes, with the night of each store and its verdict. They have no
// sample of a bundle, because a bundle contains the simrun that reads it.
var releases = []struct {
	folder, night string
	code          int
}{
	{folder: "42a42530", night: "2026-12-27", code: cli.ExitViolation},
	{folder: "42a42530-exits", night: "2026-12-27", code: cli.ExitPass}, // its findings are known
	{folder: "a7cda2a8", night: "2027-01-03", code: cli.ExitViolation},
	{folder: "6242ed6b", night: "2027-01-04", code: cli.ExitViolation},
	{folder: "6f751d4e", night: "2027-01-05", code: cli.ExitViolation},
	{folder: "2ea5a254", night: "2027-01-09", code: cli.ExitViolation},
}

// matching returns the files that match any of some patterns.
func matching(patterns ...string) (names []string) {
	for _, pattern := range patterns {
		names = append(names, must(filepath.Glob(pattern))...)
	}
	return names
}

func TestTheFilesOfEachReleaseOpen(t *testing.T) {
	for _, release := range releases {
		t.Run(release.folder, func(t *testing.T) {
			enterFilesOf(t, release.folder)
			t.Setenv("PATH", "") // so a build would fail
			if out := simrun(t, release.code, "report store -v --night "+release.night, "== Explanation of"); strings.Contains(out, "skipped") {
				t.Error(out)
			}
			for _, name := range matching("*.record") {
				simrun(t, cli.ExitPass, "explain "+name, "What broke")
			}
			for _, name := range matching("known.toml") {
				must(0, new(campaign.Known).ReadKnown(catalogueFor(textOf("cluster.toml")), name))
			}
			for _, name := range matching("core.seed") {
				simrun(t, cli.ExitViolation, "replay "+name, "reproduced", "DUR/vote-not-on-disk", "this is the same run")
			}
			for _, name := range matching("*.seed", "store/nights/*/*.seed") {
				openReleasedCase(t, name)
			}
		})
	}
}

// catalogueFor returns the scenarios for the text of a released file, without a build.
func catalogueFor(text string) *scenarios.Catalogue {
	switch {
	case strings.Contains(text, "# core: "):
		return must(scenarios.NewCatalogue(scenarios.Builtin()...))
	case strings.Contains(text, "# flag: --package=mine"):
		tests := &gotest.System{Package: gotest.Package{Name: "mine"}}
		return must(scenarios.NewCatalogue(tests.Scenario()))
	}
	servers := cluster.NewSystem(must(programs.Open("cluster.toml", seedflags.Read(text))))
	return must(scenarios.NewCatalogue(servers.Scenarios()...))
}

// openReleasedCase checks that a file has its finding, and that its count of similar runs can show a fix only if today's search has made it.
func openReleasedCase(t *testing.T, name string) {
	text := textOf(name)
	expect := must(campaign.Read(catalogueFor(text), name)).Expect
	if expect.Verdict != scenarios.Violation || expect.Identity == "" {
		t.Errorf("%s has lost its finding: %+v", name, expect)
	}
	count, other := expect.OlderSimilar, expect.Similar
	if strings.Contains(text, "\nbehaviour = 10\n") {
		count, other = other, count
	}
	isCounted := runtime.GOARCH != "arm64" && strings.Contains(text, "# similar runs that fail: ")
	if other.Runs > 0 || isCounted != (count.Runs > 0) {
		t.Errorf("%s has the count %v, and the older count %v", name, expect.Similar, expect.OlderSimilar)
	}
}

func TestReleasedFilesOpen(t *testing.T) {
	enterReleased(t)
	t.Setenv("PATH", "") // so a build would fail
	simrun(t, cli.ExitViolation, "report store -v", "Night 2026-12-27", "8 runs", storedFinding, "What broke")
	simrun(t, cli.ExitUsage, "campaign mixed --seeds 1 --store store --night 2026-12-28", "has cases of real servers", "--cluster")
	simrun(t, cli.ExitViolation, "report store", "Night 2026-12-27")
	simrun(t, cli.ExitPass, "explain lost.record", "LIN/not-linearizable", "n1 loses power", "a recorded run of simrun-hosted --faults power")
	simrun(t, cli.ExitPass, "export lost.seed --go", `servers.Scenarios(t.Context(), "cluster.toml", "--faults=power")`)
}

// Real servers take the options that they took then, some of the table run, and none that only the built-in Raft has.
func TestOptionsOfServers(t *testing.T) {
	enterReleased(t)
	var report struct{ List []listcmd.ListedOption }
	must(0, json.Unmarshal([]byte(simrun(t, cli.ExitPass, "--cluster . list --options --format json")), &report))
	var got []string
	for _, option := range report.List {
		got = append(got, option.Key)
	}
	want := strings.Fields(string(must(os.ReadFile("options.txt"))))
	want = slices.Insert(want, slices.Index(want, "run.max_steps"), "run.early_end")
	want = append(want, "run.fixed_clock", "run.outer_godebug", "run.steer_past", "run.runtime", "run.revision", "run.behaviour")
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	simrun(t, cli.ExitUsage, "--cluster . campaign mixed --set faults.wipe=1x1/2", "faults.wipe")
}
