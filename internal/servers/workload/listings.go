package workload

// Without real time, a level allows each single scan to be old. But like weak reads, scans must converge after the faults.
// So after all other final operations, each client scans at each of its servers until it sees the newest state.

import (
	"cmp"
	"fmt"
	"time"

	"raftsim/checker"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// finalScans is the progress of one client through its final scans.
type finalScans struct {
	done          int // servers
	since, nextAt sim.Time
	missed        checker.Violation // of the last response
	answeredAt    sim.Time
}

func (ch *transactionCheck) lags(c *client) bool {
	p := ch.Plan
	mayBeOld := !p.Isolation.RealTime() && p.Has(workplan.Scan) && p.Chooses(c.kind, workplan.IndexOf(p.Verbs, workplan.Scan))
	isSmall := !ch.Bulk.HasLargeValues() // a listing of all values may be above a limit
	return mayBeOld && isSmall && ch.scans[c.id-1].done < len(c.servers) && !ch.config.Control
}

func (ch *transactionCheck) planFinal(c *client, part finalPart) bool {
	if part != catchingUp || !ch.lags(c) {
		return false
	}
	s := &ch.scans[c.id-1]
	s.since, c.beginAt = cmp.Or(s.since, ch.Now()), sim.Never
	for ; ch.lags(c); s.done++ {
		if server := c.servers[s.done]; !ch.gone(server) && !ch.lacksMajority() {
			c.next, c.beginAt = workplan.Choice{Verb: workplan.IndexOf(ch.Plan.Verbs, workplan.Scan), Server: server, IsExtra: true}, s.nextAt
			return true
		}
	}
	return false
}

// end goes on to the next server if a final scan has the newest state.
func (ch *transactionCheck) end(c *client, o *history.Operation, _ *messages.Message) {
	const pausesOfScans = 8 // like pausesOfRounds
	s := &ch.scans[c.id-1]
	if s.since == 0 || !o.Is(workplan.Scan) {
		return
	}
	if o.Outcome == history.Answered {
		s.missed, s.answeredAt = ch.judged.MissedByScan(o), ch.Now()
		if s.missed.Rule == "" {
			s.done++
			return
		}
	}
	s.nextAt = ch.Now().Add(max(messages.RetryPause, time.Duration(ch.Now()-s.since)/pausesOfScans))
}

// overdue demands the same times as JudgeOpenKeys.
func (ch *transactionCheck) overdue(when string) {
	var cutOff string
	for i := range ch.clients {
		c, phase := &ch.clients[i], ch.Now()-ch.finalAt
		hadTime := ch.Now()-ch.scans[c.id-1].since >= phase/2 && ch.Now()-ch.scans[c.id-1].answeredAt <= phase/4
		switch v := ch.scans[c.id-1].missed; {
		case !ch.lags(c):
		case hadTime && v.Rule != "":
			v.Detail += ". The server still gave this response " + when
			ch.config.Run.Findings.Add(v)
			return
		default:
			cutOff = fmt.Sprintf("no scan of %s had the newest state %s: raise recovery under [faults]. %s", c.name(), when, c.failuresText())
		}
	}
	ch.cutOff = cmp.Or(ch.cutOff, cutOff)
}

// nameRows gives values the keys of the request. The client drops missing values, so only a full listing shows their places.
func nameRows(rows []requests.Row, keys []string) {
	if len(rows) != len(keys) {
		return
	}
	for i, key := range keys {
		rows[i].Key = key
	}
}
