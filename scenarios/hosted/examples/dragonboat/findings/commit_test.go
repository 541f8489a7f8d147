package findings

import (
	"context"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/lni/dragonboat/v3"
	"github.com/lni/dragonboat/v3/config"
	sm "github.com/lni/dragonboat/v3/statemachine"
	"github.com/lni/goutils/vfs"
)

// counter counts its commands.
type counter struct {
	empty
	count atomic.Uint64
}

func (c *counter) Update([]byte) (sm.Result, error) { return sm.Result{Value: c.count.Add(1)}, nil }
func (c *counter) Lookup(any) (any, error)          { return c.count.Load(), nil }

// slowDisk makes writes wait while the test holds the gate.
type slowDisk struct{ gate sync.RWMutex }

func (d *slowDisk) MaybeError(op vfs.Op) error {
	if op == vfs.OpWrite {
		d.gate.RLock()
		defer d.gate.RUnlock()
	}
	return nil
}

func TestObserverAnswersBeforeTheOnlyVoterSaves(t *testing.T) {
	must := func(step string, err error) {
		if err != nil {
			t.Fatal(step, ": ", err)
		}
	}
	start := func(address, dir string, disk vfs.FS, c config.Config, first map[uint64]string) (*dragonboat.NodeHost, func()) {
		expert := config.ExpertConfig{LogDB: config.GetTinyMemLogDBConfig(), TransportFactory: &lossy{}, FS: disk}
		expert.LogDB.Shards = 1
		host, err := dragonboat.NewNodeHost(config.NodeHostConfig{NodeHostDir: dir, RTTMillisecond: 20, RaftAddress: address, Expert: expert})
		must("NewNodeHost", err)
		stop := sync.OnceFunc(host.Stop)
		t.Cleanup(stop)
		c.ClusterID, c.HeartbeatRTT, c.ElectionRTT = 1, 1, 10
		must("StartCluster", host.StartCluster(first, first == nil, func(_, _ uint64) sm.IStateMachine { return &counter{} }, c))
		return host, stop
	}
	dir, image, disk, first := t.TempDir(), t.TempDir(), &slowDisk{}, map[uint64]string{1: "voter:1"}
	voter, stopVoter := start("voter:1", dir, vfs.Wrap(vfs.Default, disk), config.Config{NodeID: 1}, first)
	observer, stopObserver := start("observer:1", t.TempDir(), vfs.Default, config.Config{NodeID: 3, IsObserver: true}, nil)
	write := func(ctx context.Context) error {
		_, err := observer.SyncPropose(ctx, observer.GetNoOPSession(1), []byte("count"))
		return err
	}
	must("the addition", retry(30*time.Second, func(ctx context.Context) error { return voter.SyncRequestAddObserver(ctx, 1, 3, "observer:1", 0) }))
	must("a read at the observer", retry(30*time.Second, reads(observer)))
	must("the first write", retry(0, write))
	time.Sleep(time.Second) // the voter saves it

	disk.gate.Lock()
	answer := retry(0, write)
	err := os.CopyFS(image, os.DirFS(dir)) // the files after a crash at this moment
	disk.gate.Unlock()
	must("the copy", err)
	if answer != nil {
		t.Fatal("the second write is not acknowledged: the defect is gone: ", answer)
	}
	stopObserver()
	stopVoter()

	voter, _ = start("voter:1", image, vfs.Default, config.Config{NodeID: 1}, first)
	var count any
	must("the last read", retry(30*time.Second, func(ctx context.Context) (err error) {
		count, err = voter.SyncRead(ctx, 1, nil)
		return err
	}))
	if count != uint64(1) {
		t.Errorf("the voter has %v of two acknowledged writes; with the defect it has one", count)
	}
}
