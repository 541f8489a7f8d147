package workload

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/requests"
	"raftsim/sim"
)

// A server takes a snapshot after thousands of writes, and the checker of linearizability is too slow for so many. So further
// processes of a client program make bulk writes, to keys of their own. These stay out of the history: see bulkkeys.go and
// bulkreads.go. Each process does one operation at a time, so any client program can make them.

const (
	// FirstBulkClient is the first of these processes, and BulkClients is their highest number.
	FirstBulkClient = Inspector + 1
	BulkClients     = FewBulkClients + requests.BulkClients

	// MostBulkWrites bounds the writes of one line, and MostBulkBytes the size of each value.
	MostBulkWrites = 2_000_000
	MostBulkBytes  = 256 << 10

	// FewBulkClients make the writes outside of a burst.
	FewBulkClients = 2
	longBurst      = 1000 // writes
	// lastBulkWrites follow BulkNearsEnd.
	lastBulkWrites = 4 * BulkClients
	// bulkPatience is the number of timeouts without a response after which a burst ends.
	bulkPatience = 10
)

// IsBulkClient reports whether a process is one of those that make bulk writes.
func IsBulkClient(id sim.ProcID) bool {
	return id >= FirstBulkClient && id < FirstBulkClient+BulkClients
}

// BulkConfig says how a run makes its bulk writes.
type BulkConfig struct {
	IsWanted bool // the user has asked for them, so they need not be known to be harmless
	IsOff    bool // the user has turned them off, so no report misses them
	Bytes    int  // the least size of a value in a burst
	// Reached is called when a burst comes to a stage.
	Reached func(BulkStage)
	// IsTooCostly reports whether the bursts have used up their work, after so many acknowledged writes in the run.
	IsTooCostly func(made uint64) bool
	// ReadsCostTooMuch reports the same for so many final reads. Its first call is at their beginning.
	ReadsCostTooMuch func(made uint64) bool
	LimitsRun        bool // see behaviour.Behaviour.RareHistories
}

// BulkStage says how far a burst is.
type BulkStage uint8

// Each burst reaches the last two, unless the faults end before.
const (
	BulkWaits BulkStage = iota // at each write that the servers have not acknowledged
	BulkIsCut                  // the run has used up its work for bursts
	BulkNearsEnd
	BulkEnds
)

// BulkLine is a line "bulk" of a case.
type BulkLine struct {
	Writes int64
	Over   time.Duration // with 0 it is a burst: the writes come as quickly as the servers take them
}

// bulkCheck drives the bulk clients, and checks that their writes stay.
type bulkCheck struct {
	idleCheck
	own     *ownCheck
	like    *client // whose program they run
	writers []bulkClient
	readers int          // as many as the last burst had at its end
	shown   []sim.ProcID // the clients that the record has
	running int          // of the writers
	line    bulkProgress
	keys    bulkKeys
	reads   bulkReads
	probe   bulkProbe

	obstacle                string // why the run makes no further bulk writes
	responses, made, read   uint64
	longBursts, wholeBursts uint64
	hadBurst                bool
	wasCostly               bool     // a burst was cut short for that
	shortLines              []string // see bulkProgress.shortfall
}

// bulkProgress says how far the newest line is.
type bulkProgress struct {
	BulkLine
	isOpen     bool
	isCostly   bool
	stage      BulkStage
	left, made int64
	busy       int // the clients that may write
	lastError  string
	answeredAt sim.Time
	nextAt     sim.Time // of a write that is not in a burst
}

// bulkClient is one of the writers.
type bulkClient struct {
	process  sim.ProcID    // several writers can share one
	sends    uint64        // Config.CountSends when op began
	op       bulkOperation // the last one
	key      int           // of op
	task     bulkTask      // of op, or noTask after its end
	ring     bulkRing
	server   sim.ProcID // for its next write
	changes  int        // Leaders.Changes when it chose that server
	failures int
	restsTil sim.Time
}

