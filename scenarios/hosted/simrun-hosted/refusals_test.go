package main

import (
	"os"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/sys/cpu"

	"raftsim/cmd/simrun/cli"
	"raftsim/scenarios"
)

// refused runs a command that must end with one line.
func refused(t *testing.T, line string, parts ...string) {
	t.Helper()
	if out := hostedCommand(t, cli.ExitUsage, line, parts...); strings.Count(out, "\n") != 1 {
		t.Errorf("%s: more than one line: %s", line, out)
	}
}

func TestSeedFileOfAnotherEngine(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("PATH", "") // so a build would fail
	hostedCommand(t, cli.ExitPass, "init cluster")
	builtin := must(scenarios.NewCatalogue(scenarios.Builtin()...))
	commands := map[string]string{"native": "simrun --cluster cluster.toml", "hosted": "simrun-hosted --program FOLDER", "kv": "simrun without --cluster"}
	for application, right := range commands {
		text := "-- case.toml --\nversion = 1\nscenario = 'calm'\nseed = 1\nbase = 'calm'\n[workload]\napplication = '" + application + "'\n-- overrides --\n"
		must(0, os.WriteFile("a.seed", []byte(text), 0o644))
		for engine, flag := range map[string]string{"native": "--cluster .", "hosted": "--program ."} {
			for _, tool := range []string{"replay", "shrink", "explain", "likelihood", "view"} {
				if engine != application {
					refused(t, flag+" "+tool+" a.seed", "a.seed:7: the file is for ", ": use "+right+"\n")
				}
			}
		}
		var out strings.Builder
		if application != "kv" && (cli.Main(builtin, []string{"replay", "a.seed"}, &out, &out) != cli.ExitUsage || !strings.HasSuffix(out.String(), ": use "+right+"\n")) {
			t.Errorf("simrun says: %s", &out)
		}
	}
}

// On other platforms, the platform is the first thing that is missing.
func TestUnsupportedIsRefused(t *testing.T) {
	enterModule(t, map[string]string{"a_test.go": "package mine\n"})
	hostedCommand(t, cli.ExitPass, "init cluster")
	both := func(parts ...string) {
		t.Helper()
		refused(t, "campaign mixed", parts...)
		refused(t, "test --native", parts...)
	}
	if platform := runtime.GOOS + "/" + runtime.GOARCH; platform != "linux/amd64" && platform != "linux/arm64" {
		both("this is "+platform, "WebAssembly")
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
		refused(t, "run mixed", parts...)
		refused(t, "campaign mixed --seeds 1-2 --workers 1 --quiet", parts...)
	}

	must(0, os.WriteFile("go", []byte("#!/bin/sh\necho '{\"GOVERSION\": \"go1.28.0\"}'\n"), 0o755))
	t.Setenv("PATH", must(os.Getwd()))
	refused(t, "campaign mixed", "this is go1.28.0", "GOTOOLCHAIN")
}
