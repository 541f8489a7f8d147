package names

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/crash/panicstack"
	"raftsim/sim"
)

// RuleMissingSync begins the name of each missing sync. The violation itself keeps the rule of its symptom.
const RuleMissingSync = "DUR/missing-sync"

// IsMissingSync reports whether a name is that of a missing sync.
func IsMissingSync(name string) bool { return strings.HasPrefix(name, RuleMissingSync+": ") }

// These begin the marks of standstills.
const (
	deadlock   = "a deadlock in "
	heldLock   = "a lock is held by "
	leakedLock = "an unreleased lock, taken in "

	endlessWait = "an endless wait in "
)

// HasCause reports whether a name says which code is wrong. Any other name has only a symptom, which another bug can share.
func HasCause(name string) bool {
	_, mark := checker.SplitIdentity(name)
	return IsMissingSync(name) && strings.Contains(mark, " in ") || strings.HasPrefix(mark, deadlock) || IsRace(name)
}

// IsOfLocks reports whether a name is that of locks which stop a cluster.
func IsOfLocks(name string) bool {
	_, mark := checker.SplitIdentity(name)
	return slices.ContainsFunc([]string{deadlock, heldLock, leakedLock}, func(start string) bool { return strings.HasPrefix(mark, start) })
}

// HasCallers reports whether the entry for a finding can have the key callers.
func HasCallers(name string) bool { return IsMissingSync(name) || IsOfLocks(name) }

// LockSite is a function that has taken a lock or that waits, with its caller or "". A helper can lock for many callers.
type LockSite struct{ Function, Caller string }

// Deadlock returns the mark of a standstill in which some functions hold locks and wait for those of each other.
func Deadlock(sites []LockSite) string {
	var functions []string
	for _, s := range sites {
		functions = append(functions, s.Function)
	}
	return deadlock + sortedList(functions) + calledBy(sites...)
}

// HeldLock returns the mark of a standstill in which the holder of a lock waits for something else.
func HeldLock(holder, waits LockSite) string {
	return heldLock + holder.Function + ", which waits in " + waits.Function + calledBy(holder, waits)
}

// UnreleasedLock returns the mark of a standstill in which the holder of a lock has ended. started has the functions in which
// the goroutines wait that it has started. One of these may have to release the lock.
func UnreleasedLock(holder LockSite, started []string) string {
	return leakedLock + holder.Function + calledBy(holder) + prefixed(", whose new goroutine waits in ", sortedList(started))
}

// EndlessWait returns the mark of a server that cannot end, because some functions wait for something else than a lock.
func EndlessWait(sites []LockSite) string {
	var functions []string
	for _, s := range sites {
		functions = append(functions, s.Function)
	}
	return endlessWait + sortedList(functions)
}

// RenameByLocks gives a standstill the mark of its locks. It is one finding, whichever request has first lacked a response.
func RenameByLocks(v *checker.Violation, mark string) {
	v.Bare, v.Mark = v.Identity(), mark
	if v.Rule == "no-final-reads" {
		v.Rule = "no-progress"
	}
}

// AfterLocks returns the detail of a violation without Parts.Locks.
func AfterLocks(v checker.Violation) string {
	return strings.TrimPrefix(v.Detail, v.Parts.Locks+". ")
}

// CauseOrLocks is Cause, or else the sentence about the locks of a standstill.
func CauseOrLocks(v checker.Violation) string {
	if v.MissingSync.Call != "" || v.Parts.Locks == "" {
		return Cause(v)
	}
	return sim.Printable(v.Parts.Locks) + "." + prefixed(" ", Cause(v))
}

// calledBy names the callers that are not among the functions.
func calledBy(sites ...LockSite) string {
	var callers []string
	for _, s := range sites {
		if s.Caller != "" && !slices.ContainsFunc(sites, func(other LockSite) bool { return other.Function == s.Caller }) {
			callers = append(callers, s.Caller)
		}
	}
	return prefixed(", called by ", sortedList(callers))
}

func sortedList(words []string) string {
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(words))), " and ")
}

// Frame is a call outside the standard libraries.
type Frame struct {
	Package  string
	Function string // with its import path
	// Call is 1 plus the number of the earlier lines that call the same callee, in that function or in its other closures. An indirect
	// call counts only those of its own function that may have the same callee.
	Call       int
	IsIndirect bool
}

// DiskCall is a call that has changed a file or a name.
type DiskCall struct {
	Verb   string  // "rename"
	Path   string  // of its file
	Frames []Frame // the innermost first
	IsInC  bool    // an interpreter has the same frames for all files, so the name also has the file
}

// numbers matches the parts of a file's name that differ between runs.
var numbers = regexp.MustCompile(`[0-9a-f]*[0-9][0-9a-f]*`)

// MissingSync returns the name of a call that lacks a sync. It has no lines, so it outlasts edits.
func MissingSync(c DiskCall) string {
	var functions []string
	for _, at := range c.Named() {
		functions = append(functions, c.Frames[at].name())
	}
	name := RuleMissingSync + ": the " + c.Verb
	if c.IsInC || functions == nil {
		name += " of " + numbers.ReplaceAllString(path.Base(c.Path), "N")
	}
	if functions != nil {
		name += " in " + strings.Join(functions, ", called by ")
	}
	return Listed(name)
}

