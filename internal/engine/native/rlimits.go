package native

import (
	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/system"
)

// limit is prlimit(2). It sets the limit at the address wanted, and writes the former one to the address old. Each may be 0.
func (p *Process) limit(c *call, target *Process, resource int, wanted, old int64) int64 {
	if resource < 0 || resource >= len(p.limits) {
		return failure(linux.EINVAL)
	}
	former := target.limits[resource]
	isByLoader := !p.isGoProgram() && p.thread == nil // as each Go program, it raises the limit of open files
	if wanted != 0 && !isByLoader {
		const size = 16
		raw := p.fetch(wanted, size)
		l := system.Limit{Soft: uint64(word(raw, 0)), Hard: uint64(word(raw, 1))}
		switch {
		case l.Soft > l.Hard:
			return failure(linux.EINVAL)
		case resource == system.OpenFiles && l.Hard > system.MostOpenFiles, l.Hard > former.Hard && p.user() != linux.Root:
			return failure(linux.EPERM)
		case l.Soft < former.Soft && target.cannotEnforce(resource, l.Soft):
			if refusal := p.refuse(c, linux.EPERM); refusal != 0 {
				return refusal
			}
		}
		target.limits[resource] = l
	}
	return p.putWords(old, int64(former.Soft), int64(former.Hard))
}

// cannotEnforce reports whether a lower limit makes calls fail on Linux, but not here. The other limits are never reached: a process
// uses no CPU time, dumps no core, and has neither message queues nor real-time priority.
func (p *Process) cannotEnforce(resource int, limit uint64) bool {
	const fileSize, data, stack, processes, lockedMemory, addresses, pendingSignals, nice = 1, 2, 3, 6, 8, 9, 11, 13
	const mainStack = 8 << 20 // of C code; see simExecute in the overlay
	switch resource {
	case data, addresses:
		return limit < uint64(p.config.Memory)
	case stack: // it does not bound goroutines
		return p.hasC() && limit < mainStack
	case pendingSignals:
		return limit < mostPending
	case processes, lockedMemory, nice:
		return p.user() != linux.Root
	}
	return resource == fileSize
}

// maxDescriptors returns the lowest number that a new descriptor cannot have.
func (p *Process) maxDescriptors() int { return int(p.limits[system.OpenFiles].Soft) }
