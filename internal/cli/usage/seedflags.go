package usage

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// seedFlags are the names under which every command with seeds takes them. The help of a command
// shows the one that says whether the command takes one seed or a range.
var seedFlags = [...]string{"seed", "seeds"}

// AddSeedNames lets the flag name of a command also be typed as --seed and --seeds.
func AddSeedNames(cmd *cobra.Command, name string) {
	value := cmd.Flags().Lookup(name).Value
	for _, other := range seedFlags {
		if other != name && cmd.Flags().Lookup(other) == nil {
			cmd.Flags().Var(value, other, "the same as --"+name)
			cmd.Flags().Lookup(other).Hidden = true
		}
	}
}

// TypedSeedFlag returns the name under which the command line gives the seeds, or "".
func TypedSeedFlag(cmd *cobra.Command) (typed string, err error) {
	for _, name := range seedFlags {
		switch {
		case !cmd.Flags().Changed(name):
		case typed != "":
			return "", fmt.Errorf("--%s and --%s are two names of the same flag: give one of them", typed, name)
		default:
			typed = name
		}
	}
	return typed, nil
}

// OneSeed reads the seed of a command that takes one.
func OneSeed(cmd *cobra.Command, text string) (uint64, error) {
	name, err := TypedSeedFlag(cmd)
	if err != nil {
		return 0, err
	}
	return SeedOf(cmd, name, text)
}

// SeedOf reads the value of the flag name, which is one seed.
func SeedOf(cmd *cobra.Command, name, text string) (uint64, error) {
	if strings.EqualFold(text, campaign.RandomSeed) {
		seed := campaign.DrawSeed()
		fmt.Fprintf(cmd.ErrOrStderr(), "chosen: --%s %d\n", name, seed)
		return seed, nil
	}
	seed, err := scenarios.ParseSeed(text)
	if err == nil {
		return seed, nil
	}
	if _, several := campaign.ParseRange(text); several == nil {
		return 0, fmt.Errorf("--%s %s: %s takes one seed; %s campaign takes a range", name, text, cmd.CommandPath(), cmd.Root().Use)
	}
	return 0, fmt.Errorf("--%s: %w", name, err)
}
