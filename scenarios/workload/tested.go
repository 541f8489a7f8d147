package workload

import (
	"raftsim/raft/client"
	"raftsim/sim"
)

// tested is a client of package raft/client. It belongs to the system under test, so code says when
// its code runs. A panic of this code is a mistake of the client and not of the simulator.
type tested struct {
	*client.Client
	code *sim.Code
	// earlier counts the numbers that earlier starts have used. The history adds it to those of this start.
	earlier uint64
}

// enter notes that the client's code runs from now on, and leave that it has returned.
func (t *tested) enter() { *t.code = sim.TestedCode }
func (t *tested) leave() { *t.code = sim.HarnessCode }

func (t *tested) Reset(cfg client.Config) error {
	t.earlier = 0
	cfg.FirstNumber = 1
	return t.start(cfg)
}

// restart begins another start. Like a real one, it begins in generation 1.
func (t *tested) restart(cfg client.Config) {
	t.earlier += t.LastSeq()
	cfg.FirstNumber = client.GenerationSize + t.earlier + 1
	if err := t.start(cfg); err != nil {
		panic("workload: a client refuses the configuration of its first start: " + err.Error())
	}
}

func (t *tested) start(cfg client.Config) error {
	t.enter()
	err := t.Client.Reset(cfg)
	t.leave()
	return err
}

func (t *tested) Begin(now int64, read client.ReadKind, command []byte, env client.Env) {
	t.enter()
	t.Client.Begin(now, read, command, env)
	t.leave()
}

func (t *tested) HandleReply(now int64, r *client.Reply, env client.Env) {
	t.enter()
	t.Client.HandleReply(now, r, env)
	t.leave()
}

func (t *tested) Tick(now int64, env client.Env) {
	t.enter()
	t.Client.Tick(now, env)
	t.leave()
}

func (t *tested) SetServers(ids []uint64) {
	t.enter()
	t.Client.SetServers(ids)
	t.leave()
}

// decode decodes a reply.
func (t *tested) decode(bytes []byte, r *client.Reply) error {
	t.enter()
	err := client.DecodeReply(bytes, r)
	t.leave()
	return err
}
