package main

import (
	"testing"

	"raftsim/raft/server/servertest"
)

func TestCore(t *testing.T) { servertest.CheckCore(t, newCore, can) }
