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

// finalScans says how far a client is with that.
type finalScans struct {
	done          int // servers
	since, nextAt sim.Time
	missed        checker.Violation // of the last response
	answeredAt    sim.Time
}

func (c *client) owesScan() bool {
	p := c.workload.plan
	mayBeOld := !p.isolation.RealTime() && p.has(Scan) && p.chooses(c.kind, position(p.verbs, Scan))
	return mayBeOld && c.scans.done < len(c.servers) && !c.workload.config.Control
}

func (w *Workload) owesScans() bool {
	for i := range w.clients {
		if w.clients[i].owesScan() {
			return true
		}
	}
	return false
}

func (c *client) planScan() {
	w, s := c.workload, &c.scans
	s.since, c.beginAt = cmp.Or(s.since, w.now()), sim.Never
	for ; c.owesScan(); s.done++ {
		if server := c.servers[s.done]; !w.gone(server) && !w.lacksMajority() {
			c.next, c.beginAt = choice{verb: position(w.plan.verbs, Scan), server: server, isExtra: true}, s.nextAt
			return
		}
	}
}

// takeFinalScan takes any operation that has ended.
func (c *client) takeFinalScan(o *operation) {
	const pausesOfScans = 8 // like pausesOfRounds
	w, s := c.workload, &c.scans
	if s.since == 0 || !o.is(Scan) {
		return
	}
	if o.outcome == answered {
		s.missed, s.answeredAt = w.missedByScan(o), w.now()
		if s.missed.Rule == "" {
			s.done++
			return
		}
	}
	s.nextAt = w.now().Add(max(retryPause, time.Duration(w.now()-s.since)/pausesOfScans))
}

// missedByScan returns the zero value if a scan can have seen the newest state. What get misses too has its own finding.
func (w *Workload) missedByScan(scan *operation) (v checker.Violation) {
	lastGet := map[string]*operation{}
	for _, o := range w.history {
		if o.isRead() && !w.gone(o.asked) {
			lastGet[o.Key] = o
		}
	}
	for _, s := range scan.steps {
		get := lastGet[s.Key]
		if get != nil && get.seen == s.Value {
			continue
		}
		k := w.keyHistory(s.Key, w.budget())
		k.judgeWrites()
		r := k.missedBy(w.partOf(scan, s))
		if k.undecided {
			w.rounds.undecided = append(w.rounds.undecided, s.Key)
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

// scansOverdue is Overdue for clients that owe only scans. It demands the same times as JudgeOpenKeys.
func (w *Workload) scansOverdue(when string) {
	var cutOff string
	for i := range w.clients {
		c, phase := &w.clients[i], w.now()-w.finalAt
		hadTime := w.now()-c.scans.since >= phase/2 && w.now()-c.scans.answeredAt <= phase/4
		switch v := c.scans.missed; {
		case !c.owesScan():
		case hadTime && v.Rule != "":
			v.Detail += ". The server still gave this response " + when
			w.config.Run.Findings.Add(v)
			return
		default:
			cutOff = fmt.Sprintf("no scan of %s had the newest state %s: raise recovery under [faults]. %s", c.name(), when, c.failuresText())
		}
	}
	w.cutOff = cmp.Or(w.cutOff, cutOff)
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

func (w *Workload) addListingEvidence(c *evidence.Counts) {
	if slices.ContainsFunc(w.history, func(o *operation) bool { return o.hasBareValue }) {
		c.AddNeed(evidence.Need{
			Name: "listed-keys", Text: "swapped keys in listings that have only values",
			Help: "set row_key for scan, or Row.Key in Go", Optional: true,
		})
	}
}
