package nemesis

import (
	"slices"
	"testing"

	"raftsim/internal/servers/bulk"
	"raftsim/internal/servers/clusterfile"
	"raftsim/sim"
)

func TestSeedsWithLargeData(t *testing.T) {
	cluster, single, without := fileWith(t, ""), fileWith(t, ""), fileWith(t, "[snapshots]\nbulk_writes = 0")
	single.Lineups = append(single.Lineups[:0], single.Servers[:1])
	for f, want := range map[*clusterfile.File][]uint64{cluster: {65, 136, 207, 278}, single: {65, 276}, without: nil} {
		var got []uint64
		for seed := range uint64(300) {
			if way := WayIn(MixedCase(f, seed).Overrides); way.LargeData > 4<<20 && Of(f, seed, way).Name == largeData.Name {
				got = append(got, seed)
			}
		}
		if first := FirstLargeData(f); !slices.Equal(got, want) || first != append(got, 0)[0] {
			t.Errorf("got the seeds %v, want %v; the summary names seed %d", got, want, first)
		}
	}
	if old := Of(cluster, FirstLargeData(cluster), Way{Formed: true}); old.Name == largeData.Name {
		t.Error("a stored case without the line has that profile")
	}
	cluster.Servers[0].Memory = 64 << 20
	if bytes := WayOf(cluster, FirstLargeData(cluster)).LargeData; bytes != 1<<20 {
		t.Errorf("a server with little memory gets %d bytes", bytes)
	}
}

func TestAServerComesBackOverASlowLinkAndIsNeeded(t *testing.T) {
	f := fileWith(t, "")
	r := runOf(t, f, MixedCase(f, FirstLargeData(f)))
	r.Begin()
	r.Serving()
	planned := r.BulkReached(bulk.LargeEnds)
	slow := slices.IndexFunc(planned, func(d sim.Disturbance) bool { return d.Key.Purpose() == PurposeSlowLink })
	outage := slices.IndexFunc(planned, func(d sim.Disturbance) bool { return IsMinority(d.Key.Purpose()) })
	if slow < 0 || outage < 0 || FirstOfMinority(planned[outage].Value) == planned[slow].Key.Subject().A {
		t.Errorf("want a slow link, and the outage of another server; got %v", planned)
	}
}
