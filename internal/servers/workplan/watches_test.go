package workplan

import (
	"slices"
	"testing"
)

func TestSkippingIsAWeakerPromise(t *testing.T) {
	for promise, want := range map[string]bool{"": false, EveryChange: false, NewestChange: true} {
		p := planOf(t, Settings{Model: "kv", Positions: OfStore, Watches: promise, Operations: map[string]int{"get": 1, "put": 1, "delete": 1, Watch: 1}})
		if loose := p.Tested().LooseFor("LIN/" + WrongWatch); slices.Contains(loose, "workload.watches") != want {
			t.Errorf("%q: got %q", promise, loose)
		}
	}
}