type bulkTask uint8

const (
	noTask bulkTask = iota
	probeTask
	writeTask
	readTask
)

func newBulkCheck(base idleCheck, earlier []check) check {
	return &bulkCheck{idleCheck: base, own: checkOf[*ownCheck](earlier), like: base.clientOf(base.plan.BulkProgram())}
}

// BulkObstacle returns why bulk writes could disturb the checked operations, or "".
func (p *Plan) BulkObstacle() string {
	switch {
	case p.model == ownModel:
		return "the model is own"
	case p.Keys == 1:
		return "the workload has only one key"
	}
	return ""
}

// BulkProgram returns the client whose program makes the bulk writes.
func (p *Plan) BulkProgram() sim.ProcID {
	return stage.ClientBase + 1 + sim.ProcID(max(0, slices.IndexFunc(p.kinds, func(k clientKind) bool { return k.only == nil })))
}

// Begin ends the last line, and begins another one. It returns the number of processes that must run from now on.
func (ch *bulkCheck) Begin(line BulkLine) (processes int) {
	ch.endLine()
	ch.line = bulkProgress{BulkLine: line, isOpen: true, left: line.Writes, busy: FewBulkClients, answeredAt: ch.now()}
	ch.keys.beginLine()
	if why := cmp.Or(ch.obstacle, ch.lacksConsent()); why != "" {
		ch.GiveUp(why)
		return len(ch.writers)
	}
	ch.writers = slices.Grow(ch.writers, BulkClients-len(ch.writers)) // devices point into it
	for len(ch.writers) < FewBulkClients || ch.Bursts() && len(ch.writers) < BulkClients {
		id := FirstBulkClient + sim.ProcID(len(ch.writers))
		ch.writers = append(ch.writers, bulkClient{op: bulkOperation{client: id}, server: ch.like.servers[0]})
	}
	return len(ch.writers)
}

// lacksConsent returns why only the user can allow bulk writes, or "" if they are allowed.
func (ch *bulkCheck) lacksConsent() string {
	switch {
	case ch.config.Bulk.IsWanted:
		return ""
	case ch.own.judging != noJudge:
		return "the client has its own checker"
	}
	return ch.plan.BulkObstacle()
}

// Bursts reports whether a burst is under way.
func (ch *bulkCheck) Bursts() bool { return ch.line.isOpen && ch.line.Over == 0 }

// IsFarFromEnd reports whether a burst has yet to reach BulkNearsEnd.
func (ch *bulkCheck) IsFarFromEnd() bool { return ch.Bursts() && ch.line.stage < BulkNearsEnd }

// Hurries is Bursts, but also for the final reads after a burst.
func (ch *bulkCheck) Hurries() bool {
	return ch.Bursts() || ch.reads.beganAt > 0 && len(ch.reads.queue) > 0 && ch.readers > FewBulkClients
}

// Responses returns the number of responses to the bulk clients, and of the events of their writes in watches.
func (ch *bulkCheck) Responses() uint64 { return ch.responses }

// Works reports whether the client program has shown that it can use the further keys.
func (ch *bulkCheck) Works() bool { return ch.made > 0 }

// HadBurst reports whether the servers have acknowledged a write of a burst.
func (ch *bulkCheck) HadBurst() bool { return ch.hadBurst }

// HasGivenUp reports whether the run may make no bulk writes, or has found that it cannot.
func (ch *bulkCheck) HasGivenUp() bool { return cmp.Or(ch.obstacle, ch.lacksConsent()) != "" }

// GiveUp ends all bulk writes of the run.
func (ch *bulkCheck) GiveUp(why string) {
	ch.obstacle = why
	ch.endLine()
}

