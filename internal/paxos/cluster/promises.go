package cluster

import (
	"fmt"
	"math"

	"raftsim/checker"
	"raftsim/internal/paxos"
	"raftsim/internal/paxos/server"
)

// promises judges the durability of one server. What a message says about the state of its sender must be on
// the disk when it leaves, and in the memory of the server after each restart.
type promises struct {
	told, onDisk, restored holdings

	file    string // the file that onDisk is from
	at      server.Position
	changes uint64 // of the disk, when it was read
	record  paxos.Message
	buffer  []byte
}

// holdings is the state of a server, as far as others rely on it.
type holdings struct {
	executed paxos.Vector                    // by a snapshot
	commands [paxos.MaxServers + 1][]holding // by coordinator, and by number after the executed ones
	view     uint32
	slots    uint64 // the view of the log of slots in the upper half, and its length in the lower one
}

// holding is the state of one command. Each field only grows.
type holding struct {
	promised uint32
	voted    uint32 // the ballot plus 1; 0 without a vote
	first    bool   // it has the payload and the first set
}

// final is the holding of a committed command. A server tells others only the commit, whatever they ask.
func final() holding { return holding{promised: math.MaxUint32, voted: math.MaxUint32, first: true} }

func (h holding) with(other holding) holding {
	return holding{max(h.promised, other.promised), max(h.voted, other.voted), h.first || other.first}
}

// lack says what is missing if a server must have h and has only another holding.
func (h holding) lack(has holding, id paxos.ID) string {
	switch {
	case has.voted < h.voted:
		return fmt.Sprintf("its vote for %v in ballot %d", id, h.voted-1)
	case has.promised < h.promised:
		return fmt.Sprintf("its promise of ballot %d for %v", h.promised, id)
	}
	return fmt.Sprintf("the payload and the first dependencies of %v", id)
}

func (p *promises) reset() {
	p.told.reset()
	p.onDisk.reset()
	p.file, p.changes = "", 0
}

func (h *holdings) reset() {
	h.executed, h.view, h.slots = paxos.Vector{}, 0, 0
	for s := range h.commands {
		h.commands[s] = h.commands[s][:0]
	}
}

// of returns the holding of a command that is not executed.
func (h *holdings) of(id paxos.ID) *holding {
	return at(&h.commands[id.Server], int(id.Number-h.executed[id.Server]-1))
}

func (h *holdings) get(id paxos.ID) holding {
	if h.executed.Has(id) {
		return final()
	}
	return *h.of(id)
}

func slotsOf(m *paxos.Message) uint64 { return uint64(m.Slots.Accepted)<<32 | uint64(m.Slots.Length) }

// read adds records.
func (h *holdings) read(records []byte, m *paxos.Message) {
	for len(records) > 0 {
		switch records = paxos.DecodeMessage(records, m); {
		case m.Kind == paxos.SavedSlots:
			h.view, h.slots = m.View, slotsOf(m)
		case m.Kind == paxos.Snapshot:
			h.install(m)
		case h.executed.Has(m.ID):
		case m.Phase == paxos.Committed:
			*h.of(m.ID) = final()
		default:
			*h.of(m.ID) = holding{promised: m.Promised, first: m.HasFirst}
			if m.Phase == paxos.Accepted {
				h.of(m.ID).voted = m.Voted + 1
			}
		}
	}
}

func (h *holdings) install(m *paxos.Message) {
	for s, list := range h.commands {
		if m.Deps[s] > h.executed[s] {
			h.commands[s] = list[:copy(list, list[min(int(m.Deps[s]-h.executed[s]), len(list)):])]
			h.executed[s] = m.Deps[s]
		}
	}
	for commits := paxos.CommitsOf(m); len(commits) > 0; {
		if commits = paxos.DecodeMessage(commits, m); !h.executed.Has(m.ID) {
			*h.of(m.ID) = final()
		}
	}
}

// holdsSlots reports whether the log of slots is at least as new as another one. A snapshot stands for slots.
func (h *holdings) holdsSlots(slots uint64) bool {
	return max(h.slots, h.slots>>32<<32|uint64(h.executed.Len())) >= slots
}

