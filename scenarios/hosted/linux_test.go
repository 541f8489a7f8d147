package hosted

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/engine/linux/sockets"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// tries runs the program in testdata/linux.
type tries struct{ modes }

// The subtests share one compilation.
func TestLinux(t *testing.T) {
	m := tries{modes{program: compile(t, "testdata/linux")}}
	var err error
	if m.cat, err = scenarios.NewCatalogue(Scenarios(m.program)...); err != nil {
		t.Fatal(err)
	}
	t.Run("calls", m.testCalls)
	t.Run("unknown model", m.testUnknownModel)
	t.Run("model of a case", m.testModelOfCase)
	t.Run("dials", m.testDials)
	t.Run("stored file", m.testStoredFile)
}

// A program gets the results of Linux. It gets them also while it follows a record, and after it has left one.
func (m tries) testCalls(t *testing.T) {
	const (
		power = "power-at n2 #0 = at 500ms for 100ms"
		lost  = "<> no such file or directory"
		kept  = "<kept> <nil>"
	)
	// The second runner follows no record, because each of its runs has another environment than the one before.
	r, afresh := scenarios.NewRunner(m.cat), scenarios.NewRunner(m.cat)
	for _, c := range []struct {
		env, fault string
		want       []string // lines that the servers write
	}{
		{env: "TRY=files", want: []string{
			"n1 write to a read-only file: bad file number", "n1 truncate a read-only file: invalid argument",
			"n1 read from a write-only file: bad file number", "n1 open a directory for writes: is a directory",
			"n1 path through a file: not a directory", "n1 seek before 0: invalid argument 0", "n1 rename into itself: invalid argument <nil>",
			"n1 syscall.Fsync: <nil>", "n1 links: content content a/file L---------", "n1 O_NOFOLLOW: too many symbolic links",
			"n1 RemoveAll keeps the target of a link: <nil> <nil>", "n1 Chtimes: <nil> true", "n1 a read ends after a sync: true", "n1 pipe: 200000",
		}},
		{"TRY=power SIM_DISK=lenient", power, []string{
			"n2 /a/sync: " + kept, "n2 /a/raw: " + kept, "n2 /a/plain: <> <nil>", "n2 /a/unnamed: " + lost, "n2 /b/named: " + kept,
			"n2 /b/below/file: " + kept, "n2 /c/deep/file: " + kept,
		}},
		{"TRY=power", power, []string{"n2 /a/unnamed: " + lost, "n2 /b/named: " + kept, "n2 /b/below/file: " + lost, "n2 /c/deep/file: " + lost}},
		{"TRY=power SIM_DISK=EXT4", power, []string{"n2 /a/plain: <> <nil>", "n2 /a/unnamed: " + kept, "n2 /c/deep/file: " + kept}},
		{env: "TRY=addresses", want: []string{
			"n2 two loopback addresses: 127.0.0.1:7001 127.0.0.2:7001", "n2 port in use: address already in use",
			"n2 address of another machine: address not available", "n2 IPv6 loopback: 127.0.0.1:7001",
			"n1 connection: 10.0.0.1:32768 10.0.0.2:7000", "n2 connection: 10.0.0.2:7000 10.0.0.1:32768",
			"n1 loopback of another machine: connection refused", "n1 no such machine: network is unreachable",
			"n1 cannot use the address 10.0.0.3:7000: the servers are 10.0.0.1 to 10.0.0.2", "n1 chosen port: 10.0.0.1:555",
		}},
		{env: "TRY=options", want: []string{
			"n1 options: <nil> <nil> <nil> <nil> <nil> <nil>", "n2 options: <nil> <nil> <nil> <nil> <nil> <nil>",
			"n1 too many probes: invalid argument", "n2 after a close without lingering: connection reset by peer",
		}},
		{"TRY=silent", power, []string{"n1 read: connection reset by peer 1s"}},
		{env: "TRY=stuck", want: []string{"n1 KiB written: 2048 deadline", "n2 read: 8388608"}},
		{"TRY=silent", "power-at n2 #0 = at 500ms for 3s", []string{"n1 read: connection timed out 3s"}},
		{env: "TRY=ends", want: []string{
			"n1 close with unread data: connection reset by peer broken pipe", "n1 writes to a closed peer: <nil> broken pipe",
			"n2 after CloseWrite: question <nil>", "n1 answer: 6", "n1 after CloseRead: EOF",
		}},
		{env: "TRY=tls", want: []string{"n1 names: n1 [10.0.0.2] [127.0.0.1] true", "n2 names: n2 [10.0.0.2] [127.0.0.1] true", "n2 over TLS: secret"}},
	} {
		m.program.Env = strings.Fields(c.env)
		run := func(r *scenarios.Runner, o scenarios.RunOptions, line string) *scenarios.Result {
			next := m.caseOf(t, 2, slices.DeleteFunc([]string{c.fault, line}, func(s string) bool { return s == "" })...)
			next.Options.Run.Window, next.Options.Workload.Pause = 4*time.Second, time.Second
			res, err := r.Run(next, o)
			if err != nil {
				t.Fatal(err)
			}
			return res
		}
		told := new(story)
		first := run(r, scenarios.RunOptions{Narrator: told}, "home c1 = 1")
		var lines []string
		for line := range strings.Lines(strings.ReplaceAll(told.String(), "  writes: ", " ")) {
			lines = append(lines, strings.Join(strings.Fields(line)[1:], " "))
		}
		missing := slices.DeleteFunc(slices.Clone(c.want), func(line string) bool { return slices.Contains(lines, line) })
		if len(missing) > 0 || first.Verdict != scenarios.Pass {
			t.Errorf("%s: %v, and the story lacks %q:\n%s", c.env, first.Verdict, missing, told)
		}
		for range 2 { // one run makes the records, and the next one follows them
			if res := run(r, scenarios.RunOptions{}, "home c1 = 1"); res.Digest != first.Digest {
				t.Errorf("%s: digest %x, and with records %x", c.env, first.Digest, res.Digest)
			}
		}
		const pause = "pause n1 #0 = at 5ms for 10ms"
		if got, want := run(r, scenarios.RunOptions{}, pause), run(afresh, scenarios.RunOptions{}, pause); got.Digest != want.Digest {
			t.Errorf("%s with a pause: digest %x, and with records %x", c.env, want.Digest, got.Digest)
		}
	}
}

