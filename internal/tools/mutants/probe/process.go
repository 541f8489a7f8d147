package probe

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"time"

	"raftsim/internal/tools/mutants/planted"
)

// Process is a running program that answers questions about runs.
type Process struct {
	command   *exec.Cmd
	in        io.WriteCloser
	out       *bufio.Reader
	complaint bytes.Buffer
	ctx       context.Context
	stop      context.CancelFunc
	ended     bool
}

// answerMost is how long a run may take on the clock. The program itself watches its CPU time.
const answerMost = 10 * time.Minute

// Begin starts a program with the mutant of this number; 0: the original.
func Begin(ctx context.Context, program string, mutant int, job *Job) (*Process, error) {
	text, err := json.Marshal(job)
	if err != nil {
		return nil, err
	}
	p := &Process{ctx: ctx}
	own, stop := context.WithCancel(ctx)
	p.stop = stop
	p.command = exec.CommandContext(own, program, Argument, string(text))
	p.command.Env = append(os.Environ(), "GOMAXPROCS=1", planted.Variable+"=")
	if mutant > 0 {
		p.command.Env = append(p.command.Env, fmt.Sprintf("%s=%d", planted.Variable, mutant))
	}
	p.command.Stderr = &p.complaint
	if p.in, err = p.command.StdinPipe(); err != nil {
		return nil, err
	}
	out, err := p.command.StdoutPipe()
	if err != nil {
		return nil, err
	}
	p.out = bufio.NewReader(out)
	return p, p.command.Start()
}

// Ask makes a run. If the process dies in it, the answer says so. An error means that ctx was
// cancelled, or that the program does not work at all.
func (p *Process) Ask(run uint64) (a Answer, err error) {
	late := time.AfterFunc(answerMost, p.stop)
	defer late.Stop()
	_, err = fmt.Fprintln(p.in, run)
	var line []byte
	if err == nil {
		line, err = p.out.ReadBytes('\n')
	}
	if err == nil {
		if err = json.Unmarshal(line, &a); err == nil && a.Run != run {
			err = fmt.Errorf("it answered run %d", a.Run)
		}
	}
	if err == nil {
		return a, nil
	}
	if p.ctx.Err() != nil {
		return a, p.ctx.Err()
	}
	p.End()
	if p.command.ProcessState != nil && p.command.ProcessState.ExitCode() == 2 && !bytes.Contains(p.complaint.Bytes(), []byte("goroutine ")) {
		return a, fmt.Errorf("the program with mutants does not work: %s", flat(p.complaint.String()))
	}
	a = Answer{Run: run, Failed: "the process ended: " + firstLine(p.complaint.String(), err)}
	if state := p.command.ProcessState; state != nil {
		a.CPU = state.UserTime() + state.SystemTime()
	}
	return a, nil
}

// Ended reports whether the process has ended.
func (p *Process) Ended() bool { return p.ended }

// End ends the process. It may be called several times, and for nil.
func (p *Process) End() {
	if p == nil || p.ended {
		return
	}
	p.ended = true
	p.in.Close()
	p.stop()
	_ = p.command.Wait() // the process was killed
}

// firstLine returns what a program says first when it crashes, or the error if it says nothing.
func firstLine(complaint string, err error) string {
	for line := range strings.SplitSeq(complaint, "\n") {
		if line = strings.TrimSpace(line); line != "" {
			return line
		}
	}
	return err.Error()
}

func flat(text string) string { return strings.Join(strings.Fields(text), " ") }
