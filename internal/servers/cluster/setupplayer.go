package cluster

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/faults"
	"raftsim/internal/check/evidence"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/leaders"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/servers/workload"
	"raftsim/sim"
)

// player plays a series of setups. When the series is cut short, its waits return at once, and it injects no more faults.
type player struct {
	*director
	awaited  func() bool
	stepErr  error
	hitBound bool // of the steps
	group    int  // that it follows; a position in leaders.Tracker.Groups

	heard     faults.Side // the servers to which the leader has sent data
	responses int         // the sends of the leader to clients
	syncs     int         // of the other servers
	rates     map[sim.ProcID]int64

	choosesWinner bool // it plays the setup elect, or a round

	hold           hold
	gate           gate
	offered        []*workload.Request // see round.offer
	minorities     minorities
	former, behind sim.ProcID // see the words of nemesis.Steps
}

// playSeries plays the lines that follow each other at once. A line finds the clocks and links as the one before has left them.
func (p *player) playSeries() {
	p.playing, p.group = p, nemesis.SetupOf(p.due[0].Value).Times
	p.workload.Direct(nil)
	for len(p.due) > 0 {
		line := p.due[0]
		p.due = p.due[1:]
		p.playLine(line)
		if line.Key.Purpose() != nemesis.PurposeTakeHolders {
			p.queue(p.nemesis.SetupEnded())
			p.sleep(time.Nanosecond)
		}
	}
	p.restoreCalm()
	p.workload.EndDirection()
	p.playing = nil
	p.keepWindowOpen(time.Millisecond)
	p.majority.unsettle(0)
}

func (p *player) playLine(line sim.Disturbance) {
	if p.isCutShort() {
		return
	}
	purpose, setup := line.Key.Purpose(), nemesis.SetupOf(line.Value)
	p.nemesis.TookEffect(line.Key, true)
	p.choosesWinner = purpose == nemesis.PurposeElect || nemesis.IsRace(purpose)
	var isComplete bool
	switch {
	case purpose == nemesis.PurposeOldLeader:
		isComplete = p.askOldLeader(setup)
	case purpose == nemesis.PurposeElect:
		isComplete = p.elect(setup)
	case nemesis.IsRace(purpose):
		isComplete = p.playRound(line)
	case purpose == nemesis.PurposeTakeHolders:
		isComplete = p.takeHolders()
	default:
		isComplete = p.takeMinorityOut(line)
		p.countOutage(isComplete)
	}
	name := p.stage.Vocabulary.Spec(purpose).Name
	p.begun.Add(name, 1)
	if p.faultsEnded && nemesis.IsMinority(purpose) {
		p.cutOff = cmp.Or(p.cutOff, "the window ended before "+name+" had its verdict: add the line formed = yes, with which the window waits for a setup")
	} else if p.faultsEnded {
		p.outlasting = name
	}
	p.completed.Add(name, evidence.One(isComplete))
}

// isCutShort also holds while take-holders waits for its turn.
func (p *player) isCutShort() bool {
	hasNoTime := p.faultsEnded || p.closing
	return p.hasEnded() || hasNoTime || len(p.due) > 0
}

func (p *player) hasEnded() bool {
	return p.stepErr != nil || p.hitBound || p.stage.Ended()
}

// wait lets the run go on until something has happened, and reports whether it has. happened may be nil.
func (p *player) wait(most time.Duration, happened func() bool) bool {
	p.awaited = happened
	defer func() { p.awaited = nil }()
	p.majority.unsettle(0)
	for _, n := range p.nodes {
		n.worked = 0 // it is not the fault of the servers if the clients have asked nothing
	}
	until := p.Now().Add(most)
	for !p.isCutShort() {
		if happened != nil && happened() {
			return true
		}
		if p.Now() >= until {
			break
		}
		p.stepErr = p.stage.RunUntil(until)
		p.hitBound = p.Now() < until && !p.stage.Kernel.WasStopped()
	}
	return false
}

func (p *player) sleep(length time.Duration) { p.wait(length, nil) }

func (p *player) say(who sim.ProcID, format string, args ...any) {
	if !p.isCutShort() {
		p.note(who, kind.SetupStep, fmt.Sprintf(format, args...), "mark", 1)
	}
}

// longestElection is in timeouts.
const longestElection = 12

