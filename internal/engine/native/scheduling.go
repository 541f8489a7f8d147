package native

// Linux promises no order of threads to a program without real-time priority. So a process keeps these values, and the seed
// still chooses the order. As in a container, root cannot raise a priority above the usual one.

import "raftsim/internal/engine/linux"

// scheduling has the values that all threads of a process share.
type scheduling struct {
	nice, policy, ioPriority int64
	excluded                 int64 // the processors that sched_setaffinity has left out
}

// ofOneProcess makes the handler of a call whose first argument says that the second one names a process, and not a group or a user.
func ofOneProcess(which int, serve func(p *Process, c *call, target *Process) int64) handler {
	return func(p *Process, c *call) int64 {
		if c.int(0) != which {
			return p.refuse(c, linux.EINVAL)
		}
		return onProcess(1, serve)(p, c)
	}
}

// These are PRIO_PROCESS and IOPRIO_WHO_PROCESS.
const priorityOfProcess, ioPriorityOfProcess = 0, 1

const nicest = 19

func getPriority(_ *Process, _ *call, target *Process) int64 {
	return nicest + 1 - target.scheduling.nice
}

func setPriority(p *Process, c *call, target *Process) int64 {
	if c.int(2) < 0 && p.user() != linux.Root {
		return failure(linux.EACCES)
	}
	if c.int(2) < 0 {
		return p.refuse(c, linux.EACCES)
	}
	target.scheduling.nice = int64(min(c.int(2), nicest))
	return 0
}

func getIOPriority(_ *Process, _ *call, target *Process) int64 { return target.scheduling.ioPriority }

func setIOPriority(p *Process, c *call, target *Process) int64 {
	const classShift, realTime = 13, 1
	if c.int(2)>>classShift == realTime {
		return p.refuse(c, linux.EPERM)
	}
	target.scheduling.ioPriority = int64(uint16(c.Args[2]))
	return 0
}

func getPolicy(_ *Process, _ *call, target *Process) int64 { return target.scheduling.policy }

func setPolicy(p *Process, c *call, target *Process) int64 {
	const usual, batch, idle, resetOnFork = 0, 3, 5, 1 << 30
	policy := c.int(1) &^ resetOnFork
	if policy != usual && policy != batch && policy != idle {
		return p.refuse(c, linux.EPERM)
	}
	target.scheduling.policy = int64(policy)
	return 0
}

// setParameters is sched_setparam(2). Only real-time policies have a priority.
func setParameters(p *Process, c *call, _ *Process) int64 {
	if le.Uint32(p.fetch(c.Args[1], 4)) != 0 {
		return failure(linux.EINVAL)
	}
	return 0
}

func (p *Process) allProcessors() int64 { return 1<<max(p.config.Processors, 1) - 1 }

func getAffinity(p *Process, c *call, target *Process) int64 {
	const size = 8
	return p.putWords(c.Args[2], target.allProcessors()&^target.scheduling.excluded) + size
}

func setAffinity(p *Process, c *call, target *Process) int64 {
	var mask [8]byte
	copy(mask[:], p.fetch(c.Args[2], min(c.Args[1], int64(len(mask)))))
	if word(mask[:], 0)&target.allProcessors() == 0 {
		return p.refuse(c, linux.EINVAL)
	}
	target.scheduling.excluded = ^word(mask[:], 0)
	return 0
}
