package store

import "testing"

func TestOnlyWebAssemblyFixesItsFindings(t *testing.T) {
	type night struct{ isWebAssembly, shows bool }
	found := night{isWebAssembly: true, shows: true}
	for name, c := range map[string]struct {
		nights []night
		want   State
	}{
		"clean nights of another system":   {[]night{found, {}, {}}, NotSeen},
		"a fix before the upgrade":         {[]night{found, {isWebAssembly: true}, {}}, Fixed},
		"another system has shown it, too": {[]night{found, {shows: true}, {}}, Fixed},
	} {
		s := newStore(t)
		for i, n := range c.nights {
			shard := checkpoint(i+1, 1, 1, 1000)
			if n.isWebAssembly {
				shard.Tally.Counters["moment_started"] = 3
				shard.Tally.Counters["requests_refused"] = 0
			}
			if n.shows {
				shard.show(bugA, "calm", 100, "")
			}
			must(t, s.Save(shard))
		}
		same(t, name, c.want, history(t, s).Findings[0].State)
	}
}
