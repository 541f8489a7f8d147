package main

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"io"
	"strings"
	"sync"
	"testing"
	_ "unsafe" // for go:linkname

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"

	"raftsim/scenarios/hosted/simclient"
)

// device is the connection of package simclient to the simulator, and has the same fields. Outside the simulator, a
// failed assertion has no other trace.
//
//go:linkname device raftsim/scenarios/hosted/simclient.device
var device struct {
	sync.Mutex
	opened bool
	to     io.Writer
	from   *bufio.Reader
}

// maintained stands for a member with a backup and alarms.
type maintained struct {
	pb.MaintenanceClient
	pb.Maintenance_SnapshotClient
	parts  [][]byte
	alarms []*pb.AlarmMember
}

func (m *maintained) Snapshot(context.Context, *pb.SnapshotRequest, ...grpc.CallOption) (pb.Maintenance_SnapshotClient, error) {
	return m, nil
}

func (m *maintained) Recv() (*pb.SnapshotResponse, error) {
	if len(m.parts) == 0 {
		return nil, io.EOF
	}
	part := m.parts[0]
	m.parts = m.parts[1:]
	return &pb.SnapshotResponse{Blob: part}, nil
}

func (m *maintained) Alarm(context.Context, *pb.AlarmRequest, ...grpc.CallOption) (*pb.AlarmResponse, error) {
	return &pb.AlarmResponse{Alarms: m.alarms}, nil
}

func TestAssertionsBite(t *testing.T) {
	const backup, corruption = "a backup ends with its hash", "etcd raises no alarm of corruption"
	sum := sha256.Sum256([]byte("data"))
	for name, c := range map[string]struct {
		work   func(*operation) error
		member maintained
		broken string
	}{
		"a whole backup":    {snapshot, maintained{parts: [][]byte{[]byte("da"), []byte("ta"), sum[:]}}, ""},
		"a part is missing": {snapshot, maintained{parts: [][]byte{[]byte("da"), sum[:]}}, backup},
		"an empty backup":   {snapshot, maintained{}, backup},
		"a full database":   {settle, maintained{alarms: []*pb.AlarmMember{{Alarm: pb.AlarmType_NOSPACE}}}, ""},
		"members differ":    {settle, maintained{alarms: []*pb.AlarmMember{{Alarm: pb.AlarmType_NOSPACE}, {Alarm: pb.AlarmType_CORRUPT}}}, corruption},
	} {
		var told bytes.Buffer
		device.opened, device.to, device.from = true, &told, bufio.NewReader(strings.NewReader("{}\n"))
		o := &operation{client: &client{members: map[string]*member{"n1": {MaintenanceClient: &c.member}}}, Op: simclient.Op{Server: "n1"}, ctx: t.Context()}
		if err := c.work(o); err != nil || (told.Len() == 0) != (c.broken == "") || !strings.Contains(told.String(), c.broken) {
			t.Errorf("%s: the client returns %v and reports %q, want %q", name, err, &told, c.broken)
		}
	}
}
