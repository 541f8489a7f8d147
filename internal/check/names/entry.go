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
	Version int    // of the name; 0 for an entry of an earlier release
	Callers string // of a missing sync; "" for all
}

// IsNarrow reports whether an entry covers only the finding that it names.
func (e Entry) IsNarrow() bool { return e.Version > 0 || IsMissingSync(e.Finding) }

// Names reports whether an entry has the present name of a violation.
func (e Entry) Names(v checker.Violation) bool { return e.Finding == Listed(Of(v)) }

// Covers reports whether an entry applies to a violation. One from an earlier release covers all that it did there.
func (e Entry) Covers(v checker.Violation) bool {
	switch {
	case e.IsNarrow():
		return e.Finding == Listed(inVersion(v, e.Version)) && (e.Callers == "" || JoinCallers(e.Callers, v.MissingSync.Callers) == e.Callers)
	case e.Rule == RuleMissingSync:
		return v.MissingSync.Identity != ""
	case e.Finding == "" && v.Property == checker.Liveness: // RenameByLocks must not widen the entry
		return IsAbout(e.Rule, ruleOf(cmp.Or(In(v, CommitA7cda2a8), v.Identity())))
	}
	for r, row := range releases {
		name := In(v, Release(r))
		if row.ignoresExact && name != "" && e.hasName(name) {
			return true
		}
	}
	isNamed := e.Finding == "" || e.Finding == Listed(v.Identity())
	return (isNamed || !e.Exact && e.hasFirstName(v)) && IsAbout(e.Rule, v.Signature())
}

func (e Entry) hasName(name string) bool {
	return IsAbout(e.Rule, ruleOf(name)) && (e.Finding == "" || e.Finding == Listed(name))
}

// JoinCallers returns the union of lists like checker.MissingSync.Callers.
func JoinCallers(lists ...string) string {
	return strings.Join(slices.Compact(slices.Sorted(strings.FieldsSeq(strings.Join(lists, " ")))), " ")
}

// EntryLines returns the known entry for a finding. The user has to complete its reason.
func EntryLines(name string, callers ...string) []string {
	version := "version = " + strconv.Itoa(Version)
	if !HasCause(name) {
		version += "  # names only a symptom, so it can hide a rare new bug"
	}
	lines := []string{"[[known]]", "finding = " + strconv.Quote(Listed(name)), `reason = "..."`, version}
	if all := JoinCallers(callers...); all != "" {
		lines = append(lines, "callers = "+strconv.Quote(all)+"  # a new caller counts: it may lack its own sync")
	}
	return lines
}

// inVersion returns the name that a version of the names gives to a violation.
func inVersion(v checker.Violation, version int) string {
	for r, row := range releases {
		if name := In(v, Release(r)); version > 0 && row.version >= version && name != "" {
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
