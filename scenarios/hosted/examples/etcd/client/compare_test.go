package main

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
)

// slow stands for a member with one lease, which takes some time for its lists.
type slow struct {
	pb.ClusterClient
	pb.LeaseClient
	pb.AuthClient
	lease int64
	takes time.Duration
}

func (slow) MemberList(context.Context, *pb.MemberListRequest, ...grpc.CallOption) (*pb.MemberListResponse, error) {
	return nil, nil
}

func (slow) AuthStatus(context.Context, *pb.AuthStatusRequest, ...grpc.CallOption) (*pb.AuthStatusResponse, error) {
	return &pb.AuthStatusResponse{}, nil
}

func (s slow) LeaseLeases(ctx context.Context, _ *pb.LeaseLeasesRequest, _ ...grpc.CallOption) (*pb.LeaseLeasesResponse, error) {
	sleep(ctx, s.takes)
	return &pb.LeaseLeasesResponse{Leases: []*pb.LeaseStatus{{ID: s.lease}}}, ctx.Err()
}

func TestSlowMembersAreCompared(t *testing.T) {
	const slowly = 1200 * time.Millisecond
	for n3Takes, want := range map[time.Duration][]string{slowly: {"n1[1]", "n2[2]", "n3[3]", "n4[4]", "n5[5]"}, time.Hour: nil} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			defer cancel()
			o := &operation{client: &client{servers: []string{"n1", "n2", "n3", "n4", "n5"}, members: map[string]*member{}}, ctx: ctx}
			for i, name := range o.servers {
				s := slow{lease: int64(i + 1), takes: slowly}
				if name == "n3" {
					s.takes = n3Takes
				}
				o.members[name] = &member{ClusterClient: s, LeaseClient: s, AuthClient: s, MaintenanceClient: &maintained{}}
			}
			err := o.compareLists()
			var got []string
			for _, list := range o.report.Lists {
				if list.What == "leases" {
					got = append(got, fmt.Sprint(list.Server, list.Items))
				}
			}
			if !slices.Equal(got, want) || (err == nil) != (want != nil) {
				t.Errorf("if n3 takes %v, the client returns %v and reports %v, want %v", n3Takes, err, got, want)
			}
		})
	}
}
