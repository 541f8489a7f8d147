package paxos

// Event is a step of a protocol that judges, counters and explanations want to know of.
type Event uint8

// cluster/events.go has a sentence for each event.
const (
	Proposed Event = iota
	ProposedAgain
	Voted
	Decided
	Learned
	Executed
	SentSnapshot
	Installed
	Recovers
	Promised
	GaveWay
	FoundCommit
	FoundVote

	// EPaxos has these. The comments name the rules of its recovery.
	PreVoted
	FastPath
	SlowPath
	Cycle
	FoundCoordinator // 2
	FoundTooFew      // 3
	Validates        // 4
	Checked
	FoundNoObstacle // 5
	FoundCommittedObstacle
	FoundOutsideObstacle
	Waits // 6
	ObstaclesGone
	ObstacleCommitted
	ObstacleWaits
	LateCommit
	LateVote
	LateCoordinator

	// SDPaxos has these.
	Offers
	FoundNothing
	Assigned
	Ordered
	AnsweredWithMajority
	AnsweredWithTwo
	Stands
	Supports
	KeptOwnLog
	TookOtherLog
	HeardSequencer
	NoHoles
	FilledHoles
	Follows
	DroppedSlots

	Events // the number of events
)

// Note is an event with its subject. Each event uses only some fields.
type Note struct {
	Event     Event
	Instance  *Instance // nil if the event is about no command
	Value     Value
	Execution Execution
	Report    *State // in an answer to Recover
	Other     ID     // an obstacle
	Peer      int
	Servers   Set
	// First and Last are slots.
	First, Last uint32
}

// Noting returns a note for Env.Note, which is valid until the next call. in may be nil.
func (r *Replica) Noting(e Event, in *Instance) *Note {
	r.note = Note{Event: e, Instance: in}
	return &r.note
}

// Tell reports an event that the state of its command explains.
func (r *Replica) Tell(e Event, in *Instance) { r.Env.Note(r.Noting(e, in)) }
