package store

import (
	"cmp"
	"errors"
	"slices"
	"strings"
)

// contents is what the folder of a night holds.
type contents struct {
	*folder
	plans  []*planFiles
	dead   int    // number of shards that a merge has expected in vain
	lost   bool   // a merge has expected an earlier night in vain
	number uint64 // see Expect.Number
	before uint64 // see Expect.Before
	cases  []storedCase
}

// planFiles is the result of a plan, with the files that it comes from.
type planFiles struct {
	PlanResult
	id     string
	start  uint64 // Unix time of its first shard; only names decide it
	saved  uint64 // Unix time of its latest checkpoint
	sum    part   // of the shards that have ended
	counts []file // the sums and checkpoints that count
}

// deadNight is the record of a night in which no shard has written a file.
type deadNight struct {
	Night  string `json:"night"`
	Shards int    `json:"shards"`
	Start  uint64 `json:"start"`
}

// numberedNight is the record of [Expect.Number].
type numberedNight struct {
	Number uint64 `json:"number"`
	Before uint64 `json:"before,omitempty"`
}

// contents reads the open folder. Of the checkpoints of a shard, it reads only the newest.
func (d *folder) contents() *contents {
	c := &contents{folder: d, cases: d.cases(), lost: len(d.ofKind(kindLost)) > 0}
	plans := make(map[string]Plan)
	for _, f := range d.ofKind(kindPlan) {
		var p Plan
		if d.decode(f, &p) && (p.Night == d.night && p.Shards >= 1 && p.Shards <= MaxShards || d.accept(f, errRenamed)) {
			plans[f.sum] = p
		}
	}
	for files := d.files; len(files) > 0; {
		n := 1
		for n < len(files) && files[n].plan == files[0].plan {
			n++
		}
		if id := files[0].plan; id != "" {
			if p := d.readPlan(id, plans[id], files[:n]); p.Shards > 0 {
				c.plans = append(c.plans, p)
			}
			delete(plans, id)
		}
		files = files[n:]
	}
	for id, plan := range plans {
		c.plans = append(c.plans, d.readPlan(id, plan, nil))
	}
	slices.SortFunc(c.plans, func(a, b *planFiles) int { return strings.Compare(a.id, b.id) })
	for _, f := range d.ofKind(kindDead) {
		var dead deadNight
		if d.decode(f, &dead) {
			c.dead = max(c.dead, min(dead.Shards, MaxShards))
		}
	}
	for _, f := range d.ofKind(kindOrder) {
		var order numberedNight
		if d.decode(f, &order) {
			c.number = max(c.number, order.Number)
			c.before = max(c.before, order.Before)
		}
	}
	for _, f := range d.ofKind("") {
		d.verify(f)
	}
	return c
}

// readPlan adds up the sums and checkpoints of a plan, so that each shard counts once. plan is zero
// if its file is lost.
func (d *folder) readPlan(id string, plan Plan, files []file) *planFiles {
	r := &planFiles{id: id, PlanResult: PlanResult{Plan: plan}}
	if len(files) > 0 {
		r.start = slices.MinFunc(files, func(a, b file) int { return cmp.Compare(a.start, b.start) }).start
	}
	var ended, unfinished total
	counted := make(map[int]bool)
	count := func(f file, p *part) {
		if r.Shards == 0 {
			r.Night, r.Shards = d.night, p.Of
			if name := (file{kind: kindPlan}).withSum(id).name; d.skipped[name] == nil {
				d.skipped[name] = errors.New("it is missing, so the build of its shards is not known")
			}
		}
		if p.Of != r.Shards {
			d.accept(f, errRenamed)
			return
		}
		for _, shard := range p.Shards {
			counted[shard] = true
		}
		r.saved = max(r.saved, p.Saved)
		if r.counts = append(r.counts, f); p.Ended {
			ended.add(p)
		} else {
			unfinished.add(p)
		}
	}
	for _, s := range d.sums(files) {
		switch old := len(slices.DeleteFunc(slices.Clone(s.Shards), func(shard int) bool { return !counted[shard] })); old {
		case 0:
			count(s.from, &s.part)
		case len(s.Shards):
		default:
			d.accept(s.from, errors.New("another sum has some of its shards: merge the stores of a night before you prune them"))
		}
	}
	var p part
	for _, f := range files {
		if f.kind == kindShard && (f.shard > MaxShards || !counted[int(f.shard)]) && d.part(f, &p) {
			count(f, &p)
		}
	}
	for shard := 1; shard <= r.Shards; shard++ {
		if !counted[shard] {
			r.Missing = append(r.Missing, shard)
		}
	}
	r.sum = ended.sum()
	r.sum.Night, r.sum.Plan, r.sum.Of, r.sum.Start, r.sum.Ended = d.night, id, r.Shards, r.start, true
	rest := unfinished.sum()
	r.Unfinished, r.Used, r.Tally, r.Replays = rest.Shards, rest.Used+r.sum.Used, rest.Tally, addReplays(rest.Replays, r.sum.Replays)
	r.Tally.Add(&r.sum.Tally)
	r.Failures = slices.SortedFunc(slices.Values(append(rest.Failures, r.sum.Failures...)), byShard)
	return r
}

