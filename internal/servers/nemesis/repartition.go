package nemesis

// The length of a fault is fixed when it begins, but the length of an election is not. A repartition lasts until the next
// one begins, so a server can stay cut off exactly until its successor is.

import (
	"fmt"
	"slices"

	"raftsim/faults"
	"raftsim/sim"
)

func repartitionFault() ownFault {
	shared := faults.Specs(nil)
	split := shared[slices.IndexFunc(shared, func(s sim.Spec) bool { return s.Purpose == faults.PurposeSplit })]
	return ownFault{timing: onlyListed, spec: sim.Spec{
		Purpose: PurposeRepartition, Name: "repartition", Fault: true, Timed: true, Fields: sim.FieldOrdinal, Value: split.Value,
		Doc: "some servers are cut off from the other servers, for the given time or until the next repartition",
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			return fmt.Sprintf("the partition now cuts off %v from the other servers, for up to %s", faults.Side(d.Value.N), lengthOf(d))
		},
	}}
}

// checkSide returns an error if a repartition names more than the servers of the run.
func checkSide(d sim.Disturbance, servers int) error {
	if d.Key.Purpose() == PurposeRepartition && faults.Side(d.Value.N)&^faults.SideOf(ServerIDs(servers)...) != 0 {
		return fmt.Errorf("the side %v must have only servers of n1..n%d", faults.Side(d.Value.N), servers)
	}
	return nil
}
