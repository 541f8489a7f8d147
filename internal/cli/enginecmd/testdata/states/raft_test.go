package raft

import (
	"encoding/gob"
	"math/rand"
	"sync"
	"testing"
	"time"

	"mine/raftstate"
)

type Put struct{ Values map[string]*int }

func init() { gob.Register(&Put{}) }

type cluster struct {
	mu          sync.Mutex
	storesLater bool
	rafts       [3]*Raft
	lives       [3]int
	disks       [3]Stable
}

// restart lets the old instance run on, without its disk and the network.
func (c *cluster) restart(id int) {
	raftstate.Crash(id)
	c.mu.Lock()
	c.lives[id]++
	old, life, stored := c.rafts[id], c.lives[id], c.disks[id]
	c.rafts[id] = nil
	c.mu.Unlock()
	ifAlive := func(do func()) {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.lives[id] == life {
			do()
		}
	}
	send := func(to int, sent Message) {
		var m Message
		viaGob(sent, &m)
		ifAlive(func() {
			if r := c.rafts[to]; r != nil && rand.Intn(5) > 0 {
				time.AfterFunc(time.Duration(rand.Intn(30))*time.Millisecond, func() { r.Step(m) })
			}
		})
	}
	stored.Log = append([]Entry(nil), stored.Log...)
	time.Sleep(time.Duration(rand.Intn(50)) * time.Millisecond)
	r := Make(id, stored, c.storesLater, send, func(s Stable) { ifAlive(func() { c.disks[id] = s }) })
	ifAlive(func() { c.rafts[id] = r })
	if old != nil {
		old.Kill()
	}
}

func crashes(t *testing.T, storesLater bool) {
	t.Parallel()
	raftstate.NewCluster(3)
	c := &cluster{storesLater: storesLater}
	for id := range c.rafts {
		c.disks[id].Vote = -1
		c.restart(id)
	}
	for round := 1; round <= 60; round++ {
		value := round
		for _, r := range c.rafts {
			r.Start(&Put{map[string]*int{"a": &value, "b": new(int)}})
		}
		time.Sleep(50 * time.Millisecond)
		if round%5 == 0 {
			c.restart(rand.Intn(3))
		}
	}
	for _, r := range c.rafts {
		t.Log("committed", r.Commit())
		r.Kill()
	}
}

func TestStoresAtOnce(t *testing.T) { crashes(t, false) }
func TestStoresLater(t *testing.T)  { crashes(t, true) }
