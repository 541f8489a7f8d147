package gotest

import (
	"slices"
	"strings"
)

// ProvenPasses counts the tests and subtests that have passed, but not those whose subtests have all skipped, nor fuzz tests
// without an input. Package testing passes such a test, although it may have checked nothing.
func ProvenPasses(passed, skipped []string) (count int) {
	hasSubtests, isProven := map[string]bool{}, map[string]bool{}
	for _, test := range slices.Concat(passed, skipped) {
		for name := range withOuter(test) {
			hasSubtests[name] = hasSubtests[name] || name != test
		}
	}
	for _, test := range passed {
		needsSubtests := hasSubtests[test] || strings.HasPrefix(test, "Fuzz") && topLevel(test) == test
		for name := range withOuter(test) {
			isProven[name] = isProven[name] || !needsSubtests
		}
	}
	for _, test := range passed {
		if isProven[test] {
			count++
		}
	}
	return count
}
