package native

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/sys/unix"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/abi"
	"raftsim/internal/engine/build"
)

// programOfHost names the program of testdata/children for a test that runs as the host.
const programOfHost = "RAFTSIM_TEST_CHILDREN"

func startPart(t *testing.T, b *Binary, seed uint64, part string) *machine {
	w := newWorld(t, seed)
	w.binary = b
	return w.n1.start(part)
}

func TestChildren(t *testing.T) {
	testlevel.Costly(t, "builds programs")
	if program := os.Getenv(programOfHost); program != "" {
		m := startPart(t, mustBuild(t, build.Source{Binary: program}), 1, "stays")
		m.w.pass(time.Second)
		fmt.Println(strings.Trim(fmt.Sprint(realIDs(m)), "[]"))
		time.Sleep(time.Hour)
	}
	program := filepath.Join(t.TempDir(), "children")
	if out, err := exec.Command("gcc", "-w", "-pthread", "-o", program, "testdata/children/children.c").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	binary := mustBuild(t, build.Source{Binary: program, Include: []string{"sh"}})
	for part := range strings.FieldsSeq("forks waits groups execs descriptors heirs memory proc rights stops orphans futexes others identities") {
		t.Run(part+" as on Linux", func(t *testing.T) {
			want, exit := onRealKernel(t, program, part)
			var digests []string
			for _, seed := range []uint64{1, 1, 2, 3} {
				m := startPart(t, binary, seed, part)
				if diff := cmp.Diff(want, m.finish(exit)); diff != "" {
					t.Fatalf("seed %d (-real +simulated):\n%s", seed, diff)
				}
				digests = append(digests, fmt.Sprint(*m.config.Digest))
			}
			if digests[0] != digests[1] {
				t.Error("one seed gives two runs")
			}
		})
	}
	t.Run("only the simulated machine", func(t *testing.T) {
		for part, want := range map[string]string{"real": "No such file", "namespaces": "not permitted", "capabilities": "20080522 a804253a"} {
			if got := startPart(t, binary, 1, part).finish(Exit{}); !strings.Contains(got, want) {
				t.Errorf("%s: %s", part, got)
			}
		}
	})
	t.Run("a call without its effect fails", func(t *testing.T) {
		if got := startPart(t, binary, 1, "refusals").finish(Exit{}); !strings.Contains(got, "= -9 ") {
			t.Error(got)
		}
	})
	t.Run("a kill marks a robust mutex, and a power loss does not", func(t *testing.T) {
		for lostPower, want := range map[bool]string{false: "Success\nOwner died\n", true: "Success\nDevice or resource busy\n"} {
			w := newWorld(t, 1)
			w.binary, w.n1.config.LostPower = binary, func() bool { return lostPower }
			for range 2 {
				w.n1.start("robust")
				w.pass(time.Second)
				w.n1.process.Kill()
				w.n1.config.Files.ProcessEnded()
			}
			if got := w.n1.output.String(); got != want {
				t.Errorf("with a power loss %v: %q", lostPower, got)
			}
		}
	})
	t.Run("all end with the first", func(t *testing.T) {
		for part, want := range map[string]string{"bomb": "at most 128 processes at once", "lacks": "in the child process children[101], the program makes the system call reboot", "leaves": "<nil>"} {
			m := startPart(t, binary, 1, part)
			m.w.pass(time.Second)
			if got := fmt.Sprint(m.process.Exit().Err); !strings.Contains(got, want) || len(m.w.worker.guests) > 0 {
				t.Errorf("%s ends with %s, and leaves %d real processes", part, got, len(m.w.worker.guests))
			}
		}
	})
	t.Run("each has the filter, and ends with a kill", func(t *testing.T) {
		m := startPart(t, binary, 1, "stays")
		m.w.pass(time.Second)
		ids := realIDs(m)
		var filters []string
		for _, id := range ids {
			status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", id))
			check(t, err)
			_, filter, _ := strings.Cut(string(status), "NoNewPrivs:")
			filter, _, _ = strings.Cut(filter, "Speculation")
			filters = append(filters, filter)
		}
		if len(ids) != 4 || len(slices.Compact(filters)) != 1 || !strings.Contains(filters[0], "Seccomp:\t2") {
			t.Errorf("%d processes have the filters %q", len(ids), filters)
		}
		awaitEnds(t, ids, m.process.Kill)
	})
	t.Run("none outlives its host", func(t *testing.T) {
		host := exec.Command(os.Args[0], "-test.run=^TestChildren$")
		host.Env = append(os.Environ(), programOfHost+"="+program)
		out, err := host.StdoutPipe()
		check(t, err)
		check(t, host.Start())
		defer host.Wait()
		defer host.Process.Kill()
		ids := make([]int, 4)
		_, err = fmt.Fscan(out, &ids[0], &ids[1], &ids[2], &ids[3])
		check(t, err)
		awaitEnds(t, ids, func() { check(t, host.Process.Kill()) })
	})
}

