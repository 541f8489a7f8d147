package history

import (
	"cmp"
	"slices"

	"raftsim/internal/report/sentences"
	"raftsim/internal/servers/workplan"
)

// Restart is the worst end of a server between two operations. It tells a loss at a kill from one at a power loss.
type Restart uint8

const (
	NoRestart Restart = iota
	AfterRestart
	AfterPowerLoss
)

// String returns the end of a mark.
func (r Restart) String() string {
	return [...]string{sentences.NoRestart, sentences.AfterRestart, sentences.AfterPowerLoss}[r]
}

// serverEnd is the end of a server's process.
type serverEnd struct {
	restart Restart
	after   int64 // the position of the last beginning or end of an operation
}

// ServerEnds tells the judges that the process of a server has ended.
func (log *Log) ServerEnds(powerLost bool) {
	end := serverEnd{restart: AfterRestart, after: log.Events}
	if powerLost {
		end.restart = AfterPowerLoss
	}
	log.ends = append(log.ends, end)
}

// RestartBetween looks from the call of one operation to the answer of another. If from is nil, it looks from the beginning.
func (log *Log) RestartBetween(from, to *Operation) (worst Restart) {
	for _, end := range log.ends {
		if isBetween(end.after, from, to) {
			worst = max(worst, end.restart)
		}
	}
	return worst
}

// DiskWiped tells the checkers that a server has got an empty disk.
func (log *Log) DiskWiped() { log.wipes = append(log.wipes, log.Events) }

func isBetween(after int64, from, to *Operation) bool {
	return (from == nil || from.Call <= after) && after < to.Return
}

// UnreadEnds counts the ends of servers that could have lost an acknowledged write, and after which no read has shown one from before.
func (log *Log) UnreadEnds() (count uint64) {
	if len(log.ends) == 0 || !log.Plan.WritesValues() {
		return 0
	}
	type state struct {
		key   int
		value string // "" after a delete
	}
	type span struct{ written, read int64 }
	written := map[state]int64{}
	var first int64 // the end of the first write
	var spans []span
	for _, o := range log.InParts().History {
		switch does := o.Verb.Does; {
		case o.Outcome != Answered, o.Refused():
		case o.Written() != "" || does == workplan.Deletes && first > 0:
			written[state{key: o.KeyNumber, value: o.Written()}] = o.Return
			first = min(cmp.Or(first, o.Return), o.Return)
		case does == workplan.Reads || does == workplan.ReadsLog:
			oldest := written[state{key: o.KeyNumber, value: o.Seen}]
			for _, value := range o.List {
				if at, ok := written[state{key: o.KeyNumber, value: value}]; ok {
					oldest = min(cmp.Or(oldest, at), at)
				}
			}
			if oldest > 0 {
				spans = append(spans, span{written: oldest, read: o.Call})
			}
		}
	}
	for _, end := range log.ends {
		crosses := func(s span) bool { return s.written <= end.after && end.after < s.read }
		if first > 0 && first <= end.after && !slices.ContainsFunc(spans, crosses) {
			count++
		}
	}
	return count
}

// HasWipeBetween is RestartBetween for the disks that were replaced.
func (log *Log) HasWipeBetween(from, to *Operation) bool {
	return slices.ContainsFunc(log.wipes, func(after int64) bool { return isBetween(after, from, to) })
}

// FirstEnd returns the position of the first end of a server among all beginnings and ends of operations.
func (log *Log) FirstEnd() (after int64, hasEnded bool) {
	if len(log.ends) == 0 {
		return 0, false
	}
	return log.ends[0].after, true
}
