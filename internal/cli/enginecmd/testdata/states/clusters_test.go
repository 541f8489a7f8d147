package raft

import (
	"os"
	"sync"
	"testing"
	"time"

	"mine/raftstate"
)

// puppet is a Raft whose test sets its state.
type puppet struct {
	raftstate.State
	lock  sync.Locker // or nil
	watch *raftstate.Raft
}

func newPuppet(lock sync.Locker, id int, stored raftstate.State, options ...raftstate.Option) *puppet {
	p := &puppet{State: stored, lock: lock}
	p.watch = raftstate.Watch(lock, id, func() raftstate.State { return p.State }, options...)
	return p
}

func (p *puppet) become(s raftstate.State, stores bool) {
	if p.lock == nil {
		defer p.watch.Report()
	} else {
		p.lock.Lock()
		defer p.lock.Unlock()
	}
	p.State = s
	if stores {
		p.watch.Stored()
	}
}

// elect makes two servers, and lets one of them lead term 1.
func elect(leader int, locks [2]sync.Locker, options ...raftstate.Option) (all [2]*puppet) {
	for id := range all {
		all[id] = newPuppet(locks[id], id, raftstate.State{}, options...)
	}
	all[leader].become(raftstate.State{Term: 1, Vote: leader, Candidate: true}, true)
	all[1-leader].become(raftstate.State{Term: 1, Vote: leader}, true)
	all[leader].become(raftstate.State{Term: 1, Vote: leader, Leader: true}, false)
	return all
}

func is(variant string) bool { return os.Getenv("VARIANT") == variant }

func TestFormWithTwoClustersAndNoLock(t *testing.T) {
	raftstate.NewCluster(2)
	elect(1, [2]sync.Locker{})
	second := raftstate.NewCluster(2)
	stored := elect(0, [2]sync.Locker{})[1].State
	raftstate.NewCluster(2)
	raftstate.Crash(1) // of the third cluster
	if !is("no-use") {
		second.Use()
		raftstate.Crash(1)
	}
	if is("cluster") {
		stored.Vote = nil
	}
	second.Use()
	newPuppet(nil, 1, stored)
}

func TestFormWithGroupsThatShareALock(t *testing.T) {
	raftstate.NewCluster(2)
	locks := [2]sync.Locker{new(sync.Mutex), new(sync.RWMutex)}
	first := elect(0, locks, raftstate.Group("first"))
	second := elect(1, locks, raftstate.Group("second"))
	if is("group") {
		first[1].become(raftstate.State{}, false)
	}
	raftstate.Crash(0)
	newPuppet(locks[0], 0, first[0].State, raftstate.Group("first"))
	newPuppet(locks[0], 0, second[0].State, raftstate.Group("second"))
}

func TestFormWithARestartInATimer(t *testing.T) {
	raftstate.NewCluster(2)
	stored := elect(0, [2]sync.Locker{})[1].State
	if is("timer") {
		stored = raftstate.State{}
	}
	time.AfterFunc(time.Second, func() {
		raftstate.Crash(1)
		newPuppet(nil, 1, stored)
	})
	time.Sleep(2 * time.Second)
}
