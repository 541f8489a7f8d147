package enginecmd

import (
	"slices"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/subject"
)

// Help implements subject.Source.
func (s *source) Help(cmd *cobra.Command) (h subject.Help) {
	const (
		servers = "Real servers"
		// A seed file has the flags of its campaign. So its commands list only those that users change afterwards.
		ofSeedFile = "Real servers and Go tests (a seed file remembers the flags of its campaign)"
	)
	builds := []string{"cluster", "server-version", "server-dir", "server-arg", "setting", "race"}
	search := slices.Concat(builds, []string{"upgrade-version", "faults", "only-operations", "disk-model"})
	coverage := []string{"cover", "cover-packages"}
	switch cmd.Name() {
	case cmd.Root().Name():
		h.Example("Find flaky failures of your Go tests.", "test ./... --runs 100")
		h.Example("Write a cluster.toml for your server.", "init cluster")
		h.Group("What a command tests", "cluster", "bundle")
	case "test":
		return s.testHelp()
	case "bundle":
		h.Example("Pack the real servers of ./cluster.toml.", "bundle -o bundle.tar.gz --cluster .")
		h.Example("Pack Go tests, with and without the race detector.", "bundle -o bundle.tar.gz --race ./...")
		h.Group(servers, slices.Concat(search, coverage)...)
		h.Group("Go tests", testBuildFlags...)
	case "cluster":
		h.Example("Describe the server of this module.", "init cluster")
		h.Example("Write a sample that runs as it is.", "init cluster demo --sample")
	case "init":
		h.Example("Write a cluster.toml for your server.", "init cluster")
		h.Group("Real servers of the jobs", search...)
	case "campaign":
		h.Example("Test the real servers of ./cluster.toml.", "campaign mixed --cluster . --seeds 1-20")
		h.Group(servers, slices.Concat(search, coverage, []string{"bundle"})...)
	case "run":
		h.Example("Run the real servers of ./cluster.toml without faults.", "run calm --cluster .")
		h.Group(servers, slices.Concat(search, coverage, []string{"debug"})...)
	case "list":
		h.Group(servers, "cluster")
	case "replay":
		h.Group(ofSeedFile, slices.Concat(builds, coverage, []string{"debug", "env", "bundle"})...)
	case "shrink", "explain", "view", "likelihood", "export":
		h.Group(ofSeedFile, "cluster", "server-version", "server-dir", "env", "bundle")
	case "bisect":
		h.Group(servers, "cluster")
	}
	return h
}

func (s *source) testHelp() (h subject.Help) {
	h.Example("Run the tests of a module with 100 seeds.", "test ./... --runs 100")
	h.Example("Search for five minutes in one test, with the race detector.", "test . -run TestVote -race --time 5m")
	h.Group("Tests", "run", "skip", "short", "tags", "cgo", "linker-flags", "memory",
		"env", "parallel", "cpu", "shuffle", "timeout", "clock-takes-time", "user", "bundle")
	h.Group("Runs", "runs", "seed", "time", "shard", "max-delay", "workers", "put-last", "hang", "failfast")
	h.Group("Verdict", "race", "leaks", "known", "allow-timing", "may-skip")
	h.Group("Output", "out", "shrink", "json", "format", "verbose")
	h.Group("Store", "store", "night", "build", "checkpoint")
	return h
}
