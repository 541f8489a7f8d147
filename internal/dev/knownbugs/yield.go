package main

import (
	"fmt"
	"math"
)

// madeRun is a run of the benchmark.
type madeRun struct {
	Profile string  `json:"profile"`
	CPU     float64 `json:"cpu_seconds"`
	Seed    uint64  `json:"seed,omitempty"`
}

// yield is what some runs have found.
type yield struct {
	runs, hits int
	minutes    float64 // of CPU time
}

func (y *yield) add(run madeRun, isHit bool) {
	y.runs++
	y.minutes += run.CPU / 60
	if isHit {
		y.hits++
	}
}

// rate returns the hits per CPU minute, with one standard deviation.
func (y *yield) rate() string {
	return fmt.Sprintf("%.2f ± %.2f", float64(y.hits)/y.minutes, math.Sqrt(float64(max(y.hits, 1)))/y.minutes)
}

// bugYield is what the campaign for a planted bug has found.
type bugYield struct {
	all      yield
	profiles map[string]*yield
}

// yieldOf counts each failing run of a campaign as a hit of its planted bug.
func yieldOf(h *hunt) *bugYield {
	y := &bugYield{profiles: make(map[string]*yield)}
	for _, run := range h.Made {
		if y.profiles[run.Profile] == nil {
			y.profiles[run.Profile] = new(yield)
		}
		isHit := len(h.Labels[run.Seed]) > 0
		y.all.add(run, isHit)
		y.profiles[run.Profile].add(run, isHit)
	}
	return y
}
