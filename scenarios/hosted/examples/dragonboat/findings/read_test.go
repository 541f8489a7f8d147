package findings

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/lni/dragonboat/v3"
	"github.com/lni/dragonboat/v3/config"
	memory "github.com/lni/dragonboat/v3/plugin/chan"
	"github.com/lni/dragonboat/v3/raftio"
	"github.com/lni/dragonboat/v3/raftpb"
	sm "github.com/lni/dragonboat/v3/statemachine"
)

type empty struct{ sm.IStateMachine }

func (empty) Lookup(any) (any, error) { return nil, nil }
func (empty) Close() error            { return nil }

// lossy needs no network. It loses the messages with which node 2 confirms a read.
type lossy struct{ memory.ChanTransportFactory }

func (*lossy) Validate(string) bool { return true }

func (l *lossy) Create(c config.NodeHostConfig, receive raftio.MessageHandler, chunks raftio.ChunkHandler) raftio.ITransport {
	return l.ChanTransportFactory.Create(c, func(b raftpb.MessageBatch) {
		b.Requests = slices.DeleteFunc(b.Requests, func(m raftpb.Message) bool { return m.Type == raftpb.HeartbeatResp && m.From == 2 && m.Hint != 0 })
		receive(b)
	}, chunks)
}

func TestWaitingReadStarvesAnObserver(t *testing.T) {
	for _, read := range []bool{false, true} {
		t.Run(fmt.Sprint("read=", read), func(t *testing.T) {
			address := func(id uint64) string { return fmt.Sprintf("%t:%d", read, id) }
			start := func(c config.Config, first map[uint64]string) *dragonboat.NodeHost {
				expert := config.ExpertConfig{LogDB: config.GetTinyMemLogDBConfig(), TransportFactory: &lossy{}}
				expert.LogDB.Shards = 1
				host, err := dragonboat.NewNodeHost(config.NodeHostConfig{NodeHostDir: t.TempDir(), RTTMillisecond: 20, RaftAddress: address(c.NodeID), Expert: expert})
				if err != nil {
					t.Fatal(err)
				}
				t.Cleanup(host.Stop)
				c.ClusterID, c.HeartbeatRTT = 1, 1
				if err := host.StartCluster(first, first == nil, func(_, _ uint64) sm.IStateMachine { return empty{} }, c); err != nil {
					t.Fatal(err)
				}
				return host
			}
			first := map[uint64]string{1: address(1), 2: address(2)}
			start(config.Config{NodeID: 2, ElectionRTT: 10000}, first) // it never campaigns
			leader := start(config.Config{NodeID: 1, ElectionRTT: 10}, first)
			must := func(step string, try func(context.Context) error) {
				if err := retry(30*time.Second, try); err != nil {
					t.Fatal(step, ": ", err)
				}
			}
			must("the first write", func(ctx context.Context) error {
				_, err := leader.SyncGetSession(ctx, 1)
				return err
			})
			if read && retry(0, reads(leader)) == nil {
				t.Fatal("the read is confirmed")
			}
			must("the removal", func(ctx context.Context) error { return leader.SyncRequestDeleteNode(ctx, 1, 2, 0) })
			must("the addition", func(ctx context.Context) error { return leader.SyncRequestAddObserver(ctx, 1, 3, address(3), 0) })
			must("a read at the leader", reads(leader))
			time.Sleep(time.Second) // the first message to the observer finds no server
			observer := start(config.Config{NodeID: 3, ElectionRTT: 10, IsObserver: true}, nil)
			if !read {
				must("a read at the observer", reads(observer))
			} else if retry(5*time.Second, reads(observer)) == nil {
				t.Error("the observer answers: the defect is gone")
			}
		})
	}
}

func reads(host *dragonboat.NodeHost) func(context.Context) error {
	return func(ctx context.Context) error {
		_, err := host.SyncRead(ctx, 1, nil)
		return err
	}
}

// retry tries at least once, and returns the last error.
func retry(limit time.Duration, try func(context.Context) error) error {
	for end := time.Now().Add(limit); ; time.Sleep(100 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		err := try(ctx)
		if cancel(); err == nil || time.Now().After(end) {
			return err
		}
	}
}