func (ch *bulkCheck) endLine() {
	l := &ch.line
	if !l.isOpen {
		return
	}
	ch.reach(BulkNearsEnd)
	ch.reach(BulkEnds)
	l.isOpen = false
	if text := l.shortfall(); text != "" {
		ch.shortLines = append(ch.shortLines, text)
	}
	if l.Over == 0 && l.Writes >= longBurst && ch.obstacle == "" {
		ch.longBursts++
		ch.wholeBursts += evidence.One(l.made >= l.Writes)
	}
	if ch.obstacle != "" {
		ch.note(0, kind.Told, "the clients make no bulk writes, because "+ch.obstacle)
	} else if l.Over == 0 && l.left > 0 {
		text := fmt.Sprintf("the servers have acknowledged only %d bulk writes", l.made)
		if l.lastError != "" {
			text += fmt.Sprintf("; the last error was %.200q", l.lastError)
		}
		ch.note(0, kind.Told, text, "writes", l.made)
	} else if l.Over == 0 {
		ch.note(0, kind.Told, fmt.Sprintf("the servers have acknowledged %d bulk writes", l.made), "writes", l.made, "mark", -1)
	}
}

func (ch *bulkCheck) reach(stage BulkStage) {
	if ch.Bursts() && ch.line.stage < stage {
		ch.line.stage = stage
		ch.config.Bulk.Reached(stage)
	}
}

// serve takes a message of a bulk client, and returns what that does next.
func (ch *bulkCheck) serve(d *device, m *message) reply {
	if m.Is == "run" && ch.running < len(ch.writers) {
		d.bulk = &ch.writers[ch.running]
		d.bulk.process = d.proc
		ch.running++
	}
	c := d.bulk
	switch {
	case m.Is == "inputs":
		return reply{Inputs: &requests.Inputs{Values: TTLInputs(ch.plan.TTL)}}
	case m.Is == "results", c == nil:
		return reply{}
	case c.task != noTask:
		ch.takeOutcome(c, m)
	}
	if ch.now() >= c.restsTil {
		ch.choose(c)
	}
	if c.task == noTask {
		return reply{Wait: ch.timeToRest(c)}
	}
	next := ch.opOf(c.key, c.op)
	if ch.plan.verbs[c.op.verb].does == swaps {
		earlier := ch.keys.all[c.key].writes
		next.Old = ch.valueOf(earlier[len(earlier)-2])
	}
	return reply{Op: &next, Timeout: ch.config.Timeout}
}

func (ch *bulkCheck) timeToRest(c *bulkClient) time.Duration {
	until := c.restsTil
	if c.op.client < FirstBulkClient+FewBulkClients {
		until = max(until, ch.line.nextAt)
	}
	if until > ch.now() {
		return min(time.Duration(until-ch.now()), longestSleep)
	}
	return longestSleep
}

// choose gives the client its next operation, if it has one.
func (ch *bulkCheck) choose(c *bulkClient) {
	l, position := &ch.line, int(c.op.client-FirstBulkClient)
	isStuck := ch.now() > l.answeredAt.Add(bulkPatience*max(ch.config.Settling, ch.config.Timeout))
	if ch.final || l.left <= 0 || ch.Bursts() && isStuck {
		ch.endLine()
	}
	mayWrite := l.isOpen && ch.serves && position < l.busy
	switch {
	case mayWrite && ch.needsProbe():
		if position == 0 {
			ch.beginProbe(c)
		}
	case mayWrite && ch.now() >= l.nextAt:
		l.nextAt = ch.now().Add(l.Over / time.Duration(l.Writes))
		verb, key := ch.nextWrite(c)
		ch.start(c, writeTask, verb, key, ch.serverFor(c))
		c.op.isInBurst = ch.Bursts()
		ch.keys.add(key, c.op)
		ch.recordWrite(c)
	case position < max(ch.readers, FewBulkClients) && !ch.Bursts():
		ch.beginRead(c)
	}
}

// serverFor returns a new leader, because that takes writes at the lowest cost. Otherwise the client stays with its server.
func (ch *bulkCheck) serverFor(c *bulkClient) sim.ProcID {
	if l := ch.config.Leaders(); l.Changes != c.changes && slices.Contains(ch.like.servers, l.Newest) {
		c.server, c.changes = l.Newest, l.Changes
	}
	return c.server
}

