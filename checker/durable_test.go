package checker

import "testing"

// Each rule about disks has a transcript that breaks it, and a similar one that does not.
func TestDiskRules(t *testing.T) {
	// n1 is elected by n2 in term 1 and writes an entry to its disk.
	elected := func(c *Cluster) {
		c.Promised(1, 1, 1)
		c.Promised(2, 1, 1)
		c.Elected(1, 1)
		c.Appended(1, 1, 1, []byte("x"))
		c.Durable(1, 1)
	}
	follower := func(c *Cluster) {
		elected(c)
		c.HardState(2, 1, 1)
		c.Appended(2, 1, 1, []byte("x"))
	}
	for _, rule := range []struct {
		name  string
		feed  func(*Cluster)
		finds string
	}{
		{"a quorum of votes", elected, ""},
		{"one vote of three", func(c *Cluster) { c.Promised(1, 1, 1); c.Elected(1, 1) }, "ES/elected-without-quorum"},
		{"votes of another term", func(c *Cluster) { c.Promised(2, 1, 1); c.Promised(1, 2, 1); c.Elected(1, 2) }, "ES/elected-without-quorum"},
		{"a vote counted twice", func(c *Cluster) { c.Promised(1, 1, 1); c.Promised(1, 1, 1); c.Elected(1, 1) }, "ES/elected-without-quorum"},

		{"committed on two disks", func(c *Cluster) { follower(c); c.Durable(2, 1); c.Committed(1, 1) }, ""},
		{"committed on one disk", func(c *Cluster) { follower(c); c.Committed(1, 1) }, "LC/commit-without-quorum"},
		{"another entry on the second disk", func(c *Cluster) {
			elected(c)
			c.Appended(2, 1, 0, []byte("y"))
			c.Durable(2, 1)
			c.Committed(1, 1)
		}, "LC/commit-without-quorum"},

		{"acknowledged when durable", func(c *Cluster) { follower(c); c.Durable(2, 1); c.Acked(2, 1) }, ""},
		{"acknowledged too soon", func(c *Cluster) { follower(c); c.Acked(2, 1) }, "DUR/acknowledged-before-durable"},
		{"acknowledged an entry that was removed since", func(c *Cluster) {
			follower(c)
			c.Durable(2, 1)
			c.Truncated(2, 0)
			c.Appended(2, 1, 1, []byte("x"))
			c.Acked(2, 1)
		}, "DUR/acknowledged-before-durable"},

		{"recovered the acknowledged entries", func(c *Cluster) {
			follower(c)
			c.Durable(2, 1)
			c.Acked(2, 1)
			c.Restarted(2)
			c.Appended(2, 1, 1, []byte("x"))
			c.Recovered(2)
		}, ""},
		{"lost an acknowledged entry", func(c *Cluster) {
			follower(c)
			c.Durable(2, 1)
			c.Acked(2, 1)
			c.Restarted(2)
			c.Recovered(2)
		}, "DUR/acknowledged-entry-lost"},
		{"lost an entry that was acknowledged and then removed", func(c *Cluster) {
			follower(c)
			c.Durable(2, 1)
			c.Acked(2, 1)
			c.Truncated(2, 0)
			c.Restarted(2)
			c.Recovered(2)
		}, ""},
		{"a recovered log is on disk", func(c *Cluster) {
			elected(c)
			c.Restarted(2)
			c.Appended(2, 1, 1, []byte("x"))
			c.Recovered(2)
			c.Committed(1, 1)
		}, ""},
	} {
		for _, watch := range []bool{true, false} {
			c := Cluster{WatchDisks: watch}
			c.Reset(3)
			rule.feed(&c)
			want := rule.finds
			if !watch {
				want = ""
			}
			got := ""
			for _, v := range c.Findings.All() {
				got = v.Signature()
			}
			if got != want || c.Findings.Total() > 1 {
				t.Errorf("%s (watching: %v): found %v, want %q", rule.name, watch, c.Findings.All(), want)
			}
		}
	}
}

// The configuration before that of the leader may have committed an entry, but only if the core says so.
func TestCommitmentByAnEarlierConfiguration(t *testing.T) {
	for _, tc := range []struct {
		name          string
		applied, late bool
		before, after []uint64
		disks         []uint64 // that have the command at index 1, and the change at index 2
		commit        uint64
		isWrong       bool
	}{
		{"applied in the call that commits it", true, false, []uint64{1, 2, 3}, []uint64{1, 3}, []uint64{1, 2}, 2, false},
		{"the same with no majority", true, false, []uint64{1, 2, 3}, []uint64{1, 3}, []uint64{1}, 2, true},
		{"a change in the log is in force", false, true, []uint64{1, 2, 3}, []uint64{1, 3}, []uint64{1, 2}, 2, true},
		{"also for the entries before it", false, true, []uint64{1, 2, 3}, []uint64{1, 3}, []uint64{1, 2}, 1, true},
		{"a single voter has committed before its change", false, true, []uint64{1}, []uint64{1, 2}, []uint64{1}, 1, false},
		{"but not the change", false, true, []uint64{1}, []uint64{1, 2}, []uint64{1}, 2, true},
		{"and not without its disk", false, true, []uint64{1}, []uint64{1, 2}, nil, 1, true},
		{"a core that waits for its disk has no such excuse", false, false, []uint64{1}, []uint64{1, 2}, []uint64{1}, 1, true},
	} {
		c := &Cluster{WatchDisks: true, EarlyChanges: true, AppliedConfigurations: tc.applied, LateCommits: tc.late}
		c.Reset(3)
		c.Configured(1, 0, Configuration{Voters: tc.before})
		c.Promised(2, 1, 1)
		c.Elected(1, 1)
		for node := uint64(1); node <= 2; node++ {
			c.Appended(node, 1, 1, []byte("x"))
			c.AppendedConfiguration(node, 2, 1, []byte("change"))
		}
		for _, node := range tc.disks {
			c.Durable(node, 2)
		}
		c.Configured(1, 2, Configuration{Voters: tc.after})
		c.Committed(1, tc.commit)
		found := c.Findings.All()
		if isWrong := len(found) > 0; isWrong != tc.isWrong || isWrong && found[0].Signature() != "LC/commit-without-quorum" {
			t.Errorf("%s: %v", tc.name, found)
		}
	}
}
