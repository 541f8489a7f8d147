package kind

// A run of real servers has a counter for each of their assertions. These differ from run to run, and come after all others.
const (
	GroupAssertions = "assertions"
	AssertionPrefix = "assertion " // the name of the assertion follows
)

// Each milestone that cluster.toml does not list gets such a counter, too.
const (
	GroupUnlisted     = "unlisted milestones"
	MilestonePrefix   = "milestone "
	FurtherMilestones = "milestones with further names" // counts those beyond the limit of names
)

// HasOwnNames reports whether programs name the counters of a group, so that runs differ in them.
func HasOwnNames(group string) bool { return group == GroupAssertions || group == GroupUnlisted }
