package logs

import (
	"regexp"
	"slices"
	"time"
)

// Cause is what a log says about an exit.
type Cause struct {
	Entry
	// Mark is the words of the entry. If it is not clear which of two entries has the cause, Mark has both.
	Mark string
	// Grave is true if the program itself calls the entry an error.
	Grave bool
}

// instant is the time within which a program does what belongs together, such as log.Fatal's line and its exit.
const instant = 10 * time.Millisecond

// shutdownTimeouts is how many timeouts a program may take to shut down after an error.
const shutdownTimeouts = 10

var (
	complains = regexp.MustCompile(`(?i)\b(errors?|fail(s|ed|ure)?|fatal|cannot|can't|couldn't|could not|unable|invalid|corrupt\w*|unexpected\w*|damaged)\b`)
	farewell  = regexp.MustCompile(`(?i)^(\S+ ){0,2}(shut(ting)? ?down|exit(s|ed|ing)?|stop(s|ped|ping)|clos(ed|ing)|terminat(ed|ing)|(good)?bye|clean(ing)? ?up|done)( \S+){0,2}$`)
)

// CauseOf returns the entry with which a program has most likely explained its exit. age returns how long before the exit
// the program wrote the line that so many lines follow. The first of these is the cause:
//
//   - the last fatal entry
//   - the last error, or a later line without a level that is not older than timeout
//   - the last line, if the exit followed at once: a logger may give log.Fatal the level of information
//
// Lines such as "shutting down" do not count. The result is nil if the log does not say why.
func CauseOf(entries []Entry, age func(later int) time.Duration, timeout time.Duration) *Cause {
	var last, failed *Entry
	for i := range slices.Backward(entries) {
		e := &entries[i]
		old, words := age(e.Later), e.Words()
		if old > shutdownTimeouts*timeout {
			break
		}
		endsAtOnce := i == len(entries)-1 && old <= instant
		complaint := e.err != "" && e.level == noLevel || complains.MatchString(words) && (e.level == noLevel || endsAtOnce)
		switch {
		case e.level == fatal && words != "":
			return &Cause{Entry: *e, Mark: words, Grave: true}
		case words == "", !complaint && e.err == "" && farewell.MatchString(words):
		case failed == nil && (e.level == failure || complaint && e.level == noLevel):
			failed = e
		case failed == nil && last == nil && (endsAtOnce || e.level == noLevel && old <= timeout):
			last = e
		}
	}
	return choose(failed, last, age)
}

// choose decides between an error and a later line. Each may be nil.
func choose(failed, last *Entry, age func(later int) time.Duration) *Cause {
	if failed == nil && last == nil {
		return nil
	}
	together := failed != nil && last != nil && age(failed.Later)-age(last.Later) <= instant
	switch {
	case last == nil, together && last.level == routine: // the program says what it does after the error
		return &Cause{Entry: *failed, Mark: failed.Words(), Grave: true}
	case failed == nil, !together && (last.level == noLevel || complains.MatchString(last.Words())): // the error was about something else
		return &Cause{Entry: *last, Mark: last.Words()}
	}
	return &Cause{Entry: *failed, Mark: joined(failed.Words(), last.Words()), Grave: true}
}
