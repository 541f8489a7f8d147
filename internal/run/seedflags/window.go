package seedflags

// RealServers is the option workload.application of the servers of a cluster.toml.
const RealServers = "native"

// These are two purposes of real servers that package scenarios must know. In a case with the first line, the fault
// window waits until the cluster has formed. Its run records the second line, with the time that it has waited. The
// explicit case has a longer window in place of both, so that all its times count from the start.
const (
	PurposeWindowWaits  = 103
	PurposeWindowWaited = 104
)

// These are the purposes of the lines that package internal/past/versions must know.
const (
	PurposeInspections   = 98
	PurposeSweep         = 108
	PurposeBulk          = 164
	PurposeReadAtOnce    = 230
	PurposeUnlimitedBulk = 231
)
