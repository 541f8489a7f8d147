package progress

import (
	"fmt"
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/cores/watch/facts"
	"raftsim/sim"
)

// This file judges progress during the faults. A client that reaches a working quorum must get an
// answer within answerTimeouts election timeouts, or more if there are servers that do not vote.
// workingquorum.go defines a working quorum.
//
// The client waits while one of its commands is pending. The time adds up over commands that it
// gives up. During all this time, the quorum must work, and the client must reach it. Each result
// is an answer, also for a command that the client has given up. Servers need not send that result,
// so it is enough if the command takes effect later. A refusal by a busy leader is also an answer, if
// commands of clients take effect: then the cluster works and has too much to do. Reads do not count,
// because some of them need no leader.
//
// Without pre-vote or check-quorum, one server outside of the quorum can disturb it for ever (thesis §6.2
// and §9.6). Then the rule applies only while no server can. It does not apply while the voters change, and
// not after a clock has exceeded its bound. steady.go has a shorter bound for the time without elections.

// answerTimeouts is the number of election timeouts that a client may wait. The last leader may be
// outside of the quorum, and its disk may hang: it steps down after 4. The others notice that
// within 2. They may need three elections, because votes can split, and each takes up to 2. The
// client may ask askedServers other servers, for one timeout each, before it finds the leader. If its
// own timeout for an answer is longer than an election timeout, that one counts.
const (
	answerTimeouts = 16
	askedServers   = 4
)

// outsiderTimeouts is the number of election timeouts that a client may wait longer for each server
// that is not a voter. Clients do not know which servers have been removed. They have two commands
// under way, and each may ask such a server in vain, for one timeout, as above.
const outsiderTimeouts = 2

// splitTimeouts is the number of election timeouts that a client may wait longer without pre-vote.
// Servers that cannot win begin terms, and many in a row may end without a leader.
const splitTimeouts = 24

// waitSamples is the number of samples that the judge looks back. Clients that also read, or pause,
// do not wait for commands all the time.
const waitSamples = 4 * answerTimeouts

// sampleInterval returns the time between two samples: an election timeout, or more if clients wait
// long for each answer.
func (j *Judge) sampleInterval() time.Duration {
	return max(j.Config.Raft.ElectionTimeout, j.Config.AttemptTimeout/2)
}

// patience returns how long a client may wait for an answer.
func (j *Judge) patience() time.Duration {
	election, outsiders := j.Config.Raft.ElectionTimeout, len(j.servers)-j.Run.Voters().Len()
	asking := time.Duration(askedServers+outsiderTimeouts*outsiders) * max(election, j.Config.AttemptTimeout)
	if j.LacksPreVote() || j.waits.noPreVote && j.Config.ChangesOptions {
		asking += splitTimeouts * election
	}
	return min((answerTimeouts-askedServers)*election+asking, (waitSamples-1)*j.sampleInterval())
}

// waitJudge takes samples, each of which costs O(clients). Only a client that has waited for too
// long makes it look for a quorum.
type waitJudge struct {
	next      sim.Time // when to take the next sample
	taken     int
	times     [waitSamples]sim.Time // of the last samples, as a ring
	waited    []waitTimes           // by client
	late      []sim.Time            // by client: when a command that it had given up last took effect
	settled   sim.Time              // the membership has not changed since then
	judged    time.Duration         // of the faults, see countJudgedTime
	active    sim.Time              // the last sample before which a client had waited for a command
	noPreVote bool                  // a server lacks pre-vote or check-quorum
	newest    uint64                // index of the newest configuration of a running server, at the last sample
	// How many commands had taken effect at the last sample, and the last sample with more than
	// before.
	executed int
	served   sim.Time
}

// waitTimes holds how long a client had waited in all at each of the last samples.
type waitTimes [waitSamples]time.Duration

func (p *waitJudge) reset(j *Judge) {
	*p = waitJudge{waited: p.waited[:0], late: p.late[:0], next: sim.Time(j.sampleInterval())}
	c := &j.Config
	if c.NoRequests && !c.Waits || c.NoStates {
		p.next = sim.Never
		return
	}
	p.noPreVote = j.Exempt(checker.ExemptNoPreVote, j.LacksPreVote() || j.LacksCheckQuorum())
	if j.Exempt(checker.ExemptSlowInFaults, c.Slowness.Faults || c.Slowness.Snapshots) {
		p.next = sim.Never
	}
}

