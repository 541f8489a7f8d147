package checker

import (
	"cmp"
	"slices"
	"strings"
)

// markSeparator stands between the signature and the mark of an identity.
const markSeparator = ": "

// Identity names the finding that a violation belongs to: its signature and its mark, as in
// "LIN/not-linearizable: put answered too much". Without a mark it is the signature.
//
// Two violations with different identities probably come from different bugs. The reverse does not
// hold, and one bug can have several identities.
func (v Violation) Identity() string {
	if v.Mark == "" {
		return v.Signature()
	}
	return v.Signature() + markSeparator + v.Mark
}

// HasIdentity reports whether a violation has an identity, had it in the last release, or has a cause or a Bare one with it.
// ClockMark does not count, because only a further run can add it. A standstill without faults is also one of its rule.
func (v Violation) HasIdentity(identity string) bool {
	identity = WithoutClock(identity)
	others := []string{v.Bare, v.MissingSync.Identity, v.Race.Identity}
	if rule, isCalm := strings.CutSuffix(cmp.Or(v.Bare, v.Identity()), markSeparator+CalmMark); isCalm {
		others = append(others, rule)
	}
	isOther := slices.Contains(others, identity) || strings.Contains(v.Older, "\t"+identity+"\n")
	return identity != "" && isOther || identity == WithoutClock(v.Identity())
}

// CalmMark is the mark of a standstill in a run without faults.
const CalmMark = "without faults"

// ClockMark ends the mark of a violation that goes away with true clocks.
const ClockMark = "with a stopped or wrong clock"

// WithoutClock returns an identity without ClockMark.
func WithoutClock(identity string) string {
	return strings.TrimSuffix(strings.TrimSuffix(identity, ", "+ClockMark), markSeparator+ClockMark)
}

// SplitIdentity returns the signature and the mark of an identity.
func SplitIdentity(identity string) (signature, mark string) {
	signature, mark, _ = strings.Cut(identity, markSeparator)
	return signature, mark
}
