package experiments

// Any change can make a rare failure go away. So a suspected cause gets pairs of placebo trials, with and without it, which all go
// a little differently on purpose. A failure that recurs by chance, however often, passes this test in about 1 % of the cases.

const (
	recurrencesNeeded = 4 // before as many trials with the cause have passed
	mostPlaceboTrials = 2 * (2*recurrencesNeeded - 1)
)

// outlastsPlacebos reports whether a failure never shows without its cause, and mostly does with it. The placebos count from 1.
func outlastsPlacebos(passesWithout, failsWith func(placebo int) bool) bool {
	for failed, passed := 0, 0; failed < recurrencesNeeded; {
		placebo := failed + passed + 1
		if passed == recurrencesNeeded || !passesWithout(placebo) {
			return false
		}
		if failsWith(placebo) {
			failed++
		} else {
			passed++
		}
	}
	return true
}
