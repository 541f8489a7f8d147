package mutants

import (
	"context"
	"encoding/json"
	"os/exec"
	"path/filepath"
	"strconv"
)

// comparedRuns is the number of runs that are compared with those of the unmodified program if a
// mutant is not caught.
const comparedRuns = 20

// compare counts the first runs of a hunt that the mutant changes. It returns the seed of the first
// one, or else the first seed. If one of the programs fails, it compares nothing.
func (s *scorer) compare(ctx context.Context, h hunt, row *Row) (seed uint64) {
	original, err := s.builder.build(ctx, "control", nil)
	if err != nil {
		return h.first
	}
	h.out = filepath.Join(s.builder.scratch, "control", "out", h.scenario)
	with, without := h.digests(ctx, h.binary), h.digests(ctx, original)
	if len(with) != len(without) {
		return h.first
	}
	seed = h.first
	for i := range with {
		if row.Compared++; with[i] == without[i] {
			continue
		}
		if row.Differ++; row.Differ == 1 {
			seed = h.first + uint64(i)
		}
	}
	return seed
}

// digests returns the digests of the first runs of a hunt with a program.
func (h *hunt) digests(ctx context.Context, binary string) (all []string) {
	args := []string{
		"campaign", h.scenario, "--format", "json", "--workers", "1", "--shrink", "0", "--out", h.out,
		"--seeds", strconv.FormatUint(h.first, 10) + "-" + strconv.FormatUint(h.first+comparedRuns-1, 10),
		"--set", "run.max_steps=" + strconv.Itoa(stepsMax),
	}
	// A violation of another rule is an exit code above 0, and has a report too.
	out, _ := exec.CommandContext(ctx, binary, args...).Output()
	var r struct {
		Campaign struct {
			Runs []struct{ Digest string } `json:"first_runs"`
		}
	}
	if json.Unmarshal(out, &r) != nil {
		return nil
	}
	for _, run := range r.Campaign.Runs {
		all = append(all, run.Digest)
	}
	return all
}
