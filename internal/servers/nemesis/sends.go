package nemesis

// A fault at a random time mostly meets an idle server. A fault just after a send meets an exchange that has begun: the
// others act on the data, and their answers wait for the server or get lost.

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// sends has the faults that wait for the leader to send. See Nemesis.knowsLeaders.
type sends struct {
	waiting []sim.Disturbance      // by time
	senders map[sim.Key]sim.ProcID // of those that have found their send
	last    sim.ProcID             // its sends do not count before quiet
	quiet   sim.Time               // the end of the last of these faults
	drawn   int64                  // the noise draws the next slot after this time
}

// askAtSend asks the fates about a slot.
func (n *Nemesis) askAtSend(key sim.Key) {
	if v := n.ask(key); !v.Calm() {
		s := &n.sends
		s.waiting = append(s.waiting, sim.Disturbance{Key: key, Value: v})
		slices.SortFunc(s.waiting, func(a, b sim.Disturbance) int {
			return cmp.Or(cmp.Compare(a.Value.At, b.Value.At), a.Key.Compare(b.Key))
		})
	}
}

// reaction is the longest time from a packet to a send that counts. Sends at other times are mostly idle heartbeats.
const reaction = 10 * time.Millisecond

// Send is a write of a server to another machine.
type Send struct {
	From, To    sim.ProcID
	Heard       sim.Time // when the server has got its last packet
	HeardClient sim.Time // and its last one from a client
}

// Sent is the event of a send.
func (n *Nemesis) Sent(e Send) []sim.Disturbance {
	return slices.Concat(n.atSend(e), n.terms.sent(e), n.atForward(e), n.outlastBurst())
}

// atSend returns the waiting fault that a send sets off.
func (n *Nemesis) atSend(e Send) []sim.Disturbance {
	s, now := &n.sends, n.cluster.Now()
	switch {
	case len(s.waiting) == 0, now < sim.Time(s.waiting[0].Value.At), n.ended:
	case n.knowsLeaders() && n.leader != e.From, now > e.Heard.Add(reaction):
	case now < s.quiet && (s.last == e.From || !n.knowsLeaders()):
	default:
		d := s.waiting[0]
		delay := aimOf(d.Value).delay
		s.waiting, s.senders[d.Key] = s.waiting[1:], e.From
		s.last, s.quiet = e.From, now.Add(delay)+sim.Time(d.Value.For)
		return n.after(delay, d)
	}
	return nil
}

// sendSlots returns the number of slots that the noise may fill.
func (n *Nemesis) sendSlots() int {
	if n.focus.slotsAtSend != nil {
		return n.focus.slotsAtSend(n)
	}
	return int(n.draw.Intensity())
}

// drawAtSend draws the fate of the slot that is asked about.
func (n *Nemesis) drawAtSend(words *sim.Words) sim.Value {
	if n.focus.atSend != nil {
		return n.focus.atSend(n, words)
	}
	if words.Below(2) == 0 {
		return sim.Value{}
	}
	return n.drawAimAtSend(words)
}

var sendBlows = blowWeights{"kill": 1, "power": 2, "pause": 1, "isolate": 2, "deafen": 1, "mute": 1, "stall": 2, "freeze": 4}

// drawAimAtSend draws a fault at any time. Most of these faults last longer than an election.
func (n *Nemesis) drawAimAtSend(words *sim.Words) sim.Value {
	blow, some := n.blowOfRun(words, sendBlows)
	if !some {
		return sim.Value{}
	}
	k, a := &n.config.Faults, aim{blow: blow}
	if words.Below(8) == 0 {
		a.target = targetOthers
	}
	if words.Below(4) == 0 {
		a.delay = drawDelay(words, k.Timeout)
	}
	timeout := int64(k.Timeout)
	return sim.Value{N: a.number(), At: words.Between(0, int64(k.Window)-1), For: words.Between(timeout, 5*timeout)}
}

func atSendFault() ownFault {
	return ownFault{spec: atSendSpec(), noise: func(n *Nemesis) sim.Noise { return always(n.drawAtSend) }}
}

func atSendSpec() sim.Spec {
	return sim.Spec{
		Purpose: PurposeAtSend, Name: "at-send", Fault: true, Timed: true, Fields: sim.FieldOrdinal, Value: aimFormat{},
		Doc: "a fault is injected when the leader next sends data just after it has got a packet, from the given time on",
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			return aimedWords(d, "the leader has sent data", "it")
		},
	}
}

func (n *Nemesis) atSendWords(d sim.Disturbance) string {
	sender, struck := n.sends.senders[d.Key]
	if !struck {
		return ""
	}
	name, role := stage.NameOf(sender), ""
	if n.knowsLeaders() {
		role = "the leader "
	}
	return aimedWords(d, fmt.Sprintf("%s%s has sent data", role, name), name)
}
