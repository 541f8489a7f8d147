//go:build !js

package interrupt

import "syscall"

// hangup is the signal at the end of a terminal session.
const hangup = syscall.SIGHUP
