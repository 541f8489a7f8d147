package cluster

// This file has the further runs for a process that has outlasted its grace time. Each follows the case up to some point, and
// then goes on without faults and without a referee. A run that cannot go on accuses no server.

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/crash/dump"
	"raftsim/internal/crash/fingerprint"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/exits"
	"raftsim/internal/servers/experiments"
	"raftsim/internal/servers/nemesis"
	"raftsim/sim"
)

// At last the clock of the lone server skips an hour, so that its long timeouts end too.
const (
	skips, skipLength = 6, 10 * time.Minute
	skipped           = skips * skipLength
)

// stopTrials makes the further runs for one run.
type stopTrials struct {
	world      *world
	vocabulary *sim.Vocabulary
	config     contract.Config
	calm       map[calmKey]*calmStop
	hasOutage  bool          // the run has lost its liveness, so the peers may never serve
	counted    []names.Entry // one more run with these findings does not change the verdict of the command
	isSearch   bool          // the run is one of many that look for a smaller or similar case
}

type calmKey struct {
	role  *clusterfile.Role
	build int
}

// calmStop is what SIGTERM does to a server in a cluster without faults and clients.
type calmStop struct {
	usual        dump.Usual // before the signal
	hasPorts     bool       // the same
	exits        bool
	listensAgain bool            // a goroutine has taken the signal, and waits for the next one
	polling      dump.Goroutines // since the signal, and not as a periodic job that a reload has started
	stops        bool            // it exits, closes all its ports, or waits or polls at a new place
}

// hangOf returns the violation of a process that cannot end, or nil.
func (s *stopTrials) hangOf(kill forcedKill) (found *checker.Violation, err error) {
	key := calmKey{role: s.world.node(kill.server).role, build: kill.build}
	if s.calm[key] == nil {
		s.calm[key] = new(calmStop)
		untilFormed := s.config
		untilFormed.Subjects = endsWhenFormed{}
		if err := s.try(untilFormed, kill.server, 0, func(t *stopTrial) { *s.calm[key] = t.stopInCalm(kill.build) }); err != nil {
			return nil, err
		}
	}
	calm := s.calm[key]
	if !calm.stops && !kill.waitsForLock {
		return nil, nil
	}
	hasSkippedJobs := false
	await := func(isBrief bool) {
		found, hasSkippedJobs = nil, false
		err = s.try(s.config, kill.server, kill.life, func(t *stopTrial) {
			found = t.awaitExit(calm, s.hasOutage, isBrief)
			hasSkippedJobs = t.hasSkippedJobs
		})
	}
	expected := s.expectedHangs()
	await(len(expected) > 0)
	if hasSkippedJobs {
		if found != nil && slices.ContainsFunc(expected, func(e names.Entry) bool { return isHangOf(e, *found) }) {
			return found, err
		}
		await(false)
	}
	if found != nil {
		s.world.system.hangs.Store(names.Listed(found.Identity()), true)
	}
	return found, err
}

// expectedHangs returns the hangs for which a brief trial is enough. That cannot tell a hang from a long job at the same place, so
// a whole trial must have shown the hang in these very programs. A whole one takes many steps if the server has tickers.
func (s *stopTrials) expectedHangs() (all []names.Entry) {
	for name := range s.world.system.hangs.Range {
		if s.isSearch {
			all = append(all, names.Entry{Finding: name.(string)})
		}
		for _, e := range s.counted {
			if e.Finding == name {
				all = append(all, e)
			}
		}
	}
	return all
}

func isHangOf(e names.Entry, v checker.Violation) bool {
	return e.Finding == names.Listed(v.Identity()) && (e.Callers == nil || e.Covers(v))
}

// endsWhenFormed is a formingProbe.
type endsWhenFormed struct{}

func (endsWhenFormed) Asked(sim.Key, sim.Time, uint64) {}
func (endsWhenFormed) Formed(sim.Time)                 {}

