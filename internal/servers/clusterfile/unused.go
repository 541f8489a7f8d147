package clusterfile

import (
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/check/evidence"
)

var keyUnused = declare(snapshotKeys, "unused", aList(), about{
	doc: "The parts of snapshot handling that your servers never use, by their names in the campaign's summary. A campaign then " +
		"does not demand that its runs reach these parts. The report mentions the omitted check as an exemption.",
	example: `["install"]`,
})

var (
	functionName = regexp.MustCompile(`^[^\s"\\/.()*]+\.[^\s"\\/]*[\pL\d_\]]$`)
	snapshotWord = regexp.MustCompile(`(?i:snapshot|compact|checkpoint)|(Snap|\bsnap)s?([^a-z]|$)`)
)

// IsSnapshotCode reports whether a function has a name about snapshots, compaction or checkpoints. A closure has no name.
func IsSnapshotCode(function string) bool {
	return snapshotWord.MatchString(function) && functionName.MatchString(function)
}

// readUnused accepts a function that the program lacks, because one file serves several builds.
func readUnused(t table) []string {
	entries := keyUnused.read(t)
	for i, entry := range entries {
		switch {
		case slices.Contains(entries[:i], entry):
			keyUnused.fail(t, "%q is in the list twice", entry)
		case !slices.Contains(evidence.Uses(), entry) && !IsSnapshotCode(entry):
			keyUnused.fail(t, `%q: must be %s, or a function that the summary names as snapshot code, like "main.(*store).compact"`,
				entry, strings.Join(evidence.Uses(), ", "))
		}
	}
	return entries
}
