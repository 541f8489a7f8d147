// Package bulk drives the clients that make bulk writes, and reads these writes back.
//
// A server takes a snapshot after thousands of writes, and the checker of linearizability is too slow for so many. So further
// processes of a client program make bulk writes, to keys of their own. These stay out of the history: see keys.go and
// reads.go. Each process does one operation at a time, so any client program can make them.
package bulk

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/judge"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

const (
	// FirstClient is the first of these processes, and Clients is their highest number.
	FirstClient = workplan.Inspector + 1
	Clients     = FewClients + requests.BulkClients

	// MostWrites bounds the writes of one line, and MostBytes the size of each value.
	MostWrites = 2_000_000
	MostBytes  = 256 << 10

	// FewClients make the writes outside of a burst.
	FewClients = 2
	longBurst  = 1000 // writes
	// lastBulkWrites follow NearsEnd.
	lastBulkWrites = 4 * Clients
	// bulkPatience is the number of timeouts without a response after which a burst ends.
	bulkPatience = 10
)

// IsClient reports whether a process is one of those that make bulk writes.
func IsClient(id sim.ProcID) bool {
	return id >= FirstClient && id < FirstClient+Clients
}

// Config says how a run makes its bulk writes.
type Config struct {
	IsWanted bool // the user has asked for them, so they need not be known to be harmless
	IsOff    bool // the user has turned them off, so no report misses them
	Bytes    int  // the least size of a value in a burst
	// LargeBytes is the sum of the large values: see large.go. Bandwidth is that of all links, or 0.
	LargeBytes        int
	Bandwidth         int64
	HasClientProgram  bool // the user has written the client
	LargeCostsTooMuch func() bool
	// Reached is called when a burst or the large writes come to a stage.
	Reached func(Stage)
	// IsTooCostly reports whether the bursts have used up their work, after so many acknowledged writes in the run.
	IsTooCostly func(made uint64) bool
	// ReadsCostTooMuch reports the same for so many final reads. Its first call is at their beginning.
	ReadsCostTooMuch func(made uint64) bool
}

// Stage says how far a burst is.
type Stage uint8

// Each burst reaches NearsEnd and Ends, unless the faults end before.
const (
	Waits Stage = iota // at each write that the servers have not acknowledged
	IsCut              // the run has used up its work for bursts
	NearsEnd
	Ends
	WritesLarge // again and again, until LargeEnds
	LargeEnds
)

// Line is a line "bulk" of a case.
type Line struct {
	Writes int64
	Over   time.Duration // with 0 it is a burst: the writes come as quickly as the servers take them
}

// Host is what the bulk clients need to know of the other clients and of the run. Each field must be set.
type Host struct {
	Run                         *stage.Run
	Timeout, Settling, Recovery time.Duration // of an operation, of a leader change, and of the last phase
	Outages                     *evidence.OutageMeter

	Servers       func() []sim.ProcID                     // that the client asks whose program they run
	Leader        func() (newest sim.ProcID, changes int) // so far
	HasOwnChecker func() bool
	Serves        func() bool // a client has had an answer
	IsFinal       func() bool // the faults have ended
	ClientsOwe    func() bool // the others have yet to end their final operations
	Gone          func(server sim.ProcID) bool
	LacksMajority func() bool
	Faults        func() uint64                  // so far
	Sends         func(client sim.ProcID) uint64 // its writes to other machines so far
	Listens       func() bool                    // to Note
	Note          func(who sim.ProcID, kind, text string, values ...any) (event uint64)
}

// Writers drives the bulk clients, and checks that their writes stay.
type Writers struct {
	log    *history.Log
	judges *judge.Keys
	config Config
	host   Host

	writers []Writer
	readers int          // as many as the last burst had at its end
	shown   []sim.ProcID // the clients that the record has
	running int          // of the writers
	line    bulkProgress
	keys    bulkKeys
	reads   bulkReads
	probe   bulkProbe
	large   largeWrites

	obstacle                string // why the run makes no further bulk writes
	responses, made, read   uint64
	longBursts, wholeBursts uint64
	hadBurst                bool
	wasCostly               bool     // a burst was cut short for that
	shortLines              []string // see bulkProgress.shortfall
}

