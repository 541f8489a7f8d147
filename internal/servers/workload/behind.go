package workload

// After the faults, each inspected replica must reach the position that another one has. The final operations wait for that,
// because a request can cure a replica that would otherwise stay behind for ever.
//
// A correct leader may not know what is committed until it has an entry of its own term (paper §5.4.2). So unless the leader is
// known to be ahead, one client first makes a write.

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/messages"
	"raftsim/sim"
)

const replicaBehind = "replica-behind"

// replicaWait is the wait for the replicas.
type replicaWait struct {
	since, until sim.Time             // 0 before the wait begins or ends
	shown        map[sim.ProcID]shown // the last inspection of each server in that time
	goals        map[string]uint64    // by part: the highest position of a server's first state in that time
	write        *history.Operation   // the last attempt
	violation    *checker.Violation
}

// shown is the result of an inspection.
type shown struct {
	states   []messages.State
	err      error
	hasGoals bool // an inspection of this server has set them
}

// lag is a server that has not caught up.
type lag struct {
	server sim.ProcID
	text   string
}

func (u *replicaWait) isUnderWay() bool { return u.since > 0 && u.until == 0 }

// take takes an inspection.
func (u *replicaWait) take(server sim.ProcID, states []messages.State, err error) {
	if !u.isUnderWay() {
		return
	}
	states = newestOfEachPart(states)
	hadGoals := u.shown[server].hasGoals
	u.shown[server] = shown{states: states, err: err, hasGoals: hadGoals || err == nil}
	for _, s := range states {
		if !hadGoals {
			u.goals[s.Part] = max(u.goals[s.Part], s.Position)
		}
	}
}

// countShowing counts the servers that show their state. If that is one, the others may just refer to their leader.
func (u *replicaWait) countShowing() (count int) {
	for _, s := range u.shown {
		if s.err == nil {
			count++
		}
	}
	return count
}

// newestOfEachPart drops the earlier states, which a server may also show.
func newestOfEachPart(states []messages.State) []messages.State {
	states = slices.SortedFunc(slices.Values(states), func(a, b messages.State) int {
		return cmp.Or(cmp.Compare(a.Part, b.Part), cmp.Compare(b.Position, a.Position))
	})
	return slices.CompactFunc(states, func(a, b messages.State) bool { return a.Part == b.Part })
}

// planFinal keeps a client waiting, or lets it make the write.
func (ch *replicaCheck) planFinal(c *client, part finalPart) bool {
	u, how := &ch.wait, ch.config.Inspection
	if part != beforeReads || how == nil || !how.AwaitsReplicas || !ch.serves || u.until > 0 {
		return false
	}
	if u.since == 0 && slices.ContainsFunc(ch.History, ch.mayRemoveMember) {
		u.until = ch.Now()
		return false
	}
	if u.since == 0 {
		*u = replicaWait{since: ch.Now(), shown: map[sim.ProcID]shown{}, goals: map[string]uint64{}}
		ch.InspectSoon()
	}
	const partBeforeWrite = 5
	waited, recovery := ch.Now().Sub(u.since), ch.config.Recovery
	lags := ch.lagging()
	hasWritten := u.write != nil && u.write.Outcome == history.Answered
	isOwed := hasWritten || ch.leaderIsAhead(lags)
	switch {
	case len(lags) == 0, waited >= recovery/2 && !(isOwed && ch.areReady()): // other rules say why the cluster does not work
		return ch.endWait()
	case waited >= recovery:
		ch.noteBehind(lags[0])
		return ch.endWait()
	case !isOwed && waited >= recovery/partBeforeWrite && c == ch.writer():
		c.next = c.inTurn(ch.Plan.VerbsFor(true)[0], 0, 0)
		c.next.IsExtra = true
	default:
		c.planned, c.beginAt = false, ch.Now().Add(messages.RetryPause)
	}
	return true
}

func (ch *replicaCheck) mayRemoveMember(o *history.Operation) bool {
	c := &ch.clients[o.ClientID-1]
	return c.kind.Only != nil && !o.Final && ch.config.Inspection.MayRemove(c.proc)
}

