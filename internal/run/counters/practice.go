package counters

// PracticeCounts counts how often the usual optimisations of Raft implementations took effect.
// It is not part of the digest.
type PracticeCounts struct {
	Batched      uint64 // appends with more than one entry
	Pipelined    uint64 // appends sent before the previous one was answered
	InTurn       uint64 // without pipelining: appends sent after the previous one was answered
	BeforeSync   uint64 // appends with entries that were not yet on the leader's own disk
	AppliedLater uint64 // times that a server did not wait for committed entries to be applied
	// Operations that a sticky client sent to the server that had answered it last.
	Stays uint64
}

// numbers returns the counts with names that do not change.
func (c *PracticeCounts) numbers() []Number {
	return []Number{
		{"practice", "appends_batched", &c.Batched, "appends with more than one entry"},
		{"practice", "appends_pipelined", &c.Pipelined, "appends that left before the one before was answered"},
		{"practice", "appends_in_turn", &c.InTurn, "appends that left when the last one was answered, where pipelining is off"},
		{"practice", "appends_before_sync", &c.BeforeSync, "appends with entries that were not on the leader's own disk yet"},
		{"practice", "applied_later", &c.AppliedLater, "committed entries were handed over to be applied, and the server went on"},
		{"practice", "clients_stayed", &c.Stays, "operations that began at the server that had answered their client last"},
	}
}
