package sentences

// The name of a wrong response can end with one of these.
const (
	NoRestart      = "without a restart"
	AfterRestart   = "after a restart"
	AfterPowerLoss = "after a power loss"
)
