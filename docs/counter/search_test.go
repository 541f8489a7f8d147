package counter

import (
	"testing"

	"pgregory.net/rapid"

	"raftsim/scenarios/casegen"
)

// After a failure, rapid shrinks for up to 30 seconds (-rapid.shrinktime), and writes a file to testdata/rapid (-rapid.nofailfile).
func TestRapid(t *testing.T) {
	cat := catalogue(t)
	rapid.Check(t, func(t *rapid.T) { casegen.Run(t, cat, casegen.Rapid(t, cat, Scenario().Name)) })
}

func FuzzCounter(f *testing.F) { casegen.Fuzz(f, catalogue(f), Scenario().Name) }
