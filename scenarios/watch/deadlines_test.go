package watch

import (
	"testing"
	"time"

	"raftsim/faults"
	"raftsim/raft"
	"raftsim/sim"
)

// settledRun is a run whose leader is server 1, and whose members are servers 1 and 2.
type settledRun struct{ clock }

func (*settledRun) Leader() sim.ProcID                      { return 1 }
func (*settledRun) MembershipSettled() bool                 { return true }
func (*settledRun) Members() (voters, learners faults.Side) { return faults.SideOf(1, 2), 0 }

// asking is a client that asks for the list of members every second, and knows only server 1.
type asking struct {
	Client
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
		want int
	}{{31 * time.Second, 0}, {33 * time.Second, 1}} {
		w, _, _ := newWaitingRun()
		w.run = &settledRun{clock{now: sim.Time(36 * time.Second)}}
		w.config.Window, w.config.Raft = 30*time.Second, raft.Config{ElectionTimeout: time.Second}
		w.servers[1].committedAt = sim.Time(29 * time.Second)
		w.clients = []Client{&asking{last: sim.Time(tc.last)}}
		w.judgeKnownMembers()
		if found := w.findings.All(); len(found) != tc.want {
			t.Errorf("last operation at %v: %v", tc.last, found)
		}
	}
}
