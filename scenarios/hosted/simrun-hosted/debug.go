package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"raftsim/internal/servers/cluster"
	"raftsim/internal/servers/native"
)

// keyboard has the line with which the user lets a stopped run go on.
var keyboard io.Reader = os.Stdin

// debugging is the flag --debug.
type debugging struct {
	place string // such as n2@1.5s
	out   io.Writer
	stop  *cluster.Stop
}

// take checks the command of a subject with the flag, and returns it without a limit of real time for a run.
func (d *debugging) take(s *subject, command []string) ([]string, error) {
	switch {
	case s.debugAt == "" || !needsProgram(command) && len(command) > 0:
		return command, nil
	case len(command) == 0 || command[0] != "run" && command[0] != "replay":
		return nil, errors.New("--debug needs the command run or replay, like --debug n2@1.5s replay FILE")
	case s.cluster == "":
		return nil, errors.New("--debug needs a cluster.toml: name it with --cluster")
	}
	d.place, s.debug = s.debugAt, d
	return slices.Insert(command, 1, "--hang=0"), nil
}

// prepare makes the first run of a system stop, unless d is nil.
func (d *debugging) prepare(system *cluster.System) (err error) {
	if d == nil {
		return nil
	}
	if d.stop, err = system.StopAt(d.place); err != nil {
		return fmt.Errorf("--debug: %w", err)
	}
	d.stop.Wait = d.wait
	return nil
}

func (d *debugging) wait(at time.Duration, pid int, program *native.Binary) {
	name, _, _ := strings.Cut(d.place, "@")
	gdb, delve := program.Scripts()
	quoted := func(path string) string { return "'" + strings.ReplaceAll(path, "'", `'\''`) + "'" }
	fmt.Fprintf(d.out, `%s is process %d. It waits for its turn at %v. In another terminal, run one of these:

  dlv attach %[2]d --init %[4]s
  gdb -p %[2]d -x %[5]s

Set breakpoints there, and continue. Then press Enter here.
`, name, pid, at, quoted(delve), quoted(gdb))
	_, _ = bufio.NewReader(keyboard).ReadString('\n') // the end of the input lets the run go on too
}

// report says if the run has not stopped.
func (d *debugging) report() {
	if d.stop != nil && d.stop.Missed() {
		fmt.Fprintf(d.out, "simrun-hosted: --debug %s: the run did not stop, because that process has no turn at or after that time\n", d.place)
	}
}
