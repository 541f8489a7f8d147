package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"io"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"raftsim/scenarios/hosted/examples/etcd/history"
	"raftsim/scenarios/hosted/simclient"
)

// A test replaces these functions, because they leave no trace outside the simulator.
var assert, exempt = simclient.Assert, simclient.Exempt

func defragment(o *operation) error {
	ctx, cancel := o.patience()
	defer cancel()
	_, err := o.members[o.Server].Defragment(ctx, &pb.DefragmentRequest{})
	return err
}

// snapshot fetches a backup, at once or slowly. Its last bytes are the hash of the others.
func snapshot(o *operation) error {
	ctx, cancel := o.patience()
	defer cancel()
	var all []byte
	parts, err := o.members[o.Server].Snapshot(o.signed(ctx), &pb.SnapshotRequest{})
	for err == nil {
		var m *pb.SnapshotResponse
		m, err = parts.Recv()
		all = append(all, m.GetBlob()...)
		sleep(ctx, pick(o, "pause", 0, 50*time.Millisecond))
	}
	if err != io.EOF {
		return err
	}
	sum := sha256.Sum256(all[:max(0, len(all)-sha256.Size)])
	assert(bytes.HasSuffix(all, sum[:]), "a backup ends with its hash", o.Server)
	return nil
}

// moveLeader asks the leader to hand over to the server of the operation.
func moveLeader(o *operation) error {
	ctx, cancel := o.patience()
	defer cancel()
	status, err := o.members[o.Server].Status(ctx, &pb.StatusRequest{})
	if err != nil {
		return err
	}
	list, err := o.members[o.Server].MemberList(ctx, &pb.MemberListRequest{})
	for _, m := range list.GetMembers() {
		if leader := o.members[m.Name]; m.ID == status.Leader && leader != nil {
			_, err = leader.MoveLeader(ctx, &pb.MoveLeaderRequest{TargetID: status.Header.MemberId})
		}
	}
	return err
}

// alarm raises the alarm of a full database for a moment. The cluster refuses most writes meanwhile.
func alarm(o *operation) error {
	ctx, cancel := o.patience()
	defer cancel()
	at := o.members[o.Server]
	status, err := at.Status(ctx, &pb.StatusRequest{})
	if err != nil {
		return err
	}
	raised, err := at.Alarm(ctx, &pb.AlarmRequest{Action: pb.AlarmRequest_ACTIVATE, Alarm: pb.AlarmType_NOSPACE, MemberID: status.Header.MemberId})
	if err != nil && !hadNoEffect(err) {
		o.alarmUnknown = true
	}
	if err == nil && o.Scale > 0 && o.Quota == 0 && !o.alarmUnknown {
		o.writeDuringAlarm()
		o.checkAlarm(raised.Header.Revision)
	}
	for sleep(o.ctx, pick(o, "for", 10*time.Millisecond, 100*time.Millisecond)) {
		if _, err := o.disarm(o.ctx, o.Server); err == nil {
			break
		}
		o.Server = o.after(o.Server)
	}
	return err
}

// makeRoomAfter follows etcd's procedure for a database that has reached its quota. If a step fails, a later write
// meets the quota again.
func (o *operation) makeRoomAfter(err error) {
	if o.Quota == 0 || !is(err, rpctypes.ErrGRPCNoSpace) {
		return
	}
	got, _ := o.ask(history.Request{Delete: &history.Delete{Span: history.Prefix("k")}})
	if got == nil {
		return
	}
	_, _ = o.ask(history.Request{Compact: &history.Compact{Revision: got.Revision, Physical: true}})
	for range o.servers {
		_ = defragment(o)
		o.Server = o.after(o.Server)
	}
	_, _ = o.disarm(o.ctx, o.Server)
}

// disarm ends the alarms of a full database, and says whether it has found one. The alarm of corruption means that etcd
// has found members that differ.
func (c *client) disarm(ctx context.Context, server string) (found bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	at := c.members[server]
	list, err := at.Alarm(ctx, &pb.AlarmRequest{Action: pb.AlarmRequest_GET})
	for _, a := range list.GetAlarms() {
		assert(a.Alarm != pb.AlarmType_CORRUPT, "etcd raises no alarm of corruption", "member", a.MemberID)
		if _, err := at.Alarm(ctx, &pb.AlarmRequest{Action: pb.AlarmRequest_DEACTIVATE, Alarm: a.Alarm, MemberID: a.MemberID}); err != nil {
			return true, err
		}
	}
	return len(list.GetAlarms()) > 0, err
}

// settle is the last operation of the operator. It finishes a change of the members, and ends all alarms.
func settle(o *operation) error {
	if err := o.goOnReplacing(); err != nil {
		return err
	}
	_, err := o.disarm(o.ctx, o.Server)
	if err == nil && o.alarmUnknown {
		o.alarmUnknown = false
		go o.endLateAlarm(o.lifetime, o.Server)
	}
	return err
}

// endLateAlarm ends an alarm that comes after the last operation of the operator. A request with an unknown outcome can
// take effect at any later time, for example when a peer gets a forwarded proposal after a long cut.
func (c *client) endLateAlarm(ctx context.Context, server string) {
	for ; sleep(ctx, time.Second); server = c.after(server) {
		if found, _ := c.disarm(ctx, server); found {
			exempt("an alarm came after the faults, and a request with an unknown outcome may have raised it")
		}
	}
}
