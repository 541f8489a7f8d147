//go:build linux && amd64

package native

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"raftsim/internal/sweep"
)

// imageWorker returns a worker that makes images often.
func imageWorker(t *testing.T) *Worker {
	w := NewWorker()
	w.shelf.tapes, w.shelf.mostImages, w.shelf.spacing = 48, 96, 64
	t.Cleanup(w.Forget)
	return w
}

// variant is a run of a program in which something happens at a time.
type variant struct {
	args string
	seed uint64
	at   time.Duration
	what int
}

// play returns the output, the end and the digest of the run.
func (v variant) play(t *testing.T, worker *Worker) string {
	w := newWorld(t, v.seed)
	m, stacks := w.n1, ""
	w.worker, m.config.AtPlace = worker, stallFirst(3)
	m.start(strings.Fields(v.args)...)
	switch w.pass(v.at); v.what % 4 {
	case 0:
		m.step = time.Hour
	case 1:
		m.process.Signal(SIGTERM)
	case 2:
		m.process.Kill()
		m.config.Files.ProcessEnded()
		m.start(strings.Fields(v.args)...)
	case 3:
		stacks = m.process.Stacks()
	}
	m.poke()
	w.pass(time.Minute)
	defer worker.Close()
	return fmt.Sprintln(&m.output, m.process.Exit(), w.run.Kernel.Digest().Sum(), stacks)
}

// compare makes the run from the start and from images.
func (v variant) compare(t *testing.T, worker *Worker) string {
	t.Helper()
	var got string
	want := v.play(t, NewWorker())
	if ok := worker.FromImages(func() { got = v.play(t, worker) }); !ok || got != want {
		t.Fatalf("%+v from images: %v, %s\nfrom the start: %s", v, ok, got, want)
	}
	return got
}

func TestRunsFromImagesEqualRunsFromTheStart(t *testing.T) {
	for args, length := range map[string]time.Duration{"ledger": time.Second, "ledger stores": time.Second, "churn": 50 * time.Millisecond} {
		worker, runs, different := imageWorker(t), sweep.Size(16, 400), make(map[string]bool)
		for i := range runs {
			different[variant{args, 1, length * time.Duration(1+i*37%101) / 101, i}.compare(t, worker)] = true
		}
		if s := worker.Savings(); s.Resumed < runs/4 || s.Repeated > s.Taped/2 || len(different) < min(runs/4, 20) {
			t.Errorf("%s: %+v in %d runs, %d different ones", args, s, runs, len(different))
		}
	}
}

func TestTheSameRunNeedsNoProcess(t *testing.T) {
	worker, v := imageWorker(t), variant{args: "ledger", seed: 1, at: time.Second / 2, what: 1}
	v.compare(t, worker)
	first := worker.Savings()
	if v.compare(t, worker); worker.Savings() != (Savings{Real: first.Real, Taped: first.Real, Kept: first.Kept}) {
		t.Errorf("got %+v after %+v", worker.Savings(), first)
	}
	// Outside FromImages, the same worker neither uses nor keeps anything.
	first = worker.Savings()
	v.play(t, worker)
	v.seed++
	if v.play(t, worker); worker.Savings() != first || len(worker.shelf.byStart) != 1 {
		t.Errorf("got %+v after %+v, and %d tapes", worker.Savings(), first, len(worker.shelf.byStart))
	}
}

// children counts the processes of the test, with its zombies.
func children(t *testing.T) (n int) {
	entries, err := os.ReadDir("/proc")
	check(t, err)
	for _, e := range entries {
		if status, _ := os.ReadFile("/proc/" + e.Name() + "/status"); strings.Contains(string(status), fmt.Sprintf("\nPPid:\t%d\n", os.Getpid())) {
			n++
		}
	}
	return n
}

