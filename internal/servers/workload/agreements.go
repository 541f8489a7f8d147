package workload

import (
	"fmt"

	"raftsim/scenarios/stage"
	"raftsim/sim"
)

// agreement is the first value that a process has passed to simclient.Agree for a subject.
type agreement struct {
	value string
	who   sim.ProcID
	step  uint64
}

type topic struct{ name, subject string }

// agreements has what the processes of a run have said.
type agreements struct {
	first  map[topic]agreement
	broken map[string]bool // by name. Replicas that differ once differ from then on, so only the first time counts.
}

// agree takes a call of simclient.Agree.
func (ch *assertionCheck) agree(who sim.ProcID, name, subject, value string) {
	a := &ch.agreements
	if a.first == nil {
		a.first, a.broken = map[topic]agreement{}, map[string]bool{}
	}
	switch first, said := a.first[topic{name, subject}]; {
	case !said:
		a.first[topic{name, subject}] = agreement{value, who, ch.config.Run.Kernel.Steps()}
	case first.value != value && !a.broken[name]:
		a.broken[name] = true
		ch.assertion(who, name, fmt.Sprintf("for %.80s it has %.160q, but %s had %.160q at step %d", subject, value, stage.NameOf(first.who), first.value, first.step))
	}
}
