package main

import (
	"testing"

	"raftsim/raft/server/servertest"
	"raftsim/scenarios"
	"raftsim/scenarios/simtest"
)

var flags = simtest.Register()

func catalogue(t *testing.T) *scenarios.Catalogue {
	cat, err := scenarios.NewCatalogue(scenarios.With(newCore, can)...)
	if err != nil {
		t.Fatal(err)
	}
	return cat
}

// TestSeeds runs some seeds of each scenario.
func TestSeeds(t *testing.T) { flags.Seeds(t, catalogue(t)) }

// TestLateMessages has short histories in which any message can arrive late.
func TestLateMessages(t *testing.T) { servertest.CheckLateMessages(t, newCore, can) }

// TestOldFailures replays the seed files of bugs that are fixed.
func TestOldFailures(t *testing.T) { simtest.Corpus(t, catalogue(t), "testdata/seeds") }
