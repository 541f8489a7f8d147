package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"raftsim/checker"
)

const runsProgram = "./internal/dev/mutants/runs"

// stepLimit is about ten times the steps that the built-in scenarios need without a bug. A bug that floods its network would
// otherwise spend the time on a few runs.
const stepLimit = "run.max_steps=1000000"

// result is a line that the program runs prints.
type result struct {
	Seed      uint64
	Findings  []string
	Undecided string
}

// hit is the run that has caught a bug.
type hit struct {
	seed uint64
	rule string
}

// catch plants a bug, and says what has caught it. The error says why it is not caught.
func (w *workshop) catch(ctx context.Context, h hunt, o options) (how string, err error) {
	bug, err := w.apply(ctx, h.patch)
	if err != nil {
		return "", err
	}
	if len(h.rules) == 0 {
		return h.test.String(), w.catchByTest(ctx, h.test, bug)
	}
	program, err := w.build(ctx, "planted", runsProgram, bug)
	if err != nil {
		return "", err
	}
	found, err := h.search(ctx, program, 1, o.runs)
	if err != nil {
		return "", err
	}
	if found == nil {
		return "", fmt.Errorf("%d runs of %s do not break %s", o.runs, h.scenario, strings.Join(h.rules, " or "))
	}
	if err := w.selfCheck(ctx, h, found.seed); err != nil {
		return "", err
	}
	how = fmt.Sprintf("%s in %s, seed %d", found.rule, h.scenario, found.seed)
	if o.shrink == "" {
		return how, nil
	}
	report, err := w.shrink(ctx, h, bug, *found, o)
	return how + "\n" + report, err
}

// search returns the first of the runs that catches the bug, or nil.
func (h hunt) search(ctx context.Context, program string, first, runs uint64) (*hit, error) {
	args := append(h.setFlags(), "--first", fmt.Sprint(first), "--runs", fmt.Sprint(runs), h.scenario)
	for r, err := range results(ctx, program, args...) {
		if err != nil {
			return nil, err
		}
		for _, identity := range r.Findings {
			if rule, _ := checker.SplitIdentity(identity); h.counts(rule) {
				return &hit{seed: r.Seed, rule: rule}, nil
			}
		}
	}
	return nil, nil
}

func (h hunt) setFlags() []string {
	flags := []string{"--set", stepLimit}
	for _, assignment := range h.set {
		flags = append(flags, "--set", assignment)
	}
	return flags
}

// results starts the program runs, and yields its lines. If the program fails, an error follows them.
func results(ctx context.Context, program string, args ...string) iter.Seq2[result, error] {
	return func(yield func(result, error) bool) {
		ctx, kill := context.WithCancel(ctx)
		defer kill()
		cmd := exec.CommandContext(ctx, program, args...)
		var complaint bytes.Buffer
		cmd.Stderr = &complaint
		out, err := cmd.StdoutPipe()
		if err == nil {
			err = cmd.Start()
		}
		if err != nil {
			yield(result{}, err)
			return
		}
		for lines := json.NewDecoder(out); ; {
			var r result
			if lines.Decode(&r) != nil {
				break
			}
			if !yield(r, nil) {
				kill()
				_ = cmd.Wait() // it reports the kill
				return
			}
		}
		if err := cmd.Wait(); err != nil {
			yield(result{}, fmt.Errorf("the runs failed: %w: %s", err, bytes.TrimSpace(complaint.Bytes())))
		}
	}
}

// selfCheck returns an error if the run of a seed breaks a rule of the hunt without the bug too.
func (w *workshop) selfCheck(ctx context.Context, h hunt, seed uint64) (err error) {
	if w.plain == "" {
		if w.plain, err = w.build(ctx, "plain", runsProgram, nil); err != nil {
			return err
		}
	}
	found, err := h.search(ctx, w.plain, seed, 1)
	if found != nil {
		return fmt.Errorf("seed %d of %s breaks %s without the bug too", seed, h.scenario, found.rule)
	}
	return err
}

// shrink builds simrun with the bug, which writes the smallest case of the hit. It returns the report of simrun shrink.
func (w *workshop) shrink(ctx context.Context, h hunt, bug changes, found hit, o options) (report string, err error) {
	simrun, err := w.build(ctx, "simrun", "./cmd/simrun", bug)
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(o.shrink, 0o755); err != nil {
		return "", err
	}
	whole, small := filepath.Join(w.scratch, "whole.seed"), filepath.Join(o.shrink, h.name+".seed")
	for _, args := range [][]string{
		append([]string{"run", h.scenario, "--seed", fmt.Sprint(found.seed), "--save", whole, "--force"}, h.setFlags()...),
		{"shrink", whole, "--out", small, "--force", "--time", "0", "--rule", found.rule, "--fewest", o.fewest},
	} {
		const exitViolation = 1
		cmd := exec.CommandContext(ctx, simrun, args...)
		var progress bytes.Buffer
		cmd.Stderr = &progress
		out, err := cmd.Output()
		if err != nil && cmd.ProcessState.ExitCode() != exitViolation {
			return "", fmt.Errorf("seed %d breaks %s, but simrun %s fails: %w\n%s", found.seed, found.rule, args[0], err, &progress)
		}
		report, _, _ = strings.Cut(string(out), "\nreproduce:") // its commands name a program that the workshop deletes
	}
	return report, nil
}
