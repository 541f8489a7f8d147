// Package probe makes runs in a program with mutants, for the process that tests them. The two
// processes talk through pipes: a line on stdin has the number of a run, and a line on stdout has
// its result, as JSON. The process that asks decides which runs are needed, so this one ends when
// its stdin does.
package probe

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"runtime/metrics"
	"strconv"
	"strings"
	"sync"
	"time"

	"raftsim/internal/tools/mutants/planted"
)

// Argument is the first argument of a program that is to answer. The second one is a [Job] as JSON.
const Argument = "answer-runs"

// Job describes the runs.
type Job struct {
	Scenarios []string      // run i is of scenario i modulo their number
	First     uint64        // the first seed of each scenario
	Places    int           // not 0: also tell which places each run reaches; see planted.Take
	Time      time.Duration // CPU time of one run, after which the program ends
	Memory    uint64        // bytes of the program, after which it ends
	// Clients: only judges that see what clients see; see seenByClients.
	Clients bool `json:",omitempty"`
	// Files replaces Scenarios and First: run i is that of the seed file Files[i].
	Files []string `json:",omitempty"`
}

// Answer is the result of a run.
type Answer struct {
	Run       uint64        `json:"run"`
	Digest    uint64        `json:"digest,string"`
	Rule      string        `json:"rule,omitempty"`      // the rule that names the run, if it broke one
	Detail    string        `json:"detail,omitempty"`    // how it broke the rule
	Others    []string      `json:"others,omitempty"`    // the other rules that it broke, each once
	Undecided string        `json:"undecided,omitempty"` // why judges did not judge all of the run
	Seen      []byte        `json:"seen,omitempty"`      // with Job.Places
	CPU       time.Duration `json:"cpu"`                 // of the program until now
	// Findings has the identity of the first violation of each rule.
	Findings []string `json:"findings,omitempty"`
	// Failed says why the run has no result: the harness failed, or the run reached a limit.
	Failed string `json:"failed,omitempty"`
	// Refused: the run has no result because of an error in its options, as the program sees it.
	Refused bool   `json:"refused,omitempty"`
	Limit   string `json:"limit,omitempty"` // LimitTime or LimitMemory; the program has ended
}

// Limits that end the program.
const (
	LimitTime   = "time"
	LimitMemory = "memory"
)

// Endless is the rule that a run without end breaks, as in a campaign.
const Endless = "BOUND/run-without-end"

// Seed returns the scenario and the seed of a run.
func (j *Job) Seed(run uint64) (scenario string, seed uint64) {
	k := uint64(len(j.Scenarios))
	return j.Scenarios[run%k], j.First + run/k
}

// Start selects a mutant. If the command line asks for answers, it gives them and ends the process.
func Start() {
	planted.Select()
	if len(os.Args) != 3 || os.Args[1] != Argument {
		return
	}
	var job Job
	err := json.Unmarshal([]byte(os.Args[2]), &job)
	if err == nil {
		err = answer(&job, os.Stdin, os.Stdout)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	os.Exit(0)
}

// keeper ends the process if a run takes too much time or memory.
type keeper struct {
	sync.Mutex
	job     *Job
	out     *json.Encoder
	run     uint64
	began   time.Duration // CPU time at the beginning of the run
	between bool          // no run is under way
}

func answer(job *Job, in io.Reader, out io.Writer) error {
	do, err := runs(job)
	if err != nil {
		return err
	}
	w := keeper{job: job, out: json.NewEncoder(out), between: true}
	go w.keep()
	if job.Places > 0 {
		planted.Note()
		planted.Take(job.Places)
	}
	for lines := bufio.NewScanner(in); lines.Scan(); {
		run, err := strconv.ParseUint(strings.TrimSpace(lines.Text()), 10, 64)
		if err != nil {
			return err
		}
		w.Lock()
		w.run, w.began, w.between = run, cpuTime(), false
		w.Unlock()
		a := Answer{Run: run}
		do(run, &a)
		w.Lock()
		w.between = true
		if job.Places > 0 {
			a.Seen = planted.Take(job.Places)
		}
		a.CPU = cpuTime()
		err = w.out.Encode(&a)
		w.Unlock()
		if err != nil {
			return err
		}
	}
	return nil
}

// keep looks at the limits several times per second.
func (w *keeper) keep() {
	memory := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	for {
		time.Sleep(100 * time.Millisecond)
		metrics.Read(memory)
		used, now := memory[0].Value.Uint64()-memory[1].Value.Uint64(), cpuTime()
		w.Lock()
		a := Answer{Run: w.run, CPU: now}
		switch {
		case w.between:
		case used > w.job.Memory:
			a.Limit, a.Failed = LimitMemory, fmt.Sprintf("the run needs more than %d MB of memory", w.job.Memory>>20)
		case now-w.began > w.job.Time:
			a.Limit, a.Failed = LimitTime, fmt.Sprintf("the run did not end within %s of CPU", w.job.Time)
		}
		if a.Limit != "" {
			_ = w.out.Encode(&a) // without a reader there is nothing left to do either
			os.Exit(0)
		}
		w.Unlock()
	}
}
