package cluster

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/faults"
	"raftsim/internal/faultname"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/linux/sockets"
	"raftsim/network"
	"raftsim/sim"
	"raftsim/sim/disk"
)

// partWords tells the parts of a family apart, by their names in seed files.
var partWords = map[string]string{
	"lost": "lost", "doubled": "doubled", "late": "late",
	"isolate": "one server", "aim-isolate": "the leader", "split": "two sides", "cut": "one link", "partition": "overlapping sides", "hold": "held packets",
	"clock": "drifts", "clock-step": "jumps forward", "clock-rate": "changes its rate", "wall-step": "the date jumps",
	"pause": "of any server", "aim-pause": "of the leader",
	"aimed": "at a trigger", "at-send": "after a send",
	"term-at": "at any time", "term": "at a call",
	"crash-at": "at any time", "crash": "at a call", "aim-crash": "of the leader", "crash-loop": "after each start",
	"power-at": "at any time", "power": "at a call", "aim-power": "of the leader", "blackout": "of several servers",
	"torn": "bytes", "names": "names of files", "landed": "syncs under way", "early-size": "earlier sizes", "early-pages": "earlier pages",
	"slow-sync": "one sync", "stall": "hangs", "aim-stall": "hangs at the leader",
}

// labelOf returns the sim.Spec.Label of a disturbance, or "" if it belongs to no family.
func labelOf(s sim.Spec) string {
	ofPackets := s.Purpose == network.PurposeLost || s.Purpose == network.PurposeDoubled || s.Purpose == network.PurposeLate
	for _, f := range families() {
		switch {
		case !slices.Contains(f.purposes, s.Purpose) && !(ofPackets && f.name == "messages"):
		case len(f.purposes) == 1:
			return f.name
		default:
			return f.name + " (" + partWords[s.Name] + ")"
		}
	}
	return ""
}

// checkFault refuses a name that is not that of a family. It points from the names of seed files and counters.
// more follows the list of the names.
func checkFault(name, more string) error {
	if slices.Contains(FaultNames(), name) {
		return nil
	}
	counter := faultname.Counter(strings.TrimPrefix(name, faultname.Counter("")))
	for _, s := range slices.Concat(sockets.Specs(), ownSpecs(nil), faults.Specs(nil), disk.Specs(), disk.WriteBackSpecs()) {
		if fault, _ := faultname.Split(labelOf(s)); fault != "" && (counter == faultname.Counter(s.Name) || counter == faultname.Counter(fault)) {
			return fmt.Errorf("%q is unknown: this fault has the name %s", name, fault)
		}
	}
	return fmt.Errorf("%q is unknown: the faults are %s%s", name, strings.Join(FaultNames(), ", "), more)
}

func faultsOfFiles() clusterfile.Faults {
	return clusterfile.Faults{Names: FaultNames(), Check: checkFault}
}
