package mutants

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"time"
)

// Small is the smallest case that shows a mutant.
type Small struct {
	File    string `json:"file"`
	Servers int    `json:"servers"`
	Clients int    `json:"clients"`
	// Disturbances except election timeouts and operations.
	Faults int `json:"faults"`
	// Election timeouts that differ from the calm ones.
	Elections  int `json:"election_timeouts"`
	Operations int `json:"operations"`
	// Options that differ from their defaults.
	Options int `json:"options"`
	// Until the violation; with Config.Fewest == "deliveries".
	Deliveries int           `json:"deliveries,omitempty"`
	Finished   bool          `json:"finished"`
	Runs       uint64        `json:"runs"`
	CPU        time.Duration `json:"cpu_ns"`
}

// Disturbances returns the number of disturbances in the case, without operations.
func (s *Small) Disturbances() int { return s.Faults + s.Elections }

// shrink runs the mutant's program to find the smallest case that breaks the rule which the hunt
// has found.
func (h *hunt) shrink(ctx context.Context, hit *Seen) (*Small, error) {
	if err := os.MkdirAll(h.out, 0o755); err != nil {
		return nil, err
	}
	whole, small := filepath.Join(h.out, "whole.seed"), filepath.Join(h.out, "small.seed")
	run := []string{"run", h.scenario, "--seed", strconv.FormatUint(hit.FirstSeed, 10), "--save", whole, "--force", "--set", "run.max_steps=" + strconv.Itoa(stepsMax)}
	for _, assignment := range h.set {
		run = append(run, "--set", assignment)
	}
	if _, _, err := h.program(ctx, run...); err != nil {
		return nil, err
	}
	search := []string{"shrink", whole, "--out", small, "--force", "--time", "0", "--rule", hit.Signature, "--workers", strconv.Itoa(h.workers), "--format", "json"}
	if h.fewest != "" {
		search = append(search, "--fewest", h.fewest)
	}
	report, cpu, err := h.program(ctx, search...)
	if err != nil {
		return nil, err
	}
	var r struct {
		Shrunk struct {
			Small
			After *Small `json:"after"`
		} `json:"shrunk"`
	}
	if err := json.Unmarshal(report, &r); err != nil || r.Shrunk.After == nil {
		return nil, fmt.Errorf("the report of the search for a smaller case: %w", err)
	}
	found := r.Shrunk.After
	found.File, found.Finished, found.Runs, found.CPU = small, r.Shrunk.Finished, r.Shrunk.Runs, cpu
	return found, nil
}

// program runs the mutant's program. It returns its output and CPU time.
func (h *hunt) program(ctx context.Context, args ...string) (out []byte, cpu time.Duration, err error) {
	cmd := exec.CommandContext(ctx, h.binary, args...)
	var complaint bytes.Buffer
	cmd.Stderr = &complaint
	out, err = cmd.Output()
	if cmd.ProcessState != nil {
		cpu = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	var exit *exec.ExitError
	if err != nil && !(errors.As(err, &exit) && judged(exit.ExitCode())) {
		return nil, cpu, fmt.Errorf("%s: %w: %s", args[0], err, lastLine(complaint.Bytes()))
	}
	return out, cpu, nil
}

// ShrinkSummary describes the size of the smallest cases of all mutants.
type ShrinkSummary struct {
	Cases              int `json:"cases"`
	MedianDisturbances int `json:"median_disturbances"`
	// 90 percent of the cases have at most so many.
	NinetyPercent int           `json:"disturbances_of_90_percent"`
	MedianCPU     time.Duration `json:"median_cpu_ns"`
	// With Config.Fewest == "deliveries".
	MedianDeliveries int `json:"median_deliveries,omitempty"`
}

// Shrunk summarises the rows with a smallest case. ok is false if there are no such rows.
func (r *Report) Shrunk() (s ShrinkSummary, ok bool) {
	var disturbances, deliveries []int
	var cpu []time.Duration
	for i := range r.Rows {
		if small := r.Rows[i].Small; small != nil {
			disturbances, deliveries, cpu = append(disturbances, small.Disturbances()), append(deliveries, small.Deliveries), append(cpu, small.CPU)
		}
	}
	n := len(cpu)
	if n == 0 {
		return s, false
	}
	slices.Sort(disturbances)
	slices.Sort(deliveries)
	slices.Sort(cpu)
	return ShrinkSummary{
		Cases: n, MedianDisturbances: disturbances[n/2], NinetyPercent: disturbances[(9*n+9)/10-1], MedianCPU: cpu[n/2], MedianDeliveries: deliveries[n/2],
	}, true
}
