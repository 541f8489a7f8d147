package progress

import (
	"testing"
	"time"

	"raftsim/faults"
	"raftsim/internal/cores/watch/facts"
	"raftsim/internal/cores/watch/facts/factstest"
	"raftsim/raft"
	"raftsim/sim"
)

// settledRun is a run whose leader is server 1, and whose members are servers 1 and 2.
type settledRun struct{ factstest.Clock }

func (*settledRun) Leader() sim.ProcID                      { return 1 }
func (*settledRun) MembershipSettled() bool                 { return true }
func (*settledRun) Members() (voters, learners faults.Side) { return faults.SideOf(1, 2), 0 }

// asking is a client that asks for the list of members every second, and knows only server 1.
type asking struct {
	facts.Client
	last sim.Time
}

func (c *asking) ID() uint64             { return 1 }
func (c *asking) LastBegin() sim.Time    { return c.last }
func (c *asking) Refresh() time.Duration { return time.Second }
func (c *asking) Knows(id uint64) bool   { return id == 1 }

// A fault can lose a question for the members. So a client must know them two questions after the
// last fault.
func TestMembersAreKnownAfterTheFaults(t *testing.T) {
	for _, tc := range []struct {
		last time.Duration // begin of the client's last operation. The faults end after 30 seconds.
		step time.Duration // the last one with which a slow member has caught up
		want int
	}{{last: 31 * time.Second}, {last: 33 * time.Second, want: 1}, {last: 33 * time.Second, step: 32 * time.Second}} {
		j, _, _ := newWaitingRun()
		j.Run = &settledRun{factstest.Clock{Time: sim.Time(36 * time.Second)}}
		j.Config.Window, j.Config.Raft = 30*time.Second, raft.Config{ElectionTimeout: time.Second}
		j.servers[1].CommittedAt = sim.Time(29 * time.Second)
		j.servers[1].Steps.At = sim.Time(tc.step)
		j.Clients = []facts.Client{&asking{last: sim.Time(tc.last)}}
		j.judgeKnownMembers()
		if found := j.Config.Findings.All(); len(found) != tc.want {
			t.Errorf("last operation at %v: %v", tc.last, found)
		}
	}
}

// A change of the members can take a slow core beyond a deadline. One that has stopped is not excused.
func TestOnlyARecentChangeExcusesASlowCore(t *testing.T) {
	const now = sim.Time(time.Minute)
	for _, tc := range []struct {
		changed           time.Duration // so long ago
		isFast, isExcused bool
	}{{changed: time.Second, isExcused: true}, {changed: time.Second, isFast: true}, {changed: 5 * time.Second}} {
		j, _, _ := newWaitingRun()
		j.Run = &settledRun{factstest.Clock{Time: now}}
		j.Config.Window, j.Config.Raft, j.Config.Abilities.FastCatchUp = 30*time.Second, raft.Config{ElectionTimeout: time.Second}, tc.isFast
		j.servers[1].ConfiguredAt = now.Add(-tc.changed)
		if got := j.excusesByChange(); got != tc.isExcused {
			t.Errorf("%+v: excused is %t", tc, got)
		}
	}
}

func TestAMemberMayWaitOnlyForWhatItsLeaderHasNotCommitted(t *testing.T) {
	const now, committed = sim.Time(time.Minute), 7
	for _, tc := range []struct {
		applied   uint64
		caughtUp  time.Duration // a voter has made its last step so long ago
		isExcused bool
	}{{applied: committed, isExcused: true}, {applied: committed - 1}, {applied: committed, caughtUp: 2 * time.Second}} {
		j, _, _ := newWaitingRun()
		j.Run, j.catchUpAt = &settledRun{factstest.Clock{Time: now}}, now.Add(-tc.caughtUp)
		j.Config.Raft, j.Config.Abilities.FastCatchUp = raft.Config{ElectionTimeout: time.Second}, false
		j.servers[0].Reported.Commit = committed
		if got := j.excusesLag(tc.applied); got != tc.isExcused {
			t.Errorf("%+v: excused is %t", tc, got)
		}
	}
}