func (ch *replicaCheck) end(c *client, o *history.Operation, _ *messages.Message) {
	if ch.wait.isUnderWay() && o.Final && c == ch.writer() {
		ch.wait.write = o
	}
}

// writer returns the first client that may do all operations, or nil if no operation is known to write.
func (ch *replicaCheck) writer() *client {
	at := slices.IndexFunc(ch.clients, func(c client) bool { return c.kind.Only == nil })
	if at < 0 || !ch.Plan.HasWrites() {
		return nil
	}
	return &ch.clients[at]
}

// endWait returns false, because the client need not wait any longer.
func (ch *replicaCheck) endWait() bool {
	ch.wait.until, ch.settledAt = ch.Now(), ch.Now()
	return false
}

// DelaysClients reports whether that wait has left the clients less than half of the recovery so far.
func (ch *replicaCheck) DelaysClients() bool {
	u := &ch.wait
	return u.isUnderWay() || u.since > 0 && ch.Now() < u.until.Add(ch.config.Recovery/2)
}

// replicas returns the servers that must catch up.
func (ch *replicaCheck) replicas() []sim.ProcID {
	how := ch.config.Inspection
	return slices.DeleteFunc(slices.Clone(ch.config.Servers), func(server sim.ProcID) bool {
		return !how.Covers(server) || ch.gone(server) || how.MayLag(server)
	})
}

func (ch *replicaCheck) areReady() bool {
	return !slices.ContainsFunc(ch.replicas(), func(server sim.ProcID) bool { return !ch.config.Inspection.IsReady(server) })
}

func (ch *replicaCheck) leaderIsAhead(lags []lag) bool {
	leader := ch.config.Inspection.Leader()
	return len(ch.wait.shown[leader].states) > 0 && !slices.ContainsFunc(lags, func(l lag) bool { return l.server == leader })
}

// lagging returns the replicas that are not known to have caught up.
func (ch *replicaCheck) lagging() (all []lag) {
	replicas := ch.replicas()
	if len(replicas) < 2 {
		return nil
	}
	for _, server := range replicas {
		if text := ch.lagOf(server, replicas); text != "" {
			all = append(all, lag{server: server, text: text})
		}
	}
	return all
}

// lagOf returns "" for a server that has caught up. A position can also count entries that change nothing, so an equal digest is enough.
func (ch *replicaCheck) lagOf(server sim.ProcID, replicas []sim.ProcID) string {
	u := &ch.wait
	own, wasAsked := u.shown[server]
	switch {
	case !wasAsked:
		return "has shown no state"
	case own.err != nil && u.countShowing() > 1 && slices.ContainsFunc(ch.states.all, func(s sighting) bool { return s.server == server }):
		return fmt.Sprintf("does not show its state (%.200v)", own.err)
	}
	for _, s := range own.states {
		for _, other := range replicas {
			for _, ahead := range u.shown[other].states {
				if ahead.Part == s.Part && s.Position < min(ahead.Position, u.goals[s.Part]) && s.Digest != ahead.Digest {
					return fmt.Sprintf("is at %s, while %s is at %s", s.Place(), stage.NameOf(other), ahead.Place())
				}
			}
		}
	}
	return ""
}

// noteBehind keeps the violation back. If the final operations fail too, their rule says more.
func (ch *replicaCheck) noteBehind(l lag) {
	text := fmt.Sprintf("has not caught up %v after the last phase of the run began: it %s", ch.Now().Sub(ch.finalAt).Round(time.Second), l.text)
	ch.note(l.server, kind.Inspected, text, "mark", 1)
	v := ch.Violation(checker.Liveness, replicaBehind, uint64(l.server), stage.NameOf(l.server)+" "+text+ch.config.Inspection.LagAdvice)
	v.Parts.Advice = ch.config.Inspection.LagAdvice
	v.Against = checker.Evidence{Kind: kind.Inspected, Node: v.Node}
	ch.wait.violation = &v
}
