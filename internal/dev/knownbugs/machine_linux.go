package main

import (
	"os"
	"syscall"
)

// cpuSeconds returns the user and system time of this process and of its children that have ended. A run ends all its guests.
func cpuSeconds() (sum float64) {
	for _, who := range [...]int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var u syscall.Rusage
		_ = syscall.Getrusage(who, &u) // it fails only for wrong arguments
		sum += float64(u.Utime.Nano()+u.Stime.Nano()) / 1e9
	}
	return sum
}

// tryLock locks a folder until it is closed, unless another process has locked it.
func tryLock(folder *os.File) bool {
	return syscall.Flock(int(folder.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) == nil
}
