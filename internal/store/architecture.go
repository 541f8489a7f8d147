package store

// On another architecture, the same source has another hash, and a seed gives another run. So runs and replays there would
// look like those of a fix. They count only once the finding has shown on that architecture.

import "cmp"

// PlainArchitecture is the architecture that Build.Architecture does not name.
const PlainArchitecture = "amd64"

// otherArchitecture returns what a build lacks if the finding has shown only on another architecture, or "".
func (t *track) otherArchitecture(b Build) (lacking string) {
	for at := range t.hits {
		if at.architecture == b.Architecture {
			return ""
		}
		lacking = max(lacking, "the architecture "+cmp.Or(at.architecture, PlainArchitecture))
	}
	return lacking
}
