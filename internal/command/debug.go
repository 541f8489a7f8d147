package command

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/engine/native"
	"raftsim/internal/gotest"
	"raftsim/internal/servers/cluster"
)

// keyboard has the line with which the user lets a stopped run go on.
var keyboard io.Reader = os.Stdin

// debugging is the flag --debug.
type debugging struct {
	place string // such as n2@1.5s
	out   io.Writer
	stop  interface{ Missed() bool }
}

// check refuses a command that cannot wait, and lifts the limit of real time for a run.
func (d *debugging) check(cmd *cobra.Command) error {
	switch {
	case d.place == "" || !makesRuns(cmd):
		return nil
	case cmd.Name() != "run" && cmd.Name() != "replay":
		return errors.New("--debug needs the command run or replay, like --debug n2@1.5s replay FILE")
	case cmd.Flags().Changed("hang"):
		return nil
	}
	return cmd.Flags().Set("hang", "0")
}

// prepare makes the first run of a system stop.
func (d *debugging) prepare(cmd *cobra.Command, system *cluster.System) error {
	if d.place == "" {
		return nil
	}
	d.out = cmd.ErrOrStderr()
	stop, err := system.StopAt(d.place)
	if err != nil {
		return fmt.Errorf("--debug: %w", err)
	}
	stop.Wait, d.stop = d.wait, stop
	return nil
}

// prepareTests is prepare for Go tests, whose process is n1.
func (d *debugging) prepareTests(cmd *cobra.Command, system *gotest.System) error {
	if d.place == "" {
		return nil
	}
	at, err := time.ParseDuration(strings.TrimPrefix(d.place, "n1@"))
	if err != nil || at < 0 {
		return fmt.Errorf("--debug: %q must be a virtual time, like 1.5s", d.place)
	}
	system.Stop = &gotest.Stop{At: at, Wait: d.wait}
	d.place, d.out, d.stop = "n1@"+at.String(), cmd.ErrOrStderr(), system.Stop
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
func (d *debugging) report(cmd *cobra.Command) {
	if d.stop != nil && d.stop.Missed() {
		fmt.Fprintf(d.out, "%s: --debug %s: the run did not stop, because that process has no turn at or after that time\n", cmd.Root().Name(), d.place)
	}
}
