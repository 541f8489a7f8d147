package enginecmd

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

func TestRuntimeOfGoTests(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"sound_test.go": textOf("testdata/runtime/sound_test.go"), "racy_test.go": textOf("testdata/runtime/racy_test.go")})
	simrun(t, cli.ExitPass, "test --workers 1 -count 30 -run Sound", "8 passed")
	for _, race := range []string{"Type", "Function", "Pointer", "Bubble", "Cond"} {
		simrun(t, cli.ExitViolation, "test --workers 1 -count 200 -failfast --shrink 0 -run Racy"+race, "TestRacy"+race)
	}
}

func TestFeaturesOfGo127(t *testing.T) {
	buildsServers(t)
	tests := textOf("testdata/runtime/go127_test.go")
	enterModule(t, map[string]string{"a_test.go": tests})
	edit("go.mod", "go 1.24", "go 1.27\n\ngodebug fips140=only")
	const command = "test --workers 1 --shrink 0 --experiments off "
	simrun(t, cli.ExitPass, command+"-count 3 -run FIPS")
	simrun(t, cli.ExitViolation, command+"-count 1 --leaks -run Leak", "waits to send")
	simrun(t, cli.ExitViolation, command+"-count 40 -run JSON --out cases")
	if files := must(filepath.Glob("cases/*.seed")); len(files) != 1 {
		t.Errorf("one error gives the files %v", files)
	}
	const entry = "[[known]]\nfinding = 'TEST/failed: TestJSON: %s: json unable to unmarshal JSON boolean into Go int, in mine'\nreason = 'a test'\nversion = 4\n"
	_, source, _ := strings.CutLast(strings.TrimSpace(tests), "\n")
	must(0, os.WriteFile("known.toml", fmt.Appendf(nil, entry, source), 0o644))
	simrun(t, cli.ExitPass, command+"-count 10 -run JSON|FIPS --known known.toml")
}

// The server waits for a lock in a loop, and has a ticker of 100 µs. Neither is endless work.
func TestServerThatSpinsAndTicks(t *testing.T) {
	buildsServers(t)
	t.Chdir(t.TempDir())
	simrun(t, cli.ExitPass, "init cluster .")
	edit("sim/server/main.go", `"sync"`, `"sync"; "time"`)
	edit("sim/server/main.go", "flag.Parse()", `flag.Parse()
	loaded := false
	time.AfterFunc(time.Millisecond, func() { mutex.Lock(); loaded = true; mutex.Unlock() })
	for done := false; !done; {
		mutex.Lock()
		done = loaded
		mutex.Unlock()
	}
	go func() {
		for range time.Tick(100 * time.Microsecond) {
			mutex.Lock()
			_ = time.Now()
			mutex.Unlock()
		}
	}()`)
	text := string(must(os.ReadFile("cluster.toml")))
	must(0, os.WriteFile("cluster.toml", []byte(strings.Replace(text, "[faults]", "[faults]\nwork = \"5ms\"", 1)), 0o644))
	simrun(t, cli.ExitPass, "--cluster . run calm --set workload.pause=3s --set run.max_steps=5000")
}
