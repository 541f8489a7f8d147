package workload

// Servers at the same position have the same state, at all times and in all their lives.

import (
	"fmt"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

const replicasDiffer = "replicas-differ"

// sighting is a state that a server has shown.
type sighting struct {
	messages.State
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
	// A replica that differs goes on to differ. So it gets no further report until it has agreed again. A run has one report for each mark.
	named []sighting          // the odd ones of the reports
	since map[string]sim.Time // by the mark of a report: when its server last agreed
}

func (t *states) add(s sighting) {
	if t.byPlace == nil {
		t.byPlace, t.since = map[string][]sighting{}, map[string]sim.Time{}
	}
	place := s.Place()
	t.all = append(t.all, s)
	t.byPlace[place] = append(t.byPlace[place], s)
	if t.byPlace[place][0].Digest != s.Digest && !slices.Contains(t.disputed, place) {
		t.disputed = append(t.disputed, place)
	}
}

// witnesses returns the servers that have shown a state.
func (t *states) witnesses(s messages.State) (servers []sim.ProcID) {
	for _, other := range t.byPlace[s.Place()] {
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

// disputeAt returns the dispute at a place, if it has one that deserves a report. A state that a report covers is
// only a witness. Of two states with as many servers, the earlier one counts as usual.
func (t *states) disputeAt(place string) (d dispute, found bool) {
	all := slices.DeleteFunc(slices.Clone(t.byPlace[place]), t.isCovered)
	if len(all) == 0 {
		return dispute{}, false
	}
	d.usual = slices.MaxFunc(all, func(a, b sighting) int { return len(t.witnesses(a.State)) - len(t.witnesses(b.State)) })
	at := slices.IndexFunc(all, func(s sighting) bool { return s.Digest != d.usual.Digest && !t.hasReported(s) })
	if at < 0 {
		return dispute{}, false
	}
	d.odd = all[at]
	usual := t.witnesses(d.usual.State)
	d.decided = len(usual) > len(t.witnesses(d.odd.State)) || slices.Contains(usual, d.odd.server)
	return d, true
}

// nextDispute returns the first one that is decided, or else the first one.
func (t *states) nextDispute() (first dispute, found bool) {
	for _, place := range t.disputed {
		if d, ok := t.disputeAt(place); d.decided {
			return d, true
		} else if ok && !found {
			first, found = d, true
		}
	}
	return first, found
}

// isCovered reports whether a report names the server of a state, and the server has not agreed between the two.
func (t *states) isCovered(s sighting) bool {
	return slices.ContainsFunc(t.named, func(odd sighting) bool { return odd.server == s.server && t.lastAgreed(odd) == t.lastAgreed(s) })
}

// hasReported reports whether the run has a report with the mark that odd would get.
func (t *states) hasReported(odd sighting) bool {
	_, has := t.since[markOf(t.lastAgreed(odd), odd)]
	return has
}

func markOf(agreed, odd sighting) string {
	if agreed.life != odd.life {
		return "after a restart"
	}
	return "without a restart"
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

// judgeStates is for the end of a round. It makes only the first report of a run.
func (ch *replicaCheck) judgeStates() {
	t := &ch.states
	if len(t.named) > 0 || len(t.disputed) == 0 {
		return
	}
	d, _ := t.nextDispute()
	if !d.decided && len(ch.config.Servers) > 2 && t.rounds < roundsForMajority {
		t.rounds++
		ch.InspectSoon()
		return
	}
	ch.reportDispute(d)
}

// EndInspections reports the other disputes, also those without a majority. Call it after the last step.
func (ch *replicaCheck) EndInspections() {
	t := &ch.states
	for d, found := t.nextDispute(); found; d, found = t.nextDispute() {
		ch.reportDispute(d)
	}
	isOfLiveness := func(v checker.Violation) bool { return v.Property == checker.Liveness }
	if v := ch.wait.violation; v != nil && !slices.ContainsFunc(ch.config.Run.Findings.All(), isOfLiveness) {
		ch.config.Run.Findings.Add(*v)
	}
	if ch.asked > 0 && ch.counts.inspections == 0 {
		ch.config.Run.Exempt(checker.ExemptOnlyErrors)
	}
}

func (ch *replicaCheck) reportDispute(d dispute) {
	t, name := &ch.states, stage.NameOf(d.odd.server)
	agreed, others := t.lastAgreed(d.odd), t.witnesses(d.usual.State)
	mark := markOf(agreed, d.odd)
	t.named = append(t.named, d.odd)
	t.since[mark] = agreed.at
	its, theirs := differingParts(d.odd.Digest, d.usual.Digest)
	text := fmt.Sprintf("has %q at %s, where %s had %q. ", its, d.odd.Place(), t.witnessWords(d), theirs)
	if !d.decided {
		text += "No majority says which is right. "
		if other := markOf(t.lastAgreed(d.usual), d.usual); other != mark {
			text += fmt.Sprintf("The name is about %s; %s got there %s. ", name, stage.NameOf(d.usual.server), other)
		}
	}
	before := "had never agreed with another server"
	if agreed.at > 0 {
		before = fmt.Sprint("last agreed with another server on its highest common position at ", time.Duration(agreed.at).Round(time.Millisecond))
	}
	text += fmt.Sprintf("%s showed this at %v, and %s", name, time.Duration(d.odd.at).Round(time.Millisecond), before)
	ch.note(d.odd.server, kind.Differed, text, "part", d.odd.Part, "position", d.odd.Position, "digest", its, "seen", d.odd.at, "since", agreed.at,
		"others", others, "theirs", theirs, "odd", d.decided, "mark", 1)
	v := ch.Violation(checker.StateMachineSafety, replicasDiffer, uint64(d.odd.server), name+" "+text)
	v.Against = checker.Evidence{Kind: kind.Differed, Node: v.Node}
	v.Mark = mark
	ch.config.Run.Findings.Add(v)
}

// witnessWords names the servers that have shown the usual state. If the odd server is among them, it comes last, with its time.
func (t *states) witnessWords(d dispute) string {
	names := workplan.HostNames(slices.DeleteFunc(t.witnesses(d.usual.State), func(server sim.ProcID) bool { return server == d.odd.server }))
	all := t.byPlace[d.odd.Place()]
	at := slices.IndexFunc(all, func(s sighting) bool { return s.server == d.odd.server && s.Digest == d.usual.Digest })
	if at < 0 {
		return sentences.List(names)
	}
	when := "later"
	switch own := all[at]; {
	case own.life < d.odd.life:
		when = "before its restart"
	case own.life > d.odd.life:
		when = "after its restart"
	case own.at < d.odd.at:
		when = "earlier"
	}
	return sentences.List(append(names, fmt.Sprintf("%s itself (%s)", stage.NameOf(d.odd.server), when)))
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

// addEvidence counts the states that had a counterpart: that of another server, or any later one of the only server. All servers
// begin with the same state, so a state counts only if its position and its digest differ from those of the first one.
func (ch *replicaCheck) addEvidence(c *evidence.Counts) {
	how := ch.config.Inspection
	if how == nil {
		return
	}
	servers := slices.DeleteFunc(slices.Clone(ch.config.Servers), func(server sim.ProcID) bool { return !how.Covers(server) })
	for _, server := range servers {
		if !ch.gone(server) {
			c.Compared.Add(stage.NameOf(server), 0)
		}
	}
	for _, s := range ch.states.all {
		first := ch.states.all[0]
		hasCounterpart := len(servers) == 1 || slices.ContainsFunc(ch.states.byPlace[s.Place()], func(other sighting) bool { return other.server != s.server })
		if hasCounterpart && s.Place() != first.Place() && s.Digest != first.Digest {
			c.Compared.Add(stage.NameOf(s.server), 1)
		}
	}
	if how.AwaitsReplicas && ch.wait.until > 0 {
		c.AddNeed(evidence.Need{
			Name: "catch-up", Text: "replicas that stay behind", Help: "a client with operations of its own may have removed members",
			Met: evidence.One(ch.wait.since > 0), Optional: true,
		})
	}
	c.InspectionError = ch.errors.commonest()
}

// withoutInspections says why a run that has come to its last inspection has no verdict, or returns "".
func (ch *replicaCheck) withoutInspections() string {
	if ch.last && ch.asked > 0 && ch.counts.inspections == 0 {
		return "no inspection got a state, so the servers were not compared. Correct the key inspect of " + ch.config.File + ". An inspection failed " + ch.errors.commonest().Text
	}
	return ""
}

func (ch *replicaCheck) hadWork(c *evidence.Counts) bool { return c.Compared.Sum() > 0 }