// try follows the case until it ends, at the latest with the grace time of a life. Then all faults end, and goOn has the run.
func (s *stopTrials) try(c contract.Config, server sim.ProcID, life uint64, goOn func(*stopTrial)) error {
	experiments.RenewLimit(c)
	defer experiments.Measure(c)()
	c.Until, c.EarlyEnd = "", false
	w := s.world.changed(difference{livesOn: lifeID{server: server, life: life}})
	if err := w.begin(s.vocabulary, c); err != nil {
		return err
	}
	defer w.stop()
	if err := cmp.Or(w.playCase(), w.err); err != nil {
		return err
	}
	w.referee.Rules, w.outlivesCase, w.window.waits = noRules{}, true, false
	w.faultsEnded, w.rolling.active = true, false
	w.setups.due = nil
	w.stopFaults()
	t := &stopTrial{node: w.node(server)}
	goOn(t)
	return cmp.Or(t.err, w.err)
}

// noRules is a stage.Rules that never ends a run.
type noRules struct{}

func (noRules) EndFaults()   {}
func (noRules) Deadline(int) {}

// stopTrial is a further run with one server in view.
type stopTrial struct {
	*node
	err     error
	samples dump.Samples // of that server

	hasSkippedJobs bool // so it differs from a whole trial
}

// stopInCalm sends SIGTERM to an idle server.
func (t *stopTrial) stopInCalm(build int) (calm calmStop) {
	w, idle := t.world, grace(t.world.file)
	if t.build != build {
		t.build = build
		t.kill(stage.Crashed, 0)
	}
	t.waitFor(w.recovery(), func() bool { return !slices.ContainsFunc(w.servers(), (*node).isAway) })
	t.endClients()
	before := t.watch(idle)
	var all dump.Goroutines
	for _, n := range w.servers() {
		if n.role == t.role {
			all = append(all, dump.ReadGoroutines(t.stacksOf(n))...)
		}
	}
	if t.isAway() || t.isBroken() {
		return calm
	}
	calm = calmStop{usual: dump.UsualOf(all, idle/2), hasPorts: t.ports() != nil}
	w.livesOn.life = t.lives
	t.terminate(0)
	t.setAlarm()
	after := t.watch(idle)
	calm.exits = !t.outlives(0)
	if calm.exits || len(after) == 0 {
		calm.stops = calm.exits
		return calm
	}
	last, hasClosed := after[len(after)-1], calm.hasPorts && t.ports() == nil
	calm.listensAgain = calm.usual.ListensAgain(last, idle)
	if hasClosed || after.HasLeft(before) && !calm.listensAgain {
		calm.polling = calm.usual.Polling(after)
	}
	calm.stops = hasClosed || calm.usual.Stuck(last, idle/2) != nil || len(calm.polling) > 0
	return calm
}

// watch lets some time pass, and returns the samples of that time. It ends with a process that has got SIGTERM.
func (t *stopTrial) watch(length time.Duration) dump.Samples {
	const count = 4
	t.samples = nil
	for range count {
		if t.world.livesOn.life == 0 {
			t.waitFor(length/count, nil)
			t.sample()
		} else if !t.outlivesInView(length / count) {
			break
		}
	}
	return t.samples
}

// sample adds to the samples, and returns the stacks.
func (t *stopTrial) sample() string {
	stacks := t.stacksOf(t.node)
	if all := dump.ReadGoroutines(stacks); len(all) > 0 {
		t.samples = append(t.samples, all)
	}
	return stacks
}

// outlivesInView is outlives with a sample at its end.
func (t *stopTrial) outlivesInView(length time.Duration) bool {
	if t.outlives(length) {
		t.sample()
	}
	return t.outlives(0)
}

