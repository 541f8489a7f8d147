package workplan

import (
	"maps"
	"slices"
	"strings"

	"raftsim/internal/check/evidence"
)

// feature is a guarantee with keys of its own in the table [workload]. Each function may be nil.
type feature struct {
	// operations returns the optional operations that it adds to a model.
	operations func(model string) map[string]Answer
	// plan takes its keys.
	plan func(*Plan, *Settings) *SettingError
	// promises adds how much these keys demand.
	promises func(*Plan, *evidence.Tested)
}

func features() []feature {
	return []feature{
		{promises: (*Plan).readPromises},
		{operations: transactionOperations, plan: (*Plan).planTransactions, promises: (*Plan).isolationPromises},
		{operations: leaseOperations, plan: (*Plan).planLeases, promises: (*Plan).leasePromises},
		{operations: positionOperations, plan: (*Plan).planPositions, promises: (*Plan).positionPromises},
		{operations: watchOperations, plan: (*Plan).planWatches, promises: (*Plan).watchPromises},
		{plan: (*Plan).planQueue, promises: (*Plan).queuePromises},
		{promises: (*Plan).assertionPromises},
	}
}

// OptionalOperationsOf returns the operations that a built-in model has only if Settings.Operations names them. Anywhere
// else, such a name is that of an unjudged operation.
func OptionalOperationsOf(model string) map[string]Answer {
	all := map[string]Answer{}
	for _, k := range features() {
		if k.operations != nil {
			maps.Copy(all, k.operations(strings.ToLower(strings.TrimSpace(model))))
		}
	}
	return all
}

// Has reports whether the plan has the optional operation with a name.
func (p *Plan) Has(name string) bool {
	return slices.ContainsFunc(p.Verbs, func(v Verb) bool { return v.Optional && v.Name == name })
}
