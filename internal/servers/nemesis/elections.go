package nemesis

// Most mistakes in Raft need several leader changes, each in the middle of some work. The profile elections draws a line
// "depose" for each leader. A deposed leader mostly stays cut off until its successor is deposed too. So two majorities that
// share one server take turns, and each has entries that the other lacks.
//
// In three runs of four, a cut link keeps its packets, and delivers them when it heals. The clients act together, mostly at the
// leader, and write one key at a time. After a leader change they read first, because a new write would hide the loss of the last one.

import (
	"slices"
	"time"

	"raftsim/faults"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/workload"
	"raftsim/scenarios"
	"raftsim/sim"
)

const (
	heldPackets = 256 // by a cut link, so that messages of old terms arrive when it heals
	volleyKeys  = 3
)

var elections = Profile{
	Name: "elections", doc: "one leader after the other is deposed in the middle of its work",
	shape: shape{length: 5, density: 1},
	needs: needs{needsAll: []string{"aimed"}, needsOne: []string{"partition", "kill", "power", "pause"}, suits: canElect},
	focus: focus{
		isFocused: true, isWide: true, chances: map[string]int64{"torn": 50, "upgrade": 90}, onlyChances: true,
		countServers: (*Draw).serversThatElect, setOptions: (*Draw).setElections, jumps: no[*Draw], snapshotsSoon: no[*Draw],
		noSureFaults: yes[*Nemesis], noHousekeeping: true, noise: (*Nemesis).termNoise, shapeLoad: (*Nemesis).setVolleys, begin: (*Nemesis).beginTerms,
	},
}

// canElect reports whether a file has a leader, and can have a majority without it.
func canElect(f *clusterfile.File) bool {
	return f.FindsLeader() && slices.Max(f.ServerCounts()) >= fewServers
}

func (d *Draw) serversThatElect() int {
	if !d.onceIn("large cluster", 3) { // it costs much, and adds little
		return d.fewestWithSpare()
	}
	return d.serversOf(slices.DeleteFunc(slices.Clone(d.file.Lineups), func(servers []*clusterfile.Role) bool { return len(servers) < fewServers }))
}

func (d *Draw) setElections(o *scenarios.Options) {
	o.Workload.Keys = max(o.Workload.Keys, min(d.file.Plan.Keys, volleyKeys))
	if !d.onceIn("elections.lossy cuts", 4) {
		o.Network.Hold = heldPackets
	}
}

// drawnTerms says how far the profile has come.
type drawnTerms struct {
	on    bool
	count uint32
	from  sim.Time // of the line that the fates are asked about
}

// beginTerms lets each election from now on draw a line.
func (n *Nemesis) beginTerms() []sim.Disturbance {
	n.drawn.on = n.plans
	return nil
}

func (n *Nemesis) setVolleys(load *workload.Config) {
	load.Beat = max(n.file.Timeout/time.Duration(n.draw.between("elections.beat", 2, 5)), n.file.Plan.Pause/2)
}

func (n *Nemesis) termNoise(p sim.Purpose) (sim.Noise, bool) {
	return always(n.drawTerm), p == PurposeDepose
}

func (n *Nemesis) drawsTerms() bool { return n.drawn.on && n.Active() }

// drawNextTerm asks the fates for one more line.
func (n *Nemesis) drawNextTerm(elected bool) {
	now := n.cluster.Now()
	if !n.drawsTerms() || int64(now) >= n.faultsEnd() {
		return
	}
	if !elected && n.drawn.count > 0 && now < n.drawn.from.Add(n.file.Timeout) { // a mask has taken the last line
		return
	}
	n.drawn.count++
	n.drawn.from = now
	if !elected { // a recorded case must not take an earlier send of this instant
		n.drawn.from++
	}
	if key := sim.MakeKey(PurposeDepose, sim.Subject{Ordinal: n.drawn.count}); !n.isListed(key) {
		n.terms.add(key)
	}
}

func (n *Nemesis) drawTerm(words *sim.Words) sim.Value {
	a, length := termChooser{Nemesis: n, words: words}.choose()
	return sim.Value{N: int64(a), At: int64(n.drawn.from), For: length}
}

// drawFailing returns the followers whose next sync fails. They lose power after the leader's response.
func (n *Nemesis) drawFailing() faults.Side {
	if c := &n.terms.current; n.drawsTerms() && c.has(rebootOthers) && !c.has(slowFollowers) {
		return n.terms.connected()
	}
	return 0
}