// bulkProgress says how far the newest line is.
type bulkProgress struct {
	Line
	isOpen     bool
	isCostly   bool
	stage      Stage
	left, made int64
	busy       int // the clients that may write
	lastError  string
	answeredAt sim.Time
	nextAt     sim.Time // of a write that is not in a burst
}

// Writer is one of the writers.
type Writer struct {
	process  sim.ProcID    // several writers can share one
	sends    uint64        // Host.Sends when op began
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
	largeTask
)

// New returns the bulk clients of a run. They are idle until Begin.
func New(log *history.Log, judges *judge.Keys, c Config, host Host) *Writers {
	ch := &Writers{log: log, judges: judges, config: c, host: host}
	if log.Plan.WritesValues() {
		ch.large = newLargeWrites(c.LargeBytes)
	}
	return ch
}

// Begin ends the last line, and begins another one. It returns the number of processes that must run from now on.
func (ch *Writers) Begin(line Line) (processes int) {
	ch.endLine()
	ch.line = bulkProgress{Line: line, isOpen: true, left: line.Writes, busy: FewClients, answeredAt: ch.log.Now()}
	ch.keys.beginLine()
	if why := cmp.Or(ch.obstacle, ch.lacksConsent()); why != "" {
		ch.GiveUp(why)
		return len(ch.writers)
	}
	ch.writers = slices.Grow(ch.writers, Clients-len(ch.writers)) // devices point into it
	for len(ch.writers) < FewClients || ch.Bursts() && len(ch.writers) < Clients {
		id := FirstClient + sim.ProcID(len(ch.writers))
		ch.writers = append(ch.writers, Writer{op: bulkOperation{client: id}, server: ch.host.Servers()[0]})
	}
	return len(ch.writers)
}

// lacksConsent returns why only the user can allow bulk writes, or "" if they are allowed.
func (ch *Writers) lacksConsent() string {
	switch {
	case ch.config.IsWanted:
		return ""
	case ch.host.HasOwnChecker():
		return "the client has its own checker"
	}
	return ch.log.Plan.BulkObstacle()
}

// Bursts reports whether a burst is under way.
func (ch *Writers) Bursts() bool { return ch.line.isOpen && ch.line.Over == 0 }

// IsFarFromEnd reports whether a burst has yet to reach NearsEnd.
func (ch *Writers) IsFarFromEnd() bool { return ch.Bursts() && ch.line.stage < NearsEnd }

// Hurries is Bursts, but also for the final reads after a burst.
func (ch *Writers) Hurries() bool {
	return ch.Bursts() || ch.reads.beganAt > 0 && len(ch.reads.queue) > 0 && ch.readers > FewClients
}

// Responses returns the number of responses to the bulk clients, and of the events of their writes in watches.
func (ch *Writers) Responses() uint64 { return ch.responses }

// SawEvent takes a new event of a bulk write in a watch.
func (ch *Writers) SawEvent() {
	ch.reads.gotOnAt = ch.log.Now()
	ch.responses++
}

// HasMadeMany reports whether the servers have acknowledged as many writes as a long burst has.
func (ch *Writers) HasMadeMany() bool { return ch.made >= longBurst }

// Works reports whether the client program has shown that it can use the further keys.
func (ch *Writers) Works() bool { return ch.made > 0 }

// HadBurst reports whether the servers have acknowledged a write of a burst.
func (ch *Writers) HadBurst() bool { return ch.hadBurst }

// HasGivenUp reports whether the run may make no bulk writes, or has found that it cannot.
func (ch *Writers) HasGivenUp() bool { return cmp.Or(ch.obstacle, ch.lacksConsent()) != "" }

// GiveUp ends all bulk writes of the run.
func (ch *Writers) GiveUp(why string) {
	ch.obstacle = why
	ch.endLine()
	ch.endLarge()
}

