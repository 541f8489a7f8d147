package probe

import (
	"testing"

	_ "pgregory.net/rapid"

	"raftsim/internal/run/testcache"
)

func TestProbe(t *testing.T) {
	if err := testcache.FollowRapid(); err != nil {
		t.Fatal(err)
	}
}
