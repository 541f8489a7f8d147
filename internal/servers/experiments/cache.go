package experiments

import (
	"maps"
	"strings"
	"sync"
)

// Cache saves the trials when a campaign repeats a run of the same programs: to confirm it, to pin it, and to explain it.
type Cache struct {
	mu  sync.Mutex
	all map[cacheKey]map[string]experiment // by series.doing and their question
}

type cacheKey struct {
	digest     uint64
	violations int
	steering   string
}

func (r *Run) cacheKey() cacheKey {
	return cacheKey{digest: r.Outcome.Digest, violations: len(r.Outcome.Violations), steering: strings.Join(r.Config.SteerPast, "\n")}
}

// once returns the result of an experiment, and makes its trials unless an earlier run has made them. The question has all
// that the known list changes in it.
func (s *series) once(question string, find func() experiment) (experiment, error) {
	r := s.run
	key, name := r.cacheKey(), s.doing+question
	e, isKnown := r.Cache.load(key)[name]
	if !isKnown || e.isCutShort && s.isDeciding {
		e = find()
		if s.err != nil {
			return e, s.err
		}
		if s.isCutShort { // a cause counts only once all its trials have confirmed it
			e = experiment{isCutShort: true}
		}
		if s.trials > 0 {
			r.Cache.store(key, name, e)
		}
	}
	for i := range r.Outcome.Violations {
		parts := &r.Outcome.Violations[i].Parts
		parts.IsCutShort = parts.IsCutShort || e.isCutShort
	}
	return e, nil
}

func (c *Cache) load(key cacheKey) map[string]experiment {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.all[key])
}

func (c *Cache) store(key cacheKey, name string, e experiment) {
	const most = 4096
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.all == nil || len(c.all) == most {
		c.all = map[cacheKey]map[string]experiment{}
	}
	if c.all[key] == nil {
		c.all[key] = map[string]experiment{}
	}
	c.all[key][name] = e
}
