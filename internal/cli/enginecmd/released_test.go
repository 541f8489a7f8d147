package enginecmd

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/cli/listcmd"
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

func TestReleasedFilesOpen(t *testing.T) {
	enterReleased(t)
	t.Setenv("PATH", "") // so a build would fail
	simrun(t, cli.ExitViolation, "report store -v", "Night 2026-12-27", "8 runs", storedFinding, "What broke")
	simrun(t, cli.ExitUsage, "campaign mixed --seeds 1 --store store --night 2026-12-28", "has cases of real servers", "--cluster")
	simrun(t, cli.ExitViolation, "report store", "Night 2026-12-27")
	simrun(t, cli.ExitPass, "explain lost.record", "LIN/not-linearizable", "n1 loses power", "a recorded run of simrun-hosted --faults power")
	simrun(t, cli.ExitPass, "export lost.seed --go", `servers.Scenarios(t.Context(), "cluster.toml", "--faults=power")`)
}

// Real servers take the options that they took then, run.early_end and the versions, and none that only the built-in Raft has.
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
	want = append(want, "run.runtime", "run.revision", "run.behaviour")
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	simrun(t, cli.ExitUsage, "--cluster . campaign mixed --set faults.wipe=1x1/2", "faults.wipe")
}
