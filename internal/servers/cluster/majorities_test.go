//go:build linux && amd64

package cluster

import (
	"testing"

	"raftsim/faults"
	"raftsim/internal/servers/nemesis"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Two rounds in a row have only the pivot in common. No other server is restarted or damaged between them.
func TestMajoritiesShareOneServer(t *testing.T) {
	const firstRoundSlot, slotsOfARound = 100, 4 // seed files have these ordinals
	for _, servers := range []string{"3", "5"} {
		s := systemOf(t, "", "count = 2\nready", "count = "+servers+"\nready", "#faults", "survives = ['partition', 'pause', 'kill', 'power', 'rot']")
		cat := catalogueOf(t, s)
		v, _ := cat.Vocabulary("mixed")
		seen := map[sim.Purpose]bool{}
		for seed := uint64(1); len(seen) < 5; seed++ {
			if seed == 400 {
				t.Fatalf("%s servers: the rounds have only the purposes %v", servers, seen)
			} else if nemesis.Of(s.File, seed, nemesis.WayOf(s.File, seed)).Name != "majorities" {
				continue
			}
			c, err := cat.Case("mixed", seed)
			if err != nil {
				t.Fatal(err)
			}
			res, err := scenarios.NewRunner(cat).Run(c, scenarios.RunOptions{Record: true})
			if err != nil {
				t.Fatal(err)
			}
			out, struck := map[uint32]faults.Side{}, map[uint32]faults.Side{}
			for _, d := range res.Recorded {
				p, slot := d.Key.Purpose(), d.Key.Subject()
				if !v.Spec(p).Timed || slot.Ordinal < firstRoundSlot {
					continue
				}
				seen[p] = true
				switch round := slot.Ordinal / slotsOfARound; {
				case p == faults.PurposeSplit:
					out[round] = faults.Side(d.Value.N) &^ faults.ClientsBoth
				case p != faults.PurposeDamage && slot.Ordinal%slotsOfARound == 0:
					out[round] |= faults.SideOf(slot.A)
				default:
					struck[round] |= faults.SideOf(slot.A)
				}
			}
			for round, away := range out {
				both := away | out[round+1]
				if 2*away.Len()+1 != c.Options.Cluster.Nodes || away&out[round+1] != 0 || struck[round].Len() > 1 || struck[round]&both != 0 {
					t.Fatalf("seed %d: %b are out, then %b; %b are struck between", seed, away, out[round+1], struck[round])
				}
			}
			again, err := scenarios.NewRunner(cat).Run(c.Explicit(res.Recorded), scenarios.RunOptions{})
			if err != nil || again.Digest != res.Digest {
				t.Fatalf("seed %d: the listed faults give another run; error: %v", seed, err)
			}
		}
	}
}

func TestRotCutsThePowerOnlyIfThatIsPermitted(t *testing.T) {
	for survives, want := range map[string]bool{"['rot']": false, "['rot', 'power']": true} {
		cat := catalogueOf(t, systemOf(t, "", "count = 2\nready", "count = 3\nready", "#faults", "survives = "+survives))
		damages, cut := 0, false
		for seed := uint64(1); damages < 10; seed++ {
			c, err := cat.Case("mixed", seed)
			if err != nil || seed == 100 {
				t.Fatalf("seed %d: %v, or too few damages", seed, err)
			}
			res, err := scenarios.NewRunner(cat).Run(c, scenarios.RunOptions{Record: true})
			if err != nil {
				t.Fatal(err)
			}
			for _, d := range res.Recorded {
				if d.Key.Purpose() == faults.PurposeDamage {
					damages, cut = damages+1, cut || d.Value.For > 0
				}
			}
		}
		if cut != want {
			t.Errorf("survives = %s: a damage comes with a power loss: %v", survives, cut)
		}
	}
}
