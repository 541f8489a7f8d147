package cluster

// A fault at a random time mostly meets an idle server. A fault just after a send meets an exchange that has begun: the
// others act on the data, and their answers wait for the server or get lost.

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/internal/servers/draw"
	"raftsim/scenarios/stage"
	"raftsim/sim"
)

// sends has the faults that wait for the leader to send. Without the key leads, any server counts as the leader.
type sends struct {
	waiting []sim.Disturbance      // by time
	senders map[sim.Key]sim.ProcID // of those that have found their send
	last    sim.ProcID             // its sends do not count before quiet
	quiet   sim.Time               // the end of the last of these faults
	drawn   int64                  // the noise draws the next slot after this time
}

// askAtSend asks the fates about a slot.
func (w *world) askAtSend(key sim.Key) {
	if v := w.stage.Fates.Ask(key, w.stage.Kernel.Now(), 0); !v.Calm() {
		s := &w.sends
		s.waiting = append(s.waiting, sim.Disturbance{Key: key, Value: v})
		slices.SortFunc(s.waiting, func(a, b sim.Disturbance) int {
			return cmp.Or(cmp.Compare(a.Value.At, b.Value.At), a.Key.Compare(b.Key))
		})
	}
}

// reaction is the longest time from a packet to a send that counts. Sends at other times are mostly idle heartbeats.
const reaction = 10 * time.Millisecond

// sent is called after each write of a node to another machine.
func (n *node) sent() {
	w := n.world
	s, now := &w.sends, w.stage.Kernel.Now()
	switch {
	case !n.survives(momentSent), len(s.waiting) == 0, now < sim.Time(s.waiting[0].Value.At), n.isClient(), w.faultsEnded:
	case w.file.LogsLeader() && w.leader != n.Proc, now > n.heard.Add(reaction):
	case now < s.quiet && (s.last == n.Proc || !w.file.LogsLeader()):
	default:
		d := s.waiting[0]
		delay := aimOf(d.Value).delay
		s.waiting, s.senders[d.Key], s.last, s.quiet = s.waiting[1:], n.Proc, n.Proc, now.Add(delay)+sim.Time(d.Value.For)
		w.layAfter(delay, d)
	}
}

// sendSlots returns the number of slots that the noise may fill.
func (w *world) sendSlots() int {
	if k := &w.config.Faults; w.focus == draw.FocusLeader {
		return int(k.Window / max(k.Timeout, 1))
	}
	return int(w.draw.Intensity())
}

// drawAtSend draws the fate of the slot that is asked about. Most of these faults last longer than an election. Most runs
// with this focus let the cluster recover after each one. The others strike each new leader at once.
func (w *world) drawAtSend(words *sim.Words) sim.Value {
	k, a, some := &w.config.Faults, aim{}, false
	if w.focus != draw.FocusLeader && words.Below(2) == 0 {
		return sim.Value{}
	}
	if a.blow, some = w.blowOfFocus(words, draw.FocusLeader); !some {
		return sim.Value{}
	}
	if words.Below(8) == 0 {
		a.target = targetOthers
	}
	if words.Below(4) == 0 {
		a.delay = drawDelay(words, k.Timeout)
	}
	timeout := int64(k.Timeout)
	v := sim.Value{N: a.number(), At: words.Between(0, int64(k.Window)-1), For: words.Between(timeout, 5*timeout)}
	if w.focus == draw.FocusLeader {
		v.At = w.sends.drawn + words.Between(timeout/2, 3*timeout/2)
		if w.sends.drawn = v.At; !w.draw.Hurries {
			w.sends.drawn += v.For
		}
	}
	if v.At >= int64(k.Window) {
		return sim.Value{}
	}
	return v
}

func atSendSpec() sim.Spec {
	return sim.Spec{
		Purpose: purposeAtSend, Name: "at-send", Fault: true, Timed: true, Fields: sim.FieldOrdinal, Value: aimFormat{},
		Doc: "a fault strikes when the leader next sends data just after it has got a packet, from the given time on",
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			return aimedWords(d, "the leader has sent data", "it")
		},
	}
}

func (w *world) atSendWords(d sim.Disturbance) string {
	sender, struck := w.sends.senders[d.Key]
	if !struck {
		return ""
	}
	name, role := stage.NameOf(sender), ""
	if w.file.LogsLeader() {
		role = "the leader "
	}
	return aimedWords(d, fmt.Sprintf("%s%s has sent data", role, name), name)
}
