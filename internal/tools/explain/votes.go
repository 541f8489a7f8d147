package explain

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// votes returns a text for each winner that a violation of election safety is about. Its further lines are items.
func (h *history) votes() (texts []string) {
	if h.finding.Property != checker.ElectionSafety {
		return nil
	}
	for i := range h.before {
		won := &h.before[i]
		isNamed := slices.Contains(h.against, won.Number) || sameStep(won, h.shows)
		if won.Kind != kind.Led || !isNamed {
			continue
		}
		text := fmt.Sprintf("%s won term %d at %s.", won.Proc, won.Int("term"), seconds(won.At))
		if reported := h.reportedVotes(i); reported != "" {
			texts = append(texts, text+" These servers had reported a vote for it:"+reported)
		} else if h.System == realServers {
			texts = append(texts, text+h.votesOfServer(i))
		} else if won.Value("votes") != nil { // older records lack them
			texts = append(texts, text+h.votesOfCore(i))
		}
	}
	return texts
}

// reportedVotes returns a line for each vote that a server has reported for a winner.
func (h *history) reportedVotes(at int) (text string) {
	won := &h.before[at]
	for _, e := range h.before[:at] {
		isOfCluster := e.Int(kind.OfReport) > 0 && (e.Int(kind.OfReport) == won.Int(kind.OfReport) || won.Value(kind.OfReport) == nil)
		if e.Kind == kind.Voted && isOfCluster && e.Int("term") == won.Int("term") && e.Str("peer") == won.Proc {
			text += fmt.Sprintf("\nat %s, %s", seconds(e.At), e.Proc)
		}
	}
	return text
}

// votesOfCore names the votes that have arrived. The core does not say which of them it has counted.
func (h *history) votesOfCore(at int) (text string) {
	won := &h.before[at]
	state := h.lastOf(won.Proc, h.Events[h.endOfStep(at)].Number+1, func(e *record.Event) bool { return e.Kind == kind.State })
	if state != nil && len(state.Strs("voters")) > 0 {
		text = " The voters that it knew: " + sim.Printable(strings.Join(state.Strs("voters"), ", ")) + "."
	}
	if state != nil && len(state.Strs("outgoing")) > 0 {
		text += " The outgoing ones: " + sim.Printable(strings.Join(state.Strs("outgoing"), ", ")) + "."
	}
	voters, terms, times := won.Strs("votes"), won.Ints("vote-terms"), won.Ints("vote-times")
	if len(voters) == 0 {
		return text + " It had got no vote from another server in this election."
	}
	text += " In this election it had got:"
	for i := range min(len(voters), len(terms), len(times)) {
		text += fmt.Sprintf("\nat %s, a vote from %s for term %d", seconds(sim.Time(times[i])), sim.Printable(voters[i]), terms[i])
	}
	return text
}

// votesOfServer names the votes that a Raft library has reported, or else the last log lines about votes.
func (h *history) votesOfServer(at int) string {
	won := &h.before[at]
	var counted, logged []string
	for _, e := range h.before[:at] {
		switch {
		case e.Proc != won.Proc:
		case e.Kind == kind.Started:
			counted, logged = nil, nil
		case e.Kind == kind.CountedVote && e.Int("term") == won.Int("term") && won.Str("group") == "": // reports name no group
			counted = append(counted, fmt.Sprintf("\nat %s, the vote of the member %s", seconds(e.At), sim.Printable(e.Str("voter"))))
		case e.Kind == kind.Log && aboutVotes.MatchString(e.Text):
			logged = append(logged, fmt.Sprintf("\nat %s: %s", seconds(e.At), clipped(withoutTime(sim.Printable(e.Text)), maxLogLine)))
		}
	}
	if counted != nil {
		return " Its Raft library had counted:" + strings.Join(counted, "")
	}
	if logged == nil {
		return " raftsim does not see which votes it counted."
	}
	logged = logged[max(0, len(logged)-2*h.Servers):]
	return " Its last " + sentences.Counted(len(logged), "log line") + " about votes:" + strings.Join(logged, "")
}

func (e *Explanation) writeVotes(p *page) {
	if len(e.Votes) > 0 {
		p.head("The votes behind each leader")
	}
	for _, text := range e.Votes {
		p.withItems("  ", text)
	}
}
