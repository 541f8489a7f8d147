package interrupt

import "os"

// hangup is the signal at the end of a terminal session. A browser has no signals.
var hangup = os.Interrupt
