package cluster

// A client can act as the operator of the servers, see simclient/operator.go. These actions are no faults: they
// follow from its operations, and can also come after the faults.

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/workload"
	"raftsim/sim"
)

// obey carries out what a client has asked for in its last turn.
func (w *world) obey() {
	for _, o := range w.workload.Orders() {
		n := w.node(o.Server)
		note := func(text string) {
			w.note(n.Proc, kind.Operated, fmt.Sprintf(text, stage.NameOf(o.Client)), "action", string(o.Action), "client", stage.NameOf(o.Client), "mark", 1)
		}
		switch o.Action {
		case workload.Retire:
			note("is retired by %s: raftsim no longer counts it as a member")
			n.retired, n.leaves = true, w.node(o.Client).role == w.file.Operator
			w.hasRetired = true
			w.noteMembers()
			w.change = memberChange{}
		case workload.Reinstate:
			note("is reinstated by %s: it is a member again")
			if n.retired && !n.up() && !n.GivenUp() {
				n.ScheduleRestart(0)
			}
			n.retired = false
		case workload.Replace:
			note("is replaced by %s: it gets an empty disk" + strings.ReplaceAll(argumentWords(o.Args), "%", "%%"))
			n.replace(o.Args)
		case workload.Stop:
			note("is stopped by %s")
			n.leaves = false
			n.kill(stage.Removed, 0)
		case workload.Rejoin:
			note("is replaced by %s: it gets an empty disk")
			n.rejoins = true
			n.exits.Rejoin()
			w.wipedInDoubt = w.wipedInDoubt || !w.change.waited && !w.readsMembers()
			w.change = memberChange{removalWaited: w.change.waited}
			n.replace(n.expandAll(w.file.Operator.NewMemberArgs))
		case workload.Rejoined:
			note("has been made a member again by %s")
			n.rejoins = false
			w.countReplacement(n)
		case workload.Presumed:
			note("is taken for a member by %s; add is not confirmed, so this does not count as a replacement")
			n.rejoins = false
		case workload.Restart:
			note("is restarted by %s")
			n.terminate(w.file.Timeout / 10)
			n.setAlarm()
		}
		w.roll()
	}
}

// memberChange says whether the responses to the operator can confirm its replacement. A change of members needs other
// servers. A handler that accepts each path responds without them.
type memberChange struct {
	waited        bool // in this step, a server has heard from another one between a request and its response
	removalWaited bool
}

func (w *world) isOperator(id sim.ProcID) bool {
	return id > stage.ClientBase && w.file.Operator != nil && w.node(id).role == w.file.Operator
}

// noteSender takes the sender of a packet that arrives.
func (n *node) noteSender(from sim.ProcID) {
	if from <= stage.ClientBase {
		n.heardPeer = true
		return
	}
	n.heardClient = n.heard
	if n.world.isOperator(from) {
		n.heardPeer = false
	}
}

// noteReceiver takes the receiver of a write.
func (n *node) noteReceiver(to sim.ProcID) {
	if n.heardPeer && n.world.isOperator(to) {
		n.world.change.waited = true
	}
}

// readsMembers reports whether the operator checks its own work.
func (w *world) readsMembers() bool { return w.file.Operator.Requests.Operator.Find != nil }

func (w *world) countReplacement(n *node) {
	if w.readsMembers() || w.change.removalWaited && w.change.waited {
		w.counts.rejoined++
		return
	}
	w.counts.unconfirmed++
	w.tell(n.Proc, "does not count as replaced: remove or add got its response before any other server took part")
}

// adviseOnRemove keeps a user from blaming the servers for a mistake in the table [operator].
func (w *world) adviseOnRemove(all []checker.Violation) {
	if !w.wipedInDoubt {
		return
	}
	for i := range all {
		all[i].Detail += ". The operator may have wiped a member: its remove succeeded before any other server took part. " +
			"Check that request, or add the request find"
	}
}

func argumentWords(args []string) string {
	if len(args) == 0 {
		return ""
	}
	return ", and the further arguments " + strings.Join(args, " ")
}

// replace starts the server on an empty disk.
func (n *node) replace(args []string) {
	w := n.world
	n.retired = true // until it has caught up, the others must do without it
	w.noteMembers()
	n.kill(stage.Removed, 0)
	n.Disk.Wipe()
	w.workload.DiskWiped()
	n.wasReplaced = true
	n.files.SetModel(w.model)
	w.prepareDisks(n)
	n.putMade()
	n.retired, n.furtherArgs, n.Panics = false, args, 0
	n.exits.ReplaceDisk()
	w.counts.replaced++
	n.ScheduleRestart(0)
}

// members returns the servers that are not retired.
func (w *world) members() (ids faults.Side) {
	for _, n := range w.servers() {
		if !n.retired {
			ids |= faults.SideOf(n.Proc)
		}
	}
	return ids
}

func (w *world) noteMembers() {
	if now := w.members(); !slices.Contains(w.memberships, now) {
		w.memberships = append(w.memberships, now)
	}
}

// majorityLost reports whether an operator has left so few members at some time that the damaged ones are half
// of them, or whether all servers that a client asks are damaged. The cluster may then stand still for ever.
func (w *world) majorityLost() bool {
	for _, c := range w.nodes[w.config.Servers:] {
		if c.role.Ask != nil && !slices.ContainsFunc(w.servers(), func(s *node) bool { return c.asks(s) && !s.hasReadDamage() }) {
			return true
		}
	}
	return slices.ContainsFunc(w.memberships, func(members faults.Side) bool {
		var damaged, intact int
		for _, n := range w.servers() {
			if members.Has(n.Proc) && n.hasReadDamage() {
				damaged++
			} else if members.Has(n.Proc) {
				intact++
			}
		}
		return damaged > 0 && damaged >= intact
	})
}
