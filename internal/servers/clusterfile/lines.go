package clusterfile

import (
	"bytes"
	"strings"
)

// gap stands for any text in the part of a line that the keys ready, leads and formed name.
const gap = "${any}"

// keepingGaps returns a text in which Place.Expand leaves the gaps.
func keepingGaps(text string) string { return strings.ReplaceAll(text, gap, "$"+gap) }

// LineHas reports whether a line of a log has such a part. No line has the part "".
func LineHas(line []byte, part string) bool {
	for piece := range strings.SplitSeq(part, gap) {
		at := bytes.Index(line, []byte(piece))
		if at < 0 {
			return false
		}
		line = line[at+len(piece):]
	}
	return part != ""
}
