package workload

// The judge of progress during the faults. It looks only at the first two final operations, a read and a write, and only
// at attempts without options. Clients that rest prove nothing, so the attempts must fail all through the time.

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// Progress is the demand for answers while a majority works.
type Progress struct {
	Within time.Duration
	Steady bool // one client does nothing but look for outages
	// Majority returns the servers that work and reach each other and all clients, or nil if they are too few. No fault has
	// begun or ended after since, which may lie in the future.
	Majority func() (servers []sim.ProcID, since sim.Time)
}

// outage is a series of failed attempts of one verb, without an answer between them.
type outage struct {
	first, last *history.Operation // nil if there is none
	late        []sim.ProcID       // where an attempt has failed that began Progress.Within after the first one
}

const (
	progressVerbs = 2
	gapsOfOutage  = 4 // an outage ends if no client tries for this part of Progress.Within
)

// progressCheck checks Config.Progress.
type progressCheck struct {
	idleCheck
	outages     [progressVerbs]outage
	answeredAt  [progressVerbs]sim.Time
	working     []sim.ProcID // the majority when a client last asked the fates
	sawMajority bool         // an operation has ended while progress was due
}

func newProgressCheck(base idleCheck, _ []check) check { return &progressCheck{idleCheck: base} }

func (ch *progressCheck) end(c *client, o *history.Operation, m *messages.Message) {
	demand := ch.config.Progress
	if demand == nil || ch.final || !ch.serves {
		return
	}
	at := slices.IndexFunc(ch.Plan.Final, func(verb int) bool { return o.Verb == &ch.Plan.Verbs[verb] })
	if at < 0 || at >= progressVerbs {
		return
	}
	out := &ch.outages[at]
	servers, since := demand.Majority()
	ch.sawMajority = ch.sawMajority || servers != nil
	if o.Outcome == history.Answered {
		ch.answeredAt[at] = o.Ended
	}
	if o.Outcome == history.Answered || servers == nil {
		*out = outage{}
		return
	}
	plain := len(m.Options) == 0 && !m.OwnError
	if !plain || o.Began < since || !slices.Contains(servers, o.Asked) {
		return
	}
	if out.first == nil || out.first.Began < since || o.Began > out.last.Ended.Add(demand.Within/gapsOfOutage) {
		*out = outage{first: o}
	}
	out.last = o
	// The first attempt may have begun before the last answer, so the time counts from its end.
	if o.Began >= out.first.Ended.Add(demand.Within) {
		out.late = append(out.late, o.Asked)
	}
	if !slices.ContainsFunc(servers, func(id sim.ProcID) bool { return slices.Contains(c.servers, id) && !slices.Contains(out.late, id) }) {
		ch.reportOutage(out, servers)
	}
}

// LastProgress returns the last time since which both a read and a write have had an answer. It needs Config.Progress.
func (ch *progressCheck) LastProgress() sim.Time {
	return slices.Min(ch.answeredAt[:min(len(ch.Plan.Final), progressVerbs)])
}

// FoundOutage reports whether a run with Config.Progress has broken that demand.
func (ch *progressCheck) FoundOutage() bool { return ch.config.Progress == nil }

func (ch *progressCheck) reportOutage(out *outage, servers []sim.ProcID) {
	first, last := out.first, out.last
	v := ch.Violation(checker.Liveness, "quorum-without-answer", uint64(last.Asked), fmt.Sprintf(
		"the clients had no answer to %s for %v, although a majority (%s) worked and was connected; progress under [faults] permits %v. The last error was %.200q",
		first.Name, time.Duration(last.Ended-first.Ended).Round(time.Millisecond), strings.Join(workplan.HostNames(servers), ", "), ch.config.Progress.Within, last.Reason))
	v.Against = v.Against.With(first.ClientID, first.Number).With(last.ClientID, last.Number)
	ch.config.Run.Findings.Add(v)
	ch.config.Progress = nil // one violation is enough
}

// triesSteadily reports whether the client only looks for outages, because the others may rest or leave out writes. That is
// the second client that may do all operations.
func (ch *progressCheck) triesSteadily(c *client) bool {
	earlier := 0
	for i := 0; &ch.clients[i] != c; i++ {
		if ch.clients[i].kind.Only == nil {
			earlier++
		}
	}
	return earlier == 1 && ch.config.Progress.Steady
}

// drawAttempt returns an operation that shows whether an outage lasts, if the client suspects one or tries steadily.
func (ch *progressCheck) drawAttempt(c *client, words *sim.Words) (v sim.Value, suspects bool) {
	if ch.config.Progress == nil || c.kind.Only != nil {
		return v, false
	}
	at := int(words.Below(uint64(min(len(ch.Plan.Final), progressVerbs))))
	if ch.outages[at].first == nil {
		if other := progressVerbs - 1 - at; ch.outages[other].first != nil {
			at = other
		} else if c.failures < 2 && !ch.triesSteadily(c) {
			return v, false
		}
	}
	servers := slices.DeleteFunc(slices.Clone(ch.working), func(id sim.ProcID) bool {
		return !slices.Contains(c.servers, id) || slices.Contains(ch.outages[at].late, id)
	})
	if len(servers) == 0 && ch.triesSteadily(c) {
		servers = c.servers
	} else if len(servers) == 0 {
		return v, false
	}
	attempt := workplan.Choice{Verb: ch.Plan.Final[at], Server: workplan.OneOf(words, servers...)}
	return sim.Value{N: attempt.Number(), For: words.Between(0, int64(ch.config.Progress.Within/gapsOfOutage/2))}, true
}

func (ch *progressCheck) hadWork(*evidence.Counts) bool { return ch.sawMajority }