type storedSum struct {
	part
	from file
}

// sums returns the readable sums among files, those with most shards first.
func (d *folder) sums(files []file) (all []*storedSum) {
	for _, f := range files {
		if f.kind != kindSum {
			continue
		}
		if s := (&storedSum{from: f}); d.part(f, &s.part) {
			all = append(all, s)
		}
	}
	slices.SortStableFunc(all, func(a, b *storedSum) int { return len(b.Shards) - len(a.Shards) })
	return all
}

// addReplays adds replays to a sorted list without duplicates.
func addReplays(all, more []Replay) []Replay {
	for _, r := range more {
		at, found := slices.BinarySearchFunc(all, r, func(a, b Replay) int {
			return cmp.Or(slices.Compare(
				[]string{a.Identity, a.Case, string(a.Outcome), a.Shows, a.Known, a.Scenario, a.Detail},
				[]string{b.Identity, b.Case, string(b.Outcome), b.Shows, b.Known, b.Scenario, b.Detail}), a.Similar.Now.Runs-b.Similar.Now.Runs, a.Search.Turns-b.Search.Turns)
		})
		if !found {
			all = slices.Insert(all, at, r)
		}
	}
	return all
}

// result returns the night without its verdict. It must have a plan with so many shards; 0: any plan.
func (c *contents) result(shards int) Night {
	n := Night{Name: c.night, Latest: timeOf(c.latest())}
	if c.begun {
		n.Started = timeOf(c.start)
	}
	for _, p := range c.plans {
		if p.Unstarted != 0 && p.start < c.latest() {
			continue
		}
		n.Saved = timeOf(max(unixOf(n.Saved), p.saved))
		n.Plans = append(n.Plans, p.PlanResult)
		n.Tally.Add(&p.Tally)
		n.Replays = addReplays(n.Replays, p.Replays)
	}
	if !slices.ContainsFunc(c.plans, func(p *planFiles) bool { return shards == 0 || p.Shards == shards }) {
		n.Absent = cmp.Or(shards, c.dead, 1)
	}
	return n
}

// gap returns the number of nights that are missing between the earlier nights and this one.
func (c *contents) gap(earlier []*contents) uint64 {
	var nearest uint64
	for _, e := range earlier {
		if e.number < c.number {
			nearest = max(nearest, e.number)
		}
	}
	if nearest == 0 {
		return 0
	}
	if c.before > 0 { // the numbers between two nights may belong to none, so only this one is known to be missing
		return min(c.before-min(c.before, nearest), 1)
	}
	return c.number - nearest - 1
}

// latest returns the start of the plan that began last.
func (c *contents) latest() (start uint64) {
	for _, p := range c.plans {
		start = max(start, p.start)
	}
	return start
}

// tallied reports whether a tally says all that a case says about the state of its finding. It does
// not if the campaign reported the case before earlier runs had ended, and died.
func (c *contents) tallied(k *Case) bool {
	return slices.ContainsFunc(c.plans, func(p *planFiles) bool {
		return p.Build.key() == k.Build.key() && slices.ContainsFunc(p.Tally.Sightings, func(s Sighting) bool {
			return s.Identity == k.Identity && (s.Known == "" || k.Known != "")
		})
	})
}
