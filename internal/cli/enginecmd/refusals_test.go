package enginecmd

import (
	"os"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/sys/cpu"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/dev/testlevel"
	"raftsim/scenarios"
	"raftsim/scenarios/servers"
)

func refusedInOneLine(t *testing.T, line string, parts ...string) {
	t.Helper()
	if out := command(t, cli.ExitUsage, line, parts...); strings.Count(out, "\n") != 1 {
		t.Errorf("%s: more than one line: %s", line, out)
	}
}

func TestCommandsWithoutRuns(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("PATH", "") // so a build would fail
	command(t, cli.ExitUsage, "--cluster nowhere list", "nowhere", "init cluster")
	command(t, cli.ExitUsage, "--server-arg=-x list", "needs a cluster.toml")
	command(t, cli.ExitPass, "init cluster", "campaign mixed")
	command(t, cli.ExitUsage, "init cluster", "cluster.toml exists")
	command(t, cli.ExitPass, "list rules", "server-not-ready")
	command(t, cli.ExitUsage, "list --server-arg=${nmae}", "--server-arg: ${nmae} is unknown")
	command(t, cli.ExitUsage, "list --cluster", "--cluster needs a value")
	edit("cluster.toml", "count = 1", "count = many")
	command(t, cli.ExitPass, "--help", "init cluster")
	if out := command(t, cli.ExitUsage, "campaign mixed", "cluster.toml:9: "); strings.Count(out, "\n") != 1 {
		t.Errorf("more than one line: %s", out)
	}
}

// A Go test gets the same scenarios as the command.
func TestClusterScenarios(t *testing.T) {
	buildsServers(t)
	t.Chdir(t.TempDir())
	command(t, cli.ExitPass, "init cluster")
	all, err := servers.Scenarios(t.Context(), ".", "--disk-model=ext4", "--server-arg=-cache=true")
	cat := must(scenarios.NewCatalogue(must(all, err)...))
	res := must(scenarios.NewRunner(cat).Run(must(cat.Case("calm", 2)), scenarios.RunOptions{}))
	command(t, cli.ExitPass, "run calm --seed 2 --disk-model ext4 --server-arg -cache=true", scenarios.FormatDigest(res.Digest))
}

// On other platforms, the platform is the first thing that is missing.
func TestUnsupportedIsRefused(t *testing.T) {
	testlevel.Costly(t, "builds servers")
	enterModule(t, map[string]string{"a_test.go": "package mine\n"})
	command(t, cli.ExitPass, "init cluster")
	both := func(parts ...string) {
		t.Helper()
		refusedInOneLine(t, "campaign mixed", parts...)
		refusedInOneLine(t, "test", parts...)
	}
	if platform := runtime.GOOS + "/" + runtime.GOARCH; platform != "linux/amd64" && platform != "linux/arm64" {
		both("this is "+platform, "start a container")
		return
	}
	feature := map[string]*bool{"amd64": &cpu.X86.HasAES, "arm64": &cpu.ARM64.HasAES}[runtime.GOARCH]
	*feature = false
	both("AES", "another machine")
	*feature = true

	const main = "package main\n\nimport \"syscall\"\n\nfunc main() { "
	for text, parts := range map[string][]string{
		main + `syscall.ForkExec("/bin/true", nil, nil) }`: {"n1 (server): the program starts another program", "switch that off"},
		main + `syscall.Sethostname([]byte("a")) }`:        {"the system call sethostname", "switch off"},
		"package main\n\nimport \"C\"\n\nfunc main() {}":   {"sim/server needs cgo", "pure Go"},
	} {
		must(0, os.WriteFile("sim/server/main.go", []byte(text), 0o644))
		refusedInOneLine(t, "run mixed", parts...)
		refusedInOneLine(t, "campaign mixed --seeds 1-2 --workers 1 --quiet", parts...)
	}

	must(0, os.WriteFile("go", []byte("#!/bin/sh\necho '{\"GOVERSION\": \"go1.28.0\"}'\n"), 0o755))
	t.Setenv("PATH", must(os.Getwd()))
	refusedInOneLine(t, "campaign mixed", "this is go1.28.0", "GOTOOLCHAIN")
}