// claimOf returns what a message says about the sender's state of its command.
func (n *node) claimOf(m *paxos.Message) (h holding) {
	switch m.Kind {
	case paxos.PreAccept, paxos.PreAcceptOK:
		h.first = true
	case paxos.Validate, paxos.ValidateOK:
		h.first, h.promised = true, m.Ballot
	case paxos.Recover, paxos.RecoverOK:
		h.promised = m.Ballot
	case paxos.Accept, paxos.AcceptOK:
		h.promised, h.voted = m.Ballot, m.Ballot+1
	case paxos.Commit:
		// The server that decides a value has voted for it. Others only repeat the decision.
		if d := n.world.decisions.of(m.ID); !d.announced && d.by == n.id() {
			d.announced, h.voted = true, 1
		}
	}
	return h
}

// judgeSent checks a message against the durable bytes of the disk.
func (n *node) judgeSent(m *paxos.Message) {
	p, claim := &n.promises, n.claimOf(m)
	if claim != (holding{}) {
		*p.told.of(m.ID) = p.told.of(m.ID).with(claim)
	}
	p.told.view, p.told.slots = max(p.told.view, m.View), max(p.told.slots, slotsOf(m))
	if !n.world.config.DecodeDisks {
		return
	}
	n.readDisk()
	var lacks string
	if claim != (holding{}) {
		if has := p.onDisk.get(m.ID); has.with(claim) != has {
			lacks = claim.lack(has, m.ID)
		}
	}
	if lacks == "" {
		lacks = p.onDisk.lackOfSlots(m.View, slotsOf(m))
	}
	if lacks != "" {
		n.world.violate(checker.Durability, "promise-not-on-disk", n.id(), about(kindsOfPromises, n.id(), m.ID),
			"n%d sends %s, but its disk lacks %s", n.Proc, paxos.KindNames()[m.Kind], lacks)
	}
}

// lackOfSlots says what is missing of a view and a log of slots, or returns "".
func (h *holdings) lackOfSlots(view uint32, slots uint64) string {
	switch {
	case h.view < view:
		return fmt.Sprintf("view %d", view)
	case !h.holdsSlots(slots):
		return fmt.Sprintf("slot %d of view %d", uint32(slots), slots>>32)
	}
	return ""
}

// readDisk reads what has become durable: the rest of the newest file that has a whole checkpoint.
func (n *node) readDisk() {
	p := &n.promises
	if p.changes == n.Disk.DurableChanges() {
		return
	}
	p.changes = n.Disk.DurableChanges()
	for i := n.Disk.DurableFiles() - 1; i >= 0; i-- {
		name, bytes := n.Disk.DurableFile(i)
		if name != p.file {
			first := server.Beginning(name)
			checkpoint, ok := first.Next(bytes)
			if !ok {
				continue
			}
			p.file, p.at = name, first
			p.onDisk.reset()
			p.onDisk.read(checkpoint, &p.record)
		}
		for records, ok := p.at.Next(bytes); ok; records, ok = p.at.Next(bytes) {
			p.onDisk.read(records, &p.record)
		}
		return
	}
	p.file = ""
	p.onDisk.reset()
}

// judgeRestored checks that a server begins a life with all that its earlier lives have told others.
func (n *node) judgeRestored() {
	p := &n.promises
	p.buffer = n.replica().AppendCheckpoint(p.buffer[:0])
	p.restored.reset()
	p.restored.read(p.buffer, &p.record)
	lacks, id := p.restored.lackOfSlots(p.told.view, p.told.slots), paxos.ID{}
	for s, list := range p.told.commands {
		for i := int(p.restored.executed[s]); i < len(list) && lacks == ""; i++ {
			id = paxos.ID{Server: s, Number: uint32(i + 1)}
			if has := p.restored.get(id); has.with(list[i]) != has {
				lacks = list[i].lack(has, id)
			}
		}
	}
	if lacks != "" {
		n.world.violate(checker.Durability, "promise-forgotten", n.id(), about(kindsOfPromises, n.id(), id),
			"n%d starts without %s, of which it has told other servers", n.Proc, lacks)
	}
}
