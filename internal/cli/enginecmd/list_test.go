//go:build linux && amd64

package enginecmd

import (
	"os"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

func TestListsAreAboutRealServers(t *testing.T) {
	t.Chdir(t.TempDir())
	must(0, os.WriteFile("cluster.toml", []byte(storeInMemoryFile), 0o644))
	simrun(t, cli.ExitPass, "--cluster . list --options", `workload.application="native"`, `workload.pause="100ms"`, `run.window="1s"`, `a seed file without it has "3s"`)
	out := simrun(t, cli.ExitPass, "--cluster . list --disturbances", "EPOCH names the connection")
	if strings.Contains(out, "EPOCH is a term") || strings.Contains(out, "aim-members") {
		t.Errorf("the legend is that of the built-in Raft:\n%s", out)
	}
}