func realIDs(m *machine) (ids []int) {
	for p := range m.process.All {
		ids = append(ids, p.guest.pid)
	}
	return ids
}

// permits runs a filter for a call of the guest's one real instruction.
func permits(program []uint64, gate, call uint64, arguments ...uint64) bool {
	const load, equal, above, atLeast, finish = 0x20, 0x15, 0x25, 0x35, 0x06
	data := map[uint64]uint64{0: call, 4: arch.audit, 8: gate + 1}
	for i, a := range arguments {
		data[16+8*uint64(i)] = a
	}
	for at, word := 0, uint64(0); ; at++ {
		code, yes, no, value := program[at]&0xffff, int(program[at]>>16&0xff), int(program[at]>>24&0xff), program[at]>>32
		switch {
		case code == finish:
			return value == unix.SECCOMP_RET_ALLOW
		case code == load:
			word = data[value]
		case code == equal && word == value, code == above && word > value, code == atLeast && word >= value:
			at += yes
		default:
			at += no
		}
	}
}

func TestFilterPermitsOnlyTheFlagsOfAFork(t *testing.T) {
	const gate = 0x1000
	ofBinary, ofGo := filter(gate, true), filter(gate, false)
	if len(ofBinary) > len(abi.SimHeader{}.Filter) {
		t.Fatalf("the header has no room for %d instructions", len(ofBinary))
	}
	for _, c := range []struct {
		call      uint64
		arguments []uint64
		want      bool
	}{
		{call: unix.SYS_CLONE, arguments: []uint64{unix.CLONE_PARENT | uint64(unix.SIGCHLD)}, want: true},
		{call: unix.SYS_CLONE, arguments: []uint64{uint64(unix.SIGCHLD)}},
		{call: unix.SYS_CLONE, arguments: []uint64{abi.SimRealFork | unix.CLONE_NEWUSER}},
		{call: unix.SYS_CLONE, arguments: []uint64{abi.SimRealFork | unix.CLONE_VM}},
		{call: unix.SYS_PRCTL, arguments: []uint64{unix.PR_SET_PDEATHSIG, uint64(unix.SIGKILL)}, want: true},
		{call: unix.SYS_PRCTL, arguments: []uint64{unix.PR_SET_PDEATHSIG, 0}},
		{call: unix.SYS_PRCTL, arguments: []uint64{unix.PR_SET_TSC, uint64(unix.SIGKILL)}},
		{call: unix.SYS_CLONE3}, {call: unix.SYS_FORK}, {call: unix.SYS_VFORK}, {call: unix.SYS_EXECVE}, {call: unix.SYS_EXECVEAT}, {call: unix.SYS_KILL},
	} {
		if permits(ofBinary, gate, c.call, c.arguments...) != c.want || permits(ofGo, gate, c.call, c.arguments...) {
			t.Errorf("%s%x has the wrong verdict", nameOf(int64(c.call)), c.arguments)
		}
	}
}