func (ch *Writers) endLine() {
	l := &ch.line
	if !l.isOpen {
		return
	}
	ch.reach(NearsEnd)
	ch.reach(Ends)
	l.isOpen = false
	if text := l.shortfall(); text != "" {
		ch.shortLines = append(ch.shortLines, text)
	}
	if l.Over == 0 && l.Writes >= longBurst && ch.obstacle == "" {
		ch.longBursts++
		ch.wholeBursts += evidence.One(l.made >= l.Writes)
	}
	if ch.obstacle != "" {
		ch.host.Note(0, kind.Told, "the clients make no bulk writes, because "+ch.obstacle)
	} else if l.Over == 0 && l.left > 0 {
		text := fmt.Sprintf("the servers have acknowledged only %d bulk writes", l.made)
		if l.lastError != "" {
			text += fmt.Sprintf("; the last error was %.200q", l.lastError)
		}
		ch.host.Note(0, kind.Told, text, "writes", l.made)
	} else if l.Over == 0 {
		ch.host.Note(0, kind.Told, fmt.Sprintf("the servers have acknowledged %d bulk writes", l.made), "writes", l.made, "mark", -1)
	}
}

func (ch *Writers) reach(stage Stage) {
	if ch.Bursts() && ch.line.stage < stage {
		ch.line.stage = stage
		ch.config.Reached(stage)
	}
}

// Attach returns the writer for a process that has called simclient.Run, or nil if all have one.
func (ch *Writers) Attach(process sim.ProcID) *Writer {
	if ch.TriesLarge(process) { // its last process has ended
		return &ch.writers[0]
	}
	if ch.running == len(ch.writers) {
		return nil
	}
	c := &ch.writers[ch.running]
	c.process = process
	ch.running++
	return c
}

// Serve takes a message of a writer, which may be nil, and returns what that does next.
func (ch *Writers) Serve(c *Writer, m *messages.Message) messages.Reply {
	switch {
	case m.Is == "inputs":
		return messages.Reply{Inputs: &requests.Inputs{Values: workplan.TTLInputs(ch.log.Plan.TTL)}}
	case m.Is == "results", c == nil:
		return messages.Reply{}
	case c.task != noTask:
		ch.takeOutcome(c, m)
	}
	if ch.log.Now() >= c.restsTil {
		ch.choose(c)
	}
	if c.task == noTask {
		return messages.Reply{Wait: ch.timeToRest(c)}
	}
	next := ch.opOf(c.key, c.op)
	if ch.log.Plan.Verbs[c.op.verb].Does == workplan.Swaps {
		earlier := ch.keys.all[c.key].writes
		next.Old = ch.valueOf(earlier[len(earlier)-2])
	}
	return messages.Reply{Op: &next, Timeout: ch.timeoutOf(c.key)}
}

func (ch *Writers) timeToRest(c *Writer) time.Duration {
	until := c.restsTil
	if c.op.client < FirstClient+FewClients {
		until = max(until, ch.line.nextAt)
	}
	if until > ch.log.Now() {
		return min(time.Duration(until-ch.log.Now()), messages.LongestSleep)
	}
	return messages.LongestSleep
}

// choose gives the client its next operation, if it has one.
func (ch *Writers) choose(c *Writer) {
	l, position := &ch.line, int(c.op.client-FirstClient)
	isStuck := ch.log.Now() > l.answeredAt.Add(bulkPatience*max(ch.host.Settling, ch.host.Timeout))
	if ch.host.IsFinal() || l.left <= 0 || ch.Bursts() && isStuck {
		ch.endLine()
	}
	mayWrite := l.isOpen && ch.host.Serves() && position < l.busy
	switch {
	case mayWrite && ch.needsProbe():
		if position == 0 {
			ch.beginProbe(c)
		}
	case mayWrite && ch.large.isOpen:
		ch.chooseLarge(c)
	case mayWrite && ch.log.Now() >= l.nextAt:
		l.nextAt = ch.log.Now().Add(l.Over / time.Duration(l.Writes))
		verb, key := ch.nextWrite(c)
		ch.start(c, writeTask, verb, key, ch.serverFor(c))
		c.op.isInBurst = ch.Bursts()
		ch.keys.add(key, c.op)
		ch.recordWrite(c)
	case position < max(ch.readers, FewClients) && !ch.Bursts():
		ch.beginRead(c)
	}
}