// settle gives an upgrade and the members some time to get ready. It reports whether the followed group has a leader and followers.
func (p *player) settle() bool {
	p.wait(p.recovery(), func() bool { return !p.rolling.active && p.workload.Serves() })
	isLate := func(n *node) bool { return !n.retired && n.isLate() }
	p.wait(longestElection*p.file.Timeout, func() bool { return p.leader() != 0 && !slices.ContainsFunc(p.servers(), isLate) })
	if p.former == 0 { // a client that waits for a leader which is then cut off would be lost for the series
		p.wait(p.file.Timeout, p.workload.IsIdle)
	}
	return !p.isCutShort() && len(p.followers(p.leader())) >= 2
}

// leader returns the last winner in the followed group, or 0.
func (p *player) leader() sim.ProcID { return p.followed().Leader }

func (p *player) followed() leaders.Group {
	if len(p.leaders.Groups()) == 0 {
		return leaders.Group{}
	}
	p.group %= len(p.leaders.Groups()) // a new group must not take its place
	return p.leaders.Groups()[p.group]
}

// elected returns a function that reports whether a server outside a side has won an election since this call.
func (p *player) elected(away faults.Side) func() bool {
	before := p.followed().Elections
	return func() bool { return p.followed().Elections > before && !away.Has(p.leader()) }
}

func (p *player) voters() faults.Side { return p.leaders.VotersWith(p.leader()) }

// after returns the servers of a side in a circle, which begins after a given server.
func (p *player) after(server sim.ProcID, side faults.Side) (all []sim.ProcID) {
	for i := range p.config.Servers {
		if id := (server+sim.ProcID(i))%sim.ProcID(p.config.Servers) + 1; side.Has(id) {
			all = append(all, id)
		}
	}
	return all
}

// followers returns the other voters.
func (p *player) followers(leader sim.ProcID) []sim.ProcID {
	return p.after(leader, p.voters()&^faults.SideOf(leader))
}

// send returns when a client has begun the request, or all have been busy for too long.
func (p *player) send(r workload.Request) *workload.Request {
	p.workload.Direct(&r)
	p.wait(p.config.OperationTimeout+p.file.Timeout, r.HasBegun)
	p.workload.Direct(nil)
	return &r
}

// ask repeats a request a few times, and reports whether it has got a response.
func (p *player) ask(r workload.Request) bool {
	const tries = 3
	for try := range time.Duration(tries) {
		p.sleep(try * p.file.Timeout)
		sent := p.send(r)
		if sent.HasBegun() && p.wait(p.workload.ClosingTime(), sent.HasEnded) && sent.IsAnswered() {
			return true
		}
	}
	return false
}

// inject counts a fault, and reports whether the setup may go on.
func (p *player) inject(purpose sim.Purpose) bool {
	if p.isCutShort() {
		return false
	}
	p.injected[purpose]++
	return true
}

// injectAt is inject for a fault of one server, which may be spared.
func (p *player) injectAt(server sim.ProcID, purpose sim.Purpose) bool {
	return !p.nemesis.Excepts(server, purpose) && p.inject(purpose)
}

// cut replaces the partition. The empty side heals it.
func (p *player) cut(side faults.Side) {
	switch {
	case side == p.partition.side:
	case side == 0:
		p.say(0, "the partition heals")
		p.cutOffSide(0)
	case p.inject(nemesis.PurposeRepartition):
		p.say(0, "the partition now cuts off %v from the other servers", side)
		p.cutOffSide(side)
	}
}

// restart kills a server or takes its power, if the key max_down allows that. The server is back at once.
func (p *player) restart(server sim.ProcID, purpose sim.Purpose) {
	switch {
	case !p.Up(server) || !p.MayStop(server) || !p.injectAt(server, purpose):
	case purpose == faults.PurposePowerAt:
		p.PowerLoss(server, time.Millisecond)
	default:
		p.Crash(server, time.Millisecond)
	}
}

// A fast clock runs four times as fast as it should, and a slow one at a tenth.
const fastClock, halfClock, slowClock = 3 * faults.PerMillion, -faults.PerMillion / 2, -faults.PerMillion * 9 / 10

// setRate changes the rate of a clock by so many millionths.
func (p *player) setRate(server sim.ProcID, rate int64) {
	if p.rates[server] == rate || rate != 0 && !p.injectAt(server, faults.PurposeClockRate) {
		return
	}
	p.rates[server] = rate
	if p.choosesWinner {
		p.node(server).steerClock(rate)
	} else {
		p.SetClockRate(server, rate)
	}
}

// restoreCalm ends the partition and the changes of the clocks.
func (p *player) restoreCalm() {
	if p.injected[nemesis.PurposeRepartition] > 0 {
		p.cut(0)
	}
	for _, server := range p.stage.Servers {
		p.setRate(server, 0)
	}
}
