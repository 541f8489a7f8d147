package faults

import (
	"strconv"

	"raftsim/sim"
)

// Membership. An operator may ask for any membership with a voter in it, at any time. The servers
// make sure that changes follow each other safely (thesis §4.1, §4.3). A server that is not a
// member need not make progress. The others must only while a majority of every configuration in
// force is connected.

// membersValue returns the value of members that asks at a time for voters and learners, of servers
// 1 to 31. joint asks for a joint configuration even where a single step would do.
func membersValue(at sim.Time, voters, learners Side, joint bool) sim.Value {
	n := int64(voters&serverBits) | int64(learners&serverBits&^voters)<<learnerShift
	if joint {
		n |= jointBit
	}
	return sim.Value{At: int64(at), N: n}
}

// transferValue returns the value of transfer that asks at a time for server to, of 1 to 31.
func transferValue(at sim.Time, to sim.ProcID) sim.Value {
	return sim.Value{At: int64(at), N: int64(to)}
}

// atOnce is the length in a value of members if the operator asks the leader at once, and not at its
// next attempt.
const atOnce = 1

// N of the value of members: bit 0 for joint, voters from bit 1, learners from bit 32.
const (
	jointBit     = 1
	learnerShift = serversMax
)

// Lacks names the forms of a change that the servers do not have. Drawn faults leave them out, so that their lines
// say what happens.
type Lacks struct{ Learners, Joint bool }

// fit removes these forms from a value of members.
func (l Lacks) fit(v sim.Value) sim.Value {
	voters, learners, joint := decodeMembers(v.N)
	if l.Learners {
		learners = 0
	}
	v.N = membersValue(0, voters, learners, joint && !l.Joint).N
	return v
}

func decodeMembers(n int64) (voters, learners Side, joint bool) {
	return Side(n) & serverBits, Side(n>>learnerShift) & serverBits, n&jointBit != 0
}

// membersFormat is the value of members: "at 1.2s to n1,n2,n4". "learners n5", "joint" and "at-once"
// may follow.
type membersFormat struct{}

const (
	jointWord    = "joint"
	learnersWord = "learners"
	atOnceWord   = "at-once"
)

// Form implements sim.ValueFormat.
func (membersFormat) Form() string {
	return "at 1.2s to n1,n2,n4, optionally followed by \"learners n5\", \"joint\" and \"at-once\""
}

// Append implements sim.ValueFormat.
func (membersFormat) Append(dst []byte, v sim.Value) []byte {
	if v.Calm() {
		return append(dst, calmWord...)
	}
	voters, learners, joint := decodeMembers(v.N)
	dst = voters.append(append(appendAt(dst, v), " to "...))
	if learners != 0 {
		dst = learners.append(append(dst, " "+learnersWord+" "...))
	}
	if dst = appendJoint(dst, joint); v.For == atOnce {
		dst = append(dst, " "+atOnceWord...)
	}
	return dst
}

func appendJoint(dst []byte, joint bool) []byte {
	if joint {
		dst = append(dst, " "+jointWord...)
	}
	return dst
}

// Parse implements sim.ValueFormat.
func (f membersFormat) Parse(text string) (sim.Value, error) {
	p := readValue(text)
	at := sim.Time(p.at())
	p.want("to")
	voters, learners := p.servers(), Side(0)
	if p.has(learnersWord) {
		learners = p.servers()
		p.bad = p.bad || voters&learners != 0
	}
	v := membersValue(at, voters, learners, p.has(jointWord))
	if p.has(atOnceWord) {
		v.For = atOnce
	}
	return p.end(text, f, v)
}

// transferFormat is the value of transfer: "at 1.2s to n3".
type transferFormat struct{}

// Form implements sim.ValueFormat.
func (transferFormat) Form() string { return "at 1.2s to n3" }

// Append implements sim.ValueFormat.
func (transferFormat) Append(dst []byte, v sim.Value) []byte {
	if v.Calm() {
		return append(dst, calmWord...)
	}
	return strconv.AppendInt(append(appendAt(dst, v), " to n"...), v.N, 10)
}

// Parse implements sim.ValueFormat.
func (f transferFormat) Parse(text string) (sim.Value, error) {
	p := readValue(text)
	at := sim.Time(p.at())
	p.want("to")
	s := p.servers()
	p.bad = p.bad || s.Len() != 1
	return p.end(text, f, transferValue(at, s.First()))
}

