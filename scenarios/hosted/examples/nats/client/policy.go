package main

import (
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"raftsim/scenarios/hosted/simclient"
)

// drawPolicy draws the settings of a new stream or bucket.
func drawPolicy(op simclient.Op, bucket bool) policy {
	all := len(simclient.Servers())
	if plainStreams() {
		return policy{Replicas: drawReplicas(op, all, 3)}
	}
	p := policy{
		Bucket: bucket, Replicas: drawReplicas(op, all, all, all, 3, 3, 3, 3, 1),
		Memory:     all > 1 && op.OneIn("memory", 8), // a single server forgets even that such a stream exists
		Compressed: op.OneIn("compressed", 8),
	}
	if bucket {
		p.PerSubject, p.Bytes, p.DiscardNew = oneOf[int64](op, "history", 1, 2, 10), oneOf[int64](op, "bytes", 0, 120_000), true
		return p
	}
	p.Retention = oneOf(op, "retention", limits, limits, limits, interest, workQueue)
	p.TTLs = *wide && op.OneIn("ttls", 4)
	p.drawLimits(op)
	return p
}

// drawReplicas returns a number of replicas that the cluster has servers for.
func drawReplicas(op simclient.Op, usual ...int) int {
	if *wide && op.OneIn("any-replicas", 6) {
		usual = []int{1, 2, 4, mostReplicas}
	}
	return min(oneOf(op, "replicas", usual...), *servers)
}

// drawLimits draws the limits of a stream. A limit of bytes also makes the blocks of its files small.
func (p *policy) drawLimits(op simclient.Op) {
	p.Messages = oneOf[int64](op, "messages", 0, 0, 0, 0, 5, 40)
	p.Bytes = oneOf[int64](op, "bytes", 0, 0, 120_000, 1_000_000)
	p.PerSubject = oneOf[int64](op, "per-subject", 0, 0, 0, 0, 1, 5)
	p.Age = oneOf(op, "age", 0, 0, 0, 0, 0, 0, 0, 20*time.Second)
	p.DiscardNew = op.OneIn("discard", 4)
	if *wide && op.OneIn("any-limits", 2) { // a limit of 0 stays 0
		const byteStep = 100 // a lower limit would leave no room for a message
		p.Messages = op.Size("most-messages", p.Messages)
		p.Bytes = byteStep * op.Size("hundreds-of-bytes", p.Bytes/byteStep)
		p.PerSubject = op.Size("most-per-subject", p.PerSubject)
		p.Age = time.Second * time.Duration(op.Size("seconds", int64(p.Age/time.Second)))
	}
}

// config returns the configuration of a stream for the server of a connection.
func (s *stream) config(p policy, at *connection) jetstream.StreamConfig {
	c := jetstream.StreamConfig{
		Name: s.name, Subjects: []string{s.subject(">")}, Replicas: p.Replicas, AllowDirect: true,
		MaxMsgs: p.Messages, MaxBytes: p.Bytes, MaxMsgsPerSubject: p.PerSubject, MaxAge: p.Age, AllowMsgTTL: p.TTLs && at.since(11),
		AllowRollup: true, DenyDelete: p.Bucket, AllowAtomicPublish: !p.Bucket && at.since(12),
	}
	switch p.Retention {
	case interest:
		c.Retention = jetstream.InterestPolicy
	case workQueue:
		c.Retention = jetstream.WorkQueuePolicy
	}
	if p.Memory {
		c.Storage = jetstream.MemoryStorage
	} else if p.Compressed {
		c.Compression = jetstream.S2Compression
	}
	if p.DiscardNew {
		c.Discard = jetstream.DiscardNew
	}
	return c
}

// duplicateWindow is the default of the server. A limit of age shortens it to that age.
const duplicateWindow = 2 * time.Minute
