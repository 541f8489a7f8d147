package enginecmd

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/dev/testlevel"
)

// enterCopy makes a module from a folder of testdata.
func enterCopy(t *testing.T, name string) {
	buildsServers(t)
	source := os.DirFS(must(filepath.Abs(filepath.Join("testdata", name))))
	must(0, os.CopyFS(enterModule(t, map[string]string{}), source))
}

func TestCgoReachesNoRealFileOrSocket(t *testing.T) {
	enterCopy(t, "withc")
	name, listener := filepath.Join(t.TempDir(), "real"), must(net.Listen("tcp", "127.0.0.1:0"))
	defer listener.Close()
	must(0, os.WriteFile(name, nil, 0o644))
	t.Setenv("REAL_FILE", name)
	t.Setenv("REAL_PORT", fmt.Sprint(listener.Addr().(*net.TCPAddr).Port))
	simrun(t, cli.ExitPass, "test --cgo -run Isolated --env REAL_FILE --env REAL_PORT", "1 passed")
	if _, err := os.Stat(name + ".new"); err == nil {
		t.Error("C has made a real file")
	}
}

func TestCgoFlags(t *testing.T) {
	enterCopy(t, "withc")
	simrun(t, cli.ExitUsage, "test --linker-flags=-lm", "needs --cgo")
	simrun(t, cli.ExitUsage, "test --memory 4", "like 4GiB")
	simrun(t, cli.ExitUsage, "test --cgo --race", "cannot run with --race")
	simrun(t, cli.ExitPass, "bundle . --cgo --linker-flags=-lm -o ../c.tar.gz")
	const test = "--bundle ../c.tar.gz test --shrink 0 "
	simrun(t, cli.ExitUsage, test+"--cgo=false", "--cgo=false")
	simrun(t, cli.ExitNotDeterministic, test+"-run Random", "not deterministic", "RDRAND")
	simrun(t, cli.ExitNotDeterministic, test+"-run Random --store ../store --night 1")
	simrun(t, cli.ExitNotDeterministic, test+"-run Random --store ../store --night 1")
	simrun(t, cli.ExitPass, test+"-run Large --memory 4GiB")
	simrun(t, cli.ExitViolation, test+"-run Large --memory 1GiB", "1024 MiB")
	file := must(filepath.Glob("simrun-out/*.seed"))[0]
	edit(file, ", libc ", ", libc older ")
	simrun(t, cli.ExitViolation, "replay "+file, "1024 MiB", "They differ in the C library, which")
}

// TestCgoSQLite needs the package libsqlite3-dev.
func TestCgoSQLite(t *testing.T) {
	enterCopy(t, "sqlite")
	simrun(t, cli.ExitPass, "--cluster . bundle -o ../c.tar.gz")
	const campaign = "--bundle ../c.tar.gz campaign mixed --shrink 0 --workers 1 --server-arg "
	simrun(t, cli.ExitViolation, campaign+"OFF --seeds 1-5 --stop-at LIN", "DUR/missing-sync: the write of db-wal", "a write was lost")
	simrun(t, cli.ExitPass, campaign+"FULL --seeds "+either(testlevel.WithRepeats(), "1-20", "1-3"))
	simrun(t, cli.ExitNotDeterministic, campaign+"FULL --server-arg random --seeds 1-5", "RDRAND")
	simrun(t, cli.ExitViolation, campaign+"FULL --server-arg rust --seeds 1-1", "panic: gap, in log.rs")
	if testlevel.WithRepeats() {
		edit("cluster.toml", `["power"]`, `["power", "failed-sync", "kill", "torn"]`)
		simrun(t, cli.ExitViolation, "--cluster . campaign mixed --shrink 0 --workers 1 --server-arg FULL --seeds 1-200 --stop-at LIN", "after a failed sync and a power loss")
	}

	edit("cluster.toml", "1GiB", "1GB")
	simrun(t, cli.ExitUsage, "--cluster . run calm", "cluster.toml:7", "like 4GiB")
	edit("cluster.toml", "1GB", "1GiB")
	edit("cluster.toml", "cgo = true", "")
	simrun(t, cli.ExitUsage, "--cluster . run calm", "cluster.toml:6", "needs cgo = true")
}

func TestReportsAboutABinary(t *testing.T) {
	buildsServers(t)
	source := must(filepath.Abs("../../servers/cluster/testdata/binary"))
	script := exec.Command("sh", "make.sh", enterModule(t, map[string]string{}))
	script.Dir = source
	must(script.Output())
	const campaign = "--cluster . campaign calm --shrink 0 --workers 1 --seeds 1-2"
	simrun(t, cli.ExitPass, campaign+" -v", "atomics", "gives_up")
	edit("cluster.toml", `"sync"`, `"random"`)
	simrun(t, cli.ExitNotDeterministic, campaign, "RDRAND")
	edit("cluster.toml", `"random"`, `"refused"`)
	const note = "note: the simulator refused these calls of the process: socket (family 17"
	simrun(t, cli.ExitViolation, campaign, note)
	must(0, os.WriteFile("share/new", nil, 0o644))
	simrun(t, cli.ExitViolation, "--cluster . replay "+must(filepath.Glob("simrun-out/*.seed"))[0], note, "differ in the files")
}

func TestCIForCgoHasNoRaceCampaign(t *testing.T) {
	t.Run("key", func(t *testing.T) { wantNoRaceCampaign(t, "cgo = true") })
	t.Run("tag", func(t *testing.T) { wantNoRaceCampaign(t, `tags = ["cgo"]`) })
}

func wantNoRaceCampaign(t *testing.T, setting string) {
	enterCopy(t, "sqlite")
	must(exec.Command("sed", "-i", "/^linker_flags/d; s/^cgo = true/"+setting+"/", "cluster.toml").Output())
	must(exec.Command("git", "init").Output())
	simrun(t, cli.ExitPass, "--cluster . init ci github --source https://example.com/raftsim.git")
	line := string(must(exec.Command("grep", "-rhoE", "^race_night_time=[^ ]*", ".").Output()))
	if strings.ContainsAny(line, "123456789") {
		t.Error(line)
	}
}
