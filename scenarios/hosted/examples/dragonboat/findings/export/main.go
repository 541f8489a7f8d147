// Command export shows a defect of dragonboat v3.3.8 without the simulator. It asks a node that has not yet heard
// of its group for an exported snapshot. The library then panics with "empty membership".
//
// The exit code is 1 if the defect shows, 0 if the library answers the request, and 2 if the program cannot tell.
package main

import (
	"bytes"
	"context"
	"io"
	"log"
	"os"
	"os/exec"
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

// main makes the request in a second process, because the panic is in a goroutine of the library.
func main() {
	if dir := os.Getenv("EXPORT_DIR"); dir != "" {
		request(dir)
		return
	}
	dir, err := os.MkdirTemp("", "export")
	if err != nil {
		log.Print("cannot tell: ", err)
		os.Exit(2)
	}
	second := exec.Command(os.Args[0])
	second.Env = append(os.Environ(), "EXPORT_DIR="+dir)
	output, err := second.CombinedOutput()
	os.RemoveAll(dir)
	os.Stderr.Write(output)
	if err != nil && bytes.Contains(output, []byte("empty membership")) {
		log.Fatal("the defect shows")
	} else if err != nil {
		log.Print("cannot tell: ", err)
		os.Exit(2)
	}
}

func request(dir string) {
	expert := config.ExpertConfig{LogDB: config.GetTinyMemLogDBConfig(), TransportFactory: &transport{}}
	host, err := dragonboat.NewNodeHost(config.NodeHostConfig{NodeHostDir: dir, RTTMillisecond: 10, RaftAddress: "localhost:1", Expert: expert})
	if err != nil {
		log.Fatal(err)
	}
	err = host.StartCluster(nil, true, func(_, _ uint64) sm.IStateMachine { return empty{} }, config.Config{NodeID: 4, ClusterID: 1, ElectionRTT: 10, HeartbeatRTT: 1})
	if err != nil {
		log.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for err = dragonboat.ErrClusterNotReady; err == dragonboat.ErrClusterNotReady; time.Sleep(10 * time.Millisecond) {
		_, err = host.SyncRequestSnapshot(ctx, 1, dragonboat.SnapshotOption{Exported: true, ExportPath: dir})
	}
	if err != nil && err != dragonboat.ErrRejected {
		log.Fatal(err)
	}
	log.Print("the defect is absent: the library returns ", err)
}
