package nemesis

// The OOM killer or an operator can kill any one process, and a machine that swaps can keep any one from running. A run has
// these faults only for the servers that have forked.

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"raftsim/internal/engine/native"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

func killChildFault() ownFault {
	return childFault(sim.Spec{
		Purpose: PurposeKillChild, Name: "kill-child", Value: childFormat{},
		Doc: "one child process of a server is killed; 1 is the newest. Without a child, the fault waits for the next one",
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			return fmt.Sprintf("a child process of %s is killed", stage.NameOf(d.Key.Subject().A))
		},
	})
}

func pauseChildFault() ownFault {
	return childFault(sim.Spec{
		Purpose: PurposePauseChild, Name: "pause-child", Value: childFormat{hasLength: true},
		Doc: "one child process of a server is paused; 1 is the newest. Without a child, the fault waits for the next one",
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			return fmt.Sprintf("a child process of %s is paused for %s", stage.NameOf(d.Key.Subject().A), lengthOf(d))
		},
	})
}

func childFault(spec sim.Spec) ownFault {
	const mostChosen = 24
	spec.Fault, spec.Timed, spec.Fields = true, true, sim.FieldA|sim.FieldOrdinal
	return ownFault{spec: spec, timing: onlyListed, noise: func(n *Nemesis) sim.Noise {
		return sim.Noise{Chance: n.draw.Always(n.config.Servers).Chance, Draw: func(words *sim.Words) sim.Value {
			v := sim.Value{At: n.anyTime(words), N: words.Between(1, mostChosen)}
			if spec.Purpose == PurposePauseChild {
				v.For = n.downtime(words)
			}
			return v
		}}
	}}
}

// Forked is the event of a server that has forked. Call it once for each, while the nemesis is Active.
func (n *Nemesis) Forked(server sim.ProcID) (all []sim.Disturbance) {
	for slot := range UsualSlots * n.draw.Intensity() {
		for _, p := range [...]sim.Purpose{PurposeKillChild, PurposePauseChild} {
			all = n.plan(all, sim.MakeKey(p, sim.Subject{A: server, Ordinal: slot}), sim.Value{})
		}
	}
	return all
}

// A kill at a random time seldom hits a child while it holds a lock, or between two steps on the disk. So kill-caller waits for a
// call of the disk with one kind of file. A kill of the whole server would free all locks and hide the harm, so the length
// of this fault is a time without other kills.

func killCallerFault() ownFault {
	spec := sim.Spec{
		Purpose: PurposeKillCaller, Name: "kill-caller", Fault: true, Timed: true, Fields: sim.FieldA | sim.FieldOrdinal,
		Value: native.PlaceFormat{ValueFormat: sim.SpanFormat{}},
		Doc:   "from the given time on, the next child process that makes a call of the disk is killed, and its server gets no other kill for a while; the number is a hash of the call",
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			s := d.Key.Subject()
			return fmt.Sprintf("a child process of %s is killed in %s", stage.NameOf(s.A), cmp.Or(d.Value.Text, fmt.Sprint("the call ", s.Ordinal)))
		},
	}
	return ownFault{spec: spec, noise: func(n *Nemesis) sim.Noise { return always(n.drawKillCaller) }}
}

// childCalls has the calls of the disk that children have made.
type childCalls struct {
	name     string // of the one that is asked about
	isSteady bool   // a ready server has made it early, and will probably repeat it
	count    uint64
}

// ChildCalls is the event of a child before a call of the disk. It returns the fault if the child must be killed. Call it only
// while the nemesis is Active.
func (n *Nemesis) ChildCalls(server sim.ProcID, call, file string) (fault []sim.Disturbance) {
	name, now := call+" of "+kindOfFile(file), n.cluster.Now()
	key := sim.MakeKey(PurposeKillCaller, sim.Subject{A: server, Ordinal: OrdinalOf(HashOf(HashStart, name))})
	n.childCalls.name = name
	n.childCalls.isSteady = n.cluster.Ready(server) && now <= n.cues.since.Add(n.config.Faults.Timeout)
	v := n.askOnce(key)
	if v.Calm() || now < sim.Time(v.At) {
		return nil
	}
	n.answers[key] = sim.Value{}
	return n.after(0, sim.Disturbance{Key: key, Value: v})
}

// drawKillCaller chooses a few calls in half of the runs, however many the children make.
func (n *Nemesis) drawKillCaller(words *sim.Words) sim.Value {
	c, now, end := &n.childCalls, int64(n.cluster.Now()), n.faultsEnd()
	c.count++
	hasFault := n.draw.Name != minority.Name && n.draw.onceIn("kill-caller", 2) // that profile needs its kills
	if !hasFault || now >= end || words.Below(1+c.count) != 0 {
		return sim.Value{}
	}
	v := sim.Value{At: now, Text: c.name}
	if c.isSteady {
		v.At = words.Between(now, end-1)
	}
	v.For = end - v.At
	if words.Below(2) == 0 {
		v.For = LogBelow(words, v.For, 4)
	}
	return v
}

// childFormat is "at 1.2s child 2", or "at 1.2s for 300ms child 2". It implements sim.ValueFormat.
type childFormat struct{ hasLength bool }

func (f childFormat) Form() string {
	return string(f.Append(nil, sim.Value{At: int64(1200 * time.Millisecond), For: int64(300 * time.Millisecond), N: 1}))
}

func (f childFormat) Append(dst []byte, v sim.Value) []byte {
	switch {
	case v.N <= 0:
		return append(dst, "calm"...)
	case f.hasLength:
		return fmt.Appendf(dst, "at %v for %v child %d", time.Duration(v.At), time.Duration(v.For), v.N)
	}
	return fmt.Appendf(dst, "at %v child %d", time.Duration(v.At), v.N)
}

func (f childFormat) Parse(text string) (sim.Value, error) {
	if text == "calm" {
		return sim.Value{}, nil
	}
	when, number, _ := strings.Cut(strings.Join(strings.Fields(text), " "), " child ")
	if !f.hasLength {
		when += " for 1s"
	}
	v, err := sim.SpanFormat{}.Parse(when)
	child, badNumber := strconv.ParseInt(number, 10, 32)
	if err != nil || badNumber != nil || child <= 0 {
		return sim.Value{}, fmt.Errorf("value %q: must be like %s, or calm", text, f.Form())
	}
	v.N = child
	if !f.hasLength {
		v.For = 0
	}
	return v, nil
}