// awaitExit takes away one reason to wait after the other: the faults, the clients and old connections, the peers, jobs, and long timers.
// A brief trial does not wait for jobs.
func (t *stopTrial) awaitExit(calm *calmStop, hasOutage, isBrief bool) *checker.Violation {
	w := t.world
	held := time.Duration(max(w.node(t.Proc).absence.heldUntil, sim.Time(w.config.Window)) - w.stage.Kernel.Now())
	if !t.outlives(max(held, 0) + grace(w.file)) {
		return nil
	}
	t.endClients()
	t.reset(nemesis.ResetClients)
	t.reset(nemesis.ResetServers)
	withoutClients := t.now()
	if !t.outlivesInView(w.recovery()) {
		return nil
	}
	peers := slices.DeleteFunc(slices.Clone(w.servers()), func(n *node) bool { return n == t.node || n.retired })
	lacksPeer := hasOutage && len(peers) > 0 || slices.ContainsFunc(peers, func(n *node) bool { return n.isAway() || n.hasReadDamage() })
	for _, n := range w.servers() {
		if n != t.node {
			n.endForGood()
		}
	}
	if !t.outlivesInView(w.recovery()) {
		return nil
	}
	t.hasSkippedJobs = isBrief
	if !isBrief {
		t.letJobsEnd()
	}
	for range skips {
		t.clock.Step(w.stage.Kernel.Now(), int64(skipLength))
		t.setAlarm()
		t.outlivesInView(w.file.Timeout)
	}
	t.outlives(grace(w.file))
	stacks := t.sample()
	if !t.outlives(0) {
		return nil
	}
	// The end of the peers can make a running server wait with its lock, so such a wait counts only if it is older.
	waits := locksIn(stacks, 2*time.Duration(t.now()-withoutClients))
	if at := slices.IndexFunc(waits, func(l lockWait) bool { return l.isDeadlock || l.mark != "" && !lacksPeer }); at >= 0 {
		return t.hangAtLock(waits[at], stacks)
	}
	if !calm.stops || lacksPeer {
		return nil
	}
	return t.hangAtWait(calm, stacks)
}

// letJobsEnd lets the time really pass, because a skip gives a periodic job only one more round.
func (t *stopTrial) letJobsEnd() {
	const mostSteps = 50_000
	k := &t.world.stage.Kernel
	end, lastStep := k.Now().Add(skipped), k.Steps()+mostSteps
	for lives := true; lives && k.Now() < end && k.Steps() < lastStep; {
		lives = t.outlives(t.world.recovery())
	}
}

func (t *stopTrial) hangAtLock(wait lockWait, stacks string) *checker.Violation {
	v := t.hang(wait.mark, "has "+wait.text, stacks)
	v.Harm.Deadlock = wait.isDeadlock
	t.addCallers(v, wait.stacks)
	return v
}

// hangAtWait names a hang by the two oldest permanent goroutines that are stuck. Usually one stops the server, and waits for
// the other one. The goroutines of requests differ from run to run.
func (t *stopTrial) hangAtWait(calm *calmStop, stacks string) *checker.Violation {
	const mostNamed = 2
	all := dump.ReadGoroutines(stacks)
	stuck := t.culprits(calm, all)
	if len(stuck) == 0 {
		return nil
	}
	named := slices.DeleteFunc(slices.Clone(stuck), func(g *dump.Goroutine) bool { return !calm.usual.IsPermanent(g) })
	if len(named) == 0 {
		named = stuck[:1]
	}
	named = named[:min(len(named), mostNamed)]
	var sites []names.LockSite
	for _, g := range named {
		sites = append(sites, siteOf(g.Stack))
	}
	return t.hang(names.EndlessWait(sites), "is stuck: "+all.Explain(slices.Concat(named, stuck)...), stacks)
}

