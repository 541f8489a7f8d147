package shrink

// Many faults name their subject by counting: the 297th sync of the third life, or the 28th file. A deletion changes
// these counts. So in the run of a candidate, such a fault strikes the subject that comes at its former time, or the file
// with the most similar name. If that run shows the bug, the candidate gets the new counts.

import (
	"slices"
	"time"

	"raftsim/faults"
	"raftsim/sim"
)

// anchor finds a subject by its time: it is the first one of its series from a time on, after some that it skips.
type anchor struct {
	from sim.Time
	at   sim.Time // of the subject
	skip int
}

// lead is how much earlier than before the subject of a fault may come.
const lead = 2 * cutUnit

// next returns the anchor of the next subject of the series.
func (a anchor) next(at sim.Time) anchor {
	if at == a.at {
		a.skip++
		return a
	}
	return anchor{from: max(a.at+(at-a.at+1)/2, at.Add(-lead)), at: at}
}

// seriesOf returns a key without its counts.
func seriesOf(k sim.Key) sim.Key {
	s := k.Subject()
	return sim.MakeKey(k.Purpose(), sim.Subject{A: s.A, B: s.B, Kind: s.Kind})
}

// waitingFault is a line whose subject has not come yet.
type waitingFault struct {
	anchor
	line sim.Key
}

// follower places the faults of one run.
type follower struct {
	lag     time.Duration              // how much later than before a subject may come
	waiting map[sim.Key][]waitingFault // by series
	follows map[sim.Key]bool           // by line; false for one that keeps its key
	wanted  map[sim.Key]string         // the file that a line has damaged before

	keys    map[sim.Key]sim.Key // by line: the subject that it has struck
	numbers map[sim.Key]uint32  // by line: the file that it has damaged, if that has another number now
	files   map[sim.Key]string  // by line: the name of that file
}

// newFollower returns the follower for the lines of a candidate. Without an earlier course, they keep their counts.
func newFollower(lines []sim.Disturbance, earlier *course, lag time.Duration) follower {
	f := follower{
		lag: lag, waiting: map[sim.Key][]waitingFault{}, follows: map[sim.Key]bool{},
		keys: map[sim.Key]sim.Key{}, numbers: map[sim.Key]uint32{}, files: map[sim.Key]string{},
	}
	if earlier == nil {
		return f
	}
	f.wanted = earlier.files
	for _, d := range lines {
		a, anchored := earlier.anchors[d.Key]
		f.follows[d.Key] = anchored
		if series := seriesOf(d.Key); anchored {
			f.waiting[series] = append(f.waiting[series], waitingFault{anchor: a, line: d.Key})
		}
	}
	return f
}

// LineFor tells sim.Fates which line decides about a subject, if any.
func (f *follower) LineFor(k sim.Key, at sim.Time) (line sim.Key, decides bool) {
	follows, listed := f.follows[k]
	series, ripe := seriesOf(k), -1
	waiting := f.waiting[series]
	for i := range waiting {
		switch w := &waiting[i]; {
		case at < w.from, at > w.at.Add(f.lag):
		case w.skip > 0:
			w.skip--
		case ripe < 0 || w.at > waiting[ripe].at:
			ripe = i
		}
	}
	if ripe < 0 || listed && !follows {
		return k, !follows
	}
	line = waiting[ripe].line
	f.keys[line] = k
	f.waiting[series] = slices.Delete(waiting, ripe, ripe+1)
	return line, true
}

// FileFor tells a world which of its files a line damages. counted is the one that the line has the number of.
func (f *follower) FileFor(line sim.Key, names []string, counted int) int {
	best, wanted := counted, f.wanted[line]
	for i, name := range names {
		if similarity(name, wanted) > similarity(names[best], wanted) {
			best = i
			f.numbers[line] = uint32(i)
		}
	}
	f.files[line] = names[best]
	return best
}

// similarity counts the bytes that two names share at their beginning and at their end.
func similarity(a, b string) int {
	head, tail, shorter := 0, 0, min(len(a), len(b))
	for head < shorter && a[head] == b[head] {
		head++
	}
	for tail < shorter && a[len(a)-1-tail] == b[len(b)-1-tail] {
		tail++
	}
	return head + tail
}

// recounted returns the lines that repeat the run without a follower.
func (f *follower) recounted(lines []sim.Disturbance) (all []sim.Disturbance) {
	for _, d := range lines {
		key, struck := f.keys[d.Key]
		if number, moved := f.numbers[d.Key]; moved {
			d.Value = faults.WithDamagedFile(d.Value, number)
		}
		switch {
		case struck && key != d.Key:
			all = append(all, sim.Disturbance{Key: key, Value: d.Value})
		case struck || !f.follows[d.Key]:
			all = append(all, d)
		}
	}
	sim.SortDisturbances(all)
	return all
}

// renamed returns some pieces with the keys that recounted gives to their lines.
func (f *follower) renamed(pieces [][]sim.Key) (all [][]sim.Key) {
	for _, piece := range pieces {
		piece = slices.Clone(piece)
		for i, line := range piece {
			if key, struck := f.keys[line]; struck {
				piece[i] = key
			}
		}
		all = append(all, piece)
	}
	return all
}
