package main

import (
	"context"
	"net"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"

	"raftsim/scenarios/hosted/simclient"
)

const sessionTimeout = time.Second

// session is one session of ZooKeeper. The library would silently replace an expired one. A client could then write
// although it has lost its lock.
type session struct {
	*zk.Conn
	servers []string
	dials   int
	socket  atomic.Value // the last net.Conn
	ended   atomic.Bool
}

// connect opens a session. It tries the servers in their order, also after it has lost a connection.
func connect(ctx context.Context, servers ...string) (*session, error) {
	s := &session{servers: servers}
	conn, events, err := zk.Connect(servers, sessionTimeout,
		zk.WithDialer(s.dial), zk.WithEventCallback(s.observe), zk.WithLogInfo(false))
	if err != nil {
		return nil, simclient.NoEffect(err)
	}
	s.Conn = conn
	for s.State() != zk.StateHasSession {
		select {
		case <-events:
		case <-ctx.Done():
			s.close()
			return nil, simclient.NoEffect(ctx.Err())
		}
	}
	return s, nil
}

func (s *session) dial(network, _ string, timeout time.Duration) (net.Conn, error) {
	if s.ended.Load() {
		return nil, zk.ErrSessionExpired
	}
	server := s.servers[s.dials%len(s.servers)]
	s.dials++
	socket, err := net.DialTimeout(network, server+":2181", timeout)
	if err == nil {
		s.socket.Store(socket)
	}
	return socket, err
}

func (s *session) observe(e zk.Event) {
	if e.State == zk.StateExpired {
		s.ended.Store(true)
	}
}

// close asks the server to end the session, and does not wait.
func (s *session) close() { go s.Close() }

// abandon drops the connection, as a crash of the client does. The session must then expire.
func (s *session) abandon() {
	s.ended.Store(true)
	s.socket.Load().(net.Conn).Close()
}

// operation is a simclient.Func without a context, which the library does not take.
type operation func(*session, simclient.Op) (any, error)

// run waits for an operation until ctx ends.
func (s *session) run(ctx context.Context, do operation, op simclient.Op) (any, error) {
	var response any
	done := make(chan error, 1)
	go func() {
		var err error
		response, err = do(s, op)
		done <- err
	}()
	select {
	case err := <-done:
		return response, err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// sessions has at most one session for each server.
type sessions map[string]*session

// use runs an operation in the session of its server. An error ends that session.
func (open sessions) use(do operation) simclient.Func {
	return func(ctx context.Context, op simclient.Op) (response any, err error) {
		s := open[op.Server]
		if s == nil {
			if s, err = connect(ctx, op.Server); err != nil {
				return nil, err
			}
			open[op.Server] = s
		}
		if response, err = s.run(ctx, do, op); err != nil {
			s.close()
			delete(open, op.Server)
		}
		return response, err
	}
}
