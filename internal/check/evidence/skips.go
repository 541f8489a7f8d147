package evidence

import (
	"slices"
	"strings"
)

// WithSkips ends the name of a Go test in checker.Violation.Tests if some of its subtests have skipped.
const WithSkips = "+skips"

// OnlySkips reports whether a name of [Counts.Passed] has subtests, and none of the innermost ones has passed.
func OnlySkips(passed ByName, test string) bool {
	inner := subtestsOf(passed, test)
	isProven := func(c Count) bool { return c.Count > 0 && len(subtestsOf(inner, c.Name)) == 0 }
	return len(inner) > 0 && !slices.ContainsFunc(inner, isProven)
}

func subtestsOf(passed ByName, test string) ByName {
	first, _ := passed.search(test + "/")
	end := first
	for end < len(passed) && strings.HasPrefix(passed[end].Name, test+"/") {
		end++
	}
	return passed[first:end]
}
