// Command export shows a defect of dragonboat v3.3.8 without the simulator. It asks a node that has not yet heard
// of its group for an exported snapshot. The library then panics with "empty membership".
package main

import (
	"context"
	"io"
	"log"
	"os"
	"time"

	"github.com/lni/dragonboat/v3"
	"github.com/lni/dragonboat/v3/config"
	memory "github.com/lni/dragonboat/v3/plugin/chan"
	sm "github.com/lni/dragonboat/v3/statemachine"
)

type empty struct{ sm.IStateMachine }

func (empty) SaveSnapshot(io.Writer, sm.ISnapshotFileCollection, <-chan struct{}) error { return nil }

// transport needs no network.
type transport struct{ memory.ChanTransportFactory }

func (*transport) Validate(string) bool { return true }

func main() {
	dir, err := os.MkdirTemp("", "export")
	if err != nil {
		log.Fatal(err)
	}
	expert := config.ExpertConfig{LogDB: config.GetTinyMemLogDBConfig(), TransportFactory: &transport{}}
	host, err := dragonboat.NewNodeHost(config.NodeHostConfig{NodeHostDir: dir, RTTMillisecond: 10, RaftAddress: "localhost:1", Expert: expert})
	if err != nil {
		log.Fatal(err)
	}
	err = host.StartCluster(nil, true, func(_, _ uint64) sm.IStateMachine { return empty{} }, config.Config{NodeID: 4, ClusterID: 1, ElectionRTT: 10, HeartbeatRTT: 1})
	if err != nil {
		log.Fatal(err)
	}
	time.Sleep(time.Second)
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_, err = host.SyncRequestSnapshot(ctx, 1, dragonboat.SnapshotOption{Exported: true, ExportPath: dir})
	log.Print("the defect is gone: the library returns ", err)
}