// serverFor returns a new leader, because that takes writes at the lowest cost. Otherwise the client stays with its server.
func (ch *Writers) serverFor(c *Writer) sim.ProcID {
	if leader, changes := ch.host.Leader(); changes != c.changes && slices.Contains(ch.host.Servers(), leader) {
		c.server, c.changes = leader, changes
	}
	return c.server
}

func (ch *Writers) start(c *Writer, task bulkTask, verb, key int, server sim.ProcID) {
	ch.log.Events++
	c.task, c.key = task, key
	c.sends = ch.host.Sends(c.process)
	c.op = bulkOperation{
		client: c.op.client, number: c.op.number + 1, verb: uint8(verb), server: server, isFinal: ch.host.IsFinal(),
		call: ch.log.Events, began: ch.log.Now(), beganStep: ch.host.Run.Kernel.Steps(),
	}
}

func (ch *Writers) takeOutcome(c *Writer, m *messages.Message) {
	task := c.task
	ch.log.Events++
	c.task = noTask
	c.op.ret, c.op.ended, c.op.endedStep = ch.log.Events, ch.log.Now(), ch.host.Run.Kernel.Steps()
	switch m.Is {
	case "ok":
		c.op.outcome, c.failures = history.Answered, 0
		ch.responses++
	case "failed":
		c.op.outcome, c.op.isUnsent = history.Failed, ch.host.Sends(c.process) == c.sends
	}
	if c.op.outcome != history.Answered {
		c.failures++
		c.restsTil = ch.log.Now().Add(messages.RetryPause * time.Duration(min(c.failures, 5)))
	}
	if c.op.outcome != history.Answered && ch.Bursts() {
		ch.config.Reached(Waits)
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
	if task == largeTask {
		ch.takeLarge(c, m)
		return
	}
	if does := ch.log.Plan.Verbs[c.op.verb].Does; slices.Contains([]workplan.Effect{workplan.Swaps, workplan.Acquires, workplan.Releases}, does) && string(m.Answer) == "false" {
		c.op.outcome = history.Unknown // the reads will show whether the key has lost its value
		c.restsTil = ch.log.Now().Add(messages.RetryPause)
	}
	if m.Is != "ok" {
		ch.line.lastError = m.Text
	}
	ch.recordWrite(c)
	ch.keys.end(c.key, c.op, ch.log.Plan.KeepsWrites())
	if c.op.outcome == history.Answered {
		ch.countWrite(time.Duration(c.op.ended - c.op.began))
	}
	if ch.Bursts() {
		ch.nearEnd()
	}
}

// followServer sends the client's next write to the server that has responded, or after an error to the next one.
func (ch *Writers) followServer(c *Writer, responder string) {
	servers := ch.host.Servers()
	if c.op.outcome != history.Answered {
		c.server = servers[(slices.Index(servers, c.server)+1)%len(servers)]
	} else if id := sim.ProcID(workplan.NumberAfter("n", responder)); slices.Contains(servers, id) {
		c.server = id
	}
}

// countWrite takes an acknowledged write. A burst has as many clients as leave the servers quick enough for the checked ones.
func (ch *Writers) countWrite(took time.Duration) {
	l := &ch.line
	ch.made++
	l.made++
	l.left--
	l.answeredAt = ch.log.Now()
	if !ch.Bursts() {
		return
	}
	if took < ch.host.Timeout/4 {
		l.busy = min(l.busy+1, len(ch.writers))
	} else {
		l.busy = max(l.busy-1, FewClients)
	}
	ch.readers, ch.hadBurst = l.busy, true
}

// nearEnd leaves a burst only its last writes if it costs too much, and announces these.
func (ch *Writers) nearEnd() {
	l := &ch.line
	if l.left > lastBulkWrites && ch.config.IsTooCostly(ch.made) {
		l.left = min(lastBulkWrites, l.made/16)
		l.isCostly, ch.wasCostly = true, true
		ch.reach(IsCut)
	}
	if l.left <= lastBulkWrites {
		ch.reach(NearsEnd)
	}
}
