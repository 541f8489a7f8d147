package contract

// Requests is a set of kinds of requests that a consensus core can get from operators and clients.
type Requests uint16

const (
	RemoveLastVoter Requests = 1 << iota
	RemoveStranger
	AddMemberAgain
	AddVoter
	RemoveFollower
	RemoveLeader
	ChangeDuringChange
	ChangeSeveral
	AddLearner
	PromoteLearner
	DemoteVoter
	TransferToVoter
	TransferToUnfit
	ConfirmRead
	ReadByLease
)

// RequestUse has the requests that the abilities of a core allow, and those that runs have made.
type RequestUse struct{ Possible, Made Requests }

// Add adds further runs.
func (u *RequestUse) Add(other RequestUse) {
	u.Possible |= other.Possible
	u.Made |= other.Made
}

// NeverMade returns words for each possible request that no run has made. They follow "asked the core to".
func (u RequestUse) NeverMade() (names []string) {
	for i, name := range [...]string{
		"remove the last voter", "remove a non-member", "add a member twice", "add a voter", "remove a follower", "remove the leader",
		"begin a change during another one", "change several members at once", "add a learner", "promote a learner", "demote a voter",
		"hand over to another voter", "hand over to itself or a non-voter", "confirm a read", "read by its lease",
	} {
		if u.Possible&^u.Made&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return names
}