// namesMembers returns the servers that the value of members names.
func namesMembers(n int64) (named, all Side) {
	voters, learners, _ := decodeMembers(n)
	return voters | learners, serverBits
}

// namesSuccessor returns the server that the value of transfer names.
func namesSuccessor(n int64) (named, all Side) { return SideOf(sim.ProcID(n)), serverBits }

// drawMembers draws a membership: the first one after a drawn change.
func drawMembers(k *Knobs, pop *Population, w *sim.Words) sim.Value {
	at, c, pick := sim.Time(k.begin(w)), drawChange(w), w.Below(picksMax)
	m, joint := pop.members().changedBy(c, pick, 0), drawJoint(w)
	if !k.survivesDamage(m.voters) {
		return sim.Value{}
	}
	return pop.Lacks.fit(membersValue(at, m.voters, m.learners, joint || c == changeSwap))
}

// drawAimMembers draws a change of the membership that will be in force when it strikes.
func drawAimMembers(k *Knobs, pop *Population, w *sim.Words) sim.Value {
	v := sim.Value{At: k.begin(w)}
	c, pick := drawChange(w), w.Below(picksMax)
	v.N, v.For = encodePick(int64(c), pick, drawJoint(w) && !pop.Lacks.Joint), k.waitTime(w)
	return v
}

// drawChange draws a change of the membership: one word.
func drawChange(w *sim.Words) change {
	var sum uint64
	for _, weight := range changeWeights {
		sum += weight
	}
	x := w.Below(sum)
	for c, weight := range changeWeights {
		if x < weight {
			return change(c)
		}
		x -= weight
	}
	panic("faults: the weights of changes do not cover the draw")
}

// drawJoint draws whether a change uses a joint configuration even if a single step would be
// enough: one word.
func drawJoint(w *sim.Words) bool { return w.Below(4) == 0 }

// drawSuccessor draws the kind of server that an aimed transfer chooses: one word.
func drawSuccessor(w *sim.Words) int64 {
	if w.Below(5) == 0 {
		return successorOther
	}
	return successorVoter
}

// reconfigure makes the operator ask for a membership. Servers that the run does not have are left
// out.
func (e *Engine) reconfigure(d sim.Disturbance) bool {
	voters, learners, joint := decodeMembers(d.Value.N)
	all := SideOf(e.world.Servers()...)
	if voters&all == 0 || !e.world.Reconfigure(voters&all, learners&all, joint) {
		return false
	}
	if w, able := e.world.(interface{ AskNow() }); able && d.Value.For == atOnce {
		w.AskNow()
	}
	return true
}

// transfer asks the leader to hand over to a server.
func (e *Engine) transfer(d sim.Disturbance) bool {
	to := sim.ProcID(d.Value.N)
	return e.isServer(to) && e.world.Transfer(to)
}

// resolveMembers turns a change into the membership that it makes of the current one. A server that
// bounces leaves now and comes back later.
func resolveMembers(e *Engine, d sim.Disturbance, leader sim.ProcID) (now, later sim.Value) {
	n, pick, joint := decodePick(d.Value.N)
	c, before, at := change(n), e.membership(), sim.Time(e.nextInstant())
	after := before.changedBy(c, pick, leader)
	if after == before {
		return now, later
	}
	joint = joint || c == changeSwap
	now = membersValue(at, after.voters, after.learners, joint)
	if c == changeBounce {
		later = membersValue(at.Add(length(d)), before.voters, before.learners, joint)
	}
	return now, later
}

// resolveTransfer chooses the server that a leader is asked to hand over to.
func resolveTransfer(e *Engine, d sim.Disturbance, leader sim.ProcID) (now, later sim.Value) {
	which, pick, _ := decodePick(d.Value.N)
	if to := e.membership().successor(which, pick, leader); to != 0 {
		now = transferValue(sim.Time(e.nextInstant()), to)
	}
	return now, later
}

// membership returns the membership that is in force.
func (e *Engine) membership() membership {
	voters, learners := e.world.Members()
	return membership{voters: voters & serverBits, learners: learners & serverBits, servers: SideOf(e.world.Servers()...)}
}
