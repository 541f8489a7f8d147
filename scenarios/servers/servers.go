// Package servers gives Go tests the scenarios of real servers, as simrun --cluster has them. With them, package simtest
// runs seeds and seed files. simrun export --go writes such a test.
package servers

import (
	"cmp"
	"context"
	"strings"

	"raftsim/internal/run/testcache"
	"raftsim/internal/run/variables"
	"raftsim/internal/servers/cluster"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/programs"
	"raftsim/scenarios"
)

// Scenarios compiles the programs of a cluster.toml, and returns its scenarios. path names the file or its folder.
//
// flags are those that seed files remember, each as FLAG=VALUE: "--server-version=v1.2.3", "--setting=cache=10",
// "--server-arg=-no-sync". A relative --server-dir begins at the folder of the cluster.toml.
// ${env:NAME} in such a flag is the value of a variable, which no seed file gets. So is ${NAME} in a path.
//
// It returns an error for a wrong file or flag, for a variable that is not set,
// for a program that does not compile, and on other platforms than linux/amd64 and linux/arm64.
func Scenarios(ctx context.Context, path string, flags ...string) ([]scenarios.Scenario, error) {
	set, err := programs.Open(path, withPlaceholders(flags))
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(set.File.CheckVariables(), variables.Check(set.Variables()...)); err != nil {
		return nil, err
	}
	if err := set.Compile(ctx); err != nil {
		return nil, err
	}
	inputs, err := set.Inputs(ctx)
	if err != nil {
		return nil, err
	}
	// The test does not import the server, so go test would repeat "ok (cached)" for a server that has got a bug.
	return cluster.NewSystem(set).Scenarios(), testcache.Watch(inputs...)
}

// withPlaceholders takes the values of variables out of the flags whose text goes to the servers.
func withPlaceholders(flags []string) (hidden []string) {
	env := variables.ReadEnvironment()
	for _, flag := range flags {
		switch name, text, _ := strings.Cut(flag, "="); name {
		case programs.FlagServerArg:
			flag = name + "=" + env.Hide(text)
		case clusterfile.FlagSetting:
			flag = name + "=" + env.HideAfterName(text)
		}
		hidden = append(hidden, flag)
	}
	return hidden
}
