package experiments

import "sync"

// Cache saves the trials when a campaign repeats a run of the same programs: to confirm it, to pin it, and to explain it.
type Cache struct {
	mu  sync.Mutex
	all map[cacheKey]experiment
}

type cacheKey struct {
	digest     uint64
	violations int
	isOfHolds  bool
}

func (c *Cache) load(key cacheKey) (experiment, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e, isKnown := c.all[key]
	return e, isKnown
}

func (c *Cache) store(key cacheKey, e experiment) {
	const most = 4096
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.all == nil || len(c.all) == most {
		c.all = map[cacheKey]experiment{}
	}
	c.all[key] = e
}
