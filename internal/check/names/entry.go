package names

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"raftsim/checker"
)

// Entry is the part of a known entry that names findings.
type Entry struct {
	Rule    string // see IsAbout
	Finding string // as Listed returns it; "" for each finding of the rule
	Version int    // of the name; 0 for an entry of an earlier release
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

// Means reports whether an entry is meant for a finding that it covers. Any other one makes it broad. With callers, a finding
// can have another name after an edit.
func (e Entry) Means(name string) bool {
	isItsRace := IsRace(name) && e.Version > 0
	return e.Finding == name || e.Finding == checker.WithoutClock(name) || isItsRace || e.Callers != nil
}

// Covers reports whether an entry applies to a violation. One without a version covers each of its Symptoms.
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
		isNamed := means(e.Finding, Listed(inVersion(v, max(e.Version, FirstInEntries))))
		switch older := In(v, Commit2ea5a254); {
		case older == "":
		case v.MissingSync.Identity == "":
			isNamed = isNamed || e.Finding == older
		case slices.Contains(e.Symptoms, older):
			v.MissingSync.Symptom = older
		}
		if e.Callers != nil && v.Callers != "" { // they say more than the name, in which a wrapper can show
			isNamed = withoutFunctions(e.Finding) == withoutFunctions(Listed(Of(v)))
		}
		return isNamed && hasChecksums && e.beyond(LimitsOf(v), Lines(v.OtherCallers)).isEmpty()
	case e.Rule == RuleMissingSync:
		return v.MissingSync.Identity != "" || v.MissingSync.IsRecovery
	case e.Finding == "" && v.Property == checker.Liveness: // RenameByLocks must not widen the entry
		return IsAbout(e.Rule, ruleOf(cmp.Or(v.Bare, v.Identity())))
	}
	return slices.ContainsFunc(Symptoms(v), e.hasName)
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
	return IsAbout(e.Rule, ruleOf(name)) && (e.Finding == "" || means(e.Finding, Listed(name)))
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
		lines = append(lines, listLines("symptoms", l.Symptoms)...)
	}
	if len(l.Callers) > 0 {
		lines = append(lines, listLines("callers", l.Callers)...)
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

// IsAbout reports whether a rule includes a signature. The rule is a property ("ES"), a signature, or a pattern ("CRASH/panic-*").
func IsAbout(rule, signature string) bool {
	if prefix, many := strings.CutSuffix(rule, "*"); many {
		return strings.HasPrefix(signature, prefix)
	}
	property, _, _ := strings.Cut(signature, "/")
	return slices.Contains([]string{signature, property}, rule)
}
