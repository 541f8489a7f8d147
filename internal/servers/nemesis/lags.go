package nemesis

// TCP soon repairs a late packet, so a message hardly ever overtakes one on another connection. A lag holds back all data of
// one connection, also the retransmissions. A network may delay each packet, so this is legal.

import (
	"fmt"

	"raftsim/internal/run/stage"
	"raftsim/sim"
)

func lagFault() ownFault {
	return ownFault{timing: onlyListed, spec: sim.Spec{
		Purpose: PurposeLag, Name: "lag", Fault: true, Timed: true, Fields: sim.FieldA | sim.FieldOrdinal, Value: sim.SpanFormat{},
		Doc: "the next connection that brings data of a server to each other one delivers that data only at the end of the time",
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			return fmt.Sprintf("one connection from %s to each other server holds its data back for %s", stage.NameOf(d.Key.Subject().A), lengthOf(d))
		},
	}}
}
