package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// cluster is some processes of nats-server on this machine.
type cluster struct {
	program, dir string
	ports        []int
	processes    []*exec.Cmd
	js           jetstream.JetStream
}

// startCluster starts the servers, with further options of JetStream. One server has no cluster.
func startCluster(program string, count int, options ...string) *cluster {
	c := &cluster{program: program, dir: must(os.MkdirTemp("", "nats")), processes: make([]*exec.Cmd, count)}
	var urls, routes []string
	for i := range count {
		c.ports = append(c.ports, freePort())
		urls, routes = append(urls, c.url(i)), append(routes, fmt.Sprint("nats://127.0.0.1:", freePort()))
	}
	for i := range count {
		config := fmt.Sprintf(`server_name: n%d, listen: "127.0.0.1:%d"
			accounts { APP { jetstream: enabled, users: [{user: app, password: app}] }, SYS { users: [{user: operator, password: operator}] } }
			system_account: SYS
			jetstream { store_dir: %q, sync_interval: always, %s }
			`, i+1, c.ports[i], filepath.Join(c.dir, fmt.Sprint("n", i+1)), strings.Join(options, ", "))
		if count > 1 {
			config += fmt.Sprintf("cluster { name: c, listen: %q, routes: %s }\n", strings.TrimPrefix(routes[i], "nats://"), must(json.Marshal(routes)))
		}
		check(os.WriteFile(c.config(i), []byte(config), 0o600))
		c.start(i)
	}
	c.js = must(jetstream.New(must(nats.Connect(strings.Join(urls, ","), nats.UserInfo("app", "app"), nats.RetryOnFailedConnect(true), nats.MaxReconnects(-1)))))
	return c
}

func freePort() int {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	defer l.Close()
	return l.Addr().(*net.TCPAddr).Port
}

func (c *cluster) url(i int) string    { return fmt.Sprint("nats://127.0.0.1:", c.ports[i]) }
func (c *cluster) config(i int) string { return filepath.Join(c.dir, fmt.Sprint(i+1, ".conf")) }

func (c *cluster) start(i int) {
	c.processes[i] = exec.Command(c.program, "-c", c.config(i))
	check(c.processes[i].Start())
}

func (c *cluster) kill(i int) {
	if p := c.processes[i]; p != nil {
		_, _ = p.Process.Kill(), p.Wait()
	}
	c.processes[i] = nil
}

// restart ends a server cleanly, and starts it again.
func (c *cluster) restart(i int) {
	_, _ = c.processes[i].Process.Signal(os.Interrupt), c.processes[i].Wait()
	c.start(i)
}

func (c *cluster) close() {
	for i := range c.processes {
		c.kill(i)
	}
	os.RemoveAll(c.dir)
}

// create makes the stream S, as soon as the servers have a leader.
func (c *cluster) create(config jetstream.StreamConfig) jetstream.Stream {
	config.Name, config.Subjects = "S", []string{"s", "rare"}
	return retry(func(ctx context.Context) (jetstream.Stream, error) { return c.js.CreateOrUpdateStream(ctx, config) })
}

func (c *cluster) publish(count int) {
	for range count {
		id := jetstream.WithMsgID(rand.Text())
		retry(func(ctx context.Context) (*jetstream.PubAck, error) {
			return c.js.Publish(ctx, "s", make([]byte, 1000), id)
		})
	}
}

// removePeer takes the stream S from a server.
func (c *cluster) removePeer(server string) {
	reply := retry(func(ctx context.Context) (*nats.Msg, error) {
		return c.js.Conn().RequestWithContext(ctx, "$JS.API.STREAM.PEER.REMOVE.S", fmt.Appendf(nil, `{"peer": %q}`, server))
	})
	fmt.Printf("the removal of %s: %s\n", server, reply.Data)
}

// ask sends a request of the system account to a server.
func (c *cluster) ask(ctx context.Context, i int, subject, body string) ([]byte, error) {
	nc, err := nats.Connect(c.url(i), nats.UserInfo("operator", "operator"))
	if err != nil {
		return nil, err
	}
	defer nc.Close()
	reply, err := nc.RequestWithContext(ctx, strings.Replace(subject, "SELF", nc.ConnectedServerId(), 1), []byte(body))
	if err != nil {
		return nil, err
	}
	return reply.Data, nil
}

type usage struct{ Messages, Consumers uint64 }

// usage returns what each server holds, once all have had time to catch up.
func (c *cluster) usage() (all []usage) {
	time.Sleep(15 * time.Second)
	for i := range c.processes {
		var reply struct{ Data usage }
		data := retry(func(ctx context.Context) ([]byte, error) { return c.ask(ctx, i, "$SYS.REQ.SERVER.SELF.JSZ", "") })
		check(json.Unmarshal(data, &reply))
		all = append(all, reply.Data)
	}
	return all
}

// messages returns how many messages each server has in its replica of S.
func (c *cluster) messages() (counts []uint64) {
	for _, u := range c.usage() {
		counts = append(counts, u.Messages)
	}
	return counts
}

// retry repeats f for up to a minute.
func retry[T any](f func(context.Context) (T, error)) T {
	for end := time.Now().Add(time.Minute); ; time.Sleep(200 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		value, err := f(ctx)
		if cancel(); err == nil || time.Now().After(end) {
			return must(value, err)
		}
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

// check panics, so that the deferred calls end the servers.
func check(err error) {
	if err != nil {
		panic(err)
	}
}
