package main

import (
	"context"
	"crypto/sha256"
	"io"
	"testing"
	"testing/synctest"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"

	"raftsim/scenarios/hosted/simclient"
)

// maintained stands for a member with a backup and alarms.
type maintained struct {
	pb.MaintenanceClient
	pb.Maintenance_SnapshotClient
	parts   [][]byte
	alarms  []*pb.AlarmMember
	raising error // the answer to a request that raises an alarm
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

func (m *maintained) Status(context.Context, *pb.StatusRequest, ...grpc.CallOption) (*pb.StatusResponse, error) {
	return &pb.StatusResponse{Header: &pb.ResponseHeader{}}, nil
}

func (m *maintained) Alarm(_ context.Context, r *pb.AlarmRequest, _ ...grpc.CallOption) (*pb.AlarmResponse, error) {
	switch r.Action {
	case pb.AlarmRequest_ACTIVATE:
		return nil, m.raising
	case pb.AlarmRequest_DEACTIVATE:
		m.alarms = m.alarms[1:]
	}
	return &pb.AlarmResponse{Alarms: m.alarms}, nil
}

// operationAt returns an operation at a member, and the last failed assertion or exemption of its client.
func operationAt(t *testing.T, m *maintained) (o *operation, told *string) {
	told = new(string)
	assert = func(ok bool, name string, _ ...any) {
		if !ok {
			*told = name
		}
	}
	exempt = func(what string) { *told = what }
	t.Cleanup(func() { assert, exempt = simclient.Assert, simclient.Exempt })
	c := &client{lifetime: t.Context(), servers: []string{"n1"}, members: map[string]*member{"n1": {MaintenanceClient: m}}}
	return &operation{client: c, Op: simclient.Op{Server: "n1"}, ctx: t.Context()}, told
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
		o, told := operationAt(t, &c.member)
		if err := c.work(o); err != nil || *told != c.broken {
			t.Errorf("%s: the client returns %v and reports %q, want %q", name, err, *told, c.broken)
		}
	}
}

// An alarm without a cause must stay, so that the final writes fail.
func TestOnlyAnUnknownOutcomeExplainsALateAlarm(t *testing.T) {
	for answer, explains := range map[error]bool{nil: false, rpctypes.ErrGRPCPermissionDenied: false, rpctypes.ErrGRPCTimeout: true} {
		synctest.Test(t, func(t *testing.T) {
			m := &maintained{raising: answer}
			o, told := operationAt(t, m)
			_ = alarm(o)
			if err := settle(o); err != nil {
				t.Fatal(err)
			}
			m.alarms = []*pb.AlarmMember{{Alarm: pb.AlarmType_NOSPACE}}
			time.Sleep(1500 * time.Millisecond)
			synctest.Wait()
			if ended, named := len(m.alarms) == 0, *told != ""; ended != explains || named != explains {
				t.Errorf("after the answer %v, the client ends a late alarm: %v, and reports %q", answer, ended, *told)
			}
		})
	}
}
