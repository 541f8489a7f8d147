package server_test

import (
	"testing"
	"time"

	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/server"
	"raftsim/raft/statemachine"
	"raftsim/raft/vfs"
)

// program is one start of client 1 in the cluster of the example. It keeps a copy of each request.
type program struct {
	*cluster
	t        *testing.T
	requests []func()
	offline  bool // its requests do not arrive
}

func threeServers() *cluster {
	c := new(cluster)
	conf := raft.ConfState{Voters: []uint64{1, 2, 3}}
	for _, id := range conf.Voters {
		c.start(id, func(fsys vfs.FS) error { return server.Bootstrap(fsys, id, conf) })
	}
	return c
}

func startProgram(t *testing.T, c *cluster, firstNumber uint64) *program {
	var err error
	c.client, err = client.New(client.Config{Client: 1, Servers: []uint64{1, 2, 3}, AttemptTimeout: time.Second, FirstNumber: firstNumber})
	check(err)
	c.until(func() bool { return c.leader() != nil })
	return &program{cluster: c, t: t}
}

func (p *program) SendRequest(to uint64, r *client.Request) {
	kept := *r
	kept.Command = append([]byte(nil), r.Command...)
	p.requests = append(p.requests, func() { p.cluster.SendRequest(to, &kept) })
	if !p.offline {
		p.cluster.SendRequest(to, r)
	}
}

func (p *program) begin(value string) {
	p.done = false
	p.client.Begin(p.now, client.ReadLog, statemachine.AppendPut(nil, 7, []byte(value)), p)
}

// wait runs the cluster until the operation has completed.
func (p *program) wait() {
	p.t.Helper()
	end := p.now + int64(time.Minute)
	p.until(func() bool { return p.done || p.now > end })
	if !p.done {
		p.t.Fatal("the client gets no response")
	}
}

func (p *program) put(value string) {
	p.t.Helper()
	p.begin(value)
	p.wait()
	p.expect(value)
}

func (p *program) expect(value string) {
	p.t.Helper()
	if got := p.do(client.ReadLeader, statemachine.AppendGet(nil, 7)); string(got.Cell.Value) != value {
		p.t.Fatalf("the key has %v, want %q", got, value)
	}
}

// repeatRequests delivers a copy of each request that the program has begun an operation with.
func (p *program) repeatRequests() {
	for _, send := range p.requests {
		send()
	}
	end := p.now + int64(time.Second)
	p.until(func() bool { return p.now > end })
}

// A start writes, whatever the start before it has done. Late requests of that start change nothing.
func TestClientRestartsWithItsID(t *testing.T) {
	const low, high = client.GenerationSize + 1000, client.GenerationSize + 2000
	for life, live := range map[string]func(*program){
		"one put":    func(p *program) { p.put("a") },
		"three puts": func(p *program) { p.put("a"); p.put("b"); p.put("c") },
		"only a session": func(p *program) {
			p.begin("a")
			p.until(func() bool { return p.leader().server.Counters().Proposed > 0 })
		},
		"a late opening": func(p *program) { p.offline = true; p.begin("a") },
		"a late put":     func(p *program) { p.put("a"); p.offline = true; p.begin("b") },
	} {
		for name, first := range map[string][2]uint64{
			"random":                  {0, 0},
			"rising":                  {low, high},
			"falling":                 {high, low},
			"after an older release":  {1, low},
			"after its large LastSeq": {1 << 60, low},
		} {
			if life == "a late opening" && first[0] > high {
				continue // its generation is later, so it ends the session
			}
			t.Run(life+", "+name, func(t *testing.T) {
				c := threeServers()
				earlier := startProgram(t, c, first[0])
				live(earlier)
				later := startProgram(t, c, first[1])
				later.put("second")
				earlier.repeatRequests()
				later.expect("second")
				later.put("third")
			})
		}
	}
}

func TestClientRestartsOften(t *testing.T) {
	c := threeServers()
	for _, value := range "abcdefghijklmnopqrstuvwxyz" {
		startProgram(t, c, 0).put(string(value))
	}
}
