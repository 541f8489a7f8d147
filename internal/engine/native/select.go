package native

import (
	"slices"

	"raftsim/internal/engine/linux"
)

// selectReady is select(2) and pselect6(2).
func (p *Process) selectReady(c *call) int64 {
	unit := int64(nanoseconds)
	if c.Number != sysPselect {
		unit = microseconds
	}
	timeout, errno := timeoutIn(c.in[0], unit)
	if errno != 0 || c.int(0) < 0 {
		return failure(linux.EINVAL)
	}
	const usualSetSize = 1024
	count := min(c.int(0), max(len(p.descriptors), usualSetSize))
	size, ready := (count+63)/64*8, int64(0)
	// The third set is for urgent data, which no socket has.
	wanted := [...]uint32{epollIn | linux.POLLHUP | linux.POLLERR, epollOut | linux.POLLERR, 0}
	p.scratch = slices.Grow(p.scratch[:0], len(wanted)*size)
	sets := p.scratch[:len(wanted)*size]
	clear(sets)
	for i, events := range wanted {
		asked := p.fetch(c.Args[1+i], int64(size))
		for fd := range count {
			switch o, bit := p.open(fd), byte(1)<<(fd%8); {
			case asked[fd/8]&bit == 0:
			case o == nil:
				return failure(linux.EBADF)
			case o.readiness()&events != 0:
				sets[i*size+fd/8] |= bit
				ready++
			}
		}
	}
	if ready == 0 {
		ready = p.waitFor(c, &p.anything, timeout, 0)
	}
	if ready != later {
		p.putTime(c.Args[4], p.timeLeft(c, timeout), unit)
	}
	if ready >= 0 {
		for i := range wanted {
			p.put(c.Args[1+i], sets[i*size:][:size])
		}
	}
	return ready
}