func TestImagesKeepToTheirRoom(t *testing.T) {
	newWorld(t, 1) // the go command is a child too
	worker, before := imageWorker(t), children(t)
	s := &worker.shelf
	s.room = room{tapes: 2, mostImages: 4, tapeBytes: 3 << 20, imageBytes: 24 << 20, spacing: 16}
	for i := range sweep.Size(24, 1000) {
		variant{"ledger", uint64(i / 8), time.Duration(1+i*37%101) * 10 * time.Millisecond, i}.compare(t, worker)
		kept := len(s.byStart) + s.images.Len()
		if got := children(t) - before; got != kept || len(s.byStart) > s.tapes || s.tapeSize > s.tapeBytes || s.imageSize > s.imageBytes || s.images.Len() > s.mostImages {
			t.Fatalf("run %d: %d processes, %d tapes of %d bytes, %d images of %d bytes", i, got, len(s.byStart), s.tapeSize, s.images.Len(), s.imageSize)
		}
	}
	if worker.Forget(); children(t) != before || s.tapeSize != 0 || s.imageSize != 0 || s.Resumed == 0 {
		t.Errorf("%d processes and %d+%d bytes are left after %+v", children(t)-before, s.tapeSize, s.imageSize, s.Savings)
	}
}

func TestWorkerGivesUpImages(t *testing.T) {
	for _, args := range []string{"unsteady", "ledger"} {
		worker, v := imageWorker(t), variant{args: args, seed: 1, at: time.Second / 2, what: 3}
		if !worker.FromImages(func() { v.play(t, worker) }) {
			t.Fatal(args, "fails in its first run")
		}
		for _, tape := range worker.shelf.byStart {
			if pid := tape.origin.pid; args == "ledger" {
				check(t, unix.Kill(pid, unix.SIGKILL))
				for unix.Waitid(unix.P_PID, pid, new(unix.Siginfo), unix.WEXITED|unix.WNOWAIT, nil) == unix.EINTR {
				}
			}
		}
		v.what = 0
		if worker.FromImages(func() { v.play(t, worker) }) || len(worker.shelf.byStart) > 0 || worker.FromImages(func() { t.Error("it tries again") }) {
			t.Error(args, "goes on with images")
		}
	}
}

func TestLimitsHoldForCopies(t *testing.T) {
	for mode, want := range map[string]Limit{"spin": Spin, "eat": Memory} {
		worker := imageWorker(t)
		for run := range 2 {
			m := newWorld(t, 1).n1
			if m.w.worker, m.config.Memory = worker, 128<<20; want == Spin {
				m.config.Patience = 200 * time.Millisecond
			}
			ok := worker.FromImages(func() { m.start(mode).w.pass(time.Second) })
			if err, _ := errors.AsType[*LimitError](m.process.Exit().Err); !ok || err == nil || err.Limit != want || !strings.Contains(err.Stacks, "main."+mode+"()") {
				t.Errorf("%s, run %d: %v, %#v", mode, run, ok, err)
			}
		}
	}
}

// verdictOf runs a seccomp program for a call from the gate at address 0.
func verdictOf(program []uint64, number, first, second uint64) uint64 {
	data, value := map[uint64]uint64{0: number, 4: unix.AUDIT_ARCH_X86_64, 16: first, 24: second}, uint64(0)
	for at := 0; ; at++ {
		code, k := program[at]&0xffff, program[at]>>32
		switch {
		case code == unix.BPF_RET:
			return k
		case code == unix.BPF_ABS:
			value = data[k]
		case code == unix.BPF_JMP|unix.BPF_JEQ && value == k, code == unix.BPF_JMP|unix.BPF_JGT && value > k, code == unix.BPF_JMP|unix.BPF_JGE && value >= k:
			at += int(program[at] >> 16 & 255)
		default:
			at += int(program[at] >> 24 & 255)
		}
	}
}

func TestFilterAllowsOnlyTheForkOfImages(t *testing.T) {
	const flags = unix.CLONE_PARENT | unix.CLONE_PARENT_SETTID | uint64(unix.SIGCHLD)
	var more [][3]uint64
	plain, forking := filter(0, false), filter(0, true)
	for number := range uint64(500) {
		for _, first := range []uint64{0, unix.PR_SET_PDEATHSIG, unix.PR_SET_PTRACER, uint64(unix.SIGCHLD), flags, flags | unix.CLONE_VM} {
			for _, second := range []uint64{0, uint64(unix.SIGKILL)} {
				if verdictOf(plain, number, first, second) != verdictOf(forking, number, first, second) && number != unix.SYS_GETPPID {
					more = append(more, [3]uint64{number, first, second})
				}
			}
		}
	}
	if got, want := fmt.Sprint(more), fmt.Sprint([][3]uint64{{unix.SYS_CLONE, flags, 0}, {unix.SYS_CLONE, flags, 9}, {unix.SYS_PRCTL, unix.PR_SET_PDEATHSIG, 9}}); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
