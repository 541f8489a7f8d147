package native

import (
	"slices"

	"raftsim/internal/engine/linux"
	"raftsim/internal/run/disk"
)

const msAsync, msInvalidate, msSync = 1, 2, 4

// syncMapping is msync(2).
func (p *Process) syncMapping(c *call) int64 {
	from, to, flags := c.Args[0], c.Args[0]+wholePages(c.Args[1]), c.int(2)
	hasBadFlags := flags&^(msAsync|msInvalidate|msSync) != 0 || flags&^msInvalidate == msAsync|msSync
	switch {
	case from%pageSize != 0 || hasBadFlags:
		return failure(linux.EINVAL)
	case to < from:
		return failure(linux.ENOMEM)
	}
	var first *mapping
	var spans []disk.Span
	var result int64
	for from < to {
		m, end := p.firstPart(from, to)
		if m == nil {
			if mapped, _ := p.realBytes(from, end); mapped < end-from {
				result = failure(linux.ENOMEM) // Linux still syncs the other parts
			}
		} else if m.shared {
			p.checkProtection(m)
			if first == nil {
				first = m
			} else if m.mirror != first.mirror {
				return p.lackPart(c, "for several files")
			}
			spans = append(spans, disk.Span{From: m.offset + from - m.at, To: m.offset + end - m.at})
		}
		from = end
	}
	return p.syncSpans(c, first, spans, result)
}

// firstPart returns the mapping with which a range begins, or nil, and where that part ends. Newer mappings hide older ones.
func (p *Process) firstPart(from, to int64) (*mapping, int64) {
	for _, m := range slices.Backward(p.mappings) {
		if from < m.at {
			to = min(to, m.at)
		} else if from < m.at+m.size {
			return m, min(to, m.at+m.size)
		}
	}
	return nil, to
}

// syncSpans ends msync for the file of m, which may be nil.
func (p *Process) syncSpans(c *call, m *mapping, spans []disk.Span, result int64) int64 {
	if m == nil {
		return result
	}
	for owner := range p.All {
		for _, other := range owner.mappings {
			if other.mirror == m.mirror {
				if errno := p.storeMapping(other); errno != 0 || p.state == ended {
					return failure(errno)
				}
			}
		}
	}
	if c.Args[2]&msSync == 0 {
		return result
	}
	return p.await(c, result, func(done func(linux.Errno)) linux.Errno { return m.handle.Sync(spans, done) })
}
