//go:build unix

package campaign

import (
	"syscall"
	"time"
)

// cpuTime returns that of this process, and of its children that have ended.
func cpuTime() (sum time.Duration) {
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var used syscall.Rusage
		_ = syscall.Getrusage(who, &used) // it fails only for wrong arguments
		sum += time.Duration(used.Utime.Nano() + used.Stime.Nano())
	}
	return sum
}
