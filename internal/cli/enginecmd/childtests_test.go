//go:build linux && (amd64 || arm64)

package enginecmd

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/dev/testlevel"
)

// toolProgram does what its first argument says.
const toolProgram = `package main

import (
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"time"
)

func main() {
	switch os.Args[1] {
	case "describe":
		dir, _ := os.Getwd()
		fmt.Println(os.Args[2:], os.Getenv("COLOUR"), dir, os.Getpid(), os.Getppid())
		fmt.Fprintln(os.Stderr, "to stderr")
		os.Exit(3)
	case "copy":
		io.Copy(os.Stdout, os.Stdin)
	case "hold":
		f, _ := os.Create("/tmp/lock")
		syscall.FcntlFlock(f.Fd(), syscall.F_SETLK, &syscall.Flock_t{Type: syscall.F_WRLCK})
		l, _ := net.Listen("unix", "socket")
		fmt.Println("ready")
		c, _ := l.Accept()
		for b := make([]byte, 1); ; fmt.Fprintln(c, time.Now().UnixNano()) {
			c.Read(b)
			defer f.Close()
		}
	case "polite":
		signals := make(chan os.Signal, 1)
		signal.Notify(signals, syscall.SIGTERM)
		fmt.Println("ready")
		<-signals
	case "parent":
		cmd := exec.Command("inner")
		cmd.Stdout = os.Stdout
		if len(os.Args) > 2 {
			cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
		}
		cmd.Run()
	case "unknown":
		syscall.Sethostname([]byte("a"))
	}
}
`

const innerProgram = `package main

import ("fmt"; "time")

func main() { fmt.Println("ready"); sleeps() }

func sleeps() { time.Sleep(1000 * time.Hour) }
`

const processTests = `package a

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"
)

const tool = "/src/bin/tool"

func want(t *testing.T, got, want any) {
	t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Fatalf("got %.200q, want %.200q", fmt.Sprint(got), fmt.Sprint(want))
	}
}

func ready(t *testing.T, cmd *exec.Cmd) io.Reader {
	out, _ := cmd.StdoutPipe()
	want(t, cmd.Start(), nil)
	line, _ := bufio.NewReader(out).ReadString('\n')
	want(t, line, "ready\n")
	return out
}

func TestGoodStart(t *testing.T) {
	cmd := exec.Command("../bin/tool", "describe", "a b", "")
	cmd.Dir, cmd.Env = "../cmd", []string{"COLOUR=red"}
	out, err := cmd.CombinedOutput()
	want(t, err, "exit status 3")
	want(t, string(out), fmt.Sprintln("[a b ] red /src/cmd", cmd.Process.Pid, os.Getpid())+"to stderr\n")
	want(t, cmd.Process.Pid == os.Getpid(), false)
	_, err = syscall.Wait4(-1, nil, 0, nil)
	want(t, err, syscall.ECHILD)
	_, err = os.StartProcess(tool, nil, &os.ProcAttr{Dir: "/none", Sys: new(syscall.SysProcAttr)})
	want(t, os.IsNotExist(err), true)

	p, _ := os.StartProcess(tool, []string{"tool", "describe", "inherited"}, &os.ProcAttr{Files: []*os.File{nil, os.Stdout}})
	p.Wait()
	info, err := os.Stat("../cmd/tool/tool")
	want(t, err, nil)
	t.Log(info.Size())
}

func TestGoodPipes(t *testing.T) {
	text := strings.Repeat("more than a pipe holds\n", 10_000)
	cmd := exec.Command(tool, "copy")
	cmd.Stdin = strings.NewReader(text)
	out, err := cmd.Output()
	want(t, err, nil)
	want(t, string(out), text)
}

func TestGoodMachine(t *testing.T) {
	cmd := exec.Command(tool, "hold")
	cmd.Dir = "/tmp"
	ready(t, cmd)
	lock := func() error {
		f, _ := os.OpenFile("/tmp/lock", os.O_RDWR, 0)
		defer f.Close()
		return syscall.FcntlFlock(f.Fd(), syscall.F_SETLK, &syscall.Flock_t{Type: syscall.F_WRLCK})
	}
	want(t, []error{lock(), lock()}, []error{syscall.EAGAIN, syscall.EAGAIN})
	c, err := net.Dial("unix", "../../tmp/socket")
	want(t, err, nil)
	answers := bufio.NewReader(c)
	for range 10 {
		time.Sleep(time.Second)
		for range 200 {
			time.Now()
		}
		var theirs int64
		mine := time.Now().UnixNano()
		c.Write([]byte{0})
		fmt.Fscanln(answers, &theirs)
		want(t, theirs > mine && theirs < time.Now().UnixNano(), true)
	}

	cmd.Process.Signal(syscall.SIGSTOP)
	c.Write([]byte{0})
	c.SetReadDeadline(time.Now().Add(time.Minute))
	_, err = answers.ReadString('\n')
	want(t, os.IsTimeout(err), true)
	cmd.Process.Signal(syscall.SIGCONT)
	c.SetReadDeadline(time.Time{})
	_, err = answers.ReadString('\n')
	want(t, err, nil)

	cmd.Process.Kill()
	want(t, cmd.Wait(), "signal: killed")
	_, err = answers.ReadString('\n')
	want(t, []error{err, lock(), cmd.Process.Kill()}, []error{io.EOF, nil, os.ErrProcessDone})
}

func TestGoodSignals(t *testing.T) {
	for signal, result := range map[os.Signal]string{syscall.SIGTERM: "<nil>", os.Interrupt: "signal: interrupt"} {
		cmd := exec.Command(tool, "polite")
		ready(t, cmd)
		cmd.Process.Signal(signal)
		want(t, cmd.Wait(), result)
	}
}

// The pipe ends only with the grandchild.
func TestGoodGroups(t *testing.T) {
	cmd := exec.Command(tool, "parent")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	out := ready(t, cmd)
	group, _ := syscall.Getpgid(cmd.Process.Pid)
	syscall.Kill(-group, syscall.SIGKILL)
	io.ReadAll(out)

	cmd = exec.Command(tool, "parent", "with a signal for the orphan")
	out = ready(t, cmd)
	cmd.Process.Kill()
	io.ReadAll(out)
	ready(t, exec.Command(tool, "parent")) // these end with the run
}

func TestGoodSelf(t *testing.T) {
	if os.Getenv("CHILD") != "" {
		os.Exit(7)
	}
	cmd := exec.Command(os.Args[0], "-test.run=GoodSelf")
	cmd.Env = []string{"CHILD=1"}
	want(t, cmd.Run(), "exit status 7")
}

func TestUnknown(t *testing.T) { exec.Command(tool, "unknown").Run() }
func TestBroken(t *testing.T)  { exec.Command("../several/broken").Run() }
func TestScript(t *testing.T)  { exec.Command("../scripts/tool").Run() }
func TestForeign(t *testing.T) { exec.Command("sort").Run() }
func TestEndless(t *testing.T) { exec.Command(os.Args[0], "-test.run=Endless").Run() }

func TestMain(m *testing.M) {
	if code := m.Run(); !testing.Short() {
		os.Exit(code)
	}
	exec.Command("inner").Run()
}
`

