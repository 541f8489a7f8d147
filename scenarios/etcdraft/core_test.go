package etcdraft

import (
	"testing"

	"raftsim/raft/server"
	"raftsim/raft/server/servertest"
)

func TestCore(t *testing.T) { servertest.CheckCore(t, NewCore, Abilities()) }

func TestRawNode(t *testing.T) {
	servertest.CheckCore(t, server.Drive(startRawNode, rawNodeAbilities()), rawNodeAbilities())
	servertest.CheckLateMessages(t, server.Drive(startRawNode, rawNodeAbilities()), rawNodeAbilities())
}
