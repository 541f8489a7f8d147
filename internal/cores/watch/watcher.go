package watch

import (
	"time"

	"raftsim/checker"
	"raftsim/internal/cores/ledger"
	"raftsim/internal/cores/story"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/counters"
	"raftsim/raft"
	"raftsim/raft/front"
	"raftsim/raft/server"
	"raftsim/scenarios/record"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// Config holds the parts of a run's configuration that watchers need.
type Config struct {
	Vocabulary  *sim.Vocabulary
	Application workload.Application
	// Session of the clients; only methods that change nothing are called.
	Session         workload.Session
	Noisy           bool        // faults are drawn
	ElectionPurpose sim.Purpose // purpose of election timeouts, which a story does not mention

	Abilities server.Abilities // of the cores
	// The cores forget entries that a snapshot replaces. Cores without stated abilities may keep the
	// whole log, as server.Basic does.
	Compacts bool
	// The cores heed raft.Config.MaxInflight. Others may send each follower all that it lacks, again and again.
	Limited bool
	// OwnCore says that the cores are package raft. Other cores may search for the common entry of two
	// logs in another way.
	OwnCore bool

	Raft     raft.Config
	Server   server.Config
	Costs    bool // applying entries takes time, so that servers may miss their deadlines
	Slowness Slowness
	// EntryTime is how long a follower needs for an entry while it catches up as fast as flow control allows.
	EntryTime time.Duration
	// ApplyCost is how long a state machine needs for an entry.
	ApplyCost time.Duration
	// Random faults lose or delay most messages of a kind, so Run has no reliable link before they end.
	LossyLinks bool
	// A server may restart with other options than Raft and Server.
	ChangesOptions bool
	// Judges decode the bytes on disks; otherwise they use the tickets of the servers.
	DecodeDisks bool
	Servers     int // number of first members
	Slots       int // number of all servers, including spares

	Strategy       uint8        // how requests reach the leader: an index of RoutingCounts.Requests
	Forwards       bool         // clients and fronts may ask any server, which forwards
	Front          front.Config // with Mode
	AttemptTimeout time.Duration
	Window         time.Duration // duration of the faults
	Liveness       time.Duration // duration of the quiet end

	Findings *checker.Findings // violations that hosts report themselves: panics, halts, bounds
	// Model steps of the search for a legal order, per part of the history.
	Budget   uint64
	Tracer   sim.Tracer        // receives states if it is a sim.StateTracer
	Narrator contract.Narrator // receives the story of the run; may be nil
	// Events receives the clauses of the story as events, unless there is a Narrator. It may be nil.
	Events *record.Writer
	Selection
}

// Watcher watches one run after another and reuses its memory. The zero value is ready for Reset.
type Watcher struct {
	run      Run
	config   Config
	findings *checker.Findings
	session  workload.Session
	executor workload.Executor // the session, if it implements this

	judges     checker.Cluster
	routes     checker.Routes
	disks      diskJudge
	situations situationTracker
	end        quietEnd
	encoding   encodingJudge
	calm       calm
	progress   progressJudge
	truths     truths
	sessions   sessionBook
	story      *story.Story    // nil without a Narrator and without Events
	states     sim.StateTracer // the tracer of the run, if it implements this
	counts     counters.Counts
	exemptions checker.Exemptions // that the run has used

	servers []*Server // by id - 1
	unused  []*Server // reused by later runs
	clients []Client
	fronts  []*Front
	askers  []sim.ProcID // scratch of workingQuorum
	times   []sim.Time   // scratch of reachesQuorumSince

	firstReads  [32][]firstRead // by client
	commitTimes commitTimes
	lastStamped uint64 // index of the newest entry whose log time was read
	// clocksBroken says that a clock has exceeded the error that leases allow for.
	clocksBroken bool
	// leasesVoid says that this has happened, or that a leader stood still together with its clock.
	leasesVoid bool
	shedAt     sim.Time // when a server that no fault slows down last dropped a request
	catchUpAt  sim.Time // when noteCatchUp last saw that commits wait for a voter that catches up
	nextLook   sim.Time // when judgePeriodically is due
}

// Server holds the facts that watchers keep about one server.
type Server struct {
	watcher *Watcher
	host    Host
	disk    Disk
	proc    sim.ProcID
	id      uint64

	handles     bool             // the current event is a message
	handled     raft.MessageType // of that message
	hearsOfLoss bool             // isNewLoss of that message

	told           story.Server // what the story sees of it
	scratch        raft.Status  // reused by eventHandled
	idleBefore     bool         // isIdleLeader before the last question for a change of the membership
	asked          askedChange
	saved          savedSnapshot
	accounts       accounts
	snapshotWanted bool            // the core has asked for a snapshot, and the server has taken none since
	snapshotAsked  bool            // an operator asks for a snapshot now
	status         raft.Status     // the last one seen
	observed       bool            // the judges have seen the state after the last Ready
	lastAtElection uint64          // last index of its log when it was last elected
	counted        server.Counters // the counters at the time when routes were last counted
	reported       reportedLog
	writes         []write    // in progress, oldest first
	openReads      []openRead // reads that the server has yet to answer
	finalRead      finalRead
	followerRead   followerRead
	response       requestResponse
	requestHops    uint8             // of the last request that it was given
	announcedAt    int64             // when it last sent something as a leader, by its own clock
	announcedTerm  uint64            // the term that it leads, 0 if it does not lead
	slowUntil      sim.Time          // a fault makes it slow until then
	busyAt         sim.Time          // when it last handled input that had waited, and no fault made it slow
	announced      []announcedCommit // by follower, in the order of their first heartbeat
	// The facts that its process could read from the disk when it started.
	diskReading ledger.Reading
	health      health
	slowWrite   sim.Time // when a slow write was last completed
	syncedAt    sim.Time // when a write was last completed
	resumedAt   sim.Time // when its machine last went on after a pause
	fullAt      sim.Time // when it last refused a request as busy
	batchAt     sim.Time // when it last left entries for its state machine to apply later
	replay      replay
	// configuredAt is the time since which its configuration is in force.
	configuredAt sim.Time
	committedAt  sim.Time // when it learned that a configuration is committed
	aloneUntil   sim.Time // its configuration last had a single voter; sim.Never if it has
	owed         owed

	heard    heard // the newest message of its leader
	followed followed
	// joinedAfter is the index that it was given with its disk, as in Host.
	joinedAfter   uint64
	refusal       refusal    // the last request for a vote, if it must refuse that
	followers     []follower // by id - 1, while it leads
	duty          duty       // after the message that it handles
	overtaking    overtaking
	beliefs       beliefs
	standing      standing
	readRounds    readRounds
	readNames     readNames
	rounds        [roundsKept]sentRound
	newestRound   uint64   // of its messages as the leader
	electedAt     sim.Time // when it last began to lead
	transfer      transfer
	handedOver    uint64 // the last term in which it asked another server to stand for election
	leaseless     int    // election timeouts without a lease that it should have
	lag           lag
	lastAtLook    uint64 // the last entry of its log when judgePeriodically last ran
	pieces        uint64 // parts of snapshots that it has got
	steps         steps
	sent          traffic
	sentBefore    traffic  // when the calm began
	lastBefore    uint64   // the last entry of its log at that time
	jointSince    sim.Time // when it was first seen to be able to leave its joint configuration
	transferredAt sim.Time // when it last began or ended a transfer
	movement      movement
	// leavesJoint says that its configuration is joint and ends by itself.
	leavesJoint bool
	upkeep      upkeep
	kept        keptRequests
}

// Front holds the facts that watchers keep about one front.
type Front struct {
	watcher   *Watcher
	proc      sim.ProcID
	announced checker.Announced

	out        bool     // an outage is in effect
	worksSince sim.Time // the last outage ended then
}

// Reset begins a new run without servers.
func (w *Watcher) Reset(run Run, c Config) {
	w.run, w.config, w.findings, w.session = run, c, c.Findings, c.Session
	w.executor, _ = c.Session.(workload.Executor)
	w.states, _ = c.Tracer.(sim.StateTracer)
	w.config.DecodeDisks = c.DecodeDisks && !c.NoDisks
	w.config.NoSituations = c.NoSituations || c.NoRequests
	w.config.NoReactions = c.NoReactions || c.NoPromises || c.NoLogs
	w.judges.WatchDisks, w.judges.DecodedDisks = !c.NoPromises, w.config.DecodeDisks
	w.judges.NoStates = c.NoStates
	w.judges.AppliedConfigurations, w.judges.EarlyChanges = c.Abilities.AppliedConfigurations, c.Abilities.EarlyChanges
	w.judges.LateCommits = !c.Abilities.AsyncWrites
	w.judges.Findings.Added = c.Findings.Added
	if w.judges.Marker == nil {
		w.judges.Marker = w.mark
	}
	w.judges.Reset(c.Servers)
	w.routes.Reset()
	w.truths.reset(&w.config.Selection)
	w.disks.reset(w)
	w.clocksBroken, w.leasesVoid, w.lastStamped, w.nextLook, w.shedAt, w.catchUpAt = false, false, 0, 0, 0, 0
	w.commitTimes = w.commitTimes[:0]
	for i := range w.firstReads {
		w.firstReads[i] = w.firstReads[i][:0]
	}
	w.situations.reset(c.Slots)
	w.encoding.seen = [len(w.encoding.seen)]uint64{}
	w.calm, w.end = calm{}, quietEnd{applied: w.end.applied[:0], pieces: w.end.pieces[:0]}
	w.counts = counters.Counts{}
	w.story = newStory(run, &c)
	w.servers, w.clients, w.fronts = w.servers[:0], w.clients[:0], w.fronts[:0]
	w.exemptions = 0
	w.exemptByOptions(c.DecodeDisks)
	w.progress.reset(w)
	w.sessions = sessionBook{}
}

// AddServer returns the watcher of the next server, nil if w is nil. Servers must be added in the
// order of their ids.
func (w *Watcher) AddServer(host Host, disk Disk) *Server {
	if w == nil {
		return nil
	}
	i := len(w.servers)
	if i == len(w.unused) {
		w.unused = append(w.unused, new(Server))
	}
	n := w.unused[i]
	*n = Server{
		watcher: w, host: host, disk: disk, proc: sim.ProcID(i + 1), id: uint64(i + 1),
		writes: n.writes[:0], openReads: n.openReads[:0], owed: owed{reads: n.owed.reads[:0], due: sim.Never}, reported: reportedLog{unwrittenTerms: n.reported.unwrittenTerms[:0]},
		announced: n.announced[:0], accounts: n.accounts.emptied(),
		followers: n.followers[:0], transfer: transfer{asked: sim.Never}, readNames: readNames{sorted: n.readNames.sorted[:0]},
	}
	n.told = story.Server{ID: n.id, Proc: n.proc, Host: host, Disk: disk, Status: &n.status}
	w.story.AddServer(&n.told)
	w.servers = append(w.servers, n)
	if t, ok := w.config.Tracer.(ServerTracer); ok {
		t.AddServer(w.run, n.proc, host, disk)
	}
	return n
}

// AddClient adds a client.
func (w *Watcher) AddClient(c Client) {
	if w != nil {
		w.clients = append(w.clients, c)
	}
}

// AddFront returns the watcher of a front, nil if w is nil.
func (w *Watcher) AddFront(id sim.ProcID) *Front {
	if w == nil {
		return nil
	}
	f := &Front{watcher: w, proc: id}
	w.fronts = append(w.fronts, f)
	return f
}

// updateTime tells the judges the time.
func (w *Watcher) updateTime() {
	now := w.run.Now()
	w.judges.Now(w.run.Steps(), int64(now))
	if now >= w.progress.next {
		w.judgeWaits()
	}
	if now >= w.nextLook {
		w.judgePeriodically()
	}
}

func (w *Watcher) addFinding(p checker.Property, rule string, node uint64, detail string) {
	w.addAgainst(checker.Evidence{}, p, rule, node, detail)
}

// addAgainst is addFinding for a violation that contradicts an earlier event or an operation.
func (w *Watcher) addAgainst(e checker.Evidence, p checker.Property, rule string, node uint64, detail string) {
	w.addMarked(e, p, rule, w.mark(rule, node), node, detail)
}

// pendingOf names the operation for which a client waits, if the client tells it.
func pendingOf(cl Client) (e checker.Evidence) {
	if c, ok := cl.(interface{ Pending() uint64 }); ok && c.Pending() != 0 {
		return e.With(cl.ID(), c.Pending())
	}
	return e
}

// server returns the watcher's record of a server, nil if it does not exist.
func (w *Watcher) server(id sim.ProcID) *Server {
	if id < 1 || int(id) > len(w.servers) {
		return nil
	}
	return w.servers[id-1]
}
