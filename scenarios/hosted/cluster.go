package hosted

import (
	"context"
	"slices"

	"raftsim/internal/servers/cluster"
	"raftsim/scenarios"
	"raftsim/scenarios/servers"
)

// ClusterScenarios is [servers.Scenarios], which new code should call. Each server gets serverArgs after its own arguments.
func ClusterScenarios(ctx context.Context, path string, serverArgs ...string) ([]scenarios.Scenario, error) {
	return ClusterScenariosWith(ctx, path, nil, serverArgs...)
}

// ClusterScenariosWith is ClusterScenarios with the flags of [servers.Scenarios].
func ClusterScenariosWith(ctx context.Context, path string, flags []string, serverArgs ...string) ([]scenarios.Scenario, error) {
	flags = slices.Clone(flags)
	for _, argument := range serverArgs {
		flags = append(flags, cluster.FlagLine(cluster.FlagServerArg, argument))
	}
	return servers.Scenarios(ctx, path, flags...)
}
