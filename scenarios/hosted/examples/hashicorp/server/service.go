package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"raftsim/scenarios/hosted/examples/hashicorp/api"
	"raftsim/scenarios/hosted/examples/hashicorp/rules"
)

// service turns requests into calls of the library.
type service struct {
	node    *raft.Raft
	machine *machine
	judge   *rules.Judge
	settled atomic.Uint64 // the last term in which this server has led and passed a barrier
}

var errTermEnded = errors.New("the term has ended during the read")

func (s *service) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	var r api.Request
	var a api.Answer
	err := json.NewDecoder(request.Body).Decode(&r)
	if err == nil {
		a, err = s.do(r)
	}
	if err != nil {
		_, leader := s.node.LeaderWithID()
		a = api.Answer{Error: err.Error(), Refused: r.Verb == "get" || refused(err), Leader: api.Host(string(leader))}
	}
	_ = json.NewEncoder(w).Encode(a) // the client may have gone
}

// refused reports whether the library returns an error only for a request that is not in the log.
func refused(err error) bool {
	return errors.Is(err, raft.ErrNotLeader) || errors.Is(err, raft.ErrEnqueueTimeout) || errors.Is(err, raft.ErrLeadershipTransferInProgress)
}

func (s *service) do(r api.Request) (api.Answer, error) {
	id, address := raft.ServerID(r.Server), raft.ServerAddress(r.Server)
	switch r.Verb {
	case "get":
		if r.Way != "log" {
			return s.read(r)
		}
		return s.apply(r)
	case "put", "delete", "cas":
		return s.apply(r)
	case "burst":
		return api.Answer{}, s.burst(r)
	case "add-voter":
		return changed(s.node.AddVoter(id, address, r.After, *timeout))
	case "add-nonvoter":
		return changed(s.node.AddNonvoter(id, address, r.After, *timeout))
	case "demote":
		return changed(s.node.DemoteVoter(id, r.After, *timeout))
	case "remove":
		return changed(s.node.RemoveServer(id, r.After, *timeout))
	case "join":
		return s.join(r.Server)
	case "transfer":
		if id == "" {
			return api.Answer{}, s.node.LeadershipTransfer().Error()
		}
		return api.Answer{}, s.node.LeadershipTransferToServer(id, address).Error()
	case "snapshot":
		return api.Answer{}, s.node.Snapshot().Error()
	case "reload":
		c := s.node.ReloadableConfig()
		c.TrailingLogs, c.SnapshotThreshold, c.HeartbeatTimeout, c.ElectionTimeout = r.Trailing, r.Threshold, r.Timeout, r.Timeout
		return api.Answer{}, s.node.ReloadConfig(c)
	case "status":
		return s.machine.status(), nil
	}
	return api.Answer{}, fmt.Errorf("the verb %q is unknown", r.Verb)
}

func (s *service) apply(r api.Request) (api.Answer, error) {
	data, _ := json.Marshal(r)
	f := s.node.Apply(data, *timeout)
	if err := f.Error(); err != nil {
		return api.Answer{}, err
	}
	return f.Response().(api.Answer), nil
}

// burst has many commands under way at once. It fills the batches and the pipelines, as many clients would.
func (s *service) burst(r api.Request) (err error) {
	data, _ := json.Marshal(r)
	var futures []raft.Future
	for range min(r.Count, 1000) {
		futures = append(futures, s.node.Apply(data, *timeout))
	}
	for _, f := range futures {
		err = cmp.Or(f.Error(), err)
	}
	return err
}

// read answers from the state machine of the leader. As in Consul, VerifyLeader is enough once the leader has
// passed a barrier in its term: it has then applied all that any client has seen.
func (s *service) read(r api.Request) (a api.Answer, err error) {
	term := s.node.CurrentTerm()
	if r.Way == "verify" && term > 0 && s.settled.Load() == term {
		err = s.judge.VerifyLeader(s.node)
	} else {
		err = s.node.Barrier(*timeout).Error()
	}
	if err != nil {
		return a, err
	}
	a.Value = s.machine.value(r.Key)
	// As a follower, this server could have applied more than its leader.
	if s.node.CurrentTerm() != term {
		return a, errTermEnded
	}
	s.settled.Store(term)
	return a, nil
}

func changed(f raft.IndexFuture) (api.Answer, error) {
	if err := f.Error(); err != nil {
		return api.Answer{}, err
	}
	return api.Answer{Index: f.Index()}, nil
}

// join adds a voter, unless it has been a member. So a late request does not undo a removal.
func (s *service) join(server string) (api.Answer, error) {
	history := s.machine.status().History
	for _, c := range history {
		if _, known := c.Members[server]; known {
			return api.Answer{Index: c.Index}, nil
		}
	}
	if len(history) == 0 {
		return api.Answer{}, raft.ErrNotLeader
	}
	return s.do(api.Request{Verb: "add-voter", Server: server, After: history[len(history)-1].Index})
}