// termChooser draws one line.
type termChooser struct {
	*Nemesis
	words *sim.Words
}

// choose makes one series of endings likely: atSync, atOnce, inRepair. That is Figure 8 of the Raft paper.
func (c termChooser) choose() (a actions, length int64) {
	last := c.terms.current.actions
	repairTenths, atOnceTenths := uint64(1), uint64(2)
	if last.has(atOnce) {
		repairTenths, atOnceTenths = 5, 1
	} else if last.has(atSync) {
		atOnceTenths = 6
	}
	switch tenth := c.words.Below(10); {
	case last.has(resetClients): // it commits less than its predecessor has appended
		a = atResponse | c.onceIn(2, secondEvent) | c.start() | c.endAfterResponse()
	case last == 0, tenth >= repairTenths+atOnceTenths:
		a, length = c.work()
	case tenth < repairTenths:
		a = inRepair | c.onceIn(2, secondEvent) | c.end()
	default:
		a = atOnce | c.end()
		if c.words.Between(1, 3) <= c.draw.between("elections.restarts", 0, 2) { // the next election has only what they have stored
			a |= c.oneOf(rebootOthers, rebootOthers, restartOthers)
		}
	}
	a = c.permitted(a | c.onceIn(6, cutCandidate))
	if !a.has(cutLeader | pauseLeader | killLeader | powerLeader | restartLeader | rebootLeader) {
		a |= c.oneOf(cutLeader, pauseLeader, killLeader, powerLeader)
	}
	return a, length
}

// work returns a term in which the leader serves for a while.
func (c termChooser) work() (a actions, length int64) {
	a = c.start() | c.onceIn(2, secondEvent) | c.lastWrite()
	if c.words.Below(3) != 0 {
		length = LogBelow(c.words, 4*int64(c.file.Timeout), 3)
	}
	switch {
	case a.has(healCut):
	case c.terms.cutOff() == 0: // a follower falls behind
		a |= cutFollower
	case length > 0 && !a.has(lagLeader): // the former leader may catch up, and lead next
		a |= c.oneOf(healCut, cutFollower, 0)
	}
	return a, length
}

// start lets requests meet a leader that has committed nothing in its term. Many clients still wait at the former leader.
func (c termChooser) start() actions {
	return c.onceIn(3, slowStart) | c.oneOf(resetFormer, resetFormer, killFormer, 0)
}

// lastWrite chooses what happens to the last write of a term.
func (c termChooser) lastWrite() actions {
	switch c.words.Below(12) {
	case 0: // a follower must not acknowledge before its sync
		return atResponse | slowFollowers | rebootOthers | c.end()
	case 1: // or after a failed one; see drawFailing
		return atResponse | rebootOthers | c.end()
	case 2: // the leader must not count itself before its sync
		return atResponse | slowLeader | c.restart() | cutVoter
	case 3, 4: // an old message must not undo a newer one
		return atResponse | lagLeader | c.onceIn(2, swapFollowers) | c.stop()
	case 6, 7:
		return atResponse | c.endAfterResponse()
	}
	return atSync | c.end()
}

func (c termChooser) endAfterResponse() actions {
	if c.words.Below(2) == 0 { // a server misses two elections
		return c.restart() | keepCut
	}
	return c.end()
}

func (c termChooser) end() actions {
	if c.words.Below(8) == 0 {
		return c.stop()
	}
	return cutLeader | c.onceIn(4, resetClients|slowClock) | c.onceIn(4, slowClock)
}

// stop lets the last packets of the leader arrive.
func (c termChooser) stop() actions {
	return c.oneOf(pauseLeader, killLeader, powerLeader) | cutLeaderLate
}

func (c termChooser) restart() actions { return c.oneOf(rebootLeader, rebootLeader, restartLeader) }

func (c termChooser) onceIn(n uint64, a actions) actions {
	if c.words.Below(n) != 0 {
		return 0
	}
	return a
}

// oneOf returns one of the choices that the file permits, or 0.
func (c termChooser) oneOf(choices ...actions) actions {
	choices = slices.DeleteFunc(choices, func(a actions) bool { return c.permitted(a) != a })
	if len(choices) == 0 {
		return 0
	}
	return choices[c.words.Below(uint64(len(choices)))]
}

func (c termChooser) permitted(a actions) actions {
	for one, row := range a.all() {
		if row.purpose != 0 && !Permits(c.file, row.purpose) {
			a &^= one
		}
	}
	return a
}
