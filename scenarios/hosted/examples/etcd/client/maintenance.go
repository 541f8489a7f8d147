package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"io"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"raftsim/scenarios/hosted/simclient"
)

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
	simclient.Assert(bytes.HasSuffix(all, sum[:]), "a backup ends with its hash", o.Server)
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
	_, err = at.Alarm(ctx, &pb.AlarmRequest{Action: pb.AlarmRequest_ACTIVATE, Alarm: pb.AlarmType_NOSPACE, MemberID: status.Header.MemberId})
	for sleep(o.ctx, pick(o, "for", 10*time.Millisecond, 100*time.Millisecond)) && o.disarm() != nil {
		o.Server = o.after(o.Server)
	}
	return err
}

// disarm ends the alarms of a full database. The alarm of corruption means that etcd has found members that differ.
func (o *operation) disarm() error {
	ctx, cancel := context.WithTimeout(o.ctx, time.Second)
	defer cancel()
	at := o.members[o.Server]
	list, err := at.Alarm(ctx, &pb.AlarmRequest{Action: pb.AlarmRequest_GET})
	for _, a := range list.GetAlarms() {
		simclient.Assert(a.Alarm != pb.AlarmType_CORRUPT, "etcd raises no alarm of corruption", "member", a.MemberID)
		if _, err := at.Alarm(ctx, &pb.AlarmRequest{Action: pb.AlarmRequest_DEACTIVATE, Alarm: a.Alarm, MemberID: a.MemberID}); err != nil {
			return err
		}
	}
	return err
}

// settle is the last operation of the operator. It finishes a change of the members, and ends all alarms.
func settle(o *operation) error {
	if err := o.goOnReplacing(); err != nil {
		return err
	}
	return o.disarm()
}
