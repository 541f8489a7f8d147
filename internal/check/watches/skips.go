package watches

// A stream with Skips may leave out a change that a newer change of its key has replaced. If a is written at 1 and 3, and b at 2,
// it may send 2 and 3. But it cannot know the future: the write at 3 must have begun before the event at 2 arrives.

import "slices"

// successor is an operation that may replace an earlier change of its key.
type successor struct {
	call int64
	high uint64 // its highest possible position
}

func (l *log) successorsByKey() map[string][]successor {
	all := map[string][]successor{}
	for at, o := range l.operations {
		if o.OnlyReads {
			continue
		}
		high := l.positions[at]
		if high == 0 {
			_, high = l.window(o)
		}
		all[o.Key] = append(all[o.Key], successor{call: o.Call, high: high})
	}
	return all
}

// mayBeReplaced reports whether a newer change can explain the gap before the last of some events. That change is either among
// them, or still to come.
func (l *log) mayBeReplaced(d demand, events []Event, successors []successor) bool {
	lowest := d.low // a transaction can replace its own changes, except for the last one
	if d.operation != None && l.operations[d.operation].Changes {
		lowest++
	}
	passed := events[len(events)-1]
	for at := len(events) - 2; at >= 0 && events[at].Position >= lowest; at-- {
		if events[at].Key == d.key {
			return true
		}
	}
	return slices.ContainsFunc(successors, func(s successor) bool { return s.call <= passed.At && passed.Position <= s.high })
}
