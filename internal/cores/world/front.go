package world

import (
	"fmt"

	"raftsim/internal/cores/watch"
	"raftsim/internal/run/stage"
	"raftsim/network"
	"raftsim/raft/client"
	"raftsim/raft/front"
	"raftsim/sim"
)

// frontProc is a front and its machine. An outage makes the front forget everything.
type frontProc struct {
	world   *World
	proc    sim.ProcID
	core    *front.Front
	alarm   sim.Alarm
	outages int // number of outages in effect

	watch *watch.Front // is told about every event; nil without watchers

	request client.Request
	reply   client.Reply
	beacon  client.Beacon
}

// addFronts creates the fronts of the run.
func (w *World) addFronts() error {
	c := &w.config.Routing
	w.frontIDs = w.frontIDs[:0]
	if c.Strategy >= strategyEnd || c.Fronts < 0 || c.Fronts > frontsMax || c.Strategy.Fronts() != (c.Fronts > 0) {
		return fmt.Errorf("world: strategy %d has %d fronts: it must have 1 to %d if it uses fronts, and otherwise 0", c.Strategy, c.Fronts, frontsMax)
	}
	c.Front.Spread = w.askSpread()
	sharesRotation := c.Strategy.balances() && c.Front.Spread == 0
	for i := range c.Fronts {
		if i == len(w.fronts) {
			w.fronts = append(w.fronts, &frontProc{core: new(front.Front)})
		}
		f := w.fronts[i]
		*f = frontProc{world: w, proc: frontBase + sim.ProcID(i+1), core: f.core, watch: w.watch.AddFront(frontBase+sim.ProcID(i+1), sharesRotation), request: client.Request{Command: f.request.Command}}
		if err := f.reset(); err != nil {
			return err
		}
		w.stage.Host(f.proc, f)
		w.frontIDs = append(w.frontIDs, f.proc)
	}
	return nil
}

// reset starts a front without any knowledge.
func (f *frontProc) reset() error {
	f.watch.Started()
	c := f.world.config.Routing
	c.Front.ID, c.Front.Mode, c.Front.Servers, c.Front.Discover = uint64(f.proc), c.Strategy.mode(), f.world.knownServers(), c.Refresh > 0
	return f.core.Reset(c.Front)
}

// Deliver implements sim.Process.
func (f *frontProc) Deliver(ev sim.Event) {
	w := f.world
	w.watch.EventStarted()
	now := int64(w.stage.Kernel.Now())
	switch ev.Kind {
	case stage.EventMessage:
		f.messageArrived(ev.Payload, now)
	case stage.EventTimer:
		f.alarm.Rang(ev.At)
		if f.outages == 0 {
			f.callFront(func() { f.core.Tick(now) })
		}
	}
	f.watch.EventHandled(f.core.Kept())
	if at := f.core.Deadline(); f.outages == 0 && at < int64(sim.Never) {
		f.alarm.Set(&w.stage.Kernel, f.proc, stage.EventTimer, sim.Time(at))
	}
}

func (f *frontProc) messageArrived(handle uint32, now int64) {
	w := f.world
	net := &w.stage.Network
	if f.outages > 0 {
		f.watch.MessageMissed(net.Packet(handle).Label.Kind == msgRequest && w.config.Routing.Strategy == StrategyRegistry)
		net.Discard(handle)
		return
	}
	p := net.Arrive(handle)
	if p == nil {
		return
	}
	var err error
	switch p.Label.Kind {
	case msgRequest:
		f.callFront(func() {
			if err = client.DecodeRequest(p.Bytes, &f.request); err == nil {
				f.core.HandleRequest(now, &f.request, f)
			}
		})
	case msgReply:
		f.callFront(func() {
			if err = client.DecodeReply(p.Bytes, &f.reply); err == nil {
				f.core.HandleReply(now, &f.reply, f)
			}
		})
	case msgBeacon:
		if f.callFront(func() { err = client.DecodeBeacon(p.Bytes, &f.beacon) }); err == nil {
			f.watch.BeaconArrived(&f.beacon)
			f.callFront(func() { f.core.HandleBeacon(now, &f.beacon, f) })
		}
	}
	if err != nil && !p.Changed() {
		w.reportMalformed(p.From, f.proc, err)
	}
	net.Release(handle)
}

// callFront calls the code of a front. A panic of this code is a violation, and restarts the front.
func (f *frontProc) callFront(call func()) {
	w := f.world
	defer func() {
		if cause := recover(); cause != nil {
			w.reportPanic(uint64(f.proc), cause, "")
			if err := f.reset(); err != nil {
				panic("world: a configuration of a front that was good is refused: " + err.Error())
			}
		}
	}()
	w.stage.Code = sim.TestedCode
	call()
	w.stage.Code = sim.HarnessCode
}

// SendRequest implements front.Env.
func (f *frontProc) SendRequest(server uint64, r *client.Request) {
	f.world.stage.Code = sim.HarnessCode
	f.world.checkReceiver(f.proc, sim.ProcID(server), "a request")
	f.watch.RequestSent(server, r)
	net := &f.world.stage.Network
	net.Send(f.proc, sim.ProcID(server), network.Label{Kind: msgRequest, Epoch: epochOf(r.Client, r.Seq), Alias: uint64(r.Attempt)},
		client.AppendRequest(net.Buffer(), r))
	f.world.stage.Code = sim.TestedCode
}

// SendReply implements front.Env.
func (f *frontProc) SendReply(r *client.Reply) {
	f.world.stage.Code = sim.HarnessCode
	f.world.checkReceiver(f.proc, stage.ClientBase+sim.ProcID(r.Client), "a reply")
	f.watch.ReplySent(r)
	net := &f.world.stage.Network
	net.Send(f.proc, stage.ClientBase+sim.ProcID(r.Client), network.Label{Kind: msgReply, Epoch: epochOf(r.Client, r.Seq), Alias: uint64(r.Status)},
		client.AppendReply(net.Buffer(), r))
	f.world.stage.Code = sim.TestedCode
}

// Fold implements sim.Process.
func (f *frontProc) Fold(ev sim.Event, d *sim.Digest) {
	if ev.Kind == stage.EventMessage {
		f.world.stage.Network.Fold(ev.Payload, d)
	}
}

// Describe implements sim.Process.
func (f *frontProc) Describe(ev sim.Event, dst []byte) []byte {
	dst = fmt.Appendf(dst, "f%d ", f.proc-frontBase)
	if ev.Kind == stage.EventTimer {
		return append(dst, "timer"...)
	}
	if dst = f.world.describePacket(ev.Payload, dst); f.outages > 0 {
		return append(dst, " (out)"...)
	}
	return f.world.stage.Network.AppendLoss(dst, ev.Payload)
}

// foldFronts adds the final state of the fronts to d.
func (w *World) foldFronts(d *sim.Digest) {
	for _, f := range w.fronts[:w.config.Routing.Fronts] {
		leader, term := f.core.Leader()
		d.Word(leader)
		d.Word(term)
		d.Word(uint64(f.core.Kept()))
		f.watch.Stopped(f.core.Counters())
	}
}
