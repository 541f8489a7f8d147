package world

import (
	"testing"

	"raftsim/checker"
	"raftsim/sim"
)

// Messages change on the way. Servers that check them break no rule, and servers that accept every
// message of another server do. Changed messages of clients are refused in any case.
func TestChangedMessagesAreRefused(t *testing.T) {
	t.Parallel()
	var w World
	for _, careless := range []bool{false, true} {
		refused, broken := uint64(0), map[checker.Property]int{}
		for seed := uint64(1); seed <= 20; seed++ {
			c := playConfig()
			c.Noisy, c.Seed, c.Noise.Corrupt = true, seed, sim.Ratio{Num: 1, Den: 50}
			if careless {
				c.Network.Checksum = noChecksum{}
			}
			o, err := w.Run(playVocabulary(t), c)
			if err != nil {
				t.Fatal(err)
			}
			refused += o.Counts.Network.Refused
			for _, v := range o.Violations {
				broken[v.Property]++
			}
		}
		if len(broken) > 0 != careless || refused == 0 {
			t.Errorf("careless %v: %d messages were refused, and %v broken", careless, refused, broken)
		}
	}
}

// noChecksum accepts every change.
type noChecksum struct{}

func (noChecksum) Of([]byte) uint32 { return 0 }
