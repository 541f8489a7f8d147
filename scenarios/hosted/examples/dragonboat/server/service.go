package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/lni/dragonboat/v3"
	"github.com/lni/dragonboat/v3/client"

	"raftsim/scenarios/hosted/examples/dragonboat/api"
)

// Service turns requests into calls of the library.
type Service struct {
	host      *dragonboat.NodeHost
	abort     atomic.Bool
	reopening sync.Mutex
	machine   atomic.Pointer[machine] // the newest one
}

var errNoSessions = errors.New("a state machine on disk has no sessions")

// refusals are the errors of requests that have not reached the log.
var refusals = []error{
	dragonboat.ErrClusterNotFound, dragonboat.ErrClusterNotReady, dragonboat.ErrClusterNotInitialized, dragonboat.ErrSystemBusy,
	dragonboat.ErrInvalidOperation, dragonboat.ErrClosed, errNoSessions,
}

// patience is how long a request may take: two election timeouts.
func patience() time.Duration { return 20 * time.Duration(*rtt) * time.Millisecond }

// Do answers a request.
func (s *Service) Do(r api.Request, a *api.Answer) error {
	ctx, cancel := context.WithTimeout(context.Background(), patience())
	defer cancel()
	if err := s.do(ctx, r, a); err != nil {
		refused := slices.ContainsFunc(refusals, func(refusal error) bool { return errors.Is(err, refusal) })
		*a = api.Answer{Error: err.Error(), Refused: refused, Rejected: errors.Is(err, dragonboat.ErrRejected)}
	}
	return nil
}

func (s *Service) do(ctx context.Context, r api.Request, a *api.Answer) error {
	switch r.Verb {
	case "get", "put", "delete", "cas":
		if r.Way != "" {
			return s.read(ctx, r, a)
		}
		return s.propose(ctx, r, a)
	case "open":
		if *kind == "disk" || *kind == "lazy-disk" {
			return errNoSessions
		}
		session, err := s.host.SyncGetSession(ctx, group)
		a.Session = forClient(session)
		return err
	case "close":
		return s.host.SyncCloseSession(ctx, forLibrary(r.Session))
	case "members":
		return s.members(ctx, a)
	case "change":
		return s.change(ctx, r)
	case "transfer":
		return s.host.RequestLeaderTransfer(group, *id)
	case "snapshot":
		return s.snapshot(ctx, r.Way)
	case "compact":
		_, err := s.host.RequestCompaction(group, *id)
		return err
	case "reopen":
		return s.reopen()
	case "inspect":
		return s.machine.Load().inspect(a)
	}
	return fmt.Errorf("the verb %q is unknown", r.Verb)
}

func (s *Service) propose(ctx context.Context, r api.Request, a *api.Answer) error {
	session := s.host.GetNoOPSession(group)
	if r.Session != nil {
		session = forLibrary(r.Session)
	}
	entry, _ := json.Marshal(r.Command)
	result, err := s.host.SyncPropose(ctx, session, entry)
	if a.Value = string(result.Data); err == nil && r.Session != nil {
		session.ProposalCompleted()
		a.Session = forClient(session)
	}
	return err
}

func forLibrary(s *api.Session) *client.Session {
	return &client.Session{ClusterID: group, ClientID: s.ClientID, SeriesID: s.SeriesID, RespondedTo: s.RespondedTo}
}

func forClient(s *client.Session) *api.Session {
	if s == nil {
		return nil
	}
	return &api.Session{ClientID: s.ClientID, SeriesID: s.SeriesID, RespondedTo: s.RespondedTo}
}

func (s *Service) read(ctx context.Context, r api.Request, a *api.Answer) (err error) {
	var value any
	if r.Way == "sync" {
		value, err = s.host.SyncRead(ctx, group, r.Key)
	} else {
		value, err = s.readAtIndex(r.Key)
	}
	a.Value, _ = value.(string)
	return err
}

func (s *Service) readAtIndex(key string) (any, error) {
	request, err := s.host.ReadIndex(group, patience())
	if err != nil {
		return nil, err
	}
	defer request.Release()
	if result := <-request.AppliedC(); !result.Completed() {
		return nil, errors.New("ReadIndex has not completed")
	}
	return s.host.ReadLocalNode(request, key)
}

func (s *Service) members(ctx context.Context, a *api.Answer) error {
	m, err := s.host.SyncGetClusterMembership(ctx, group)
	if err != nil {
		return err
	}
	a.Number, a.Members = m.ConfigChangeID, map[uint64]api.Member{}
	for role, nodes := range map[api.Role]map[uint64]string{api.Voter: m.Nodes, api.Observer: m.Observers, api.Witness: m.Witnesses} {
		for node, address := range nodes {
			host, _, _ := net.SplitHostPort(address)
			a.Members[node] = api.Member{Host: host, Role: role}
		}
	}
	return nil
}

func (s *Service) change(ctx context.Context, r api.Request) error {
	switch address := net.JoinHostPort(r.Member.Host, api.RaftPort); r.Member.Role {
	case api.Voter:
		return s.host.SyncRequestAddNode(ctx, group, r.Node, address, r.After)
	case api.Observer:
		return s.host.SyncRequestAddObserver(ctx, group, r.Node, address, r.After)
	case api.Witness:
		return s.host.SyncRequestAddWitness(ctx, group, r.Node, address, r.After)
	}
	return s.host.SyncRequestDeleteNode(ctx, group, r.Node, r.After)
}

func (s *Service) snapshot(ctx context.Context, way string) (err error) {
	option := dragonboat.SnapshotOption{OverrideCompactionOverhead: way == "trim", Exported: way == "export"}
	if option.Exported {
		if option.ExportPath, err = os.MkdirTemp(*dir, "export"); err != nil {
			return err
		}
	}
	s.abort.Store(way == "abort")
	_, err = s.host.SyncRequestSnapshot(ctx, group, option)
	return err
}

// reopen stops the node, and starts it again in the same process.
func (s *Service) reopen() error {
	s.reopening.Lock()
	defer s.reopening.Unlock()
	if err := s.host.StopNode(group, *id); err != nil {
		return err
	}
	for {
		switch err := s.start(); {
		case errors.Is(err, dragonboat.ErrClusterAlreadyExist): // the library has not yet unloaded the old one
			time.Sleep(patience() / 20)
		case err == nil || errors.Is(err, dragonboat.ErrClosed):
			return err
		default:
			log.Fatal(err)
		}
	}
}
