package known

import (
	"errors"
	"io"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// wires connects servers in one process, without the simulator. A test decides how long each request and
// each answer takes. Like the TCP transport of the library, it hands heartbeats over at once.
type wires struct {
	mutex   sync.Mutex
	servers map[raft.ServerAddress]*wire
	// delay returns how long a request takes to its server, and its answer back. A negative time
	// loses it.
	delay func(from, to raft.ServerAddress, request any) (there, back time.Duration)
	ended chan struct{} // closed when no server answers any more
}

var errLost = errors.New("the message is lost")

// wire is the end of one server. It implements raft.Transport and raft.WithPreVote.
type wire struct {
	all       *wires
	address   raft.ServerAddress
	requests  chan raft.RPC
	heartbeat func(raft.RPC)
}

func (w *wires) add(address raft.ServerAddress) *wire {
	end := &wire{all: w, address: address, requests: make(chan raft.RPC)}
	if w.servers == nil {
		w.servers = make(map[raft.ServerAddress]*wire)
	}
	w.servers[address] = end
	return end
}

// isHeartbeat reports whether the TCP transport would take a request for a heartbeat.
func isHeartbeat(request any) bool {
	a, ok := request.(*raft.AppendEntriesRequest)
	return ok && a.PrevLogEntry == 0 && len(a.Entries) == 0 && a.LeaderCommitIndex == 0
}

func (w *wire) call(to raft.ServerAddress, request any, data io.Reader) (any, error) {
	w.all.mutex.Lock()
	there, back := w.all.delay(w.address, to, request)
	w.all.mutex.Unlock()
	wait := func(d time.Duration) error {
		if d < 0 {
			time.Sleep(time.Second)
			return errLost
		}
		time.Sleep(d)
		return nil
	}
	if err := wait(there); err != nil {
		return nil, err
	}
	answer := make(chan raft.RPCResponse, 1)
	server, rpc := w.all.servers[to], raft.RPC{Command: request, Reader: data, RespChan: answer}
	if isHeartbeat(request) {
		server.heartbeat(rpc)
	} else {
		select {
		case server.requests <- rpc:
		case <-w.all.ended:
		}
	}
	select {
	case got := <-answer:
		if err := wait(back); err != nil {
			return nil, err
		}
		return got.Response, got.Error
	case <-w.all.ended:
		return nil, errLost
	}
}

func (w *wire) Consumer() <-chan raft.RPC                   { return w.requests }
func (w *wire) LocalAddr() raft.ServerAddress               { return w.address }
func (w *wire) SetHeartbeatHandler(handle func(r raft.RPC)) { w.heartbeat = handle }

func (w *wire) EncodePeer(_ raft.ServerID, address raft.ServerAddress) []byte { return []byte(address) }
func (w *wire) DecodePeer(address []byte) raft.ServerAddress                  { return raft.ServerAddress(address) }

func (w *wire) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func (w *wire) AppendEntries(_ raft.ServerID, to raft.ServerAddress, request *raft.AppendEntriesRequest, answer *raft.AppendEntriesResponse) error {
	return answered(w, to, request, nil, answer)
}

func (w *wire) RequestVote(_ raft.ServerID, to raft.ServerAddress, request *raft.RequestVoteRequest, answer *raft.RequestVoteResponse) error {
	return answered(w, to, request, nil, answer)
}

func (w *wire) RequestPreVote(_ raft.ServerID, to raft.ServerAddress, request *raft.RequestPreVoteRequest, answer *raft.RequestPreVoteResponse) error {
	return answered(w, to, request, nil, answer)
}

func (w *wire) InstallSnapshot(_ raft.ServerID, to raft.ServerAddress, request *raft.InstallSnapshotRequest, answer *raft.InstallSnapshotResponse, data io.Reader) error {
	return answered(w, to, request, data, answer)
}

func (w *wire) TimeoutNow(_ raft.ServerID, to raft.ServerAddress, request *raft.TimeoutNowRequest, answer *raft.TimeoutNowResponse) error {
	return answered(w, to, request, nil, answer)
}

func answered[T any](w *wire, to raft.ServerAddress, request any, data io.Reader, answer *T) error {
	got, err := w.call(to, request, data)
	if err == nil {
		*answer = *got.(*T)
	}
	return err
}
