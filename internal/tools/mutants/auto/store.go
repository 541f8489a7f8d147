package auto

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"raftsim/internal/tools/mutants/derive"
	"raftsim/internal/tools/mutants/probe"
	"raftsim/internal/tools/mutants/results"
)

// store has the results of mutants, also of other programs and other runs.
type store struct {
	*results.Lines
	known sync.Map // *Result by key and id
}

func openStore(path string) (*store, error) {
	s := new(store)
	var err error
	s.Lines, err = results.Open(path, func(line []byte) error {
		r := new(Result)
		if err := json.Unmarshal(line, r); err != nil || r.Key == "" || r.ID == "" || r.Class == "" {
			return results.ErrOther
		}
		s.known.Store([2]string{r.Key, r.ID}, r)
		return nil
	})
	return s, err
}

func (s *store) add(r *Result) error {
	s.known.Store([2]string{r.Key, r.ID}, r)
	return s.Lines.Add(r)
}

// find returns the result of a mutant, unless its budget was smaller than that of c.
func (s *store) find(key string, m *derive.Mutant, c *Config) (r Result, ok bool) {
	known, ok := s.known.Load([2]string{key, m.ID})
	if !ok {
		return r, false
	}
	r = *known.(*Result)
	return r, r.Class == Caught || r.Budget >= c.Time && r.Compared >= c.Runs
}

func digest(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:8])
}

// key names a program and its runs. Results with the same key belong together.
func key(program string, job *probe.Job) string {
	return fmt.Sprintf("%s %s %d", program, strings.Join(job.Scenarios, ","), job.First)
}

// runOriginal makes the runs of the original program, or reads them from the file of an earlier
// start with the same program.
func (t *tester) runOriginal(ctx context.Context, key string, places int) error {
	path := strings.TrimSuffix(t.config.Results, filepath.Ext(t.config.Results)) + "-original" + filepath.Ext(t.config.Results)
	t.original = make([]probe.Answer, t.config.Runs)
	have := make([]bool, t.config.Runs)
	type header struct {
		Original string `json:"original"`
	}
	same := false
	read := func(line []byte) error {
		var h header
		if err := json.Unmarshal(line, &h); err == nil && h.Original != "" {
			same = h.Original == key
			return nil
		}
		var a probe.Answer
		if err := json.Unmarshal(line, &a); err == nil && same && a.Run < t.config.Runs {
			t.original[a.Run], have[a.Run] = a, true
		}
		return nil
	}
	file, err := results.Open(path, read)
	if err == nil && !same { // the runs of another program are of no use
		if err = file.Clear(); err == nil {
			err = file.Add(header{key})
		}
	}
	if err != nil {
		return err
	}
	defer file.Close()
	var open []uint64
	for run, ok := range have {
		if !ok {
			open = append(open, uint64(run))
		}
	}
	if len(open) == 0 {
		return nil
	}
	t.tell("%d runs of the original", len(open))
	job := t.job
	job.Places = places
	workers := min(t.config.Workers, len(open))
	begun := time.Now()
	return probe.InParallel(ctx, workers, workers, func(ctx context.Context, worker int) error {
		p, err := probe.Begin(ctx, t.program, 0, &job)
		if err != nil {
			return err
		}
		defer p.End()
		for i := worker; i < len(open); i += workers {
			a, err := p.Ask(open[i])
			if err != nil {
				return err
			}
			if a.Failed != "" {
				scenario, seed := t.job.Seed(open[i])
				return fmt.Errorf("the original fails in %s: %s", Run{scenario, seed}, a.Failed)
			}
			if err := file.Add(&a); err != nil {
				return err
			}
			t.original[open[i]] = a
			if worker == 0 && time.Since(begun) > progressEvery {
				begun = time.Now()
				t.tell("%d of %d runs of the original", i, len(open))
			}
		}
		return nil
	})
}

const progressEvery = 20 * time.Second
