package watch

import (
	"raftsim/faults"
	"raftsim/internal/cores/watch/facts"
	"raftsim/raft"
	"raftsim/sim"
)

// others tells the watchers in the packages below this one what they need to know from each other, and from this package.
type others struct{ n *Server }

func (o others) Request() *raft.Message                { return o.n.beliefs.Request() }
func (o others) IsReordered(term uint64) bool          { return o.n.beliefs.IsReordered(term) }
func (o others) WrittenTerm() uint64                   { return o.n.beliefs.WrittenTerm() }
func (o others) Lost() raft.EntryID                    { return o.n.beliefs.Lost() }
func (o others) OwesNothing(members faults.Side) bool  { return o.n.owesNothing(members) }
func (o others) OwnCommit() (term uint64, at sim.Time) { return o.n.owed.term, o.n.owed.committed }

func (o others) Follower(id uint64) *facts.Follower {
	if id > uint64(len(o.n.followers)) {
		return nil
	}
	return &o.n.followers[id-1].Follower
}

func (o others) OwedRead(term uint64) (asker uint64, isOwed bool) {
	if owed := &o.n.owed; owed.term == term && len(owed.reads) > 0 {
		return owed.reads[0].from, true
	}
	return 0, false
}

func (o others) IsUntouched(client, seq uint64) bool {
	return o.n.kept.current == operationID{client, seq} && o.n.response == requestResponse{}
}
