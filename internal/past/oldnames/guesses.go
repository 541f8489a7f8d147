package oldnames

// This file has the old names that cannot be translated. It says of which violations each may have been the name.

import (
	"regexp"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/names"
)

const ruleLinearizable, rulePosition = "LIN/not-linearizable", "LIN/wrong-position"

// MayBeOld reports whether a seed file with this run.behaviour can have an old name for its finding. The names of Go tests and of
// wrong responses last changed after a7cda2a8.
func MayBeOld(version int, name string) bool {
	const ofA7cda2a8 = 4
	if strings.HasPrefix(name, "TEST/") || strings.HasPrefix(name, "LIN/") {
		return version <= ofA7cda2a8
	}
	return version < NextBehaviour
}

// MayBe reports whether an older release may have given a name to a violation.
func MayBe(old string, v checker.Violation) bool {
	if Covers(old, false, v) {
		return true
	}
	switch rule, mark := checker.SplitIdentity(old); rule {
	case ruleEnded:
		return v.Signature() == rule && mayBeExit(mark, v)
	case ruleFailed, ruleStuck, ruleExited:
		return v.Property == checker.Test && mayBeOfTest(rule, mark, v)
	case ruleLinearizable:
		return mayBeResponse(mark, v)
	case rulePosition: // until 57fe1b96, also if a power loss had taken the write
		return v.Harm.LostWrite
	case "LIN/own-judge": // 42a42530 dropped the signs and foreign letters from the name of a promise
		return v.Signature() == rule && strings.HasPrefix(v.Mark, "the promise ")
	case names.RuleMissingSync:
		return mayBeSync(mark, v.MissingSync)
	}
	return false
}

// mayBeSync knows that 6242ed6b named a generic function by the end of its type arguments, and blamed a sync for a bug of the recovery.
func mayBeSync(old string, m checker.MissingSync) bool {
	call, _, _ := strings.Cut(old, " in ")
	return call == "the "+m.Call && (m.IsRecovery || strings.Contains(old, "]"))
}

func mayBeExit(old string, v checker.Violation) bool {
	isOfSignal := strings.HasPrefix(v.Mark, "SIG")
	switch {
	case !strings.Contains(old, ": ") && !strings.HasSuffix(old, unknownReason) && !strings.HasPrefix(old, "SIG"):
		// 42a42530 took the last line, and not the error. Files of WebAssembly programs also have such marks.
		return isOfSignal || strings.Contains(v.Mark, ": ") || strings.HasSuffix(v.Mark, unknownReason)
	case strings.Contains(old, ", opened "): // 6242ed6b had type arguments in its calls
		return strings.Contains(old, "]") && strings.Contains(v.Mark, ", opened ")
	case strings.HasPrefix(old, "panic: "):
		return false
	}
	// Until a7cda2a8, the handler of a signal named the exit. Until 6242ed6b, the last words named a failed start.
	return isOfSignal || strings.Contains(v.Limitations, " logged: ")
}

const unknownReason = " for an unknown reason"

// topTest matches the top-level test at the start of a mark.
var topTest = regexp.MustCompile(`^(Test|Example|Fuzz|Benchmark)[^/:, ]*`)

// mayBeOfTest accepts each failure of the same top-level test. Its subtests, its specs and the lines of its other goroutines
// have changed its name, and even its rule.
func mayBeOfTest(rule, old string, v checker.Violation) bool {
	test := topTest.FindString(old)
	if test == "" || v.Test == "" {
		return v.Signature() == rule
	}
	return slices.ContainsFunc(strings.Fields(v.Test), func(failing string) bool { return topTest.FindString(failing) == test })
}

func mayBeResponse(old string, v checker.Violation) bool {
	const ofDelete = " saw a delete that had no effect"
	isOfCondition := strings.Contains(old, " succeeded") || strings.Contains(old, " was refused")
	switch {
	case v.Signature() == rulePosition: // until 7ad81bb7, a wrong version showed only as a wrong cas
		return isOfCondition || firstResponse.MatchString(old)
	case firstResponse.MatchString(old):
		return v.Harm.MissesWrite || v.Harm.WrongValue
	}
	// Until a7cda2a8, the history alone told a failed delete from a lost write.
	return v.Harm.MissesWrite && strings.HasSuffix(old, ofDelete) != strings.HasSuffix(v.Mark, ofDelete)
}