func (m tries) testUnknownModel(t *testing.T) {
	m.program.Env = []string{"SIM_DISK=zfs"}
	if _, err := scenarios.NewRunner(m.cat).Run(m.caseOf(t, 1), scenarios.RunOptions{}); err == nil || !strings.Contains(err.Error(), "must be posix, ext4 or lenient") {
		t.Errorf("the run ended with the error %v", err)
	}
}

func (m tries) testModelOfCase(t *testing.T) {
	m.program.Env = []string{"TRY=power"}
	c := m.caseOf(t, 2, "power-at n2 #0 = at 500ms for 100ms")
	keeps := func() bool {
		told := new(story)
		if _, err := scenarios.NewRunner(m.cat).Run(c, scenarios.RunOptions{Narrator: told}); err != nil {
			t.Fatal(err)
		}
		return strings.Contains(told.String(), "/c/deep/file: <kept>")
	}
	m.program.Env = []string{"TRY=power", "SIM_DISK=ext4"}
	if keeps() {
		t.Error("the variable has replaced the model of the case")
	}
	m.program.Env = []string{"TRY=power"}
	c.Overrides = slices.DeleteFunc(c.Overrides, func(d sim.Disturbance) bool { return d.Key.Purpose() == purposeDiskModel })
	if !keeps() {
		t.Error("a case without the line lacks the model lenient")
	}
}

// A program can give up a dial at every moment, even if its goroutines stand still for a while. Then it
// has no connection, or one that works.
func (m tries) testDials(t *testing.T) {
	m.program.Env = []string{"TRY=dials"}
	output := new(bytes.Buffer)
	code, _, err := m.program.RunAlone(Alone{Seed: 1, Root: t.TempDir(), Directory: "/", Output: output, stalls: true})
	if want := "some connected: true and some given up: true\n"; err != nil || code != 0 || output.String() != want {
		t.Errorf("exit code %d, %v:\n%s", code, err, output)
	}
}

// An earlier release has written the file. Its line still names the same packet.
func (m tries) testStoredFile(t *testing.T) {
	m.program.Env = []string{"TRY=count"}
	f, err := campaign.Read(m.cat, "testdata/released.seed")
	if err != nil {
		t.Fatal(err)
	}
	r, err := campaign.Replay(m.cat, f, scenarios.RunOptions{}, time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	if v, _ := r.Result.Primary(); r.Outcome != campaign.Reproduced || r.Missed != 0 || !strings.Contains(v.Detail, "number 3 is late") {
		t.Errorf("%s: %v", r.Summary(), r.Result.Violations)
	}
}

func TestAllPacketsOfSocketsHaveAKind(t *testing.T) {
	for i, name := range sockets.Kinds() {
		if socketKinds[i] >= packetKinds {
			t.Errorf("packetNames lacks %q", name)
		}
	}
}
