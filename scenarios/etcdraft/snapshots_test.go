package etcdraft

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"raftsim/internal/tools/campaign"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/scenarios"
)

// shipment carries a snapshot from n1 to n2.
type shipment struct {
	t                *testing.T
	leader, follower *Core
	data, stored     []byte
	underWay         []raft.Message
}

func (x *shipment) start(id uint64) *Core {
	cfg := raft.Config{ID: id, ElectionTimeout: time.Second, HeartbeatInterval: 100 * time.Millisecond, MaxChunkBytes: 3}
	core, err := NewCore(cfg.WithDefaults(), 0, raft.InitialState{ConfState: raft.ConfState{Voters: []uint64{1, 2}}})
	if err != nil {
		x.t.Fatal(err)
	}
	return core.(*Core)
}

// collect takes the messages of both servers, and the pieces that the follower stores.
func (x *shipment) collect() {
	l, f := &x.leader.snapshots, &x.follower.snapshots
	x.underWay = slices.Concat(x.underWay, l.messages, f.messages)
	for _, chunk := range f.chunks {
		x.stored = append(x.stored[:chunk.Offset], chunk.Data...)
	}
	l.messages, f.messages, f.chunks = nil, nil, nil
}

// beat lets a heartbeat interval pass. As etcd does, the leader begins again if a transfer has ended in vain.
func (x *shipment) beat() {
	x.leader.repeatPieces()
	if len(x.leader.snapshots.sending) == 0 {
		x.underWay = append(x.underWay, x.leader.sendSnapshot(2, 1))
	}
	x.collect()
}

func (x *shipment) deliver(m raft.Message) {
	if m.Type == raft.MsgSnap {
		m.Data = x.data[m.Offset:][:m.Length]
		_ = x.follower.pieceArrived(&m)
	} else {
		x.leader.pieceAnswered(&m)
	}
	x.collect()
}

// take removes a message from the network.
func (x *shipment) take(i int) raft.Message {
	m := x.underWay[i]
	x.underWay = slices.Delete(x.underWay, i, i+1)
	return m
}

// disturb makes one random step: a heartbeat, a restart of the follower, or the loss, duplication or arrival of any message.
func (x *shipment) disturb(random *rand.Rand) {
	switch step := random.IntN(20); {
	case step == 0:
		x.follower, x.stored = x.start(2), nil
	case step < 4 || len(x.underWay) == 0:
		x.beat()
	case step < 6:
		x.take(random.IntN(len(x.underWay)))
	case step < 12:
		x.deliver(x.underWay[random.IntN(len(x.underWay))])
	default:
		x.deliver(x.take(random.IntN(len(x.underWay))))
	}
}

// After any faults, the follower gets the whole snapshot within two election timeouts.
func TestTransferSurvivesFaults(t *testing.T) {
	const beats = 20
	for seed := range uint64(300) {
		x := &shipment{t: t, data: []byte("the state of a server, in pieces")}
		x.leader, x.follower = x.start(1), x.start(2)
		x.leader.snapshots.last = raft.SnapshotMeta{Index: 9, Term: 1, Size: uint64(len(x.data)), ConfState: raft.ConfState{Voters: []uint64{1, 2}}}
		random := rand.New(rand.NewPCG(seed, 0))
		for range 60 {
			x.disturb(random)
		}
		for range beats {
			x.beat()
			for len(x.underWay) > 0 {
				x.deliver(x.take(0))
			}
		}
		if x.follower.snapshots.complete == nil || !bytes.Equal(x.stored, x.data) {
			t.Errorf("seed %d: the follower has %q", seed, x.stored)
		}
	}
}

// A server that joins takes a snapshot before it knows a configuration. It sends that snapshot with the first
// configuration, also after a restart.
func TestSnapshotBeforeTheFirstChange(t *testing.T) {
	first, own := []uint64{1, 2, 3}, raft.SnapshotMeta{Index: 1, Term: 1, Size: 1}
	cfg := raft.Config{ID: 4, ElectionTimeout: time.Second, HeartbeatInterval: 100 * time.Millisecond}
	for name, initial := range map[string]raft.InitialState{
		"taken":     {Entries: []raft.Entry{{Index: 1, Term: 1}}},
		"recovered": {Snapshot: own, Offset: 1, OffsetTerm: 1, Applied: 1},
	} {
		initial.HardState, initial.FirstVoters = raft.HardState{Term: 1, Commit: 1}, first
		core, err := NewCore(cfg.WithDefaults(), 0, initial)
		if err != nil {
			t.Fatal(err)
		}
		core.Snapshotted(0, own)
		if m := core.(*Core).sendSnapshot(5, 1); m.Index != own.Index || !slices.Equal(m.Conf.Voters, first) {
			t.Errorf("%s: the snapshot of entry %d has the voters %v", name, m.Index, m.Conf.Voters)
		}
	}
}

// TestCorpus passes this case. A core that does not know the first configuration must fail it.
func TestSnapshotWithoutVotersIsFound(t *testing.T) {
	withoutFirstVoters := func(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
		initial.FirstVoters = nil
		return NewCore(cfg, now, initial)
	}
	file, err := campaign.Read(catalogue(t), "testdata/seeds/snapshot-before-the-first-change.seed")
	if err != nil {
		t.Fatal(err)
	}
	cat, err := scenarios.NewCatalogue(scenarios.With(withoutFirstVoters, Abilities())...)
	if err != nil {
		t.Fatal(err)
	}
	res, err := scenarios.NewRunner(cat).Run(file.Case, scenarios.RunOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if want := "CFG/committed-config-differs"; res.Signature != want {
		t.Errorf("got %q, want %s", res.Signature, want)
	}
}
