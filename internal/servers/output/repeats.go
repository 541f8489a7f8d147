package output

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

// repeats counts the log lines of one process.
type repeats struct {
	lines  map[string]lineRepeats // by the line without its time
	folded int                    // since the last line that was told
	last   string                 // of these
}

type lineRepeats struct {
	count int
	at    sim.Time
}

// tellLine tells a log line, unless it is a repeat.
func (s *Stream) tellLine(line string) {
	r := &s.repeats
	if r.lines == nil {
		r.lines = map[string]lineRepeats{}
	}
	key, now := logClock.ReplaceAllString(line, ""), s.config.Run.Kernel.Now()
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
	s.TellFolded()
	s.config.Journal.Tell(s.config.Who, "writes: %s", line)
}

// TellFolded says how many lines the story has left out.
func (s *Stream) TellFolded() {
	if r := &s.repeats; r.folded > 0 {
		s.config.Journal.Tell(s.config.Who, "has repeated %d of its lines, which --trace shows; the last: %s", r.folded, r.last)
		r.folded = 0
	}
}
