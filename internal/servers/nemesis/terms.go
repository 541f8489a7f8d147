package nemesis

import (
	"time"

	"raftsim/faults"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/workload"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// terms carries out the lines "depose". A line begins at its time, or at the next election if it follows the line with the
// number before it.
type terms struct {
	*Nemesis
	waiting []sim.Disturbance // by number
	current term
	idle    map[sim.Key]bool  // the lines that have not deposed a leader so far
	slot    uint32            // of the last timed fault
	faults  []sim.Disturbance // of the current event

	changes   int         // the elections so far
	deposed   sim.ProcID  // the last one
	loyal     bool        // see workload.Leaders
	side      faults.Side // of the last repartition
	sideUntil sim.Time
	candidacy candidacy
}

// term is the state of the newest line.
type term struct {
	actions // 0 before the first line
	number  uint32
	words   sim.Words
	open    bool        // its leader has yet to be deposed
	from    sim.Time    // events count from then on. After the end: the time until which the next line waits for an election.
	left    int         // events until the end
	stored  sim.Time    // with inRepair: when the leader can know that the last sync of a follower is done
	serves  bool        // the leader has responded to a client, so its further syncs are for writes
	writes  bool        // the phase lastWrite has begun
	failing faults.Side // the noise fails the next sync of these servers
}

// candidacy looks for a vote: a candidate syncs its term, and then another server syncs.
type candidacy struct {
	from   sim.Time // 0 if it does not look
	server sim.ProcID
	at     sim.Time
}

// firstTermSlot is the first ordinal of the timed faults that these lines become. No line of a drawn case has such a one.
const firstTermSlot = 100 * faults.AimedOrdinal

// afterLine lets a record have a line before its faults.
const afterLine = 2 * time.Nanosecond

// patience is the tenths of a timeout for which a line waits for its event.
const patience = 20

// add asks the fates about a line.
func (t *terms) add(key sim.Key) {
	if v := t.ask(key); !v.Calm() {
		t.waiting = append(t.waiting, sim.Disturbance{Key: key, Value: v})
		sim.SortDisturbances(t.waiting)
		t.idle[key] = true
		t.TookEffect(key, false)
	}
}

// HasIdlePlan reports whether a line "depose" has injected no fault at the end of its term.
func (n *Nemesis) HasIdlePlan() bool { return len(n.terms.idle) > 0 }

// elected takes an election.
func (t *terms) elected() []sim.Disturbance {
	t.faults = nil
	t.changes++
	t.current.open, t.current.from, t.candidacy = false, 0, candidacy{}
	t.beginNext(true)
	return t.faults
}

// beginNext gives the leader the next line, if that is due.
func (t *terms) beginNext(elected bool) {
	if len(t.waiting) == 0 {
		t.drawNextTerm(elected)
	}
	if len(t.waiting) == 0 || t.ended {
		return
	}
	d, now := t.waiting[0], t.cluster.Now()
	number := d.Key.Subject().Ordinal
	follows := elected && t.current.actions != 0 && number == t.current.number+1
	if !follows && now < sim.Time(d.Value.At) {
		return
	}
	t.waiting = t.waiting[1:]
	t.faults = append(t.faults, t.after(0, d)...)
	t.current = term{actions: actions(d.Value.N), number: number, words: sim.KeyedWords(0, d.Key), open: true, from: now + sim.Time(d.Value.For), left: 1}
	c := &t.current
	if c.has(secondEvent) {
		c.left++
	}
	if c.has(inRepair) {
		c.left *= len(t.servers) / 2
	}
	t.act(termStart)
	if c.has(atOnce) && d.Value.For == 0 {
		t.depose()
	}
}

// sent takes a send of a server.
func (t *terms) sent(send Send) []sim.Disturbance {
	if send.From != t.leader {
		return nil
	}
	t.faults = nil
	c, now := &t.current, t.cluster.Now()
	toClient := send.To > stage.ClientBase && send.To != workplan.Inspector
	c.serves = c.serves || toClient
	switch {
	case now < c.from:
	case !c.open:
		t.beginNext(false)
	case c.has(atOnce), now > c.from+t.tenths(patience), c.has(inRepair) && c.left == 0 && now > c.stored:
		t.depose()
	case c.has(atResponse) && toClient && c.writes:
		t.count()
	}
	return t.faults
}

// syncBegins takes a sync of a server that is ready.
func (t *terms) syncBegins(server sim.ProcID) []sim.Disturbance {
	t.faults = nil
	t.lookForVote(server)
	switch c, now := &t.current, t.cluster.Now(); {
	case !c.open, now < c.from:
	case server == t.leader && c.serves:
		if !c.writes {
			c.writes, c.failing = true, t.drawFailing()
			t.act(lastWrite)
		}
		if c.has(atSync) {
			t.count()
		}
	case c.failing.Has(server):
		c.failing &^= faults.SideOf(server)
		t.next.fails = disk.DrawSyncFails(nil)
	case c.has(inRepair) && c.left > 0 && t.connected().Has(server):
		c.left--
		c.stored = now.Add(t.config.Disk.SyncLatency + t.config.Network.Delay)
	}
	return t.faults
}

func (t *terms) count() {
	t.current.left--
	if t.current.left == 0 {
		t.depose()
	}
}

func (t *terms) depose() {
	c, now := &t.current, t.cluster.Now()
	t.act(termEnd)
	c.open, c.from = false, now+t.tenths(longestCut)
	t.deposed, t.loyal = t.leader, c.has(resetClients)
	if c.has(cutCandidate) {
		t.candidacy = candidacy{from: now + t.tenths(5)}
	}
}

// lookForVote cuts a candidate off just before it gets a vote. That vote may arrive terms later.
func (t *terms) lookForVote(server sim.ProcID) {
	switch c, now := &t.candidacy, t.cluster.Now(); {
	case c.from == 0, now < c.from, t.cutOff().Has(server):
	case c.server == server, now > c.at+t.tenths(2):
		c.server, c.at = server, now
	default:
		c.from = 0
		t.inject(actionRow{purpose: PurposeRepartition, from: longestCut, to: longestCut}, faults.SideOf(c.server))
	}
}

// act injects the faults that the current line has for a phase.
func (t *terms) act(p phase) {
	for _, row := range t.current.all() {
		if row.phase == p {
			t.inject(row, row.whom(t))
		}
	}
}

func (t *terms) inject(row actionRow, side faults.Side) {
	wait := max(time.Duration(t.tenths(row.after)), afterLine)
	left := t.Window() - time.Duration(t.cluster.Now()) - wait
	length := t.current.words.Between(int64(t.tenths(row.from)), int64(t.tenths(row.to)))
	if side == 0 || left <= 0 {
		return
	}
	if row.phase == termEnd {
		line := sim.MakeKey(PurposeDepose, sim.Subject{Ordinal: t.current.number})
		delete(t.idle, line)
		t.TookEffect(line, true)
	}
	v := sim.Value{N: row.n, At: int64(t.cluster.Now().Add(wait)), For: max(min(length, int64(left)), 1)}
	add := func(server sim.ProcID) {
		t.slot++
		key := sim.MakeKey(row.purpose, sim.Subject{A: server, Ordinal: firstTermSlot + t.slot})
		t.faults = append(t.faults, sim.Disturbance{Key: key, Value: v})
	}
	if row.purpose == PurposeRepartition {
		v.N = int64(t.minorityWith(side))
		add(0)
		return
	}
	if row.purpose == PurposeReset {
		v.N, v.For = ResetClients, 0
	}
	for _, server := range t.servers {
		if side.Has(server) {
			add(server)
		}
	}
}

// Uncounted reports whether a timed fault is a part of a line "depose" that neither the fates nor faults.Engine count.
func Uncounted(k sim.Key) bool {
	switch k.Purpose() {
	case PurposeRepartition, PurposeLag, PurposeReset:
		return k.Subject().Ordinal > firstTermSlot
	}
	return false
}

func (t *terms) tenths(count int64) sim.Time { return sim.Time(count * int64(t.file.Timeout) / 10) }

// Leaders implements workload.Nemesis.
func (n *Nemesis) Leaders() workload.Leaders {
	t := &n.terms
	return workload.Leaders{
		Changes: t.changes, Newest: t.leader, Deposed: t.former().First(),
		Serves: t.leaderSide()&^t.cutOff() != 0, Loyal: t.loyal && t.former() != 0,
	}
}

// The methods below return the servers in a role. A role may be empty.

func (t *terms) leaderSide() faults.Side { return faults.SideOf(t.leader) }

func (t *terms) followers() faults.Side { return faults.SideOf(t.servers...) &^ t.leaderSide() }

func (t *terms) connected() faults.Side { return t.followers() &^ t.cutOff() }

// former is the deposed leader while it is cut off.
func (t *terms) former() faults.Side { return faults.SideOf(t.deposed) & t.cutOff() }

func (t *terms) cutOff() faults.Side {
	if t.cluster.Now() >= t.sideUntil {
		return 0
	}
	return t.side
}

// voter is one follower of the leader's majority.
func (t *terms) voter() faults.Side { return t.oneOf(t.connected()) }

func (t *terms) oneOf(side faults.Side) faults.Side {
	for range t.current.words.Below(uint64(max(side.Len(), 1))) {
		side &^= faults.SideOf(side.First())
	}
	return faults.SideOf(side.First())
}

// minorityWith adds followers to a side until only a bare majority is left.
func (t *terms) minorityWith(side faults.Side) faults.Side {
	for range (len(t.servers)-1)/2 - side.Len() {
		side |= t.oneOf(t.connected() &^ side)
	}
	return side
}