// culprits returns the goroutines that keep a server from its end. It returns none for a server that only drains at the first
// SIGTERM. Many others force an exit at the second one, so that alone excuses only the goroutine that waits for it.
func (t *stopTrial) culprits(calm *calmStop, all dump.Goroutines) dump.Goroutines {
	stuck, hasClosed, process := calm.usual.Stuck(all, skipped), calm.hasPorts && t.ports() == nil, t.life.process
	polling := slices.DeleteFunc(calm.usual.Polling(t.samples), func(g *dump.Goroutine) bool {
		return slices.ContainsFunc(stuck, g.IsAt) || !calm.exits && !slices.ContainsFunc(calm.polling, g.IsAt)
	})
	ends := len(stuck) <= 1 && t.endsAtSecondSignal()
	handles := ends && !calm.exits && process.Exit().Signal == 0
	if handles { // the old goroutines of a drained server may call its peers for ever
		polling = slices.DeleteFunc(polling, func(g *dump.Goroutine) bool { return !calm.usual.IsNew(g) })
	}
	if suspects := slices.Concat(stuck, polling); handles && len(suspects) == 1 {
		g, exit := suspects[0], process.ExitStack()
		if exit != nil && g.Runs(exit.Functions()) || g.State == "select" && !calm.listensAgain {
			return nil
		}
	}
	switch {
	case len(polling) > 0 && (stuck == nil || handles && stuck[0].State == "select"): // that one waits for the signal
		return polling[:1]
	case stuck == nil && hasClosed && !ends:
		stuck = slices.DeleteFunc(slices.Clone(all), func(g *dump.Goroutine) bool { return !g.Stack.WaitsInOwnCode() })
		return stuck[:min(len(stuck), 1)]
	}
	return stuck
}

func (t *stopTrial) endsAtSecondSignal() bool {
	t.life.process.Signal(native.SIGTERM)
	t.setAlarm()
	return !t.outlives(t.world.recovery())
}

func (t *stopTrial) hang(mark, state, stacks string) *checker.Violation {
	name := stage.NameOf(t.Proc)
	v := &checker.Violation{Property: checker.Liveness, Rule: exits.RuleNoExit, Mark: mark, Node: uint64(t.Proc)}
	v.Against = checker.Evidence{Kind: kind.Signalled, Node: v.Node}
	v.Parts.Locks = name + " " + state
	v.Detail = fmt.Sprintf("%s. %s still runs %v after SIGTERM. If it is not killed then, it does not end either: not after the faults, "+
		"and not without its clients and peers", v.Parts.Locks, name, grace(t.world.file))
	v.Fingerprint.Calls = fingerprint.Set(dump.Waits(stacks))
	return v
}

// outlives lets some time pass, and reports whether the process that got SIGTERM is still there.
func (t *stopTrial) outlives(length time.Duration) bool {
	hasEnded := func() bool { return !t.up() || t.lives != t.world.livesOn.life || !t.life.stopping }
	t.waitFor(length, hasEnded)
	return !hasEnded() && !t.isBroken()
}

// waitFor lets the run go on until something has happened. happened may be nil.
func (t *stopTrial) waitFor(most time.Duration, happened func() bool) {
	w := t.world
	t.worked = 0
	experiments.RenewLimit(w.config)
	for end := w.stage.Kernel.Now().Add(most); w.stage.Kernel.Now() < end && !t.isBroken() && (happened == nil || !happened()); {
		for _, n := range w.nodes {
			if n != t.node { // no client asks; see limitWork
				n.worked = 0
			}
		}
		w.stage.GoOn()
		t.err = w.stage.RunUntil(min(end, w.stage.Kernel.Now().Add(w.file.Timeout)))
	}
}

func (t *stopTrial) isBroken() bool {
	w := t.world
	return t.err != nil || w.err != nil || w.closing || w.cutOff != "" || w.stage.Unfinished != nil
}

// stacksOf returns the stacks of a server, or "". The clock of a Go program moves only in its turns, so it gets one first.
func (t *stopTrial) stacksOf(n *node) (stacks string) {
	const tries = 10 // it may be in the middle of its work
	if n.up() && !n.isBinary() {
		n.life.process.Signal(native.SIGURG)
		n.setAlarm()
	}
	for try := 0; try < tries && stacks == ""; try++ {
		t.waitFor(time.Millisecond, nil)
		if n.up() {
			stacks = n.life.stacks()
		}
	}
	return stacks
}

func (t *stopTrial) endClients() {
	for _, n := range t.world.nodes {
		if n.isClient() && !n.runsSteps() {
			n.endForGood()
		}
	}
}

func (n *node) endForGood() {
	n.retired, n.leaves = true, false
	n.kill(stage.Crashed, 0)
}

func (n *node) isAway() bool { return !n.up() || !n.life.ready }
