package nemesis

import (
	"slices"
	"testing"

	"raftsim/internal/servers/clusterfile"
)

func TestSeedsWithALongHistory(t *testing.T) {
	cluster, single, without := fileWith(t, ""), fileWith(t, ""), fileWith(t, "[snapshots]\nbulk_writes = 0")
	single.Lineups = append(single.Lineups[:0], single.Servers[:1])
	for name, c := range map[string]struct {
		file *clusterfile.File
		last uint64
		want []uint64
	}{
		"a cluster":           {cluster, 1500, []uint64{400, 801, 1202}},
		"a single server":     {single, 2000, []uint64{700, 1709}},
		"without bulk writes": {without, 1500, nil},
	} {
		var got []uint64
		for seed := range c.last {
			if Of(c.file, seed, Way{}).Name == longHistory.Name {
				got = append(got, seed)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got the seeds %v, want %v", name, got, c.want)
		}
		if first := FirstLongHistory(c.file); first != append(got, 0)[0] {
			t.Errorf("%s: the summary names seed %d", name, first)
		}
	}
}
