package hosted

import (
	"bytes"
	"fmt"
	"strconv"
	"time"

	"raftsim/faults"
	"raftsim/scenarios/hosted/wasi"
	"raftsim/sim"
)

// operatorProc is the process of the operator.
const operatorProc sim.ProcID = 4001

// evOperate makes the operator ask again.
const evOperate = eventSockets + 1

// operatorPause is the time after which the operator asks again for a membership.
const operatorPause = 200 * time.Millisecond

// operator plays the people who run the cluster. It asks programs for transfers of leadership,
// snapshots and changes of the membership, on the console of their machine. It repeats its request
// for a membership to the newest leader until a program says that the membership is in force.
type operator struct {
	world            *World
	voters, learners faults.Side
	asked            uint64 // number of the newest membership; 0 before the first request
	reached          uint64 // the newest one that is in force
	scheduled        bool
	heard            bool // a program has opened its console
}

func (o *operator) reset(w *World) {
	*o = operator{world: w, voters: faults.SideOf(w.stage.Servers...)}
}

// waits reports whether a membership is not in force yet.
func (o *operator) waits() bool { return o.reached < o.asked }

func (o *operator) schedule(after time.Duration) {
	if k := &o.world.stage.Kernel; !o.scheduled {
		o.scheduled = true
		k.Schedule(sim.Event{At: k.Now().Add(after), To: operatorProc, Kind: evOperate})
	}
}

// Deliver implements sim.Process.
func (o *operator) Deliver(sim.Event) {
	o.scheduled = false
	if !o.waits() {
		return
	}
	o.schedule(operatorPause)
	if leader := o.world.Leader(); leader != 0 {
		o.world.ask(leader, fmt.Sprintf("members %d %s %s", o.asked, numbers(o.voters), numbers(o.learners)))
	}
}

// numbers returns the numbers of servers: "1,3", or "-" for none.
func numbers(s faults.Side) string {
	text := []byte(nil)
	for id := sim.ProcID(1); id <= maxServers; id++ {
		if s.Has(id) {
			text = strconv.AppendInt(append(text, ','), int64(id), 10)
		}
	}
	if len(text) == 0 {
		return "-"
	}
	return string(text[1:])
}

// Fold implements sim.Process.
func (o *operator) Fold(sim.Event, *sim.Digest) {}

// Describe implements sim.Process.
func (o *operator) Describe(_ sim.Event, dst []byte) []byte {
	return append(dst, "the operator asks for a membership"...)
}

// Members implements faults.World: the newest membership that the operator has asked for.
func (w *World) Members() (voters, learners faults.Side) {
	return w.operator.voters, w.operator.learners
}

// Reconfigure implements faults.World. Programs decide how they change the membership.
func (w *World) Reconfigure(voters, learners faults.Side, _ bool) bool {
	o := &w.operator
	if !o.heard || voters == 0 || voters == o.voters && learners == o.learners {
		return false
	}
	o.voters, o.learners = voters, learners
	o.asked++
	o.schedule(0)
	return true
}

// Transfer implements faults.World.
func (w *World) Transfer(to sim.ProcID) bool {
	leader := w.Leader()
	return leader != 0 && leader != to && w.ask(leader, fmt.Sprintf("transfer %d", to))
}

// Snapshot implements faults.World.
func (w *World) Snapshot(id sim.ProcID) bool { return w.ask(id, "snapshot") }

// ask writes a request on the console of a server. It returns false if the program cannot read it.
func (w *World) ask(id sim.ProcID, request string) bool {
	n := w.node(id)
	if !n.up() || n.Paused() || n.process.console == nil {
		return false
	}
	w.tell(id, "is asked by the operator: %s", request)
	if e := w.stage.Events; e != nil {
		e.Add(id, kindAsked, "is asked by the operator "+requestWords(request), "request", request)
	}
	n.process.console.arrived = append(append(n.process.console.arrived, request...), '\n')
	n.run()
	return true
}

// console is the descriptor from which a program reads what the operator asks for, one line for each
// request. The program writes the number of a membership that is in force.
type console struct {
	process *process
	inbox
}

// Info implements wasi.Descriptor.
func (c *console) Info() wasi.Info { return wasi.Info{Kind: wasi.KindStream} }

// Write implements wasi.Descriptor.
func (c *console) Write(p []byte) (int, wasi.Errno) {
	number, err := strconv.ParseUint(string(bytes.TrimSpace(p)), 10, 64)
	w := c.process.node.world
	if err != nil || number > w.operator.asked {
		return 0, wasi.ErrInvalid
	}
	if number > w.operator.reached {
		w.operator.reached = number
		w.tell(c.process.node.Proc, "tells the operator that membership %d is in force", number)
		if e := w.stage.Events; e != nil {
			e.Add(c.process.node.Proc, kindInForce, fmt.Sprintf("tells the operator that membership %d is in force", number), "membership", number, "mark", 1)
		}
	}
	return len(p), 0
}

// Close implements wasi.Descriptor.
func (c *console) Close() { c.process.console = nil }