// judgeWaits takes a sample, and judges it. It reports at most one client in a run.
func (j *Judge) judgeWaits() {
	p, now, interval := &j.waits, j.Run.Now(), j.sampleInterval()
	p.next = now.Add(interval)
	if j.HasBrokenClocks {
		p.next = sim.Never
		return
	}
	if !j.Run.MembershipSettled() && j.votersChange() {
		p.settled = now
	}
	// In a quiet cluster, no commands of other clients can show that the leader works.
	if executed := len(j.Checker.Executions()); executed > p.executed || j.QuietUntil == sim.Never {
		p.executed, p.served = executed, now
	}
	for len(p.waited) < len(j.Clients) {
		p.waited = append(p.waited, waitTimes{})
	}
	p.know(len(j.Clients))
	for i, cl := range j.Clients {
		total := cl.Waits().Total
		if total > p.waited[i][(p.taken+waitSamples-1)%waitSamples] {
			p.active = now
		}
		p.waited[i][p.taken%waitSamples] = total
	}
	p.times[p.taken%waitSamples] = now
	patience := j.patience()
	leader, steady := j.steadyLeader()
	j.countJudgedTime(patience, leader)
	for i, cl := range j.Clients {
		since, waited := p.longWait(&p.waited[i], patience, interval)
		waits := cl.Waits()
		answered := max(waits.Answered, p.late[i], min(waits.Busy, p.served))
		if leader != nil && j.judgeSteadyWait(leader, cl, &p.waited[i], max(answered, steady)) {
			leader = nil // one client is enough
		}
		if waited == 0 || since < max(answered, p.settled) {
			continue
		}
		if quorum := j.workingQuorum(cl, since); quorum != 0 && (!p.noPreVote || j.isUndisturbed(quorum, since)) && !j.excusesLongWait(cl, quorum, since) {
			state := fmt.Sprintf("which worked, reached each other, and are a majority of %v", j.Run.Voters())
			if quorum.Len() == 1 {
				state = "which worked and is the only voter"
			}
			j.AddAgainst(pendingOf(cl),
				checker.Liveness, "quorum-without-answer", 0, fmt.Sprintf(
					"c%d has had no answer for %v, since %v. In this time it could reach %v, %s%s",
					cl.ID(), waited, since, quorum, state, j.uselessLeader(quorum, since)+j.formerVoterLeads()+j.whyNoLeader()))
			p.next = sim.Never
			return
		}
	}
	p.taken++
}

// votersChange reports whether a change of the membership has an effect on the servers: the newest configuration
// that one of them has is new, is joint, or has other voters than the committed one. An operator who only waits
// changes nothing, and may wait for a cluster that stands still.
func (j *Judge) votersChange() bool {
	var holder *Server
	before, newest := j.waits.newest, uint64(0)
	for _, n := range j.servers {
		if n.Host.Running() {
			if index := n.FreshStatus().ConfIndex; holder == nil || index > newest {
				holder, newest = n, index
			}
		}
	}
	if j.waits.newest = newest; holder == nil || newest != before {
		return true
	}
	conf := holder.Host.Configuration()
	return len(conf.Outgoing) > 0 || facts.SideOfIDs(conf.Voters) != j.Run.Voters()
}

// countJudgedTime counts the time since the last sample, if the judge could report a standstill now that
// ends with the faults. It notes why the judge could not.
func (j *Judge) countJudgedTime(patience time.Duration, leader *Server) {
	p, now := &j.waits, j.Run.Now()
	if now > sim.Time(j.Config.Window) || j.Config.LossyLinks || p.taken == 0 {
		return
	}
	withElections := now >= sim.Time(patience) && !p.noPreVote && !j.Exempt(checker.ExemptChangingMembers, now < p.settled.Add(patience))
	if (withElections || j.hasLedLongEnough(leader)) && !j.Exempt(checker.ExemptIdleClients, now > p.active.Add(patience)) {
		p.judged += now.Sub(p.times[(p.taken-1)%waitSamples])
	}
}

// Conclude counts the time that the judge has judged. If there is none, and no other exemption
// explains that, the faults were too short.
func (j *Judge) Conclude() {
	p, faults := &j.waits, min(j.Config.Window, time.Duration(j.Run.Now()))
	j.Tally.FaultMillis, j.Tally.JudgedMillis = uint64(faults.Milliseconds()), uint64(p.judged.Milliseconds())
	j.Tally.JudgedRuns = min(uint64(p.judged), 1)
	j.Exempt(checker.ExemptShortFaults, p.judged == 0 && p.next != sim.Never && !p.noPreVote && faults == j.Config.Window &&
		!j.Config.LossyLinks && !j.Exemptions().Has(checker.ExemptChangingMembers) && !j.Exemptions().Has(checker.ExemptIdleClients))
}

// know makes room for this number of clients.
func (p *waitJudge) know(clients int) {
	for len(p.late) < clients {
		p.late = append(p.late, 0)
	}
}

// TookEffect is called when a command takes effect for the first time.
func (j *Judge) TookEffect(client, seq uint64) {
	p := &j.waits
	if p.next == sim.Never || client == 0 || client > uint64(len(j.Clients)) {
		return
	}
	if cl := j.Clients[client-1]; cl.ID() == client && !cl.Awaits(seq) {
		p.know(len(j.Clients))
		p.late[client-1] = j.Run.Now()
	}
}

// uselessLeader says what keeps the leader from its work: a fault of its disk, or lost and late
// messages between it and the quorum. It returns "" if neither does.
func (j *Judge) uselessLeader(quorum faults.Side, since sim.Time) string {
	leader := j.Run.Leader()
	switch {
	case leader == 0:
		return ""
	case j.servers[leader-1].Health.Since > j.Run.Now():
		return fmt.Sprintf("; n%d leads, and its disk does not work", leader)
	}
	for _, n := range j.servers {
		if quorum.Has(n.Proc) && n.Proc != leader && !j.linked(n.Proc, j.servers[leader-1].Proc, since) {
			return fmt.Sprintf("; n%d leads, and messages between it and them are lost or late", leader)
		}
	}
	return ""
}

// longWait returns the newest sample since which a client has waited for at least this time in all,
// and how long it has waited. It returns 0 if there is none.
func (p *waitJudge) longWait(times *waitTimes, patience, interval time.Duration) (since sim.Time, waited time.Duration) {
	total := times[p.taken%waitSamples]
	for back := int((patience + interval - 1) / interval); back <= min(p.taken, waitSamples-1); back++ {
		i := (p.taken - back) % waitSamples
		if waited = total - times[i]; waited >= patience {
			return p.times[i], waited
		}
	}
	return 0, 0
}
