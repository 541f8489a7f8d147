package mutants

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/checker"
)

// Seen is a rule that was broken in a hunt.
type Seen struct {
	Signature string `json:"signature"`
	Runs      uint64 `json:"runs"`
	FirstRun  uint64 `json:"first_run"` // number of the run in the hunt, from 1
	// In decimal, because JSON numbers are exact only up to 2^53.
	FirstSeed uint64 `json:"first_seed,string"`
}

// Property returns the property of the rule.
func (s *Seen) Property() checker.Property {
	code, _, _ := strings.Cut(s.Signature, "/")
	p, _ := checker.ParseProperty(code)
	return p
}

// hunt is a search for a violation with one program.
type hunt struct {
	binary   string
	scenario string
	set      []string      // options of the scenario
	first    uint64        // first seed
	runs     uint64        // largest number of runs; 0: as many as the time allows
	time     time.Duration // CPU time
	workers  int           // 1: one core
	want     []string      // properties and signatures that end the hunt
	out      string        // folder for seed files
	fewest   string        // Config.Fewest
}

// quarry is the result of a hunt.
type quarry struct {
	runs uint64
	cpu  time.Duration // of the child processes, user and system
	seen []Seen        // in the order of their first occurrence
	hit  *Seen         // the rule that ended the hunt
}

// stepsMax bounds the steps of a run. It is about ten times the number that the built-in scenarios
// need without a bug. Otherwise a mutant that floods its network would spend the whole budget on a
// few runs.
const stepsMax = 1_000_000

// hangMax is the limit for a run that makes no steps.
const hangMax = 5 * time.Minute

// slack is the largest part of the budget that may stay unused. It is not worth another process.
const slack = 250 * time.Millisecond

// do hunts. The budget is CPU time, but the limit of a campaign is clock time. So on a busy machine
// it takes several campaigns, and each continues after the last seed of the previous one.
func (h *hunt) do(ctx context.Context) (quarry, error) {
	var q quarry
	for q.hit == nil && (h.runs == 0 || q.runs < h.runs) && h.time-q.cpu > slack {
		part, err := h.campaign(ctx, q.runs, h.time-q.cpu)
		q.cpu += part.cpu
		if err != nil {
			return q, err
		}
		q.merge(&part)
		if part.runs == 0 {
			break // there is none left to make
		}
	}
	return q, nil
}

// merge adds a later part of the same hunt.
func (q *quarry) merge(part *quarry) {
	for _, s := range part.seen {
		s.FirstRun += q.runs
		known := false
		for i := range q.seen {
			if q.seen[i].Signature == s.Signature {
				q.seen[i].Runs += s.Runs
				known = true
			}
		}
		if !known {
			q.seen = append(q.seen, s)
		}
	}
	if part.hit != nil {
		hit := *part.hit
		hit.FirstRun += q.runs
		q.hit = &hit
	}
	q.runs += part.runs
}

// campaign runs the program once. It skips the first done seeds.
func (h *hunt) campaign(ctx context.Context, done uint64, limit time.Duration) (quarry, error) {
	first := h.first + done
	last := uint64(math.MaxUint64)
	if h.runs > 0 {
		last = h.first + h.runs - 1
	}
	args := []string{
		"campaign", h.scenario, "--format", "json", "--workers", strconv.Itoa(h.workers),
		"--seeds", strconv.FormatUint(first, 10) + "-" + strconv.FormatUint(last, 10),
		"--time", (limit / time.Duration(max(h.workers, 1))).String(), "--hang", hangMax.String(),
		"--set", "run.max_steps=" + strconv.Itoa(stepsMax), "--out", h.out, "--shrink", "0",
	}
	for _, assignment := range h.set {
		args = append(args, "--set", assignment)
	}
	if len(h.want) > 0 {
		args = append(args, "--stop-at", strings.Join(h.want, ","))
	}
	cmd := exec.CommandContext(ctx, h.binary, args...)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = 5 * time.Second
	var out, complaint bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &complaint
	err := cmd.Run()
	var q quarry
	if cmd.ProcessState != nil {
		q.cpu = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	if ctx.Err() != nil {
		return q, ctx.Err()
	}
	var exit *exec.ExitError
	if err != nil && !(errors.As(err, &exit) && judged(exit.ExitCode())) {
		return q, fmt.Errorf("the campaign failed: %w: %s", err, lastLine(complaint.Bytes()))
	}
	return q, q.read(out.Bytes(), h.want)
}

// judged reports whether this exit code of a campaign is a verdict: pass, violation, or
// inconclusive.
func judged(code int) bool { return code == 0 || code == 1 || code == 3 }

// lastLine returns the last line of text. A program prints its error after its progress.
func lastLine(text []byte) string {
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	return lines[len(lines)-1]
}

// read reads the report of a campaign.
func (q *quarry) read(report []byte, want []string) error {
	var r struct {
		Campaign *struct {
			Runs    uint64 `json:"runs"`
			Stopped bool   `json:"stopped"`
			Broken  []Seen `json:"broken"`
		} `json:"campaign"`
	}
	if err := json.Unmarshal(report, &r); err != nil {
		return fmt.Errorf("the report of the campaign: %w", err)
	}
	if r.Campaign == nil {
		return errors.New("the report of the campaign is incomplete")
	}
	q.runs, q.seen = r.Campaign.Runs, r.Campaign.Broken
	for i := range q.seen {
		if s := &q.seen[i]; slices.Contains(want, s.Signature) || slices.Contains(want, s.Property().String()) {
			q.hit = &q.seen[i]
			return nil
		}
	}
	if r.Campaign.Stopped {
		return errors.New("the campaign stopped at a violation that its report does not have")
	}
	return nil
}

// run returns the arguments that repeat the run of a seed.
func (h *hunt) run(seed uint64) []string {
	args := []string{"run", h.scenario, "--seed", strconv.FormatUint(seed, 10)}
	for _, assignment := range h.set {
		args = append(args, "--set", assignment)
	}
	return args
}