// Named returns the positions of the one or two frames in the name. The first does more than pass the call on, or its own
// package calls it. The second is the next one outside the writers and file systems, which many unrelated callers share.
func (c DiskCall) Named() []int {
	if len(c.Frames) == 0 {
		return nil
	}
	first := max(0, slices.IndexFunc(c.Frames, func(f Frame) bool { return !f.passesOn(c.Verb) }))
	if first > 0 && c.Frames[first-1].Package == c.Frames[first].Package {
		first--
	}
	for at := first + 1; at < len(c.Frames); at++ {
		f := c.Frames[at]
		isWrapper := f.passesOn(c.Verb) || f.isOfFile() || f.repeats(c.Frames[first], c.Verb)
		if !isWrapper && f.name() != c.Frames[first].name() {
			return []int{first, at}
		}
	}
	return []int{first}
}

// fileMethods has those of os.File, bufio.Writer and the usual interfaces of file systems, by their verb.
var fileMethods = map[string][]string{
	"write":    {"Write", "WriteAt", "WriteString", "WriteByte", "WriteFile", "ReadFrom", "Flush"},
	"resize":   {"Truncate", "Create", "OpenFile", "WriteFile"},
	"creation": {"Create", "OpenFile", "WriteFile", "Link", "Mkdir", "MkdirAll"},
	"rename":   {"Rename"},
	"removal":  {"Remove", "RemoveAll"},
}

func (f Frame) passesOn(verb string) bool { return slices.Contains(fileMethods[verb], f.method()) }

// repeats reports whether two layers have one of these methods under the same unexported name, such as flush.
func (f Frame) repeats(inner Frame, verb string) bool {
	isSame := func(method string) bool { return strings.EqualFold(method, f.method()) }
	return isSame(inner.method()) && slices.ContainsFunc(fileMethods[verb], isSame)
}

// method returns the name without its type or package.
func (f Frame) method() string {
	_, method, _ := strings.Cut(f.name(), ".")
	method, _, _ = strings.Cut(method, ".")
	return method
}

// isOfFile reports whether a frame belongs to a writer, a file or a file system.
func (f Frame) isOfFile() bool {
	owner, _, _ := strings.Cut(strings.ToLower(f.name()), ".")
	return slices.ContainsFunc([]string{"writer", "file", "fs", "fileutil"}, func(suffix string) bool { return strings.HasSuffix(owner, suffix) })
}

// typeArguments are in the symbols of a program, but not in its tracebacks.
var typeArguments = regexp.MustCompile(`\[.*\]`)

// WithoutTypes writes the generic function in each line as a traceback does: "main.must[...]".
func WithoutTypes(lines string) string { return typeArguments.ReplaceAllString(lines, "[...]") }

func (f Frame) name() string {
	f.Function = WithoutTypes(f.Function)
	return panicstack.NameWithClosure(strings.Replace(f.Function, f.Package, strings.ReplaceAll(f.Package, "-", "_"), 1)) // it cuts at a hyphen
}

// Cause says which sync is missing, from which state a server cannot recover, or which goroutine was held. It may return "".
func Cause(v checker.Violation) string {
	m := v.MissingSync
	if m.IsRecovery {
		return sim.Printable(fmt.Sprintf("The server cannot recover from the state of %s before the %s%s. The power loss of n%d at %v undoes that call. "+
			"A sync alone cannot fix this, because the run fails in the same way if n%[4]d is killed just before the call.",
			pathsOf(m), m.Call, prefixed(" in ", m.Stack), m.Node, sim.Time(m.At)))
	}
	if race := briefRace(v.Race); race != "" {
		return "The failure goes away without this hold: " + race + "."
	}
	if name := OfTrials(v); name != "" && m.Call == "" { // see Recall
		return "Its seed file names the cause " + sim.Printable(name) + "."
	}
	if m.Identity == "" {
		return ""
	}
	return sim.Printable(fmt.Sprintf("A sync of the %s is missing after the %s of %s%s. If that call survives the power loss of n%d at %v, the failure goes away.",
		m.Needs, m.Call, pathsOf(m), prefixed(" in ", m.Stack), m.Node, sim.Time(m.At)))
}

// BriefCause is Cause without the experiment. The sync can belong to any function of the stack.
func BriefCause(v checker.Violation) string {
	m := v.MissingSync
	if m.IsRecovery {
		return sim.Printable(fmt.Sprintf("the server cannot recover from the state of %s before the %s%s; a kill at that point has the same effect, so a sync alone cannot fix this",
			pathsOf(m), m.Call, prefixed(" in ", m.Stack)))
	}
	if m.Identity == "" {
		return briefRace(v.Race)
	}
	return sim.Printable(fmt.Sprintf("no sync of the %s after the %s of %s%s", m.Needs, m.Call, pathsOf(m), prefixed(" in ", m.Stack)))
}

func pathsOf(m checker.MissingSync) string { return m.Path + prefixed(" or ", m.OtherPaths) }

func prefixed(prefix, text string) string {
	if text == "" {
		return ""
	}
	return prefix + text
}
