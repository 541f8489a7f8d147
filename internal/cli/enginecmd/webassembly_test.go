package enginecmd

// These tests open the files that simrun-hosted of 2ea5a254 has written for a WebAssembly program.

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/store"
)

const (
	panicOfWebAssembly = "CRASH/program-ended: panic the folder exists, in main.main"
	stepForWebAssembly = "docs/start/upgrading.md#from-2ea5a254-2027-01-09"
)

func enterWebAssembly(t *testing.T) {
	enterFilesOf(t, "2ea5a254-wasm")
	t.Setenv("PATH", "") // so a build would fail
}

func TestSeedFilesOfWebAssemblyArePrinted(t *testing.T) {
	enterWebAssembly(t)
	must(0, os.WriteFile("cluster.toml", nil, 0o644)) // no command may need it
	for name, finding := range map[string]string{"small.seed": panicOfWebAssembly, "random.seed": storedFinding, "older-release.seed": "CRASH/program-ended"} {
		text := string(must(os.ReadFile(name)))
		for _, verb := range []string{"replay", "explain", "--cluster . replay", "explain --format markdown"} {
			out := simrun(t, cli.ExitInconclusive, verb+" "+name, "recorded was violation "+finding, "write a cluster.toml", stepForWebAssembly)
			for line := range strings.Lines(text) {
				if !strings.Contains(out, line) {
					t.Errorf("%s %s leaves out %q", verb, name, line)
				}
			}
		}
		for _, verb := range []string{"replay", "explain"} {
			var r cli.Report
			must(0, json.Unmarshal([]byte(simrun(t, cli.ExitInconclusive, verb+" --format json "+name)), &r))
			if r.Verdict != "inconclusive" || r.ExitCode != cli.ExitInconclusive || r.SeedText != text || cmp.Or(r.Replay.ExpectedIdentity, r.Replay.ExpectedSignature) != finding {
				t.Errorf("%s %s: %+v", verb, name, r)
			}
		}
	}
}

func TestSeedFilesOfWebAssemblyNeverPass(t *testing.T) {
	enterWebAssembly(t)
	for _, line := range []string{
		"replay -q", "replay --measure", "replay --known known.toml", "replay --explicit new.seed", "replay --format github",
		"shrink", "view", "likelihood", "bisect --good HEAD", "export --record", "export --go", "export --folder run",
	} {
		simrun(t, cli.ExitInconclusive, line+" small.seed", stepForWebAssembly)
	}
	simrun(t, cli.ExitInconclusive, "replay --format junit small.seed", `errors="1"`, stepForWebAssembly)

	must(0, os.Mkdir("seeds", 0o755))
	must(0, os.Rename("small.seed", "seeds/a.seed"))
	simrun(t, cli.ExitPass, "run calm --save seeds/b.seed")
	simrun(t, cli.ExitInconclusive, "replay seeds", stepForWebAssembly, "2 seed files: 1 pass, 1 inconclusive")
	simrun(t, cli.ExitInconclusive, "replay seeds --format junit", `tests="2"`, `errors="1"`)
	simrun(t, cli.ExitViolation, "run canary --save seeds/c.seed")
	simrun(t, cli.ExitViolation, "replay seeds", "1 pass, 1 with a violation, 1 inconclusive")
}

func TestOtherFilesOfWebAssemblyOpen(t *testing.T) {
	enterWebAssembly(t)
	simrun(t, cli.ExitPass, "explain small.record", "CRASH/program-ended", "The setting quick_start is 1", "The program does not end by itself")
	simrun(t, cli.ExitPass, "view small.record", "small.html")
	simrun(t, cli.ExitViolation, "report store -v", "6 runs", panicOfWebAssembly, storedFinding, "What broke", "two leaders in a term (the program never called guest.Elected)")

	must(0, os.Mkdir("servers", 0o755))
	simrun(t, cli.ExitPass, "init cluster servers")
	simrun(t, cli.ExitUsage, "--cluster servers campaign mixed --known known.toml", "executable file not found") // it has read the list
}

// The later nights have the scenario and the options of the first one, and several times the clean runs that a fix needs.
func TestNoNightFixesAFindingOfWebAssembly(t *testing.T) {
	enterWebAssembly(t)
	const campaign = "campaign mixed --set run.window=1500ms --set workload.clients=1 --set cluster.nodes=3 --store store"
	for day := 10; day <= 12; day++ {
		simrun(t, cli.ExitPass, fmt.Sprintf("%s --night 2027-01-%d --seeds %d00-%[3]d59", campaign, day, day))
	}
	var report struct {
		Store struct {
			Findings []struct {
				State   store.State
				Lacking []string `json:"not_clean_because"`
			}
		}
	}
	must(0, json.Unmarshal([]byte(simrun(t, cli.ExitPass, "report store --format json")), &report))
	if len(report.Store.Findings) != 2 {
		t.Fatalf("%+v", report)
	}
	for _, f := range report.Store.Findings {
		if f.State != store.NotSeen || !strings.Contains(fmt.Sprint(f.Lacking), "WebAssembly") {
			t.Errorf("%+v", f)
		}
	}
}
