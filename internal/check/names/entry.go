package names

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/checker"
)

// Entry is the part of a known entry that names findings.
type Entry struct {
	Rule    string // see IsAbout
	Finding string // as Listed returns it; "" for each finding of the rule
	Exact   bool
	Version int // of the name; 0 for an entry of an earlier release
	Limits
	Checksums string // the key callers of commit 6242ed6b; see checker.MissingSync.Callers
}

// IsNarrow reports whether an entry covers only the finding that it names.
func (e Entry) IsNarrow() bool { return e.Version > 0 || IsMissingSync(e.Finding) }

// LacksLimits reports whether an entry names a cause, but also hides other harms or other deadlocks with that name.
func (e Entry) LacksLimits() bool {
	return IsMissingSync(e.Finding) && e.Symptoms == nil || IsOfLocks(e.Finding) && e.Callers == nil
}

// Names reports whether an entry has the present name of a violation.
func (e Entry) Names(v checker.Violation) bool { return e.Finding == Listed(Of(v)) }

// Covers reports whether an entry applies to a violation. One from an earlier release covers all that it did there.
// The entry for a symptom also covers the runs in which that needs a wrong clock, or a held goroutine.
func (e Entry) Covers(v checker.Violation) bool {
	switch {
	case NeedsClock(e.Finding), IsRace(e.Finding):
		return e.Names(v)
	case e.Rule == RuleRace:
		return v.Race.Identity != ""
	}
	v.Race = checker.Race{}
	if In(v, Commit6f751d4e) != "" {
		v = withoutClock(v)
	}
	switch {
	case e.IsNarrow():
		hasChecksums := e.Checksums == "" || JoinChecksums(e.Checksums, v.MissingSync.Callers) == e.Checksums
		isNamed := e.Finding == Listed(inVersion(v, max(e.Version, FirstInEntries)))
		if e.Callers != nil && v.Callers != "" { // they say more than the name, in which a wrapper can show
			isNamed = withoutFunctions(e.Finding) == withoutFunctions(Listed(Of(v)))
		}
		return isNamed && hasChecksums && e.beyond(LimitsOf(v), Lines(v.OtherCallers)).isEmpty()
	case e.Rule == RuleMissingSync:
		return v.MissingSync.Identity != "" || v.MissingSync.IsRecovery
	case e.Finding == "" && v.Property == checker.Liveness: // RenameByLocks must not widen the entry
		return IsAbout(e.Rule, ruleOf(cmp.Or(In(v, CommitA7cda2a8), v.Identity())))
	}
	for r, row := range releases {
		name := In(v, Release(r))
		if row.ignoresExact && name != "" && e.hasName(name) {
			return true
		}
	}
	isNamed := e.Finding == "" || e.Finding == Listed(v.Identity()) || e.Finding == In(v, Commit6f751d4e)
	return (isNamed || !e.Exact && e.hasFirstName(v)) && IsAbout(e.Rule, v.Signature())
}

// HasSameCall reports whether an entry lists a stack that begins like one of another finding of its kind.
func (e Entry) HasSameCall(name string, seen Limits) bool {
	return withoutFunctions(e.Finding) == withoutFunctions(name) && slices.ContainsFunc(stacksIn(e.Callers), func(listed Stack) bool {
		return slices.ContainsFunc(stacksIn(seen.Callers), func(s Stack) bool { return s[0] == listed[0] })
	})
}

// withoutFunctions returns the start of a name that HasCallers: "DUR/missing-sync: the write".
func withoutFunctions(name string) string {
	name, _, _ = strings.Cut(name, " in ")
	name, _, _ = strings.Cut(name, " held by ")
	return name
}

func (e Entry) hasName(name string) bool {
	return IsAbout(e.Rule, ruleOf(name)) && (e.Finding == "" || e.Finding == Listed(name))
}

// JoinChecksums returns the union of lists like checker.MissingSync.Callers.
func JoinChecksums(lists ...string) string {
	return strings.Join(slices.Compact(slices.Sorted(strings.FieldsSeq(strings.Join(lists, " ")))), " ")
}

// EmptyReason is a line of EntryLines.
const EmptyReason = `reason = "..."`

// EntryLines returns the known entry for a finding. The user has to complete its reason.
func EntryLines(name string, l Limits) []string {
	version := "version = " + strconv.Itoa(Version)
	if !HasCause(name) {
		version += "  # names only a symptom, so it can hide a rare new bug"
	}
	lines := []string{"[[known]]", "finding = " + strconv.Quote(Listed(name)), EmptyReason, version}
	if len(l.Symptoms) > 0 {
		lines = append(lines, listLine("symptoms", l.Symptoms))
	}
	if len(l.Callers) > 0 {
		lines = append(lines, listLine("callers", l.Callers))
	}
	return lines
}

// inVersion returns the name that a version of the names gives to a violation.
func inVersion(v checker.Violation, version int) string {
	for r, row := range releases {
		isOfSymptom := Release(r) == Commit6f751d4e && v.MissingSync.Identity != "" // that release also named the cause
		if name := In(v, Release(r)); row.version >= version && name != "" && !isOfSymptom {
			return name
		}
	}
	return Of(v)
}

// hasFirstName reports whether an entry has a name of version 0. The oldest one of a standstill does not count: it is still in
// use, for a standstill of another sort.
func (e Entry) hasFirstName(v checker.Violation) bool {
	hasOldest := e.Finding == In(v, Commit42a42530) && v.Property != checker.Liveness
	return hasOldest || e.Finding == In(v, Commit7ad81bb7) || e.namesWithInput(v)
}

// namesWithInput reports whether the entry has an old name of a failure of testing/quick, with the words of its input.
// All seeds then had the same input.
func (e Entry) namesWithInput(v checker.Violation) bool {
	const quickError = "failed on input"
	before, rest, ok := strings.Cut(e.Finding, quickError)
	if !ok || v.Property != checker.Test || !strings.Contains(v.Detail, ": "+quickError) {
		return false
	}
	for !v.HasIdentity(before + quickError + rest) {
		m := wordOfInput.FindStringSubmatch(rest)
		if m == nil || m[1] != "" && !strings.Contains(v.Detail, m[1]) {
			return false
		}
		rest = rest[len(m[0]):]
	}
	return true
}

// wordOfInput matches a value, or a part of a random string. Any other word is its group, and must be the name of a type.
var wordOfInput = regexp.MustCompile(`^ (?:true\b|false\b|nil\b|[^ ,]*[^[:ascii:]][^ ,]*|([^ ,]+))`)

// IsAbout reports whether a rule includes a signature. The rule is a property ("ES"), a signature, or a pattern ("CRASH/panic-*").
func IsAbout(rule, signature string) bool {
	if prefix, many := strings.CutSuffix(rule, "*"); many {
		return strings.HasPrefix(signature, prefix)
	}
	property, _, _ := strings.Cut(signature, "/")
	return slices.Contains([]string{signature, property}, rule)
}
