//go:build linux && (amd64 || arm64)

package enginecmd

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/gotest"
)

const nativeTests = `package store

import (
	"fmt"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"
)

func TestMain(m *testing.M) {
	if code := m.Run(); !testing.Short() {
		os.Exit(code)
	}
	awaitLeader()
}

func awaitLeader() { time.Sleep(100 * time.Hour) }

func TestMachine(t *testing.T) {
	f, err := os.OpenFile("../fixtures/a.txt", os.O_RDWR, 0)
	if err == nil {
		err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX)
	}
	var word string
	if fmt.Fscan(f, &word); err != nil || word != "real" {
		t.Fatal(word, err)
	}
	f.WriteAt([]byte("fake"), 0)
	l, _ := net.Listen("tcp", "localhost:0")
	if _, err := net.Dial("tcp", l.Addr().String()); err != nil {
		t.Fatal(err)
	}
	time.Sleep(10 * time.Minute)
}

func TestOrder(t *testing.T) {
	c := make(chan string, 3)
	for _, s := range strings.Fields("a b c") {
		go func() { c <- s }()
	}
	if order := <-c + <-c + <-c; order[0] == 'a' {
		t.Error("order", order)
	}
}

func TestSkips(t *testing.T)  { t.Skip() }
func TestExits(t *testing.T)  { os.Exit(0) }
func TestStuck(t *testing.T)  { awaitLeader() }
func TestStarts(t *testing.T) { os.StartProcess("/bin/true", nil, new(os.ProcAttr)) }
func TestCalls(t *testing.T)  { syscall.Sethostname([]byte("a")) }
`

func TestNativeTests(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{
		"store/store_test.go": nativeTests, "store/a_windows_test.go": "package store\n", "fixtures/a.txt": "real\n", "large": "",
		"withc/c.go": "package withc\n\nimport \"C\"\n", "usesc/a_test.go": "package usesc\n\nimport _ \"mine/withc\"\n",
	})
	must(0, os.Truncate("large", gotest.ModuleRoom+1))
	const test = "test ./store "
	command(t, cli.ExitPass, test+"--run Machine --runs 2 -v", "ok    mine/store  2 seeds, 20m0", "1 passed", "without cgo: a_windows_test.go", "files beyond that: 1, such as ")
	if text := string(must(os.ReadFile("fixtures/a.txt"))); text != "real\n" {
		t.Errorf("the real file has %q", text)
	}
	simrun(t, cli.ExitPass, "test ./store -run Machine -v", "CPU time by purpose: new seeds 1 ", "ok    mine/store  1 seed, 10m0")
	command(t, cli.ExitInconclusive, test+"--run Skips|Order --skip Order", "none  mine/store", "no test ran; 1 skipped")
	command(t, cli.ExitViolation, test+"--run Machine|Exits", "os.Exit(0)", "FAIL  mine/store")
	command(t, cli.ExitViolation, test+"--run Stuck|Machine --short --timeout 20m", "store.awaitLeader", "test timed out")
	command(t, cli.ExitViolation, test+"--run Skips --short -v", "store.awaitLeader", "still runs at the limit")

	out := command(t, cli.ExitViolation, test+"--run Order --runs 20", " of 20 seeds fail")
	failure := regexp.MustCompile(`order a..`).FindStringSubmatch(out)
	if failure == nil {
		t.Fatal(out)
	}
	command(t, cli.ExitViolation, commandIn(t, out, "replay"), failure[0], "reproduced")

	for line, part := range map[string]string{
		test + "--run Starts": "in TestStarts: the program starts another program (/bin/true)",
		test + "--run Calls":  "the system call sethostname",
	} {
		if out := command(t, cli.ExitInconclusive, line, part); strings.Contains(out, "FAIL") {
			t.Error(out)
		}
	}
	command(t, cli.ExitUsage, "test ./usesc", "the package mine/withc needs cgo")
}

// commandIn returns the arguments of the first command with a name in an output. Only -v prints the command replay;
// without it, that command gets the whole case of the first finding.
func commandIn(t *testing.T, out, name string) string {
	t.Helper()
	out = regexp.MustCompile(`\\\n +`).ReplaceAllString(out, "") // a long command has several lines
	found := regexp.MustCompile(`(?m) (` + name + ` \S+\.seed)$`).FindStringSubmatch(out)
	if other := regexp.MustCompile(`(?m) (?:shrink|explain) (\S+?)(-small)?\.seed$`).FindStringSubmatch(out); found == nil && other != nil && name == "replay" {
		return "replay " + other[1] + ".seed"
	}
	if found == nil {
		t.Fatalf("no command %s in\n%s", name, out)
	}
	return found[1]
}

func writeKnown(lines ...string) {
	text := ""
	for _, line := range lines {
		text += "[[known]]\nreason = 'old'\n" + line + "\n"
	}
	must(0, os.WriteFile("known.toml", []byte(text), 0o600))
}
