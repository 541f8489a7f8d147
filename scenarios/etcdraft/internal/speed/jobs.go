package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// The programs that compile builds. Windows needs the ending.
const (
	simTests  = "sim.exe"
	etcdTests = "etcdraft.exe"
	simrun    = "simrun.exe"
)

// A job is one measurement: a benchmark in a test program, or a campaign of a scenario.
type job struct {
	program string
	name    string // of the benchmark or scenario
	count   int    // iterations or seeds, for about a second
}

// jobs returns all jobs. The two sides of a comparison are neighbours.
func jobs() []job {
	return []job{
		{simTests, "EmptyStep", 5_000_000},
		{simTests, "Fate/calm", 50_000_000},
		{simTests, "Fate/noise", 30_000_000},
		{simTests, "Fate/overrides3000", 20_000_000},
		{etcdTests, "Commit/ours", 1_000_000},
		{etcdTests, "Commit/etcd", 150_000},
		{etcdTests, "Ours/3nodes", 12},
		{etcdTests, "PlainEtcd/3nodes/100ms", 12},
		{etcdTests, "Ours/5nodes", 8},
		{etcdTests, "PlainEtcd/5nodes/100ms", 8},
		{simrun, "mixed", 300},
	}
}

// A sample has the values of one measurement, by unit.
type sample map[string]float64

// The units that this command adds to those of the benchmarks.
const (
	perIteration     = "cpu-ns/iteration" // of the whole process
	runsPerSecond    = "runs/cpu-s"
	stepsPerSecond   = "steps/cpu-s"
	virtualPerSecond = "virtual-s/cpu-s"
)

// compile builds the programs into dir.
func compile(dir string) error {
	for _, args := range [][]string{
		{"test", "-c", "-o", filepath.Join(dir, etcdTests), "raftsim/scenarios/etcdraft"},
		{"test", "-c", "-o", filepath.Join(dir, simTests), "raftsim/sim"},
		{"build", "-o", filepath.Join(dir, simrun), "raftsim/cmd/simrun"},
	} {
		// Each package is built in its own module, which has its dependencies.
		folder, _, err := execute(exec.Command("go", "list", "-find", "-f", "{{.Dir}}", args[len(args)-1]))
		if err != nil {
			return fmt.Errorf("run this command in scenarios/etcdraft: %w", err)
		}
		build := exec.Command("go", args...)
		build.Dir = strings.TrimSpace(folder)
		if _, _, err := execute(build); err != nil {
			return err
		}
	}
	return nil
}

// measure runs the job on one core, with this percentage of its usual work.
func (j job) measure(dir string, percent int) (sample, error) {
	count := max(1, int64(j.count)*int64(percent)/100)
	args := []string{"-test.run=^$", "-test.bench=^Benchmark" + strings.ReplaceAll(j.name, "/", "$/^") + "$", fmt.Sprintf("-test.benchtime=%dx", count)}
	if j.program == simrun {
		args = []string{"campaign", j.name, fmt.Sprintf("--seeds=1-%d", count), "--workers=1", "--format=json"}
	}
	cmd := exec.Command(filepath.Join(dir, j.program), args...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "GOMAXPROCS=1")
	output, cpu, err := execute(cmd)
	switch {
	case err != nil:
		return nil, err
	case j.program == simrun:
		return parseCampaign(output, cpu)
	}
	return parseBenchmark(output, cpu)
}

// execute runs a command. It returns its output, and its CPU time in user and kernel mode.
func execute(cmd *exec.Cmd) (output string, cpu time.Duration, err error) {
	var out, messages strings.Builder
	cmd.Stdout, cmd.Stderr = &out, &messages
	if err := cmd.Run(); err != nil {
		return "", 0, fmt.Errorf("%s: %w\n%s%s", cmd, err, &out, &messages)
	}
	return out.String(), cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), nil
}

// parseBenchmark reads the result of one benchmark: its name, the iterations, and pairs of value and unit.
func parseBenchmark(output string, cpu time.Duration) (sample, error) {
	for line := range strings.Lines(output) {
		words := strings.Fields(line)
		if len(words) < 4 || !strings.HasPrefix(words[0], "Benchmark") {
			continue
		}
		iterations, err := strconv.ParseFloat(words[1], 64)
		s := sample{perIteration: float64(cpu) / iterations}
		for i := 2; i+1 < len(words) && err == nil; i += 2 {
			s[words[i+1]], err = strconv.ParseFloat(words[i], 64)
		}
		return s, err
	}
	return nil, fmt.Errorf("the output has no result of a benchmark:\n%s", output)
}

// parseCampaign reads the report of a campaign.
func parseCampaign(output string, cpu time.Duration) (sample, error) {
	var report struct {
		Campaign struct{ Runs float64 }
		Counts   struct {
			Steps   float64
			Virtual float64 `json:"virtual_ns"`
		}
	}
	if err := json.Unmarshal([]byte(output), &report); err != nil {
		return nil, err
	}
	runs, c := report.Campaign.Runs, report.Counts
	if runs == 0 || c.Steps == 0 || c.Virtual == 0 {
		return nil, fmt.Errorf("the report lacks its runs, steps or virtual time:\n%s", output)
	}
	return sample{runsPerSecond: runs / cpu.Seconds(), stepsPerSecond: c.Steps / cpu.Seconds(), virtualPerSecond: c.Virtual / float64(cpu)}, nil
}
