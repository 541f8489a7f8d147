// Command simrun is simrun with etcd's Raft (go.etcd.io/raft/v3) as the consensus core.
package main

import (
	"raftsim/cmd/simrun/cli"
	"raftsim/scenarios/etcdraft"
)

func main() { cli.Run(etcdraft.Scenarios()...) }
