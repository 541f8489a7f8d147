package hosted

import (
	"raftsim/faults"
	"raftsim/internal/run/counters"
	"raftsim/internal/run/disk"
	"raftsim/network"
	"raftsim/scenarios/workload"
)

// counts counts the events of a run.
type counts struct {
	Crashes, PowerLosses, Restarts, Panics uint64
	Delayed                                uint64 // messages that arrived at a paused machine
	Operations                             workload.Operations
	Sets                                   uint64 // of the completed operations
	Refused                                uint64 // requests that a server refused
	Errors                                 uint64 // requests that a server answered with another error
	Moments                                [moments]uint64
	Network                                network.Stats
	Faults                                 faults.Counts
	Disk                                   disk.Stats
}

// own returns the counters that only these runs have.
func (c *counts) own() []counters.OwnCount {
	all := []counters.OwnCount{
		{Group: "hosted", Name: "requests_refused", Count: c.Refused, Doc: "requests that a server refused, so that the client asked another one"},
		{Group: "hosted", Name: "requests_failed", Count: c.Errors, Doc: "requests that a server answered with an error other than a refusal"},
	}
	for m, name := range momentNames() {
		all = append(all, counters.OwnCount{Group: "moments", Name: "moment_" + name, Count: c.Moments[m], Doc: momentDocs()[m]})
	}
	return all
}

// unanswered returns what contract.Outcome.Unanswered has.
func (c *counts) unanswered() string {
	switch {
	case c.Operations.Completed == 0:
		return "operation"
	case c.Sets == 0:
		return "set"
	case c.Sets == c.Operations.Completed:
		return "get"
	}
	return ""
}

func (c *counts) counts() counters.Counts {
	return counters.Counts{
		Crashes: c.Crashes, PowerLosses: c.PowerLosses, Restarts: c.Restarts, Panics: c.Panics, Delayed: c.Delayed,
		Network: c.Network, Faults: c.Faults, Disk: c.Disk, Operations: c.Operations,
	}
}

func momentDocs() []string {
	return []string{
		"times that a program was started", "writes to files", "files that were made, removed or renamed", "syncs that programs asked for",
		"syncs whose end a program learnt", "packets that programs sent to other servers", "applied entries that programs reported", "responses to clients",
	}
}
