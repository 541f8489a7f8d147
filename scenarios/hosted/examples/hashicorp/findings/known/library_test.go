package known

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// These tests show defects of hashicorp/raft v1.7.2 with the library alone. Time is that of
// testing/synctest. Each test fails when the library no longer has the defect.

const (
	timeout = time.Second
	fast    = time.Millisecond
	lost    = -1               // the sender learns of it after a second
	hangs   = 10 * time.Second // longer than the test needs it
)

// reporter is a test, or an attempt within one.
type reporter interface {
	Helper()
	Fatal(args ...any)
	Logf(format string, args ...any)
}

// attempt is one try to show a defect. The library draws its timeouts, and Go chooses among goroutines.
// So about one attempt in 300 takes another course.
type attempt struct{ *testing.T }

// missed is the panic that ends an attempt.
type missed string

func (attempt) Fatal(args ...any) { panic(missed(fmt.Sprint(args...))) }

// shows fails the test unless one of five attempts shows the defect.
func shows(t *testing.T, defect func(attempt)) {
	for range 5 {
		var why missed
		synctest.Test(t, func(t *testing.T) {
			defer func() {
				p := recover()
				if why, _ = p.(missed); why == "" && p != nil {
					panic(p)
				}
			}()
			defect(attempt{t})
		})
		if why == "" {
			return
		}
		t.Log("this attempt does not show the defect:", why)
	}
	t.Fail()
}

// journal is a state machine that keeps what it has applied.
type journal struct{ entries []string }

func (j *journal) Apply(l *raft.Log) any {
	j.entries = append(j.entries, fmt.Sprintf("%d:%s", l.Index, l.Data))
	return nil
}

func (j *journal) Snapshot() (raft.FSMSnapshot, error) {
	return text(strings.Join(j.entries, "\n")), nil
}

func (j *journal) Restore(from io.ReadCloser) error {
	state, err := io.ReadAll(from)
	j.entries = strings.Split(string(state), "\n")
	return err
}

type text string

func (s text) Persist(to raft.SnapshotSink) error {
	if _, err := io.WriteString(to, string(s)); err != nil {
		return err
	}
	return to.Close()
}

func (text) Release() {}

// cluster has three servers of the library. The first one is the first leader.
type cluster struct {
	t        reporter
	wires    *wires
	servers  []*raft.Raft
	journals []*journal
}

func name(n int) raft.ServerAddress { return raft.ServerAddress(fmt.Sprintf("server%d", n)) }

// start starts the servers. change may change the configuration of one.
func start(t reporter, change func(n int, c *raft.Config)) *cluster {
	t.Helper()
	c := &cluster{t: t, wires: &wires{ended: make(chan struct{}), delay: func(_, _ raft.ServerAddress, _ any) (there, back time.Duration) { return fast, fast }}}
	var all raft.Configuration
	for n := range 3 {
		all.Servers = append(all.Servers, raft.Server{ID: raft.ServerID(name(n)), Address: name(n)})
	}
	for n := range 3 {
		config := raft.DefaultConfig()
		config.LocalID, config.Logger = raft.ServerID(name(n)), hclog.New(&hclog.LoggerOptions{Output: output{t}, Level: hclog.Info})
		config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = timeout, timeout, timeout
		if change != nil {
			change(n, config)
		}
		store, snapshots, wire := raft.NewInmemStore(), raft.NewInmemSnapshotStore(), c.wires.add(name(n))
		if err := raft.BootstrapCluster(config, store, store, snapshots, wire, all); err != nil {
			t.Fatal(err)
		}
		j := new(journal)
		r, err := raft.NewRaft(config, j, store, store, snapshots, wire)
		if err != nil {
			t.Fatal(err)
		}
		c.servers, c.journals = append(c.servers, r), append(c.journals, j)
	}
	return c
}

// output writes the log of the library to that of the test.
type output struct{ t reporter }

func (o output) Write(p []byte) (int, error) {
	o.t.Logf("%s", p)
	return len(p), nil
}

// leader waits until one of the servers leads.
func (c *cluster) leader(among ...int) int {
	c.t.Helper()
	for range 1000 {
		for _, n := range among {
			if c.servers[n].State() == raft.Leader {
				return n
			}
		}
		time.Sleep(10 * time.Millisecond)
	}
	c.t.Fatal("no server leads")
	return 0
}

func (c *cluster) set(n int, command string) error {
	return c.servers[n].Apply([]byte(command), 0).Error()
}

func (c *cluster) stop() {
	for _, r := range c.servers {
		r.Shutdown()
	}
	close(c.wires.ended)
	time.Sleep(time.Minute) // until the goroutines have ended
}

// depose lets the others elect a leader while the answers that they sent before keep the old one in
// office. It returns both. Nothing reaches the old leader but those answers.
func (c *cluster) depose() (old, newer int) {
	c.t.Helper()
	old = c.leader(0, 1, 2)
	others := slices.DeleteFunc([]int{0, 1, 2}, func(n int) bool { return n == old })
	if err := c.set(old, "first"); err != nil {
		c.t.Fatal(err)
	}
	time.Sleep(timeout)
	late := make(map[string]time.Duration) // by connection, how late its answer is
	c.wires.mutex.Lock()
	c.wires.delay = func(from, to raft.ServerAddress, request any) (there, back time.Duration) {
		if from != name(old) && to != name(old) {
			return fast, fast
		}
		connection := fmt.Sprint(to, isHeartbeat(request))
		if _, used := late[connection]; from != name(old) || used {
			return lost, lost
		}
		late[connection] = time.Duration(len(late)+1) * timeout * 8 / 10
		return fast, late[connection]
	}
	c.wires.mutex.Unlock()
	newer = c.leader(others...)
	if err := c.set(newer, "second"); err != nil {
		c.t.Fatal(err)
	}
	if c.servers[old].State() != raft.Leader {
		c.t.Fatal("the old leader has stepped down")
	}
	return old, newer
}

