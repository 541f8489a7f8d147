package checker

import "iter"

// An Exemption is a reason for which a judge leaves out a check, or accepts that a demand is not met.
// This file has all of them. A run notes the exemptions that it uses, and its report names them, so a
// pass says what was judged.
//
// What a rule assumes is not an exemption. For example, no rule demands answers from a server that is
// down.
type Exemption uint8

// The numbers may change. Reports and files have the names.
const (
	ExemptNoPreVote Exemption = iota
	ExemptShortFaults
	ExemptIdleClients
	ExemptOnlyAfterFaults
	ExemptChangingMembers
	ExemptSlowInFaults
	ExemptLossyLinks
	ExemptLossyForwarding
	ExemptSharedRotation
	ExemptSlowLeader
	ExemptSlowAnswers
	ExemptSlowSnapshots
	ExemptSlowCatchUp
	ExemptFewPlaces
	ExemptOverload
	ExemptLostReads
	ExemptMajorityLost
	ExemptBrokenClocks
	ExemptVoidLeases
	ExemptWorkTakesTime
	ExemptShortTimeout
	ExemptChangingOptions
	ExemptWaitsForDisk
	ExemptUndecodedDisks
	ExemptSelectedJudges
	ExemptExitOnFullDisk
	ExemptNoAnswerInFaults
	ExemptExitOnDiskError
	ExemptDamagedServer
	ExemptExitAllowed
	ExemptIgnoredAssertion
	ExemptOnlyErrors
	ExemptLeftOutByJudge
	ExemptRetiredServer
	ExemptUnknownTerm
	ExemptLostVotes
	ExemptNoInspections
	ExemptQuietRecovery
	ExemptOtherGodebug
	ExemptTiming
	ExemptLeaseClocks
	ExemptUnusedSnapshots
	ExemptLongRecovery
	ExemptExitAfterChild
	ExemptForgottenState
	ExemptUnseenServers
	ExemptUnseenEntries
	exemptionEnd
)

