package kind

// A run of real servers has a counter for each of their assertions. These differ from run to run, and come after all others.
const (
	GroupAssertions = "assertions"
	AssertionPrefix = "assertion " // the name of the assertion follows
)
