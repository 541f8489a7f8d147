package watch

import (
	"raftsim/checker"
	"raftsim/internal/cores/watch/accounts"
	"raftsim/internal/cores/watch/beliefs"
	"raftsim/internal/cores/watch/disks"
	"raftsim/internal/cores/watch/facts"
	"raftsim/internal/cores/watch/progress"
	"raftsim/internal/cores/watch/situations"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// Watcher watches one run after another and reuses its memory. The zero value is ready for Reset.
type Watcher struct {
	facts.Cluster
	servers []*Server // by id - 1
	unused  []*Server // reused by later runs

	disks      disks.Judge
	situations situations.Tracker
	progress   progress.Judge
	truths     beliefs.Truths
	sessions   accounts.Sessions

	executor workload.Executor // the session of the clients, if it implements this
	states   sim.StateTracer   // the tracer of the run, if it implements this

	routes      checker.Routes
	encoding    encodingJudge
	calm        calm
	firstReads  [32][]firstRead // by client
	lastStamped uint64          // index of the newest entry whose log time was read
	// leasesVoid says that clocks are broken, or that a leader stood still together with its clock.
	leasesVoid bool
	nextLook   sim.Time // when judgePeriodically is due
}

// Front holds the facts that watchers keep about one front.
type Front struct {
	watcher   *Watcher
	proc      sim.ProcID
	announced checker.Announced
	// The front is a load balancer with one rotation for all requests.
	sharesRotation bool

	progress progress.Front
}

// Reset begins a new run without servers.
func (w *Watcher) Reset(run facts.Run, c facts.Config) {
	w.Cluster.Reset(run, c)
	w.servers = w.servers[:0]
	w.exemptByOptions(c.DecodeDisks)

	w.disks.Reset(&w.Cluster)
	w.situations.Reset(&w.Cluster)
	w.progress.Reset(&w.Cluster)
	w.truths.Reset(&w.Config.Selection)
	w.sessions = accounts.Sessions{}

	w.executor, _ = c.Session.(workload.Executor)
	w.states, _ = c.Tracer.(sim.StateTracer)
	w.routes.Reset()
	w.encoding.seen = [len(w.encoding.seen)]uint64{}
	w.calm, w.leasesVoid, w.lastStamped, w.nextLook = calm{}, false, 0, 0
	for i := range w.firstReads {
		w.firstReads[i] = w.firstReads[i][:0]
	}
}

// AddServer returns the watcher of the next server, nil if w is nil. Servers must be added in the
// order of their ids.
func (w *Watcher) AddServer(host facts.Host, disk facts.Disk) *Server {
	if w == nil {
		return nil
	}
	i := len(w.servers)
	if i == len(w.unused) {
		w.unused = append(w.unused, new(Server))
	}
	n := w.unused[i]
	*n = Server{
		watcher: w, Node: n.Node, accounts: n.accounts, beliefs: n.beliefs, // these three are reset below
		openReads: n.openReads[:0], owed: owed{reads: n.owed.reads[:0], due: sim.Never},
		announced: n.announced[:0], followers: n.followers[:0], transfer: transfer{asked: sim.Never},
	}
	w.AddNode(&n.Node, host, disk)
	n.accounts.Reset(&n.Node, others{n}, &w.sessions)
	n.beliefs.Reset(&n.Node, others{n}, &w.truths)
	w.progress.AddServer(&n.progress, &n.Node, others{n})
	w.servers = append(w.servers, n)
	if t, ok := w.Config.Tracer.(ServerTracer); ok {
		t.AddServer(w.Run, n.Proc, host, disk)
	}
	return n
}

// AddClient adds a client.
func (w *Watcher) AddClient(c facts.Client) {
	if w != nil {
		w.Clients = append(w.Clients, c)
	}
}

// AddFront returns the watcher of a front, nil if w is nil.
func (w *Watcher) AddFront(id sim.ProcID, sharesRotation bool) *Front {
	if w == nil {
		return nil
	}
	f := &Front{watcher: w, proc: id, sharesRotation: sharesRotation}
	w.progress.AddFront(&f.progress, id)
	return f
}

// updateTime tells the judges the time.
func (w *Watcher) updateTime() {
	now := w.Run.Now()
	w.Checker.Now(w.Run.Steps(), int64(now))
	w.progress.TimeIs(now)
	if now >= w.nextLook {
		w.judgePeriodically()
	}
}

// server returns the watcher's record of a server, nil if it does not exist.
func (w *Watcher) server(id sim.ProcID) *Server {
	if id < 1 || int(id) > len(w.servers) {
		return nil
	}
	return w.servers[id-1]
}