var exemptions = [exemptionEnd]struct{ name, subject, reason string }{
	ExemptNoPreVote:        {"no-pre-vote", "progress during a part of the faults", "pre-vote or check-quorum is off, or the core does not declare it"},
	ExemptShortFaults:      {"short-faults", "progress during the faults", "they end sooner than a client may wait"},
	ExemptIdleClients:      {"idle-clients", "progress during a part of the faults", "no client had a command under way, or too few to prove an outage"},
	ExemptOnlyAfterFaults:  {"only-after-faults", "progress during the faults", "only a cluster.toml with the key progress demands it"},
	ExemptChangingMembers:  {"changing-members", "progress during a part of the faults", "the membership changed"},
	ExemptSlowInFaults:     {"slow-in-faults", "progress during the faults", "the options, or a fault that lasts, can make responses slower than clients wait"},
	ExemptLossyLinks:       {"lossy-links", "progress during the faults and deadlines of servers", "the network loses or delays most messages of a kind"},
	ExemptLossyForwarding:  {"lossy-forwarding", "progress of one client during the faults", "the leader served others, and all links from this client's quorum to the leader lost messages"},
	ExemptSharedRotation:   {"shared-rotation", "progress of one client", "the case has no line spread, and a load balancer kept the client from the leader"},
	ExemptSlowLeader:       {"slow-leader", "a missing leader", "the options make links, disks or state machines too slow for heartbeats"},
	ExemptSlowAnswers:      {"slow-answers", "progress after the faults", "the options make responses slower than clients wait"},
	ExemptSlowSnapshots:    {"slow-snapshots", "progress after the faults", "a server got parts of a snapshot, which the options make take most of the last phase"},
	ExemptSlowCatchUp:      {"slow-catch-up", "a server that lags at the end, and progress while the majority needs it", "the options make its link, disk, state machine or flow control slow, or the core does not declare FastCatchUp"},
	ExemptFewPlaces:        {"few-places", "progress of one client", "other clients took all places at the leader"},
	ExemptOverload:         {"overload", "progress of one client", "an overloaded server dropped requests and served other clients"},
	ExemptLostReads:        {"lost-reads", "reads after the faults", "a server was busy, and lost reads may take all places of cluster.max_reads"},
	ExemptMajorityLost:     {"majority-lost", "progress after the faults", "half of the voters have lost their data"},
	ExemptBrokenClocks:     {"broken-clocks", "rules about time (progress during the faults, deadlines, ends of sessions)", "a clock exceeded its bound"},
	ExemptVoidLeases:       {"void-leases", "lease reads", "a clock exceeded its bound or stopped"},
	ExemptWorkTakesTime:    {"work-takes-time", "deadlines of servers, their step-downs and the number of their messages", "cluster.apply_cost is set, or cluster.step_cost made their messages wait for too long"},
	ExemptShortTimeout:     {"short-timeout", "needless step-downs and missing leases", "an election timeout or a lease lasts at most two heartbeats"},
	ExemptChangingOptions:  {"changing-options", "entries that one leader holds back", "it has restarted without cluster.parallel_append"},
	ExemptWaitsForDisk:     {"waits-for-disk", "the heartbeats of a leader whose disk hangs", "the core does not declare AsyncWrites"},
	ExemptUndecodedDisks:   {"undecoded-disks", "the bytes on disks", "run.decode_disks is off"},
	ExemptSelectedJudges:   {"selected-judges", "some rules", "the caller of the run selected checkers with RunOptions.Watch"},
	ExemptExitOnFullDisk:   {"exit-on-full-disk", "an exit of the program", "its disk had just refused a write"},
	ExemptNoAnswerInFaults: {"no-answer-in-faults", "responses during the faults", "the first response came after they had ended"},
	ExemptExitOnDiskError:  {"exit-on-disk-error", "an exit of the program", "its disk had just failed a sync or a read"},
	ExemptDamagedServer:    {"damaged-server", "the exits and the progress of one server", "it has read corrupted data from its disk"},
	ExemptExitAllowed:      {"exit-allowed", "some exits or recovered panics", "may_exit or may_recover of cluster.toml permits those, or the server was still joining"},
	ExemptIgnoredAssertion: {"ignored-assertion", "a failed assertion", "cluster.toml has it in ignored_assertions"},
	ExemptOnlyErrors:       {"only-errors", "one kind of operation", "it got only errors, and cluster.toml demands no response to it"},
	ExemptLeftOutByJudge:   {"left-out-by-judge", "a promise", "the checker of the client program called simclient.Exempt; the record of the run has its reason"},
	ExemptRetiredServer:    {"retired-server", "the exits and the progress of one server", "a client has retired it, to remove it from the cluster"},
	ExemptUnknownTerm:      {"unknown-term", "two leaders in a term, for some elections", "the key leads has ${term}, and the log did not give the term"},
	ExemptLostVotes:        {"lost-votes", "two leaders in a term, for the rest of the run", "a server got an empty disk or read corrupted data, so it may vote twice"},
	ExemptNoInspections:    {"no-inspections", "equal replicas", "the seed file lacks the line inspections = yes"},
	ExemptQuietRecovery:    {"quiet-recovery", "a panic that a server has recovered", "its log does not report a panic, and correct code can recover on purpose"},
	ExemptOtherGodebug:     {"other-godebug", "the release with its own GODEBUG defaults", "the case has the option run.outer_godebug"},
	ExemptTiming:           {"allow-timing", "a failed assertion of a Go test", "delays outlasted its sleep or timeout, and --allow-timing permits that"},
	ExemptLeaseClocks:      {"lease-clocks", "the end of some leases", "a lease may be shorter by as much as the clocks of the servers gained or differed during it"},
	ExemptUnusedSnapshots:  {"unused-snapshots", "some snapshot code", "cluster.toml has it in unused under [snapshots]"},
	ExemptLongRecovery:     {"long-recovery", "the deadline of the key recovery", "after bulk writes, the run waited longer for their reads, or for a server with a busy disk"},
	ExemptExitAfterChild:   {"exit-after-child", "an exit without a panic", "a fault had just ended a child process of the server"},
	ExemptForgottenState:   {"forgotten-state", "the rules that compare reported states, for the rest of the run", "a server started without a vote or entries, after its disk was wiped or corrupted"},
	ExemptUnseenServers:    {"unseen-servers", "the quorums of some reported leaders", "a server had not reported its state, or the members changed without State.Voters"},
	ExemptUnseenEntries:    {"unseen-entries", "the rules that compare reported states, for the rest of the run", "a snapshot had entries that no server had reported"},
}

// String returns the name of the exemption, which does not change: "no-pre-vote".
func (e Exemption) String() string { return exemptions[e].name }

// Subject returns what is not judged: "progress during the faults".
func (e Exemption) Subject() string { return exemptions[e].subject }

// Reason returns why it is not judged: "pre-vote or check-quorum is off".
func (e Exemption) Reason() string { return exemptions[e].reason }

// Exemptions is a set of exemptions. The zero value is empty.
type Exemptions uint64

// AllExemptions is the set of all rows of the table.
const AllExemptions Exemptions = 1<<exemptionEnd - 1

// Add adds an exemption to the set.
func (s *Exemptions) Add(e Exemption) { *s |= 1 << e }

// Has reports whether the set has an exemption.
func (s Exemptions) Has(e Exemption) bool { return s>>e&1 != 0 }

// All returns the exemptions of the set, in the order of the table.
func (s Exemptions) All() iter.Seq[Exemption] {
	return func(yield func(Exemption) bool) {
		for e := range exemptionEnd {
			if s.Has(e) && !yield(e) {
				return
			}
		}
	}
}
