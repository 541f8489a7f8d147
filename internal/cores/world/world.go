package world

import (
	"fmt"
	"slices"

	"raftsim/faults"
	"raftsim/internal/cores/ledger"
	"raftsim/internal/cores/watch"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/localclock"
	"raftsim/internal/run/stage"
	"raftsim/network"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/raft/vfs"
	"raftsim/scenarios/record"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// World runs one case after another and reuses its memory. The zero value is ready. A World must
// not be used by several goroutines at once: parallel runs need one World each.
type World struct {
	links
	config           Config
	stage            stage.Run
	setup            stage.Setup
	ordinals         sim.Ordinals
	watch            *watch.Watcher // nil without watchers
	watcher          watch.Watcher
	disks            ledger.Ledger // finds damage that no server could notice
	session          workload.Session
	outages          outageSession
	quiet            quietSession
	applicationError *workload.ApplicationError // the application failed, so the run has no outcome
	abilities        server.Abilities           // of the cores
	untried          contract.Untried
	requested        contract.Requests
	lostFinalReads   bool    // because the core has no read index
	nodes            []*node // by id - 1
	clients          []*workload.Client
	hosts            []clientHost // of the clients
	fronts           []*frontProc
	referee          referee
	operator         operator
	members          struct { // the newest configuration that is known to be committed
		index            uint64
		voters, learners faults.Side
		all              faults.Side // all members, of both halves if it is joint
	}
	applied  []appliedEntry // by index - 1, in runs with drills
	frontIDs []sim.ProcID
	events   *record.Writer // nil unless the run writes its own events
}

type links = stage.Links

// Run runs one case. It returns an error if the configuration is invalid or if the application's
// own code failed (*workload.ApplicationError). Errors of the system under test are in the outcome.
func (w *World) Run(v *sim.Vocabulary, c Config) (o *contract.Outcome, err error) {
	w.stage.Code = sim.HarnessCode
	defer func() {
		if cause := recover(); cause != nil {
			o, err = w.outcomeOfPanic(cause)
		}
	}()
	if err := w.reset(v, c); err != nil {
		return nil, err
	}
	w.start()
	latest := sim.Time(c.Window + c.Liveness)
	if c.QuietAfter > 0 {
		latest = latest.Add(c.Liveness)
	}
	if err := w.stage.RunUntil(latest); err != nil {
		return nil, err
	}
	o = w.finish()
	if err := w.applicationFailure(o); err != nil {
		return nil, err
	}
	return o, nil
}

func (w *World) reset(v *sim.Vocabulary, c Config) error {
	if c.Servers < 1 || c.Spares < 0 || c.Servers+c.Spares > 31 || c.Plan.Clients < 1 || c.Plan.Clients > 30 {
		return fmt.Errorf("world: 1 to 31 servers, spares among them, and 1 to 30 clients, not %d, %d and %d", c.Servers, c.Spares, c.Plan.Clients)
	}
	if c.InitialLeader > uint64(c.Servers) {
		return fmt.Errorf("world: initial leader n%d does not exist: there are %d servers", c.InitialLeader, c.Servers)
	}
	c.Application = workload.Guard(c.Application)
	w.adapt(&c)
	c.Plan.TrustOrder = c.Watch.NoSecondJudge
	w.config = c
	if w.session = c.Session; w.session == nil {
		w.session = c.Application.NewSession()
	}
	w.session = guardSession(w.session, c.Application)
	if err := w.session.Reset(c.Plan); err != nil {
		return err
	}
	w.applicationError = nil
	w.stage.EndAt(c.Until) // the watcher copies it before the stage is reset
	w.watch = w.newWatcher(v, &c)
	w.startRecord()
	c.Network.Observer, _ = c.Tracer.(network.Observer)
	w.session, c.Tracer = w.watch.WrapForStory(w.session, c.Tracer)
	w.session = watch.MeterSession(w.session, c.Meter, w.stage.Kernel.Now)
	w.outages = outageSession{Session: w.session, kernel: &w.stage.Kernel}
	w.quiet = quietSession{outageSession: &w.outages, world: w}
	c.Network.Overdue = c.Raft.HeartbeatInterval
	if c.Network.Checksum == nil {
		c.Network.Checksum = checksum{}
	}
	c.Network.Replaceable, c.Network.Append = msgRaft, msgRaft+uint8(raft.MsgApp)
	w.setup = c.Setup(c.noise(w.session))
	if err := w.stage.Reset(v, w, w.setup); err != nil {
		return err
	}
	w.links = stage.LinksOf(&w.stage)
	w.ordinals.Reset()
	w.disks.Reset()
	w.applied = w.applied[:0]
	w.members.index, w.members.voters, w.members.learners = 0, sideOf(serverIDs(c.Servers)), 0
	w.members.all = w.members.voters
	if err := w.addServers(); err != nil {
		return err
	}
	if err := w.addClients(); err != nil {
		return err
	}
	if err := w.addFronts(); err != nil {
		return err
	}
	w.referee = referee{world: w, Referee: stage.Referee{Run: &w.stage}}
	w.referee.Rules = &w.referee
	w.stage.Kernel.Host(stage.RefereeProc, &w.referee)
	w.operator = operator{world: w, change: raft.ConfChange{Changes: w.operator.change.Changes[:0]}}
	w.stage.Kernel.Host(operatorProc, &w.operator)
	if err := w.checkOverrides(); err != nil {
		return err
	}
	w.stage.Hazards.Reset(&w.stage.Fates)
	w.stage.Engine.Reset(&w.stage.Kernel, w, c.Faults)
	w.stage.Engine.Lacks = c.lacks()
	return nil
}

func serverIDs(n int) []uint64 {
	ids := make([]uint64, n)
	for i := range ids {
		ids[i] = uint64(i + 1)
	}
	return ids
}

// slots returns the number of all servers: first members and spares.
func (w *World) slots() int { return w.config.Servers + w.config.Spares }

func (w *World) addServers() error {
	members := raft.ConfState{Voters: serverIDs(w.config.Servers)}
	for i := range w.slots() {
		id := uint64(i + 1)
		if i == len(w.nodes) {
			w.nodes = append(w.nodes, new(node))
		}
		n := w.nodes[i]
		*n = node{
			Machine: n.Machine, world: w, id: id, openReads: n.openReads[:0],
			echoes:  newEchoes(n.echoes.links, w.slots()),
			clock:   localclock.StartingAt(initialLocalTime(id)),
			message: raft.Message{Entries: n.message.Entries[:0]},
		}
		n.Machine.Reset(&w.stage, sim.ProcID(id), w.config.Disk)
		n.watch = w.watch.AddServer(serverView{n}, n.Disk)
		if i < w.config.Servers {
			n.state = member
			if err := n.Disk.Setup(func(fsys vfs.FS) error { return server.Bootstrap(fsys, id, members) }); err != nil {
				return fmt.Errorf("world: setup of n%d: %w", id, err)
			}
			n.watch.DiskReady()
		}
		w.stage.Host(n.Proc, n)
	}
	return nil
}

func (w *World) addClients() error {
	w.hosts = slices.Grow(w.hosts[:0], w.config.Plan.Clients)
	for i := range w.config.Plan.Clients {
		if i == len(w.clients) {
			w.clients = append(w.clients, new(workload.Client))
			w.clients[i].NoteCode(&w.stage.Code)
		}
		cfg := w.config.Client
		cfg.Client = uint64(i + 1)
		w.setRoutes(&cfg)
		proc := stage.ClientBase + sim.ProcID(i+1)
		kinds := workload.EventKinds{Message: stage.EventMessage, Timer: stage.EventTimer, Final: stage.EventLastOperations}
		if err := w.clients[i].Reset(&w.stage.Kernel, &w.stage.Network, w.clientSession(), proc, cfg, w.config.Pace, kinds, msgRequest); err != nil {
			return err
		}
		if cfg.Refresh > 0 {
			w.clients[i].Reads(w.directory)
		}
		w.clients[i].Records(w.events)
		w.watch.AddClient(w.clients[i])
		w.hosts = append(w.hosts, clientHost{w.clients[i], w, proc})
		w.stage.Host(proc, &w.hosts[i])
	}
	return nil
}

// start starts every process at time 0.
func (w *World) start() {
	c := &w.config
	w.watch.EventStarted()
	w.referee.Schedule(c.Window)
	w.stage.Engine.Lay()
	for _, n := range w.nodes[:c.Servers] {
		n.call(callStart, 0, disk.Completion{})
		if n.id == c.InitialLeader && n.up() {
			n.call(callCampaign, 0, disk.Completion{})
		}
		n.finishEvent()
	}
	for _, cl := range w.clients[:c.Plan.Clients] {
		cl.Start()
	}
	if len(c.Memberships) > 0 {
		w.operator.schedule(4 * c.Raft.ElectionTimeout)
	}
}

func (w *World) server(id sim.ProcID) *node {
	if id < 1 || int(id) > w.slots() {
		return nil
	}
	return w.nodes[id-1]
}

// checksum is the checksum of messages between servers.
type checksum struct{}

// Of implements network.Checksum.
func (checksum) Of(bytes []byte) uint32 { return raft.Checksum(bytes) }
