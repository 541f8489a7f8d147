package main

import (
	"context"
	"errors"
	"path"
	"slices"
	"time"

	"github.com/go-zookeeper/zk"

	"raftsim/scenarios/hosted/simclient"
)

const (
	queue   = "/lock"    // has a sequential ephemeral node for each client that holds the lock or waits for it
	guarded = "/guarded" // only the holder of the lock writes it
)

// tenure is the response of the operation lock. The holder writes the guarded node twice. ZooKeeper refuses the writes of
// an expired session, so the second write proves that the client still had the lock. No clock is needed.
type tenure struct {
	Node        string // in the queue; these names sort by their sequence numbers
	First, Last int32  // the versions of the guarded node after the two writes
}

// lock takes the lock in a session of its own. So no node stays in the queue after a lost response.
func lock(ctx context.Context, op simclient.Op) (any, error) {
	servers := simclient.Servers()
	first := slices.Index(servers, op.Server)
	s, err := connect(ctx, slices.Concat(servers[first:], servers[:first])...)
	if err != nil {
		return nil, err
	}
	defer s.close()
	if op.OneIn("abandon", 8) {
		defer s.abandon()
	}
	length := simclient.Pick(op, "hold", 50*time.Millisecond, 0, 500*time.Millisecond)
	return s.run(ctx, func(s *session, _ simclient.Op) (any, error) { return s.hold(length) }, op)
}

func (s *session) hold(length time.Duration) (*tenure, error) {
	if err := s.ensure(queue); err != nil {
		return nil, err
	}
	created, err := s.Create(queue+"/n", nil, zk.FlagEphemeralSequential, everyone)
	if err != nil {
		return nil, err
	}
	node := path.Base(created)
	if err := s.awaitTurn(node); err != nil {
		return nil, err
	}
	first, err := s.write(guarded, node)
	if err != nil {
		return nil, err
	}
	time.Sleep(length)
	last, err := s.write(guarded, node)
	if err != nil {
		return nil, err
	}
	return &tenure{Node: node, First: first.Version, Last: last.Version}, nil
}

// awaitTurn watches the predecessor of a node, until the queue has none. If the node itself is gone, so is its session,
// and the next write must fail.
func (s *session) awaitTurn(node string) error {
	for {
		nodes, _, err := s.Children(queue)
		earlier := slices.DeleteFunc(nodes, func(other string) bool { return other >= node })
		if err != nil || len(earlier) == 0 {
			return err
		}
		_, _, changed, err := s.GetW(path.Join(queue, slices.Max(earlier)))
		if err == nil {
			simclient.Milestone("a client waits for the lock")
			err = (<-changed).Err
		}
		if err != nil && !errors.Is(err, zk.ErrNoNode) {
			return err
		}
	}
}
