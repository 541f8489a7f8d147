package judge

import (
	"math"
	"slices"

	"raftsim/scenarios/hosted/examples/etcd/history"
)

// compactions are the calls of Compact that have taken effect, or may have.
type compactions []call

func (r *run) compactions() (all compactions) {
	for _, c := range r.calls {
		if c.Compact != nil && c.Refusal == "" {
			all = append(all, c)
		}
	}
	return all
}

// possible returns the highest revision that may have been compacted when an operation returned.
func (all compactions) possible(in *report) (revision int64) {
	for _, c := range all {
		if c.in.Call < in.Return {
			revision = max(revision, c.Compact.Revision)
		}
	}
	return revision
}

// automatic returns the highest revision that the automatic compaction may have reached when an operation returned:
// one that the store had not passed a retention earlier. The retention means nothing on a wrong clock.
func (r *run) automatic(in *report) int64 {
	if r.retention == 0 {
		return 0
	}
	then := in.Ended - r.retention
	if slices.Contains(r.faults, "clock") {
		r.leaveOut("the retention of the automatic compaction, in a run with faults of the clocks")
		then = in.Ended
	}
	if at := slices.IndexFunc(r.lows, func(s sighting) bool { return s.in.Began > then }); at >= 0 {
		return r.lows[at].revision
	}
	return math.MaxInt64
}

// certain returns the highest compaction that was answered before an operation began, or the zero call.
func (all compactions) certain(in *report) (highest call) {
	for _, c := range all {
		if c.Response != nil && c.in.Return < in.Call && (highest.in == nil || c.Compact.Revision > highest.Compact.Revision) {
			highest = c
		}
	}
	return highest
}

// at returns the report of a compaction at a revision that began before an operation returned, or nil.
func (all compactions) at(revision int64, in *report) *report {
	if i := slices.IndexFunc(all, func(c call) bool { return c.Compact.Revision == revision && c.in.Call < in.Return }); i >= 0 {
		return all[i].in
	}
	return nil
}

// needed returns the past revision that must not be compacted for a request, if there is one.
func needed(r history.Request) (revision int64, needs bool) {
	switch {
	case r.Compact != nil:
		return r.Compact.Revision - 1, true
	case r.Range != nil:
		return r.Range.Revision, r.Range.Revision > 0
	}
	return 0, false
}

// oldestNeeded returns the lowest revision that a part of a call needs.
func (c call) oldestNeeded() int64 {
	oldest := int64(math.MaxInt64)
	for _, part := range parts(c.Request) {
		if revision, needs := needed(part); needs {
			oldest = min(oldest, revision)
		}
	}
	return oldest
}
