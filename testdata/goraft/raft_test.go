package goraft

import "testing"

const rounds = 6

func TestLeaderIsCutOff(t *testing.T) {
	c := newCluster(t)
	for command := range rounds {
		c.isolate(c.commit(command))
	}
}

func TestLeaderCrashes(t *testing.T) {
	c := newCluster(t)
	for command := range rounds {
		leader := c.commit(command)
		c.crash(leader)
		c.start(leader)
	}
}
