package recordfile

import (
	"regexp"
	"strings"

	"raftsim/checker"
)

// Records of commit 57fe1b96 and earlier have only the detail of a violation, with these forms in it.
var (
	olderOperations = regexp.MustCompile(`: c\d+#\d+ [^:]* -> .* \[step [^\]]*\]`)
	olderRemark     = regexp.MustCompile(` \(this case (?:does not )?needs? the disk model .*\)$`)
)

func olderParts(v *checker.Violation) checker.Parts {
	p := checker.Parts{Operations: olderOperations.FindString(v.Detail), OnCase: olderRemark.FindString(v.Detail)}
	if v.Rule == "not-linearizable" && strings.Contains(v.Mark, " ") { // a single word only names the operation
		p.Headline = v.Mark
	}
	if v.Rule == "own-judge" {
		_, p.Headline, _ = strings.Cut(strings.TrimSuffix(v.Detail, p.OnCase), " says that ")
	}
	return p
}
