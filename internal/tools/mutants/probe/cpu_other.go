//go:build !unix

package probe

import "time"

// cpuTime returns the time since the start. It is an upper limit for the CPU time of one thread.
func cpuTime() time.Duration { return time.Since(began) }

var began = time.Now()
