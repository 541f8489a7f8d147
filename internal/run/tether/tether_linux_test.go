package tether

import (
	"bufio"
	"context"
	"io"
	"os"
	"os/exec"
	"syscall"
	"testing"
)

// build has a grandchild that writes a second line if it survives.
func build(ctx context.Context, out *os.File) error {
	c := exec.CommandContext(ctx, "sh", "-c", "((echo begun; sleep 60; echo survived) & wait) & wait")
	c.Stdout = out
	return Run(c)
}

func checkEnds(t *testing.T, start func(out *os.File), end func()) {
	t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	start(w)
	lines := bufio.NewReader(r)
	first, _ := lines.ReadString('\n')
	end()
	w.Close()
	rest, _ := io.ReadAll(lines)
	if first != "begun\n" || len(rest) > 0 {
		t.Errorf("the build wrote %q, and then %q", first, rest)
	}
}

func TestBuildEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error)
	checkEnds(t, func(out *os.File) { go func() { ended <- build(ctx, out) }() }, func() {
		cancel()
		err := <-ended
		if err == nil {
			t.Error("a cancelled build has no error")
		}
	})
}

func TestBuildEndsWithItsCommand(t *testing.T) {
	if os.Getenv("TETHER_COMMAND") != "" {
		t.Fatal(build(t.Context(), os.Stdout))
	}
	for _, signal := range []os.Signal{syscall.SIGTERM, syscall.SIGKILL} {
		command := exec.Command(os.Args[0], "-test.run="+t.Name())
		command.Env = append(os.Environ(), "TETHER_COMMAND=1")
		checkEnds(t, func(out *os.File) {
			command.Stdout = out
			err := command.Start()
			if err != nil {
				t.Fatal(err)
			}
		}, func() {
			_ = command.Process.Signal(signal) // the output shows a failure
			_ = command.Wait()
		})
	}
}
