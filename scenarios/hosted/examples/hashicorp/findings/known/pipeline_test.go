package known

import (
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// pipes connects the TCP transports of servers in one process. It implements raft.StreamLayer.
type pipes struct {
	all      map[string]*pipes
	address  string
	incoming chan net.Conn
	closed   chan struct{}

	mutex sync.Mutex
	open  []io.Closer // what the library leaves open
}

func (p *pipes) keep(c io.Closer) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.open = append(p.open, c)
}

// closeAll ends the goroutines that wait for something from the pipes.
func (p *pipes) closeAll() {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for _, c := range p.open {
		c.Close()
	}
}

func (p *pipes) Accept() (net.Conn, error) {
	select {
	case c := <-p.incoming:
		return c, nil
	case <-p.closed:
		return nil, net.ErrClosed
	}
}
func (p *pipes) Close() error    { close(p.closed); return nil }
func (p *pipes) Addr() net.Addr  { return p }
func (p *pipes) Network() string { return "pipe" }
func (p *pipes) String() string  { return p.address }

func (p *pipes) Dial(to raft.ServerAddress, _ time.Duration) (net.Conn, error) {
	here, there := net.Pipe()
	p.keep(here)
	select {
	case p.all[string(to)].incoming <- there:
		return here, nil
	case <-p.all[string(to)].closed:
		return nil, net.ErrClosed
	}
}

// watched keeps the pipelines of a transport, so that a test can close those that the library forgets.
type watched struct {
	*raft.NetworkTransport
	pipes *pipes
}

func (w watched) AppendEntriesPipeline(id raft.ServerID, to raft.ServerAddress) (raft.AppendPipeline, error) {
	p, err := w.NetworkTransport.AppendEntriesPipeline(id, to)
	if err == nil {
		w.pipes.keep(p)
	}
	return p, err
}

// full is a log store whose disk can be full, or hang.
type full struct {
	*raft.InmemStore
	refuses atomic.Bool
	hangs   atomic.Bool
}

func (f *full) StoreLogs(logs []*raft.Log) error {
	for f.hangs.Load() {
		time.Sleep(time.Second)
	}
	if f.refuses.Load() {
		time.Sleep(10 * time.Millisecond) // so the leader sends more before the answer comes
		return errors.New("no space left on device")
	}
	return f.InmemStore.StoreLogs(logs)
}

// startPiped starts three servers with the TCP transport of the library. stop ends them.
func startPiped(t *testing.T) (c *cluster, stores []*full, stop func()) {
	c = &cluster{t: t}
	var config raft.Configuration
	ends := make(map[string]*pipes)
	for n := range 3 {
		p := &pipes{all: ends, address: string(name(n)), incoming: make(chan net.Conn), closed: make(chan struct{})}
		ends[p.address] = p
		config.Servers = append(config.Servers, raft.Server{ID: raft.ServerID(name(n)), Address: name(n)})
	}
	for n := range 3 {
		own := raft.DefaultConfig()
		own.LocalID, own.Logger = raft.ServerID(name(n)), hclog.New(&hclog.LoggerOptions{Output: output{t}, Level: hclog.Warn})
		store, snapshots, end := &full{InmemStore: raft.NewInmemStore()}, raft.NewInmemSnapshotStore(), ends[string(name(n))]
		transport := watched{raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{Stream: end, MaxPool: 3, Timeout: timeout, Logger: own.Logger}), end}
		end.keep(transport)
		if err := raft.BootstrapCluster(own, store, store, snapshots, transport, config); err != nil {
			t.Fatal(err)
		}
		r, err := raft.NewRaft(own, new(journal), store, store, snapshots, transport)
		if err != nil {
			t.Fatal(err)
		}
		c.servers, stores = append(c.servers, r), append(stores, store)
	}
	return c, stores, func() {
		for _, r := range c.servers {
			r.Shutdown()
		}
		for _, end := range ends {
			end.closeAll()
		}
		time.Sleep(time.Minute) // until the goroutines have ended
	}
}

// A follower that cannot write an entry must get it again. The leader can stop sending to that follower:
// one goroutine waits for room in the pipeline, and the one that makes room has ended.
func TestFollowerIsForgottenAfterAFullDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, stores, stop := startPiped(t)
		defer stop()
		leader := c.leader(0, 1, 2)
		follower := (leader + 1) % 3
		// Each time, it depends on the turns of goroutines whether the leader goes on.
		for times := 1; times <= 20; times++ {
			stores[follower].refuses.Store(true)
			for n := range 20 {
				c.servers[leader].Apply(fmt.Appendf(nil, "%d", n), 0)
				time.Sleep(time.Millisecond)
			}
			stores[follower].refuses.Store(false)
			time.Sleep(time.Minute)
			if err := c.set(leader, "last"); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Minute)
			if has, all := c.servers[follower].LastIndex(), c.servers[leader].LastIndex(); has < all {
				t.Logf("after full disk %d, the follower has %d of %d entries, two minutes later", times, has, all)
				return
			}
		}
		t.Error("after each full disk, the follower has got all entries: the defect is gone")
	})
}

// A majority must go on without a leader whose disk hangs. It does not, because the leader still sends
// heartbeats.
func TestHungDiskKeepsItsLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, stores, stop := startPiped(t)
		defer stop()
		leader := c.leader(0, 1, 2)
		if err := c.set(leader, "first"); err != nil {
			t.Fatal(err)
		}
		committed := c.servers[leader].CommitIndex()
		stores[leader].hangs.Store(true)
		answer := c.servers[leader].Apply([]byte("second"), 0)
		time.Sleep(5 * time.Minute)
		for n, r := range c.servers {
			if r.State() == raft.Leader != (n == leader) || r.CommitIndex() > committed {
				t.Errorf("after five minutes, server %d is a %v: the defect is gone", n, r.State())
			}
		}
		stores[leader].hangs.Store(false)
		if err := answer.Error(); err != nil {
			t.Errorf("when the disk works again: %v", err)
		}
	})
}
