// Package fisher has Fisher's exact test, with one side.
package fisher

import "math"

// negligible is the share of a sum below which the further terms are left out.
const negligible = 1e-9

// Chance returns the probability that at least so many runs of a sample fail, if it has the same rate as another one.
func Chance(failed, runs, otherFailed, otherRuns uint64) (sum float64) {
	own, other, failing := float64(runs), float64(otherRuns), float64(failed)+float64(otherFailed)
	for k := float64(failed); k <= min(failing, own); k++ {
		term := math.Exp(logChoices(own, k) + logChoices(other, failing-k) - logChoices(own+other, failing))
		sum += term
		if term <= sum*negligible { // the terms fall from here on
			break
		}
	}
	return sum
}

func logChoices(n, k float64) float64 {
	all, _ := math.Lgamma(n + 1)
	taken, _ := math.Lgamma(k + 1)
	left, _ := math.Lgamma(n - k + 1)
	return all - taken - left
}
