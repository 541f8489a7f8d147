package abi

// These are further kinds of SimReport, from programs with package raftstate. The guest does not wait for the host.
const (
	SimStateCallers = SimCountsVote + 1 + iota // the text has the return addresses of the next report
	SimState                                   // the text is a message; the arguments are the cluster and the owner of the goroutine
)
