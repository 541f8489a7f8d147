package usage

import (
	"fmt"

	"github.com/spf13/cobra"

	"raftsim/internal/run/further"
	"raftsim/internal/tools/shrink"
)

// AddExperiments gives a command the flag --experiments.
func AddExperiments(cmd *cobra.Command, limit *further.Limit) {
	cmd.Flags().Var(limit, "experiments", "look this long for the missing sync or wrong clock behind each failure, or off; not if --known needs the result")
}

// ViolationCodes ends the help of the commands that need a run with a violation.
const ViolationCodes = "Exit codes: 0 the run shows the violation, 3 it does not."

// AddPassingFlag gives a command the flag --passing.
func AddPassingFlag(cmd *cobra.Command, runs *uint64) {
	cmd.Flags().Uint64Var(runs, "passing", 0, "make `N` passing runs of real servers to find the rare log lines (default: use the counts in FILE)")
}

// FewestDisturbances is the default of the flag --fewest.
const FewestDisturbances = "disturbances"

// MeasureOf reads the flag --fewest.
func MeasureOf(fewest string) (shrink.Measure, error) {
	switch fewest {
	case FewestDisturbances:
		return shrink.Disturbances, nil
	case "deliveries":
		return shrink.Deliveries, nil
	}
	return 0, fmt.Errorf("--fewest %q: one of disturbances, deliveries", fewest)
}

// SimilarRuns is the default of --search.
const SimilarRuns = 100

// AtViolation stands for the step of the violation.
const AtViolation = "violation"
