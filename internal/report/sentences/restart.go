package sentences

import "strings"

// The name of a wrong response can end with one of these.
const (
	NoRestart      = "without a restart"
	AfterRestart   = "after a restart"
	AfterPowerLoss = "after a power loss"
)

// EndsWithRestart reports whether an identity has such an end. Then it is also the older name of the same harm after a
// disk replacement.
func EndsWithRestart(identity string) bool {
	return strings.HasSuffix(identity, NoRestart) || strings.HasSuffix(identity, AfterRestart) || strings.HasSuffix(identity, AfterPowerLoss)
}
