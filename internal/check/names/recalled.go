package names

// A seed file has the name of its cause, and the sentence of Cause. So a command that only shows its run needs no experiment.

import (
	"regexp"
	"strconv"
	"time"

	"raftsim/checker"
)

// These read the sentences of Cause, and the remarks of checker.Parts.OnCase before them. Each sentence ends its paragraph.
var (
	syncSentence = regexp.MustCompile(`A sync of the (\w+) is missing after the (.+?) of (.+?)(?: in (.+?))?\. ` +
		`If that call survives the power loss of n(\d+) at (\S+), the failure goes away\.$`)
	recoverySentence = regexp.MustCompile(`The server cannot recover from the state of (.+?) before the (.+?)(?: in (.+?))?\. ` +
		`The power loss of n(\d+) at (\S+) undoes that call\. .*$`)
	raceSentence = regexp.MustCompile(`The failure goes away without this hold: a goroutine of n(\d+) was held (.+?)(?:\. Meanwhile, (.+))?\.$`)
	remarks      = regexp.MustCompile(`( \(this case (?:needs|does not) .*\))\. ?$`)
)

// Recall gives a violation what the experiments of an earlier run have found. symptom and cause are the names in the seed file
// of that run, and text is its line about the violation.
func Recall(v *checker.Violation, symptom, cause, text string) {
	number := func(digits string) uint64 {
		n, _ := strconv.ParseUint(digits, 10, 64) // 0 is no server
		return n
	}
	moment := func(text string) int64 {
		at, _ := time.ParseDuration(text)
		return int64(at)
	}
	sentence := ""
	if m := syncSentence.FindStringSubmatch(text); m != nil {
		sentence, v.MissingSync = m[0], checker.MissingSync{Needs: m[1], Call: m[2], Path: m[3], Stack: m[4], Node: number(m[5]), At: moment(m[6])}
	} else if m := recoverySentence.FindStringSubmatch(text); m != nil {
		sentence, v.MissingSync = m[0], checker.MissingSync{IsRecovery: true, Path: m[1], Call: m[2], Stack: m[3], Node: number(m[4]), At: moment(m[5])}
	} else if m := raceSentence.FindStringSubmatch(text); m != nil {
		sentence, v.Race = m[0], checker.Race{Node: number(m[1]), Gap: m[2], Meanwhile: m[3]}
	}
	if IsMissingSync(cause) {
		v.MissingSync.Identity = cause
	} else if IsRace(cause) {
		v.Race.Identity = cause
	}
	if NeedsClock(symptom) && !NeedsClock(v.Identity()) {
		RenameByClock(v)
	}
	if m := remarks.FindStringSubmatch(text[:len(text)-len(sentence)]); m != nil && v.Parts.OnCase == "" {
		v.Parts.OnCase, v.Detail = m[1], v.Detail+m[1]
	}
}
