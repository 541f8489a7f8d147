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
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// cluster is some processes of nats-server on this machine.
type cluster struct {
	program, dir string
	begun        time.Time
	ports        []int
	processes    []*exec.Cmd
	js           jetstream.JetStream
}

// open starts the servers, with further options of JetStream. One server has no cluster.
func (c *cluster) open(count int, options ...string) {
	c.processes = make([]*exec.Cmd, count)
	var urls, routes []string
	for i := range count {
		c.ports = append(c.ports, freePort())
		urls, routes = append(urls, c.url(i)), append(routes, fmt.Sprint("nats://127.0.0.1:", freePort()))
	}
	for i := range count {
		config := fmt.Sprintf(`server_name: n%d, listen: "127.0.0.1:%d", debug: true
			accounts { APP { jetstream: enabled, users: [{user: app, password: app}] }, SYS { users: [{user: operator, password: operator}] } }
			system_account: SYS
			jetstream { store_dir: %q, sync_interval: always, %s }
			`, i+1, c.ports[i], c.file(i, ".."), strings.Join(options, ", "))
		if count > 1 {
			config += fmt.Sprintf("cluster { name: c, listen: %q, routes: %s }\n", strings.TrimPrefix(routes[i], "nats://"), must(json.Marshal(routes)))
		}
		check(os.WriteFile(c.config(i), []byte(config), 0o600))
		c.start(i)
	}
	c.js = must(jetstream.New(must(nats.Connect(strings.Join(urls, ","), nats.UserInfo("app", "app"), nats.RetryOnFailedConnect(true), nats.MaxReconnects(-1)))))
}

func freePort() int {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	defer l.Close()
	return l.Addr().(*net.TCPAddr).Port
}

// index returns 0 for the server n1.
func index(server string) int { return int(server[1] - '1') }

func (c *cluster) url(i int) string    { return fmt.Sprint("nats://127.0.0.1:", c.ports[i]) }
func (c *cluster) config(i int) string { return filepath.Join(c.dir, fmt.Sprint(i+1, ".conf")) }

func (c *cluster) log(i int) string { return filepath.Join(c.dir, fmt.Sprint(i+1, ".log")) }

// file returns the path of a file in the store of a server.
func (c *cluster) file(i int, name string) string {
	return filepath.Join(c.dir, "disk", fmt.Sprint("n", i+1), "jetstream", name)
}

// start starts servers, each with an empty log.
func (c *cluster) start(servers ...int) {
	for _, i := range servers {
		check(os.WriteFile(c.log(i), nil, 0o600))
		process := exec.Command(c.program, "-c", c.config(i), "-l", c.log(i))
		check(process.Start())
		c.processes[i] = process
	}
}

func (c *cluster) logged(i int, text string) bool { return has(c.log(i), text) }

func has(file, text string) bool {
	data, _ := os.ReadFile(file) // the server may not have made it yet
	return strings.Contains(string(data), text)
}

// stop sends a signal to servers, and waits for their end.
func (c *cluster) stop(signal os.Signal, servers ...int) {
	for _, i := range servers {
		check(c.processes[i].Process.Signal(signal))
	}
	for _, i := range servers {
		_ = c.processes[i].Wait() // a kill is an error
		c.processes[i] = nil
	}
}

func (c *cluster) restart(signal os.Signal, i int) {
	c.stop(signal, i)
	c.start(i)
}

func (c *cluster) running() (servers []int) {
	for i, p := range c.processes {
		if p != nil {
			servers = append(servers, i)
		}
	}
	return servers
}

func (c *cluster) close() {
	if c.js != nil {
		c.js.Conn().Close()
	}
	c.stop(os.Kill, c.running()...)
	_ = exec.Command("umount", filepath.Join(c.dir, "disk")).Run() // only a power loss has a mount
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

// removePeer takes the stream S from a server, as soon as the metadata has a leader.
func (c *cluster) removePeer(server string) {
	await("the removal of "+server, func() bool {
		reply, err := c.js.Conn().Request("$JS.API.STREAM.PEER.REMOVE.S", fmt.Appendf(nil, `{"peer": %q}`, server), 5*time.Second)
		return err == nil && strings.Contains(string(reply.Data), `"success":true`)
	})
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

// monitor reads a report of a server, such as JSZ.
func monitor[T any](c *cluster, i int, name, options string) T {
	var reply struct{ Data T }
	data := retry(func(ctx context.Context) ([]byte, error) { return c.ask(ctx, i, "$SYS.REQ.SERVER.SELF."+name, options) })
	check(json.Unmarshal(data, &reply))
	return reply.Data
}

// replica returns what a server has of the stream S, or nil.
func (c *cluster) replica(i int) *jetstream.StreamInfo {
	type account struct {
		Streams []*jetstream.StreamInfo `json:"stream_detail"`
	}
	type report struct {
		Accounts []account `json:"account_details"`
	}
	for _, a := range monitor[report](c, i, "JSZ", `{"account": "APP", "streams": true, "config": true}`).Accounts {
		if len(a.Streams) > 0 {
			return a.Streams[0]
		}
	}
	return nil
}

// settled reports whether all servers call themselves healthy, and all replicas of S have one leader, configuration and last sequence.
func (c *cluster) settled() bool {
	var replicas []*jetstream.StreamInfo
	for _, i := range c.running() {
		if monitor[struct{ Status string }](c, i, "HEALTHZ", "").Status != "ok" {
			return false
		}
		if r := c.replica(i); r != nil {
			replicas = append(replicas, r)
		}
	}
	return len(replicas) > 0 && !slices.ContainsFunc(replicas, func(r *jetstream.StreamInfo) bool {
		first := replicas[0]
		led := len(c.processes) == 1 || r.Cluster.Leader != "" && r.Cluster.Leader == first.Cluster.Leader
		return !led || r.Config.Replicas != len(replicas) || !reflect.DeepEqual(r.Config, first.Config) || r.State.LastSeq != first.State.LastSeq
	})
}

// messages returns how many messages each server has in its replica of S, once the replicas have settled.
func (c *cluster) messages() []uint64 {
	await("replicas that have settled", c.settled)
	return c.messagesNow()
}

func (c *cluster) messagesNow() []uint64 {
	counts := make([]uint64, len(c.processes))
	for i := range counts {
		if r := c.replica(i); r != nil {
			counts[i] = r.State.Msgs
		}
	}
	return counts
}

// within reports whether a condition becomes true in the given time.
func within(limit time.Duration, condition func() bool) bool {
	for begun := time.Now(); !condition(); time.Sleep(min(time.Since(begun)/20, 200*time.Millisecond)) {
		if time.Since(begun) > limit {
			return false
		}
	}
	return true
}

func await(what string, condition func() bool) {
	need(within(time.Minute, condition), "a minute has passed without "+what)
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

// need ends a try that has missed its moment.
func need(reached bool, otherwise string) {
	if !reached {
		panic(otherwise)
	}
}

// check ends a try after an error.
func check(err error) {
	if err != nil {
		panic(err)
	}
}
