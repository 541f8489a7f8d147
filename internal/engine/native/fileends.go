package native

// All mirrors of a guest without C share one real file, so the real kernel raises no SIGBUS past the end of one.
// The pages there are holes, and an access fills its hole. The host looks for that before it serves the next calls.
// Nothing else fills them: MAP_POPULATE, MADV_WILLNEED and mlock do not reach the real kernel.

import (
	"fmt"
	"slices"

	"raftsim/internal/engine/abi"
	"raftsim/internal/engine/linux"
)

const pageSize = 4096

func wholePages(size int64) int64 { return (size + pageSize - 1) &^ (pageSize - 1) }

// watchEnds follows each change of the mappings, or of the size of a mapped file.
func (p *Process) watchEnds() {
	if p.guest.hasChannel {
		return
	}
	before := len(p.pastEnd)
	p.pastEnd = p.pastEnd[:0]
	for _, m := range p.mappings {
		switch {
		case m.offset+m.size <= wholePages(m.mirror.size):
		case hasExactHoles():
			p.pastEnd = append(p.pastEnd, m)
		default:
			p.hasUnwatchedEnd = true
			p.config.Limited.Note(linux.RefusedCall, "mmap (SIGBUS, which needs shared memory without huge pages)")
		}
	}
	if before+len(p.pastEnd) > 0 {
		p.touchFiles()
	}
}

// HasUnwatchedEnd reports whether the process could touch such a page unseen, because the real kernel hides the holes.
func (p *Process) HasUnwatchedEnd() bool { return p.hasUnwatchedEnd }

// isWatched reports whether a predicted write could hide an access past the end, or look like one.
func (m *mirror) isWatched() bool {
	return slices.ContainsFunc(m.p.pastEnd, func(other *mapping) bool { return other.mirror == m })
}

// firstAbsent returns the offset of the first page of a mapping that its file does not have.
func (m *mapping) firstAbsent() int64 { return max(m.offset, wholePages(m.mirror.size)) }

// checkEnds ends a process that has touched such a page. Its queued calls may depend on that, so they have no effect.
func (p *Process) checkEnds() {
	for _, m := range p.pastEnd {
		offset := m.mirror.memory.nextData(m.mirror.base+m.firstAbsent()) - m.mirror.base
		if offset < m.offset+m.size {
			p.checkQueuedBuffers()
			p.raiseBusError(m, offset)
			return
		}
	}
}

func (p *Process) raiseBusError(m *mapping, offset int64) {
	const sigBus = 7
	access := fmt.Sprintf("access past the end of the mapped file %s, in the page at offset %d of %d bytes", m.path, offset, m.mirror.size)
	switch {
	case p.state == ended:
	case p.binary.memoryUse().mayRecover:
		p.end(Exit{Err: &UnsupportedError{Feature: RecoveredFault, Name: access}})
	default:
		output := p.config.ErrorOutput
		if output == nil {
			output = p.config.Output
		}
		if output != nil {
			output([]byte("\nfatal error: SIGBUS: " + access + "\n"))
		}
		p.end(Exit{Signal: sigBus})
	}
}

// checkQueuedBuffers is checkBuffer for the bytes that the guest has already copied.
func (p *Process) checkQueuedBuffers() {
	const read, mostVectors = 0, 1024
	h, c := p.guest.header, &p.call
	for at := int64(0); at < h.Queued; {
		at = c.read(h, at)
		if at < 0 || uint64(c.Number) >= abi.SimCalls {
			return
		}
		if c.Number == read && c.Predicted != 0 {
			p.checkBuffer(c.Args[1], c.Result)
		}
		lengths := c.Lengths[:]
		for i, kind := range h.Kinds[c.Number] {
			switch kind {
			case abi.SimUnused, abi.SimNumber:
				continue
			case abi.SimVector:
				for v := range slices.Chunk(p.peek(c.Args[i], 16*min(c.Args[i+1], mostVectors)), 16) {
					p.checkBuffer(word(v, 0), word(v, 1))
				}
			case abi.SimString:
				p.checkBuffer(c.Args[i], lengths[0]+1)
			default:
				p.checkBuffer(c.Args[i], lengths[0])
			}
			lengths = lengths[1:]
		}
	}
}

// checkBuffer refuses the current call if its buffer lies past the end of a file.
func (p *Process) checkBuffer(at, size int64) {
	for _, m := range p.pastEnd {
		if max(at, m.at+m.firstAbsent()-m.offset) < min(at+size, m.at+m.size) {
			p.refuseBuffer(p.call.Number)
			return
		}
	}
}

func (p *Process) refuseBuffer(number int64) int64 {
	return p.end(Exit{Err: &UnsupportedError{Feature: BadBuffer, Name: nameOf(number)}})
}
