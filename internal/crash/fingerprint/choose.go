package fingerprint

import "slices"

// Most is the number of cases with different fingerprints that a finding keeps.
const Most = 5

// These are the largest distances of the fields. The more a field varies between the runs of one bug, the lower is its
// distance. So it fills free places, but cannot push out a case that has another stack, or rare lines of its own.
const (
	ofCalls     = 150
	ofLines     = 100
	ofOperation = 45
	ofLast      = 40
	apart       = 30 // the least distance of two cases that are both kept
)

// Choose returns at most Most cases whose fingerprints are far apart, in their order. It always keeps the first one.
// It takes O(n) for n cases, and adding a case to its result is the same as adding it to its input.
//
// Of the two cases that are most alike, the later one gives way. The runs of one bug have its calls and its lines in
// common, whatever else they log. A run of another bug lacks these, so it is farther from them than they are from each
// other. So it gets a place even if it comes once, and after thousands of them.
func Choose[Case any](cases []Case, of func(Case) Fingerprint) (kept []Case) {
	var prints []Fingerprint
	for _, c := range cases {
		kept, prints = append(kept, c), append(prints, of(c))
		later, least := closestPair(prints)
		if later > 0 && (least < apart || len(kept) > Most) {
			kept, prints = slices.Delete(kept, later, later+1), slices.Delete(prints, later, later+1)
		}
	}
	return kept
}

// closestPair returns the later position of the two fingerprints that are most alike, or 0 without a pair.
func closestPair(prints []Fingerprint) (later, least int) {
	for j := range prints {
		for i := range j {
			if d := distance(prints[i], prints[j]); later == 0 || d <= least {
				later, least = j, d
			}
		}
	}
	return later, least
}

// Alike reports whether Choose keeps only one of two cases with these fingerprints.
func Alike(a, b Fingerprint) bool { return distance(a, b) < apart }

// distance takes for each field the share of the elements that only one side has (the Dice distance). The lines count as if
// there were one more, because a single line comes by chance more often than several do.
func distance(a, b Fingerprint) int {
	return max(
		share(a.Calls, b.Calls, ofCalls, 0), share(a.Lines, b.Lines, ofLines, 1),
		share(a.Operation, b.Operation, ofOperation, 0), share(a.Last, b.Last, ofLast, 1),
	)
}

func share(a, b string, whole, further int) int {
	if a == b {
		return 0
	}
	return whole * (len(without(a, b)) + len(without(b, a))) / (len(elements(a)) + len(elements(b)) + further)
}
