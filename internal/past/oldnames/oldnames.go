// Package oldnames translates the names that releases before 6f751d4e gave to findings. The checks know only today's names, so
// only the readers of known lists, seed files and stores import it.
//
// Many old names stood for several of today's findings, and some came from facts that no run notes any more. So it has two answers:
//
//   - [Became], [Covers] and [Stored] are sure. Only they let a known entry cover a violation, or a stored case count as reproduced.
//   - [MayBe] also guesses. A violation that may be the finding of a stored case never counts as known there, so it prevents a fix.
package oldnames

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"raftsim/checker"
	"raftsim/internal/check/names"
)

// These are the versions of 6f751d4e. A file with a lower one can have old names.
const (
	NextVersion   = 3 // of the names, as known entries and stores record it
	NextBehaviour = 9 // as seed files record it
)

// LastTranslated is the last version of the names for which Became has translations.
const LastTranslated = 1

const (
	ruleEnded  = "CRASH/program-ended"
	ruleFailed = "TEST/failed"
	ruleStuck  = "TEST/stuck"
	ruleExited = "TEST/exited"
)

// Became reports whether a finding of today had another name in an older release.
func Became(old, today string) bool {
	rule, oldMark := checker.SplitIdentity(old)
	ruleToday, mark := checker.SplitIdentity(checker.WithoutClock(today))
	switch {
	case rule != ruleToday || oldMark == mark:
		return false
	case oldMark == "":
		return hadNoMarks.MatchString(rule)
	case rule == ruleEnded:
		return oldMark == strings.ReplaceAll(mark, ":", "") // the marks of 42a42530 had no colons
	case rule == ruleFailed, rule == ruleStuck:
		return testBecame(rule, oldMark, mark)
	}
	return syncs.became(oldMark, mark) || wipes.became(oldMark, mark) || responseBecame(oldMark, mark)
}

// Covers reports whether the name in a known entry without a version is an old one of a violation. isExact is its key exact,
// which came with 57fe1b96, and shuts out the names of the releases before that.
func Covers(old string, isExact bool, v checker.Violation) bool {
	if v.Property == checker.Linearizability && v.Harm == (checker.Harm{}) { // Raft cores still have the first marks
		return false
	}
	became := func(symptom string) bool {
		if isExact {
			return syncs.became(old, checker.WithoutClock(symptom))
		}
		return Became(old, names.Listed(symptom))
	}
	return slices.ContainsFunc(names.Symptoms(v), became) || !isExact && namesWithInput(old, v)
}

// Stored is the finding of an older seed file.
type Stored struct {
	Name string
	Text string // the part of the file for people, which quotes the violation
}

// Is reports whether a violation is the stored finding. If the name cannot be translated, the file must quote the violation. Only its
// letters count, because its times and values change with the run.
func (s Stored) Is(v checker.Violation) bool {
	detail := lettersOf(v.Detail)
	isQuoted := detail != "" && strings.Contains(lettersOf(s.Text), detail)
	return Covers(s.Name, false, v) || isQuoted && MayBe(s.Name, v)
}

func lettersOf(text string) string {
	return strings.Join(strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) }), "")
}

// Find returns the violation of a run that is the stored finding. It finds none if a violation still has the old name.
func (s Stored) Find(all []checker.Violation) (v checker.Violation, isRenamed bool) {
	if slices.ContainsFunc(all, func(v checker.Violation) bool { return names.Has(v, s.Name) }) {
		return v, false
	}
	at := slices.IndexFunc(all, s.Is)
	if at < 0 {
		return v, false
	}
	return all[at], true
}

// hadNoMarks matches the rules whose violations had no mark in 42a42530.
var hadNoMarks = regexp.MustCompile(`^(CRASH/assertion-.*|DUR/write-lost|SESS/(stale-read-of-no-state|read-went-back))$`)

// endings has pairs of an old end of a mark, and one that has been split off it.
type endings [][2]string

var (
	// Until 57fe1b96, no mark spoke of syncs.
	syncs = endings{
		{"after a power loss", "after a failed sync and a power loss"},
		{"after a power loss", "after a power loss, in spite of a sync"},
	}
	// Until 7ad81bb7, none spoke of an empty disk.
	wipes = endings{
		{"without a restart", "after a disk replacement"},
		{"after a restart", "after a disk replacement"},
		{"after a power loss", "after a power loss and a disk replacement"},
	}
)

func (all endings) became(old, today string) bool {
	return slices.ContainsFunc(all, func(e [2]string) bool {
		start, hasEnd := strings.CutSuffix(old, e[0])
		return hasEnd && today == start+e[1]
	})
}

// firstResponse matches the marks of wrong responses in 42a42530. Its groups are the operation, and what that did.
var firstResponse = regexp.MustCompile(`^(\S+) (missed a write|succeeded|was refused|saw a value that no client wrote)$`)

func responseBecame(old, today string) bool {
	parts := firstResponse.FindStringSubmatch(old)
	if parts == nil {
		return false
	}
	starts := []string{old + " "}
	switch verb := parts[1]; parts[2] {
	case "saw a value that no client wrote":
		starts = append(starts, verb+" saw the value of a refused cas")
	case "missed a write":
		starts = append(starts, verb+" saw an old value", verb+" saw a delete ", verb+" saw the value ", verb+" saw writes ", verb+" skipped ",
			"a write was lost ", "one server lacks a write", names.DeletedKey)
	}
	return hasAnyPrefix(today, starts...)
}

// bareCall matches the part of a mark after its test, if the failing call has no message.
var bareCall = regexp.MustCompile(`^: \w+\.Fail(Now)?\(\)`)

// testBecame knows the marks of 42a42530, which had no package, and often lacked the words of the message.
func testBecame(rule, old, today string) bool {
	rest, hasStart := strings.CutPrefix(today, old)
	switch isOnlyTest := !strings.Contains(old, ": "); {
	case isOnlyTest && rule == ruleFailed:
		return hasStart && (bareCall.MatchString(rest) || strings.HasPrefix(rest, ", in "))
	case isOnlyTest: // the top-level test named each hang of its subtests
		return hasStart && hasAnyPrefix(rest, ": ", "/")
	}
	return hasStart && hasAnyPrefix(rest, ", in ", ": ", " #")
}

// namesWithInput reports whether a name is an old one of a failure of testing/quick, with the words of its input.
// All seeds then had the same input.
func namesWithInput(old string, v checker.Violation) bool {
	const quickError = "failed on input"
	before, rest, ok := strings.Cut(old, quickError)
	if !ok || v.Property != checker.Test || !strings.Contains(v.Detail, ": "+quickError) {
		return false
	}
	for {
		if name := before + quickError + rest; name == v.Identity() || Became(name, v.Identity()) {
			return true
		}
		m := wordOfInput.FindStringSubmatch(rest)
		if m == nil || m[1] != "" && !strings.Contains(v.Detail, m[1]) {
			return false
		}
		rest = rest[len(m[0]):]
	}
}

// wordOfInput matches a value, or a part of a random string. Any other word is its group, and must be the name of a type.
var wordOfInput = regexp.MustCompile(`^ (?:true\b|false\b|nil\b|[^ ,]*[^[:ascii:]][^ ,]*|([^ ,]+))`)

func hasAnyPrefix(text string, starts ...string) bool {
	return slices.ContainsFunc(starts, func(start string) bool { return strings.HasPrefix(text, start) })
}
