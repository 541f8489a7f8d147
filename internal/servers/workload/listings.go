package workload

// Without real time, a level allows each single scan to be old. But like weak reads, scans must converge after the faults.
// So after all other final operations, each client scans at each of its servers until it sees the newest state.

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/servers/requests"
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
	p := ch.plan
	mayBeOld := !p.isolation.RealTime() && p.has(Scan) && p.chooses(c.kind, position(p.verbs, Scan))
	return mayBeOld && ch.scans[c.id-1].done < len(c.servers) && !ch.config.Control
}

func (ch *transactionCheck) planFinal(c *client, part finalPart) bool {
	if part != catchingUp || !ch.lags(c) {
		return false
	}
	s := &ch.scans[c.id-1]
	s.since, c.beginAt = cmp.Or(s.since, ch.now()), sim.Never
	for ; ch.lags(c); s.done++ {
		if server := c.servers[s.done]; !ch.gone(server) && !ch.lacksMajority() {
			c.next, c.beginAt = choice{verb: position(ch.plan.verbs, Scan), server: server, isExtra: true}, s.nextAt
			return true
		}
	}
	return false
}

// end goes on to the next server if a final scan has the newest state.
func (ch *transactionCheck) end(c *client, o *operation, _ *message) {
	const pausesOfScans = 8 // like pausesOfRounds
	s := &ch.scans[c.id-1]
	if s.since == 0 || !o.is(Scan) {
		return
	}
	if o.outcome == answered {
		s.missed, s.answeredAt = ch.missedByScan(o), ch.now()
		if s.missed.Rule == "" {
			s.done++
			return
		}
	}
	s.nextAt = ch.now().Add(max(retryPause, time.Duration(ch.now()-s.since)/pausesOfScans))
}

// missedByScan returns the zero value if a scan can have seen the newest state. What get misses too has its own finding.
func (ch *transactionCheck) missedByScan(scan *operation) (v checker.Violation) {
	lastGet := map[string]*operation{}
	for _, o := range ch.history {
		if o.isRead() && !ch.gone(o.asked) {
			lastGet[o.Key] = o
		}
	}
	for _, s := range scan.steps {
		get := lastGet[s.Key]
		if get != nil && get.seen == s.Value {
			continue
		}
		k := ch.keyHistory(s.Key, ch.budget())
		k.judgeWrites()
		r := k.missedBy(ch.partOf(scan, s))
		if k.undecided {
			ch.undecidedKeys = append(ch.undecidedKeys, s.Key)
		}
		if r == nil {
			continue
		}
		text := fmt.Sprintf("%s at %s lacks the last write of %s", scan.name(), scan.endedAt, s.Key)
		v = contradiction(WrongListing, text, distinct(append(k.evidence(r), get)))
		v.Mark, v.At = "scan did not catch up", int64(scan.ended)
		return v
	}
	return v
}

// overdue demands the same times as JudgeOpenKeys.
func (ch *transactionCheck) overdue(when string) {
	var cutOff string
	for i := range ch.clients {
		c, phase := &ch.clients[i], ch.now()-ch.finalAt
		hadTime := ch.now()-ch.scans[c.id-1].since >= phase/2 && ch.now()-ch.scans[c.id-1].answeredAt <= phase/4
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

func (ch *transactionCheck) addListingEvidence(c *evidence.Counts) {
	if slices.ContainsFunc(ch.history, func(o *operation) bool { return o.hasBareValue }) {
		c.AddNeed(evidence.Need{
			Name: "listed-keys", Text: "swapped keys in listings that have only values",
			Help: "set row_key for scan, or Row.Key in Go", Optional: true,
		})
	}
}
