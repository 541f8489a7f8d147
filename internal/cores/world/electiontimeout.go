package world

import (
	"time"

	"raftsim/sim"
)

// electionJitter returns the part of an election timeout that is added to its base. In a calm run,
// (id + term) selects one of eight slots, so two servers rarely campaign at once. For servers from
// n8 on, the slots change faster with the term: n1 and n9 share a slot in some terms, but not in
// all.
func (n *node) electionJitter(term uint64) time.Duration {
	jitter := n.drawJitter(term)
	if n.jitterMax > 0 {
		jitter = min(jitter, n.jitterMax)
	}
	return jitter
}

func (n *node) drawJitter(term uint64) time.Duration {
	w := n.world
	calm := w.config.Raft.ElectionTimeout / 8 * time.Duration(calmSlot(n.id, term))
	if !w.stage.Fates.Active(PurposeElection) {
		return calm
	}
	key := w.ordinals.Next(electionSpace, sim.Subject{A: n.Proc, Epoch: term}).WithPurpose(PurposeElection)
	if v := w.stage.Fates.Ask(key, w.stage.Kernel.Now(), 0); !v.Calm() {
		return time.Duration(v.For)
	}
	return calm
}

func calmSlot(id, term uint64) uint64 { return (id + term*(1+id/8*2)) % 8 }
