package evidence

import "fmt"

// States counts what Rafts have reported with package raftstate.
type States struct {
	Runs      uint64 `json:"runs"` // whose programs have that package
	Reports   uint64 `json:"reports"`
	Elections uint64 `json:"elections"`
	Commits   uint64 `json:"commits"` // of entries
	// These count the clusters that tests have begun, and the Rafts that they have made outside of one.
	Clusters uint64 `json:"clusters,omitempty"`
	Strays   uint64 `json:"rafts_without_cluster,omitempty"`
	// WithLongDelays counts the runs whose tests have run again with delays as long as an election timeout.
	WithLongDelays uint64 `json:"runs_with_long_delays,omitempty"`
	// Unable counts the runs whose programs lack the package, and seem to have a Raft of the user's.
	Unable uint64 `json:"runs_without_raftstate,omitempty"`
}

func (s *States) add(other States) {
	s.Runs += other.Runs
	s.Reports += other.Reports
	s.Elections += other.Elections
	s.Commits += other.Commits
	s.Clusters += other.Clusters
	s.Strays += other.Strays
	s.WithLongDelays += other.WithLongDelays
	s.Unable += other.Unable
}

// Items returns the counts for people, or nil if no program can report.
func (s *States) Items() []string {
	switch {
	case s.Runs == 0:
		return nil
	case s.Reports == 0:
		return []string{"no Raft reported its state"}
	}
	return []string{fmt.Sprintf("Raft's rules checked on %s, with %s", Counted(s.Reports, "reported state"), Counted(s.Elections, "election"))}
}

// judgeStates lets tests pass that only import a Raft, and never make one.
func (v *Verdict) judgeStates(c *Counts) {
	const unchecked = ", so Raft's rules were not checked"
	switch s := &c.States; {
	case s.Runs == 0 && s.Unable > 0:
		v.Off = append(v.Off, Gap{Name: "raftstate", Text: "Raft's rules at each step", Help: "report states with raftstate"})
	case s.Elections > 0 && s.Strays > 0:
		v.Off = append(v.Off, Gap{Name: "new-cluster", Text: "Rafts that are in no cluster", Help: "call raftstate.NewCluster"})
	case s.Runs == 0, s.Elections > 0:
	case s.Reports > 0:
		v.missing(Gap{Name: "no-reported-leader", Text: "no Raft reported that it leads" + unchecked, Help: "check State.Leader, and that Watch gets the lock of the Raft"})
	case s.Strays > 0:
		v.missing(Gap{Name: "no-states", Text: "no Raft was in a cluster" + unchecked, Help: "call raftstate.NewCluster before the test makes its servers"})
	case s.Clusters > 0 || c.Runs > 0:
		v.missing(Gap{Name: "no-states", Text: "no Raft reported its state" + unchecked, Help: "call raftstate.Watch in its constructor"})
	}
}