// VerifyLeader must confirm that no other server has begun to lead. It also counts answers to requests
// that the leader sent before the call.
func TestVerifyLeaderCountsOldAnswers(t *testing.T) {
	shows(t, func(t attempt) {
		c := start(t, nil)
		defer c.stop()
		old, _ := c.depose()
		if err := c.servers[old].VerifyLeader().Error(); err != nil {
			t.Fatal("the deposed leader learns of it: ", err)
		}
	})
}

// A leader that learns of its successor by a heartbeat appends the next command of a client with the term
// of the successor. Then two entries have the same index and term, and the servers apply different ones.
func TestDeposedLeaderAppendsInTheNextTerm(t *testing.T) {
	shows(t, func(t attempt) {
		c := start(t, nil)
		defer c.stop()
		old, newer := c.depose()
		connect := func(connected func(request any) bool) {
			c.wires.mutex.Lock()
			defer c.wires.mutex.Unlock()
			c.wires.delay = func(from, to raft.ServerAddress, request any) (there, back time.Duration) {
				if from != name(old) && to != name(old) || connected(request) {
					return fast, fast
				}
				return lost, lost
			}
		}
		connect(func(request any) bool { return isHeartbeat(request) }) // other requests are still lost
		for c.servers[old].CurrentTerm() < c.servers[newer].CurrentTerm() {
			time.Sleep(fast)
		}
		c.servers[old].Apply([]byte("third"), 0) // its client gets no answer, or an error
		time.Sleep(fast)
		connect(func(any) bool { return true })
		time.Sleep(10 * timeout)
		if err := c.set(newer, "fourth"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(timeout)
		if slices.Equal(c.journals[old].entries, c.journals[newer].entries) {
			t.Fatal("the servers agree on ", c.journals[old].entries)
		}
		t.Logf("%s applies %v, %s applies %v", name(old), c.journals[old].entries, name(newer), c.journals[newer].entries)
	})
}

// A transfer of leadership to a server that does not answer never ends if the leader steps down meanwhile.
// When that server leads again, it refuses all commands, and the cluster stands still.
func TestTransferNeverEnds(t *testing.T) {
	defer func() { // synctest finds the two goroutines that wait for each other
		if end := fmt.Sprint(recover()); !strings.HasPrefix(end, "deadlock: ") {
			t.Errorf("all goroutines have ended: %s", end)
		}
	}()
	synctest.Test(t, func(t *testing.T) {
		c := start(t, nil)
		defer c.stop()
		first := c.leader(0, 1, 2)
		cut := func(servers ...int) {
			c.wires.mutex.Lock()
			defer c.wires.mutex.Unlock()
			c.wires.delay = func(from, to raft.ServerAddress, _ any) (there, back time.Duration) {
				if slices.ContainsFunc(servers, func(n int) bool { return name(n) == from || name(n) == to }) {
					return hangs, hangs
				}
				return fast, fast
			}
		}
		away, other := (first+1)%3, (first+2)%3
		cut(away)
		if err := c.set(first, "first"); err != nil {
			t.Fatal(err)
		}
		transfer := func(from, to int) error {
			return c.servers[from].LeadershipTransferToServer(raft.ServerID(name(to)), name(to)).Error()
		}
		for range 2 { // an operator tries twice
			if err := transfer(first, away); err == nil {
				t.Fatal("the leadership went to a server without a connection")
			}
			time.Sleep(timeout / 10)
		}
		cut(first)
		second := c.leader(away, other)
		cut()
		time.Sleep(6 * hangs)
		if err := transfer(second, first); err != nil {
			t.Fatal(err)
		}
		c.leader(first)
		time.Sleep(time.Minute)
		if err := c.set(first, "second"); !errors.Is(err, raft.ErrLeadershipTransferInProgress) {
			t.Errorf("after a minute, the leader answers %v", err)
		}
	})
}

// A server with entries that were never committed installs a snapshot that ends among them. It keeps those
// behind the snapshot, and then refuses every entry of the leader. With few trailing entries, it does not
// know the term of the last entry in its snapshot. With many, it has another entry there.
func TestStaleEntriesOutliveSnapshots(t *testing.T) {
	for _, trailing := range []uint64{1, 100} {
		shows(t, func(t attempt) {
			c := start(t, func(_ int, config *raft.Config) {
				config.TrailingLogs, config.SnapshotInterval = trailing, time.Hour
			})
			defer c.stop()
			old, newer := c.depose()
			for range 300 {
				c.servers[old].Apply([]byte("stale"), 0)
			}
			time.Sleep(5 * timeout)
			for range 200 {
				if err := c.set(newer, "committed"); err != nil {
					t.Fatal(err)
				}
			}
			if err := c.servers[newer].Snapshot().Error(); err != nil {
				t.Fatal(err)
			}
			c.wires.mutex.Lock()
			c.wires.delay = func(_, _ raft.ServerAddress, _ any) (there, back time.Duration) { return fast, fast }
			c.wires.mutex.Unlock()
			time.Sleep(30 * timeout)
			if err := c.set(newer, "last"); err != nil {
				t.Fatal(err)
			}
			time.Sleep(timeout)
			if has := c.servers[old].AppliedIndex(); has >= c.servers[newer].AppliedIndex() {
				t.Fatal("with ", trailing, " trailing entries, the server has applied entry ", has, ", as the leader has")
			}
		})
	}
}