func (ch *bulkCheck) start(c *bulkClient, task bulkTask, verb, key int, server sim.ProcID) {
	ch.events++
	c.task, c.key = task, key
	c.sends = ch.sendsOf(c.process)
	c.op = bulkOperation{
		client: c.op.client, number: c.op.number + 1, verb: uint8(verb), server: server, isFinal: ch.final,
		call: ch.events, began: ch.now(), beganStep: ch.config.Run.Kernel.Steps(),
	}
}

func (ch *bulkCheck) takeOutcome(c *bulkClient, m *message) {
	task := c.task
	ch.events++
	c.task = noTask
	c.op.ret, c.op.ended, c.op.endedStep = ch.events, ch.now(), ch.config.Run.Kernel.Steps()
	switch m.Is {
	case "ok":
		c.op.outcome, c.failures = answered, 0
		ch.responses++
	case "failed":
		c.op.outcome, c.op.isUnsent = failed, ch.isSilentSince(c.process, c.sends)
	}
	if c.op.outcome != answered {
		c.failures++
		c.restsTil = ch.now().Add(retryPause * time.Duration(min(c.failures, 5)))
	}
	if c.op.outcome != answered && ch.Bursts() {
		ch.config.Bulk.Reached(BulkWaits)
	}
	if task == readTask {
		ch.takeRead(c, m)
		return
	}
	ch.followServer(c, m.Server)
	if task == probeTask {
		ch.takeProbe(c, m)
		return
	}
	if does := ch.plan.verbs[c.op.verb].does; slices.Contains([]effect{swaps, acquires, releases}, does) && string(m.Answer) == "false" {
		c.op.outcome = unknown // the reads will show whether the key has lost its value
		c.restsTil = ch.now().Add(retryPause)
	}
	if m.Is != "ok" {
		ch.line.lastError = m.Text
	}
	ch.recordWrite(c)
	ch.keys.end(c.key, c.op, ch.plan.keepsWrites())
	if c.op.outcome == answered {
		ch.countWrite(time.Duration(c.op.ended - c.op.began))
	}
	if ch.Bursts() && (c.op.outcome == answered || ch.config.Bulk.LimitsRun) {
		ch.nearEnd()
	}
}

// followServer sends the client's next write to the server that has responded, or after an error to the next one.
func (ch *bulkCheck) followServer(c *bulkClient, responder string) {
	servers := ch.like.servers
	if c.op.outcome != answered {
		c.server = servers[(slices.Index(servers, c.server)+1)%len(servers)]
	} else if id := sim.ProcID(numberAfter("n", responder)); slices.Contains(servers, id) {
		c.server = id
	}
}

// countWrite takes an acknowledged write. A burst has as many clients as leave the servers quick enough for the checked ones.
func (ch *bulkCheck) countWrite(took time.Duration) {
	l := &ch.line
	ch.made++
	l.made++
	l.left--
	l.answeredAt = ch.now()
	if !ch.Bursts() {
		return
	}
	if took < ch.config.Timeout/4 {
		l.busy = min(l.busy+1, len(ch.writers))
	} else {
		l.busy = max(l.busy-1, FewBulkClients)
	}
	ch.readers, ch.hadBurst = l.busy, true
}

// nearEnd leaves a burst only its last writes if it costs too much, and announces these.
func (ch *bulkCheck) nearEnd() {
	l := &ch.line
	if l.left > lastBulkWrites && ch.config.Bulk.IsTooCostly(ch.made) {
		l.left = min(lastBulkWrites, l.made/16)
		l.isCostly, ch.wasCostly = true, true
		ch.reach(BulkIsCut)
	}
	if l.left <= lastBulkWrites {
		ch.reach(BulkNearsEnd)
	}
}
