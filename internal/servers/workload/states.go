package workload

// Servers at the same position have the same state, at all times and in all their lives.

import (
	"fmt"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/kind"
	"raftsim/internal/sentences"
	"raftsim/scenarios/stage"
	"raftsim/sim"
)

const replicasDiffer = "replicas-differ"

// State is simclient.State.
type State struct {
	Part     string
	Position uint64
	Digest   string
}

// place returns the position in words. Only states of one place are compared.
func (s State) place() string {
	if s.Part == "" {
		return fmt.Sprint("position ", s.Position)
	}
	return fmt.Sprintf("position %d of %s", s.Position, s.Part)
}

// sighting is a state that a server has shown.
type sighting struct {
	State
	server sim.ProcID
	life   uint64
	at     sim.Time
}

// states has what the servers of a run have shown.
type states struct {
	all      []sighting
	byPlace  map[string][]sighting
	disputed []string // the places with several digests, in the order of their discovery
	rounds   int      // that have ended since the first one was found
	reported bool     // replicas that differ once differ from then on, so only the first time counts
	since    sim.Time // when the server of that report last agreed
}

func (t *states) add(s sighting) {
	if t.byPlace == nil {
		t.byPlace = map[string][]sighting{}
	}
	place := s.place()
	t.all = append(t.all, s)
	t.byPlace[place] = append(t.byPlace[place], s)
	if t.byPlace[place][0].Digest != s.Digest && !slices.Contains(t.disputed, place) {
		t.disputed = append(t.disputed, place)
	}
}

// witnesses returns the servers that have shown a state.
func (t *states) witnesses(s State) (servers []sim.ProcID) {
	for _, other := range t.byPlace[s.place()] {
		if other.Digest == s.Digest {
			servers = append(servers, other.server)
		}
	}
	slices.Sort(servers)
	return slices.Compact(servers)
}

// dispute is two states at one place.
type dispute struct {
	odd, usual sighting
	decided    bool // more servers have shown usual, or the server of odd has shown it, too
}

// disputeAt returns the dispute at a place. Of two states with as many servers, the earlier one counts as usual.
func (t *states) disputeAt(place string) dispute {
	all := t.byPlace[place]
	d := dispute{usual: slices.MaxFunc(all, func(a, b sighting) int { return len(t.witnesses(a.State)) - len(t.witnesses(b.State)) })}
	d.odd = all[slices.IndexFunc(all, func(s sighting) bool { return s.Digest != d.usual.Digest })]
	usual := t.witnesses(d.usual.State)
	d.decided = len(usual) > len(t.witnesses(d.odd.State)) || slices.Contains(usual, d.odd.server)
	return d
}

// lastAgreed returns the last state before odd that its server had in common with another one. Without one, it is the start of the run.
// A server that has lost data can still agree about old positions. So only the highest position counts, in the life that has reached it.
func (t *states) lastAgreed(odd sighting) sighting {
	last := sighting{life: 1}
	for _, s := range t.all {
		counts := s.Position > last.Position || s.Position == last.Position && s.life == last.life
		if counts && s.server == odd.server && s.Part == odd.Part && s.at < odd.at && len(t.witnesses(s.State)) > 1 {
			last = s
		}
	}
	return last
}

// roundsForMajority is how many further rounds may look for a third server at a disputed place.
const roundsForMajority = 2

// judgeStates is for the end of a round, and with last for the end of the run.
func (w *Workload) judgeStates(last bool) {
	t := &w.inspector.states
	if t.reported || len(t.disputed) == 0 {
		return
	}
	at := slices.IndexFunc(t.disputed, func(place string) bool { return t.disputeAt(place).decided })
	if at < 0 && !last && len(w.config.Servers) > 2 && t.rounds < roundsForMajority {
		t.rounds++
		w.InspectSoon()
		return
	}
	w.reportDispute(t.disputeAt(t.disputed[max(at, 0)]))
}

// EndInspections reports a dispute that still waits for a majority. Call it after the last step.
func (w *Workload) EndInspections() {
	w.judgeStates(true)
	if w.inspector.asked > 0 && w.counts.inspections == 0 {
		w.config.Run.Exempt(checker.ExemptOnlyErrors)
	}
}

func (w *Workload) reportDispute(d dispute) {
	t, name := &w.inspector.states, stage.NameOf(d.odd.server)
	agreed, others := t.lastAgreed(d.odd), t.witnesses(d.usual.State)
	t.reported, t.since = true, agreed.at
	its, theirs := differingParts(d.odd.Digest, d.usual.Digest)
	text := fmt.Sprintf("has %q at %s, where %s had %q. ", its, d.odd.place(), sentences.List(hostNames(others)), theirs)
	if !d.decided {
		text += "No majority says which is right. "
	}
	before := "had never agreed with another server"
	if agreed.at > 0 {
		before = fmt.Sprint("last agreed with another server at ", time.Duration(agreed.at).Round(time.Millisecond))
	}
	text += fmt.Sprintf("%s showed this at %v, and %s", name, time.Duration(d.odd.at).Round(time.Millisecond), before)
	w.note(d.odd.server, kind.Differed, text, "part", d.odd.Part, "position", d.odd.Position, "digest", its, "seen", d.odd.at, "since", agreed.at,
		"others", others, "theirs", theirs, "odd", d.decided, "mark", 1)
	v := w.violation(checker.StateMachineSafety, replicasDiffer, uint64(d.odd.server), name+" "+text)
	v.Against = checker.Evidence{Kind: kind.Differed, Node: v.Node}
	v.Mark = "without a restart"
	if agreed.life != d.odd.life {
		v.Mark = "after a restart"
	}
	w.config.Run.Findings.Add(v)
}

// differingParts shortens two digests. It keeps their first difference.
func differingParts(a, b string) (string, string) {
	const shown, before = 120, 40
	same := 0
	for same < min(len(a), len(b)) && a[same] == b[same] {
		same++
	}
	if same > shown-before {
		a, b = "..."+a[same-before:], "..."+b[same-before:]
	}
	cut := func(digest string) string {
		if len(digest) > shown {
			return digest[:shown] + "..."
		}
		return digest
	}
	return cut(a), cut(b)
}