func TestTestsStartPrograms(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{
		"a/a_test.go": processTests, "cmd/tool/main.go": toolProgram, "scripts/tool": "#!/bin/sh\n",
		"several/inner.go": innerProgram, "several/broken.go": "package main\n\nfunc main() { missing() }\n",
	})
	const test = "test ./a --workers 1 --shrink 0 "
	simrun(t, cli.ExitPass, test+"-run Good -count "+either(testlevel.WithRepeats(), "10", "2"), "6 passed")
	simrun(t, cli.ExitPass, test+"-run GoodStart -v", "[inherited]  /src/a ")
	simrun(t, cli.ExitViolation, test+"-run GoodPipes -short -v", "still runs at the limit", "main.sleeps")
	for name, part := range map[string]string{
		"Unknown": "in the child tool: the program makes the system call sethostname",
		"Broken":  "undefined: missing",
		"Script":  "starts another program (../scripts/tool)",
		"Foreign": "starts another program (sort)",
		"Endless": "at most 128 processes",
	} {
		simrun(t, cli.ExitInconclusive, test+"-run "+name, "in Test"+name, part)
	}
}

// voterProgram checks and sets a vote in two steps. Another process can come between them.
const voterProgram = `package main

import ("os"; "strconv"; "time")

func main() {
	at, _ := strconv.ParseInt(os.Args[1], 10, 64)
	time.Sleep(time.Until(time.Unix(0, at)))
	if _, err := os.Stat("/tmp/vote"); err == nil {
		os.Exit(1)
	}
	os.Create("/tmp/vote")
}
`

const voterTests = `package mine

import ("fmt"; "os/exec"; "testing"; "time")

func TestEarlier(t *testing.T) { exec.Command("./voter").Run() }

func TestVote(t *testing.T) {
	at := time.Now().Add(time.Second).UnixNano()
	a, b := exec.Command("./voter", fmt.Sprint(at)), exec.Command("./voter", fmt.Sprint(at+500_000))
	a.Start()
	b.Start()
	if first, second := a.Wait(), b.Wait(); first == nil && second == nil {
		t.Error("two votes")
	}
}
`

func TestRaceBetweenChildren(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"a_test.go": voterTests, "cmd/voter/main.go": voterProgram})
	simrun(t, cli.ExitPass, "test --workers 1 -count 20 --max-delay 0")
	out := simrun(t, cli.ExitViolation, "test -v --workers 1 -count 200 -failfast --shrink 1h", "two votes", "needs 1 delay")
	fileFor := func(name string) string { return regexp.MustCompile(name + ` (\S+\.seed)`).FindStringSubmatch(out)[1] }
	whole, small := fileFor("replay"), fileFor("explain")
	if text := string(must(os.ReadFile(small))); !strings.Contains(text, "only-test = TestVote") {
		t.Errorf("the key of the delay depends on the child of the earlier test:\n%s", text)
	}
	simrun(t, cli.ExitPass, "explain "+small, "of child 1 (voter) waits", "in main.main (main.go:11)")

	// A program that the user has built changes no run.
	must(0, os.WriteFile("cmd/voter/voter", []byte("\x7fELF and more"), 0o700))
	must(0, os.WriteFile("voter", []byte("\x7fELF and more"), 0o700))
	const replays = 10
	replayed := simrun(t, cli.ExitViolation, "replay --format json "+strings.Repeat(whole+" ", replays))
	if strings.Count(replayed, `"same_digest": true`) != replays {
		t.Errorf("not all replays have the digest:\n%.3000s", replayed)
	}

	// A change of only the child is another build.
	must(0, os.WriteFile("cmd/voter/main.go", []byte(voterProgram+"\nfunc init() { println() }\n"), 0o600))
	simrun(t, cli.ExitViolation, "replay --format json "+small, `"other_build": true`)
}
