package names

// This file has the option run.steer_past, which lets a run go as if some causes were fixed. Each of its texts is the name of a
// finding. That of a missing sync may be followed by one of its stacks.

import (
	"slices"
	"strings"

	"raftsim/checker"
)

// RuleNoExit is broken by a server that cannot end after SIGTERM.
const RuleNoExit = "no-exit-after-sigterm"

const stackSign = " | "

// IsHang reports whether a name says where a server waits for ever after SIGTERM.
func IsHang(name string) bool { return strings.HasPrefix(name, "LIVE/"+RuleNoExit+": ") }

// CanSteerPast reports whether a run can do without the cause in a name.
func CanSteerPast(name string) bool { return IsOfTrials(name) || NeedsClock(name) || IsHang(name) }

// Steering returns the texts that steer a run past some entries.
func Steering(entries []Entry) (texts []string) {
	for _, e := range entries {
		if !IsMissingSync(e.Finding) || e.Callers == nil {
			texts = append(texts, e.Finding)
			continue
		}
		for _, stack := range e.Callers {
			texts = append(texts, e.Finding+stackSign+stack)
		}
	}
	return Union(texts)
}

// SteeredPast returns an entry for each text of Steering.
func SteeredPast(texts []string) (entries []Entry) {
	for _, text := range texts {
		e := Entry{Finding: text, Version: Version}
		if finding, stack, hasStack := strings.Cut(text, stackSign); hasStack && IsMissingSync(finding) {
			e.Finding, e.Callers = finding, []string{stack}
		}
		entries = append(entries, e)
	}
	return entries
}

// IsSteeredPast reports whether some texts of Steering leave out the whole cause of an entry.
func (e Entry) IsSteeredPast(texts []string) bool {
	return !slices.ContainsFunc(Steering([]Entry{e}), func(own string) bool { return !slices.Contains(texts, own) })
}

// EndlessWaits returns the functions in a name whose mark is from EndlessWait, or nil.
func EndlessWaits(name string) []string {
	_, mark := checker.SplitIdentity(name)
	if functions, isWait := strings.CutPrefix(mark, endlessWait); isWait {
		return strings.Split(functions, " and ")
	}
	return nil
}
