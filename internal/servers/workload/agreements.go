package workload

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/cespare/xxhash/v2"

	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// shownRunes is how much of a value a report shows.
const shownRunes = 160

// agreement is the first value that a process has passed to simclient.Agree for a subject. A server may pass its whole state
// for each command, so the run keeps only a hash, and the start for the report.
type agreement struct {
	start string
	hash  uint64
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
	hash := xxhash.Sum64String(value)
	switch first, said := a.first[topic{name, subject}]; {
	case !said:
		start := strings.Clone(value[:min(len(value), shownRunes*utf8.UTFMax)])
		a.first[topic{name, subject}] = agreement{start: start, hash: hash, who: who, step: ch.config.Run.Kernel.Steps()}
	case first.hash != hash && !a.broken[name]:
		a.broken[name] = true
		ch.assertion(who, name, fmt.Sprintf("for %.80s it has %.*q, but %s had %.*q at step %d",
			subject, shownRunes, value, stage.NameOf(first.who), shownRunes, first.start, first.step))
	}
}
