package fingerprint

import "slices"

// Most is the number of cases with different fingerprints that a finding keeps.
const Most = 5

const (
	disjoint = 100          // the distance of two sets without a common element
	apart    = disjoint / 2 // the least distance of two cases that are both kept
)

// Choose returns at most Most cases whose fingerprints are far apart, in their order. It always keeps the first one.
// It takes O(n) for n cases, and adding a case to its result is the same as adding it to its input.
//
// Of the two cases that are most alike, the later one gives way. The runs of one bug have its calls and its lines in
// common, whatever else they log. A run of another bug lacks these, so it is farther from them than they are from each
// other. So it gets a place even if it comes once, and after thousands of them.
func Choose[Case any](cases []Case, of func(Case) Fingerprint) (kept []Case) {
	for _, c := range cases {
		kept = append(kept, c)
		later, least := 0, 0
		for j := 1; j < len(kept); j++ {
			for i := range j {
				if d := distance(of(kept[i]), of(kept[j])); later == 0 || d <= least {
					later, least = j, d
				}
			}
		}
		if later > 0 && (least < apart || len(kept) > Most) {
			kept = slices.Delete(kept, later, later+1)
		}
	}
	return kept
}

// Alike reports whether Choose keeps only one of two cases with these fingerprints.
func Alike(a, b Fingerprint) bool { return distance(a, b) < apart }

// distance gives the operation half the weight, because one bug often harms several.
func distance(a, b Fingerprint) int {
	return setDistance(a.Calls, b.Calls) + setDistance(a.Operation, b.Operation)/2 + setDistance(a.Lines, b.Lines)
}

// setDistance returns the share of the elements that only one set has (the Dice distance), from 0 to disjoint.
func setDistance(a, b string) int {
	if a == b {
		return 0
	}
	return disjoint * (len(without(a, b)) + len(without(b, a))) / (len(elements(a)) + len(elements(b)))
}
