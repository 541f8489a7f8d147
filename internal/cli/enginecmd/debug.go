package enginecmd

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/engine/native"
	"raftsim/internal/gotest"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/cluster"
	"raftsim/sim"
)

// keyboard has the line with which the user lets a stopped run go on.
var keyboard io.Reader = os.Stdin

// keepsOptimizations is a variable of the environment.
const keepsOptimizations = "SIMRUN_DEBUG_OPTIMIZED"

// debugging is the flag --debug, and --stop-at of a replay with real processes.
type debugging struct {
	place string // such as n2@1.5s
	out   io.Writer
	stop  *native.Stop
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

// newStop returns nil if the command line asks for none. at is the time of --debug.
func (d *debugging) newStop(cmd *cobra.Command, at string) (stop *native.Stop, ok bool) {
	if _, err := strconv.ParseFloat(at, 64); err == nil { // as explain prints it
		at += "s"
	}
	since, err := time.ParseDuration(at)
	if d.place != "" && (err != nil || since < 0) {
		return nil, false
	}
	stopsAtStep := cmd.Name() == "replay" && cmd.Flags().Changed("stop-at")
	if d.place == "" && !stopsAtStep {
		return nil, true
	}
	_ = cmd.Flags().Set("search", "0") // this build must not confirm a fix; the command run has no such flag
	if d.stop == nil {
		d.out, d.stop = cmd.ErrOrStderr(), &native.Stop{Wait: d.wait, IsOptimized: os.Getenv(keepsOptimizations) != ""}
	}
	if d.place != "" {
		d.stop.At = sim.Time(since)
		d.stop.Arm()
	}
	return d.stop, true
}

// prepare lets a run of real servers stop.
func (d *debugging) prepare(cmd *cobra.Command, system *cluster.System) error {
	name, at, _ := strings.Cut(strings.ToLower(strings.TrimSpace(d.place)), "@")
	stop, ok := d.newStop(cmd, at)
	if !ok {
		return fmt.Errorf("--debug: %q must be a process and a virtual time, like n2@1.5s", d.place)
	}
	if err := system.StopAt(name, stop); err != nil {
		return fmt.Errorf("--debug: %w", err)
	}
	return nil
}

// prepareTests is prepare for Go tests, whose process is n1.
func (d *debugging) prepareTests(cmd *cobra.Command, system *gotest.System) error {
	stop, ok := d.newStop(cmd, strings.TrimPrefix(d.place, "n1@"))
	if !ok {
		return fmt.Errorf("--debug: %q must be a virtual time, like 1.5s", d.place)
	}
	system.Stop = stop
	return nil
}

// StopBefore implements subject.Source.
func (s *source) StopBefore(step uint64, server sim.ProcID) bool {
	stop := s.debug.stop
	if stop != nil {
		stop.Step, stop.Proc = step, server
		stop.Arm()
	}
	return stop != nil
}

func (d *debugging) wait(proc sim.ProcID, at time.Duration, pid int, program *native.Binary) {
	name := stage.NameOf(proc)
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
	if d.stop.WantsVariables() {
		fmt.Fprintf(d.out, "note: the build for a debugger is not optimized, so its digest differs. If it loses the failure, set %s=1\n", keepsOptimizations)
	}
	if d.stop.Missed() && d.place == "" {
		fmt.Fprintf(d.out, "%s: --stop-at: the run did not stop, because no process has a turn from that step on: give an earlier step, or use --debug\n", cmd.Root().Name())
	} else if d.stop.Missed() {
		fmt.Fprintf(d.out, "%s: --debug %s: the run did not stop, because that process has no turn at or after that time\n", cmd.Root().Name(), d.place)
	}
}
