package cluster

import (
	"regexp"
	"time"

	"raftsim/sim"
)

// A story leaves out a log line after repeatsTold repeats, until the process has not written it for repeatGap.
// Other lines may come between the repeats, as in a loop that logs a stack.
const (
	repeatsTold = 10
	repeatGap   = time.Second
)

// logClock matches a time of day, or the seconds since 1970 with a fraction.
var logClock = regexp.MustCompile(`\d\d:\d\d:\d\d([.,]\d+)?|\b\d{10}\.\d+`)

// storyRepeats counts the log lines of one process.
type storyRepeats struct {
	lines  map[string]lineRepeats // by the line without its time
	folded int                    // since the last line that was told
	last   string                 // of these
}

type lineRepeats struct {
	count int
	at    sim.Time
}

// tellLine tells a log line, unless it is a repeat.
func (w *world) tellLine(who sim.ProcID, r *storyRepeats, line string) {
	if r.lines == nil {
		r.lines = map[string]lineRepeats{}
	}
	key, now := logClock.ReplaceAllString(line, ""), w.stage.Kernel.Now()
	seen := r.lines[key]
	if now >= seen.at.Add(repeatGap) {
		seen.count = 0
	}
	r.lines[key] = lineRepeats{count: seen.count + 1, at: now}
	if seen.count >= repeatsTold {
		r.folded++
		r.last = line
		return
	}
	w.tellFolded(who, r)
	w.tell(who, "writes: %s", line)
}

// tellFolded says how many lines tellLine has left out.
func (w *world) tellFolded(who sim.ProcID, r *storyRepeats) {
	if r.folded > 0 {
		w.tell(who, "has repeated %d of its lines, which --trace shows; the last: %s", r.folded, r.last)
		r.folded = 0
	}
}
