package recordfile

import (
	"regexp"

	"raftsim/checker"
)

// Records of commit 57fe1b96 and earlier have only the detail of a violation, with these forms in it.
var (
	olderOperations = regexp.MustCompile(`: c\d+#\d+ [^:]* -> .* \[step [^\]]*\]`)
	olderRemark     = regexp.MustCompile(` \(this case (?:does not )?needs? the disk model .*\)$`)
)

func olderParts(detail string) checker.Parts {
	return checker.Parts{Operations: olderOperations.FindString(detail), OnCase: olderRemark.FindString(detail)}
}
