package sentences

// The name of a wrong response can end with one of these.
const (
	NoRestart      = "without a restart"
	AfterRestart   = "after a restart"
	AfterPowerLoss = "after a power loss"
)

// After begins each end of such a name that has a fault.
const After = " after a "
