package world

import "raftsim/internal/cores/watch"

// These names of package watch remain available here for existing code.

type (
	Behind         = watch.Behind
	Counts         = watch.Counts
	Metered        = watch.Metered
	Meter          = watch.Meter
	Narrator       = watch.Narrator
	Number         = watch.Number
	OwnCount       = watch.OwnCount
	PracticeCounts = watch.PracticeCounts
	RoutingCounts  = watch.RoutingCounts
	Situation      = watch.Situation
	SituationSpec  = watch.SituationSpec
)

// Situations returns all situations, by number.
func Situations() [len(Counts{}.Situations)]SituationSpec { return watch.Situations() }

const (
	SituationCommitted                = watch.SituationCommitted
	SituationCommitLearnt             = watch.SituationCommitLearnt
	SituationForwarded                = watch.SituationForwarded
	SituationOwnLogAnswer             = watch.SituationOwnLogAnswer
	SituationNoMajorityWrite          = watch.SituationNoMajorityWrite
	SituationCommittedAfterReturn     = watch.SituationCommittedAfterReturn
	SituationUncommittedLost          = watch.SituationUncommittedLost
	SituationUncommittedSurvives      = watch.SituationUncommittedSurvives
	SituationLeaderLostBeforeMajority = watch.SituationLeaderLostBeforeMajority
	SituationLeaderLostBeforeCommit   = watch.SituationLeaderLostBeforeCommit
	SituationLeaderLostBeforeTelling  = watch.SituationLeaderLostBeforeTelling
	SituationOldTermNotCounted        = watch.SituationOldTermNotCounted
	SituationOldTermCommitted         = watch.SituationOldTermCommitted
	SituationHeadOfLineBlocked        = watch.SituationHeadOfLineBlocked
	SituationOutcomeUnknown           = watch.SituationOutcomeUnknown
	SituationTwoLeaders               = watch.SituationTwoLeaders
	SituationCutOffLeaderWrite        = watch.SituationCutOffLeaderWrite
	SituationOldLeaderDeposed         = watch.SituationOldLeaderDeposed
	SituationLeaderGaveUp             = watch.SituationLeaderGaveUp
	SituationSurplusOverwritten       = watch.SituationSurplusOverwritten
	SituationSplitVote                = watch.SituationSplitVote
	SituationOlderLogRefused          = watch.SituationOlderLogRefused
	SituationVoteTaken                = watch.SituationVoteTaken
	SituationTermsSkipped             = watch.SituationTermsSkipped
	SituationExLeaderReached          = watch.SituationExLeaderReached
	SituationHeldForLeader            = watch.SituationHeldForLeader
	SituationReforwarded              = watch.SituationReforwarded
	SituationDuplicateSuppressed      = watch.SituationDuplicateSuppressed
	SituationEarlyHeld                = watch.SituationEarlyHeld
	SituationRemovedStands            = watch.SituationRemovedStands
	SituationChangeRefused            = watch.SituationChangeRefused
)
