package summary

import (
	"strings"

	"raftsim/checker"
)

// Harm is what a finding does to users. The worst one has the lowest number.
type Harm uint8

// These are all harms.
const (
	WrongData Harm = iota // also each other rule of safety
	StaysDown
	NoProgress
	Exit // after which the cluster serves again, as far as is known
	FailedTest
)

// String returns a heading.
func (h Harm) String() string {
	return [...]string{
		WrongData: "Lost or wrong data, and other safety violations", StaysDown: "Servers that stay down",
		NoProgress: "Loss of liveness", Exit: "Exits and panics", FailedTest: "Failed tests",
	}[h]
}

// HarmOf returns the harm of a finding.
func HarmOf(identity string) Harm {
	rule, _ := checker.SplitIdentity(identity)
	switch property, _, _ := strings.Cut(rule, "/"); {
	case property == "TEST":
		return FailedTest
	case strings.HasPrefix(rule, "CRASH/assertion-"): // it states a safety rule, and the program goes on
		return WrongData
	case rule == "LIVE/server-not-ready":
		return StaysDown
	case property == "LIVE", property == "BOUND", rule == "CRASH/program-busy":
		return NoProgress
	case property == "CRASH":
		return Exit
	}
	return WrongData
}
