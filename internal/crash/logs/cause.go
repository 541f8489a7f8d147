package logs

import (
	"cmp"
	"regexp"
	"slices"
	"time"
)

// Cause is what a log says about an exit.
type Cause struct {
	Entry
	Mark  string // the words of the entry
	Grave bool   // the program itself calls the entry an error
}

// instant is the time within which a program does what belongs together, such as log.Fatal's line and its exit.
const instant = 10 * time.Millisecond

// shutdownTimeouts is how many timeouts a program may take to shut down after an error.
const shutdownTimeouts = 10

// mostEntries is how far CauseOf looks back.
const mostEntries = 300

var (
	complains = regexp.MustCompile(`(?i)\b(errors?|fail(s|ed|ure)?|fatal|cannot|can't|couldn't|could not|unable|invalid|corrupt\w*|unexpected\w*|damaged|` +
		`missing|mismatch|no such|not found|out of|denied|EOF|gap)\b`)
	farewell = regexp.MustCompile(`(?i)^(\S+ ){0,2}(shut(ting)? ?down|exit(s|ed|ing)?|stop(s|ped|ping)|clos(ed|ing)|terminat(ed|ing)|(good)?bye|clean(ing)? ?up|done)( \S+){0,2}$`)
	// ofShutdown matches the errors that the parts of a program get when it shuts them down.
	ofShutdown = regexp.MustCompile(`(?i)context canceled|server closed|use of closed network connection|server has been stopped`)
)

// CauseOf returns the entry with which a program has most likely explained its exit. age returns how long before the exit
// the program wrote the line that so many lines follow. The first of these is the cause:
//
//   - the last fatal entry
//   - the line right before the exit, if it looks like one of log.Fatal
//   - the last error
//   - the last line, if it has no level and is not older than timeout, or if the exit followed at once
//   - the last error of a shutdown
//
// Lines such as "shutting down" do not count, nor does a last line that is routine. The result is nil if the log does not say why.
func CauseOf(entries []Entry, age func(later int) time.Duration, timeout time.Duration) *Cause {
	var last, failed, late *Cause
	var routine, survived bool // the program has written that last line, or that error, before, and has gone on
	for i, e := range slices.Backward(entries) {
		old := age(e.Later)
		if old > shutdownTimeouts*timeout || i < len(entries)-mostEntries {
			break
		}
		e.parse()
		c := &Cause{Entry: e, Mark: e.words(), Grave: e.level >= failure || e.level == noLevel && e.err != ""}
		switch {
		case c.Mark == "":
		case ofShutdown.MatchString(c.Mark), !complains.MatchString(c.Mark) && e.err == "" && farewell.MatchString(c.Mark):
			if late == nil && c.Grave && old <= timeout {
				late = c
			}
		case e.level == fatal:
			return c
		case last != nil && c.Mark == last.Mark && old > age(last.Later)+instant:
			routine = true
		case failed != nil:
			survived = survived || c.Mark == failed.Mark && old > age(failed.Later)+instant
		case c.Grave, e.level == noLevel && complains.MatchString(c.Mark):
			failed = c
		case last == nil && (i == len(entries)-1 && old <= instant || e.level == noLevel && old <= timeout):
			last = c
		}
	}
	if routine {
		last = nil
	}
	if last != nil && failed != nil && age(last.Later) <= instant && last.replaces(failed, survived, age(failed.Later) <= instant) {
		return last
	}
	return cmp.Or(failed, last, late)
}

// replaces reports whether the line right before the exit is more likely its cause than an earlier error. A logger may give
// log.Fatal the level of information. recent says that the error came right before the exit, too.
func (c *Cause) replaces(failed *Cause, survived, recent bool) bool {
	switch {
	case c.level == warning:
		return false
	case c.level == noLevel:
		return !failed.Grave || !recent
	}
	return complains.MatchString(c.Mark) || survived && !recent
}

// Overtaking returns the entry that may explain an exit in place of a declared one, or nil. That is the last entry, if it
// came more than an instant after each declared one. Its words and its level do not count.
func Overtaking(entries []Entry, age func(later int) time.Duration, isDeclared func(line string) bool) *Entry {
	for _, e := range slices.Backward(entries) {
		if last := &entries[len(entries)-1]; age(e.Later) > age(last.Later)+instant {
			return last
		}
		if isDeclared(e.Line + "\n" + e.Stack) {
			break
		}
	}
	return nil
}
