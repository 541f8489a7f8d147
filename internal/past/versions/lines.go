package versions

// Files from before the option run.behaviour have these lines. No run asks for them, so they only need to parse.

import (
	"fmt"

	"raftsim/sim"
)

const (
	purposeNewID       sim.Purpose = 96
	purposeKernelFiles sim.Purpose = 97
	purposeTriggers    sim.Purpose = 99
	purposeNewBoot     sim.Purpose = 102
	purposeDrawnClock  sim.Purpose = 109
	purposeSearch      sim.Purpose = 110
)

// Specs declares those lines in the vocabulary of real servers.
func Specs() []sim.Spec {
	flag := func(p sim.Purpose, name string, fields sim.Fields, words string) sim.Spec {
		return sim.Spec{
			Purpose: p, Name: name, Class: sim.ClassTiming, Fields: fields, Value: sim.FlagFormat{}, Doc: words, Unlisted: true,
			Words: func(*sim.Vocabulary, sim.Disturbance) string { return words },
		}
	}
	return []sim.Spec{
		flag(purposeNewID, "new-id", sim.FieldA|sim.FieldEpoch, "a process that starts again has a new id"),
		flag(purposeKernelFiles, "kernel-files", 0, "the machines have routes, /proc and /sys"),
		flag(purposeTriggers, "triggers", 0, "the seed chooses operations at rare events"),
		flag(purposeNewBoot, "new-boot", 0, "a power loss changes boot_id and the uptime"),
		flag(purposeDrawnClock, "drawn-clock", 0, "the wall clocks begin at a random nanosecond"),
		{
			Purpose: purposeSearch, Name: "search", Class: sim.ClassTiming, Value: sim.CountFormat{}, Unlisted: true,
			Doc: "the version of the search with which the seed chooses",
			Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
				return fmt.Sprint("the search has version ", d.Value.N)
			},
		},
	}
}
