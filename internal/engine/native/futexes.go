package native

// This file has the futexes and robust mutexes that processes share. Each guest keeps its own waiters.

import (
	"slices"

	"raftsim/internal/engine/abi"
)

// sharedPart is a range of addresses that shows a real file from an offset on.
type sharedPart struct {
	memory           memoryFile
	at, size, offset int64
}

func (p *Process) sharedParts(yield func(sharedPart) bool) {
	for _, m := range p.mappings {
		if m.shared && !yield(sharedPart{memory: m.mirror.memory, at: m.at, size: m.size, offset: m.offset}) {
			return
		}
	}
	for _, a := range p.attachments {
		if !yield(sharedPart{memory: a.memory, at: a.at, size: a.size}) {
			return
		}
	}
}

// addressesIn returns where another process has the byte of a file or a segment that p has at an address. Anonymous memory has the same
// address in all processes that share it.
func (p *Process) addressesIn(other *Process, at int64) (addresses []int64, isAnonymous bool) {
	for own := range p.sharedParts {
		if at < own.at || at >= own.at+own.size {
			continue
		}
		offset := own.offset + at - own.at
		for part := range other.sharedParts {
			if part.memory == own.memory && part.offset <= offset && offset < part.offset+part.size {
				addresses = append(addresses, part.at+offset-part.offset)
			}
		}
		return addresses, false
	}
	return []int64{at}, true
}

// wakeOthers is abi.SimWakesOthers. A stopped thread takes no wake from the others, because Linux ends its wait at the stop.
func (p *Process) wakeOthers(c *call) (woken int64) {
	at, bits, most, origin := c.Args[0], c.Args[1], c.Args[2], c.Args[3]
	for other := range p.All {
		if other == p || !other.alive() || other.signalHeader().SharedWaiters == 0 {
			continue
		}
		addresses, isAnonymous := p.addressesIn(other, at)
		for _, address := range addresses {
			switch {
			case other.config.member.stopped, isAnonymous && origin == 0: // a thread may wake without a reason
				other.events = append(other.events, abi.SimEvent{Kind: abi.SimFutexChanges, Data: address})
			case woken < most:
				woken += other.chooseWaiters(abi.SimFutexWake{At: address, Bits: bits, Most: most - woken, Origin: origin})
			}
		}
	}
	return woken
}

// chooseWaiters returns how many threads of a process will wake in its next turn.
func (p *Process) chooseWaiters(wake abi.SimFutexWake) int64 {
	h := p.signalHeader()
	h.Wake = wake
	p.request(abi.SimChoosesWaiters)
	p.events = append(p.events, abi.SimEvent{Kind: abi.SimFutexChanges, Data: abi.SimOnlyChosen})
	return wake.Most - h.Wake.Most
}

// abandonMutexes marks the robust mutexes of a program that ends, for the other processes and for the next start.
func (p *Process) abandonMutexes() {
	hasOthers := p.HasForked() && p.first().alive()
	mapsFile := slices.ContainsFunc(p.mappings, func(m *mapping) bool { return m.writable })
	lostPower := p.config.LostPower != nil && p.config.LostPower()
	if !p.hasC() || p.exit.Err != nil || lostPower || !hasOthers && !mapsFile {
		return
	}
	p.request(abi.SimAbandonsMutexes)
	p.storeMappings(p.mappings)
	for other := range p.All {
		if other != p && other.signalHeader().SharedWaiters > 0 && p.signalHeader().HadMutexes {
			other.events = append(other.events, abi.SimEvent{Kind: abi.SimFutexChanges})
		}
	}
}
