package world

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/raft/storage"
	"raftsim/raft/vfs"
	"raftsim/sim"
)

// outage has the disks of a cluster after a power loss of all servers.
type outage struct {
	at     sim.Time
	commit uint64 // the last entry that any server knew to be committed
	disks  [3]*vfs.Mem
}

// durable returns the data on a server's disk that every power loss leaves.
func (n *node) durable(t *testing.T) *vfs.Mem {
	t.Helper()
	disk := new(vfs.Mem)
	names, err := n.Disk.FS().List()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		if content, ok := n.Disk.DurableBytes(name); ok {
			f, err := disk.Create(name)
			if err == nil {
				_, err = f.WriteAt(content, 0)
			}
			if err != nil {
				t.Fatal(err)
			}
		}
	}
	return disk
}

func entriesOn(t *testing.T, id uint64, disk vfs.FS) []raft.Entry {
	t.Helper()
	log, state, err := storage.Read(disk, id, storage.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if err := log.Close(); err != nil {
		t.Fatal(err)
	}
	return state.Entries
}

func sameEntry(a, b raft.Entry) bool {
	return a.Index == b.Index && a.Term == b.Term && a.Type == b.Type && bytes.Equal(a.Data, b.Data)
}

// Under crashes, power losses, cuts and lost messages, all servers lose power at many moments. Each
// set of disks that may be left makes a new cluster. It has what its newest member knew to be
// committed. If the set is a majority, it has all committed entries.
func TestRecoverUnsafeUnderFaults(t *testing.T) {
	p := newPlay(t, func(c *Config) { c.Server.SnapshotEntries = 0 },
		"power-at n1 #0 = at 900ms for 300ms", "crash-at n2 #0 = at 300ms for 100ms", "isolate n3 #0 = at 500ms for 300ms both")
	var outages []outage
	p.before = func(ev sim.Event) {
		if ev.At < sim.Time(len(outages)+1)*sim.Time(70*time.Millisecond) {
			return
		}
		o := outage{at: ev.At}
		for i, n := range p.nodes[:3] {
			o.disks[i] = n.durable(t)
			if n.running() {
				o.commit = max(o.commit, n.server.Status().Commit)
			}
		}
		outages = append(outages, o)
	}
	p.runCleanly()
	final := entriesOn(t, 1, p.nodes[0].durable(t))
	complete, lost := 0, 0
	for _, o := range outages {
		for set := 1; set < 1<<len(o.disks); set++ {
			next := new(vfs.Mem)
			r := server.Recovery{ID: 9, Disk: next, Completions: next.Completions}
			for i, disk := range o.disks {
				if set>>i&1 == 1 {
					r.Survivors = append(r.Survivors, server.Survivor{ID: uint64(i + 1), Disk: disk})
				}
			}
			done, err := server.RecoverUnsafe(r)
			if err != nil {
				t.Fatalf("at %v, from %03b: %v", o.at, set, err)
			}
			if done.Complete != (len(r.Survivors) > 1) {
				t.Errorf("at %v, from %03b: %+v", o.at, set, done)
			}
			sure := done.From.Commit
			if done.Complete {
				complete++
				sure = o.commit
			} else if done.From.Last.Index < o.commit {
				lost++
			}
			got := entriesOn(t, 9, next)
			if uint64(len(got)) < sure {
				t.Errorf("at %v, from %03b: %d entries, but %d were committed: %v", o.at, set, len(got), sure, done)
			} else if !slices.EqualFunc(final[:sure], got[:sure], sameEntry) {
				t.Errorf("at %v, from %03b: other entries than those that were committed: %v", o.at, set, done)
			}
		}
	}
	t.Logf("%d outages; %d recoveries from a majority, %d others lost committed entries", len(outages), complete, lost)
	if complete < 50 || lost < 5 {
		t.Error("too little happened")
	}
}
