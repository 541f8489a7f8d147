//go:build linux && amd64

package enginecmd

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

const leakingTests = `package mine

import ("fmt"; "runtime"; "strings"; "sync"; "testing"; "time")

func serve() { <-make(chan int) }

func checkLeaks(t *testing.T) {
	t.Helper()
	time.Sleep(20 * time.Second)
	runtime.GC() // from now on, a stack has the minutes of its wait
	all := make([]byte, 1<<16)
	for _, stack := range strings.Split(string(all[:runtime.Stack(all, true)]), "\n\n") {
		if strings.Contains(stack, ".serve(") {
			t.Error("left over:", stack)
		}
	}
}

func TestFirst(t *testing.T) { t.Error("first") }
func TestLeaks(t *testing.T) { go serve() }
func TestAgain(t *testing.T) { go serve() }

func TestSlow(t *testing.T) {
	var m sync.Mutex
	began := time.Now()
	m.Lock()
	m.Unlock()
	if time.Since(began) > time.Millisecond {
		go serve()
	}
}

func Example() {
	fmt.Println("one\ntwo")
	// Output: one
}
`

func TestOneLeakIsOneEntry(t *testing.T) {
	buildsServers(t)
	source := leakingTests
	for i := range 20 {
		source += fmt.Sprintf("func TestVictim%d(t *testing.T) { checkLeaks(t) }\n", i)
	}
	enterModule(t, map[string]string{"a_test.go": source})
	must(0, os.WriteFile("go.mod", []byte("module a.org/mine/v2\n\ngo 1.24\n"), 0o644))
	compileOnce(t)
	out := simrun(t, cli.ExitViolation, "test -v --shrink 1h -skip Again|Slow", "3 distinct failures", "12 more failures",
		"the same cause fails TestVictim1,", "seed 1: TestVictim0: the failure needs", `| got "one\ntwo", want "one"`)
	const want = "[seed 1: TestFirst\n seed 1: Example\n seed 1: TestVictim0\n]"
	if got := regexp.MustCompile(`seed 1: \w+\n`).FindAllString(out, -1); fmt.Sprint(got) != want || strings.Contains(out, "TestVictim1:") {
		t.Error(out)
	}
	simrun(t, cli.ExitViolation, "replay simrun-out/a.org--mine--v2-TEST-failed-1-2.seed", "TestVictim1", "this is the same run")
	simrun(t, cli.ExitPass, "test -run Leaks|Again", "in mine/v2.serve (a_test.go:5); also in 1 other test")
	simrun(t, cli.ExitViolation, "test --shrink 0 -count 20 -run Slow|Victim0", "a delay in an earlier test")
}
