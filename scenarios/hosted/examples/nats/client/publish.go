package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

const (
	usualPadding    = 20_000 // bytes; few messages have more
	usualTTLSeconds = 30
	mostSubjects    = 4 // of a stream: those of drawKey, and that of the last write
)

// draft returns a write to a stream.
func (c *call) draft(s *stream) write {
	w := write{Stream: s.id, message: message{Subject: c.drawSubject(s), Value: c.Value}}
	w.Size = c.drawPadding(s, w.message)
	if s.policy.TTLs && c.since(11) && c.OneIn("expires", 2) {
		w.TTL = time.Second * time.Duration(c.Size("ttl", usualTTLSeconds))
	}
	return w
}

// data returns the value and its padding.
func (w write) data() []byte { return []byte(w.Value + strings.Repeat(" ", w.Size)) }

// valueOf returns the value of a message. Damaged padding becomes part of it, so that the judge sees the damage.
func valueOf(data []byte, header nats.Header) string {
	if header.Get("KV-Operation") != "" {
		return marker
	}
	value := bytes.TrimRight(data, " ")
	return string(value[:min(len(value), 40)])
}

func (w write) msg() *nats.Msg {
	m := &nats.Msg{Subject: w.Subject, Data: w.data(), Header: nats.Header{}}
	if w.TTL > 0 {
		m.Header.Set(jetstream.MsgTTLHeader, w.TTL.String())
	}
	if w.HasID {
		m.Header.Set(jetstream.MsgIDHeader, w.Value)
	}
	if w.If != nil && w.If.PerSubject {
		m.Header.Set(jetstream.ExpectedLastSubjSeqHeader, strconv.FormatUint(w.If.Last, 10))
	} else if w.If != nil {
		m.Header.Set(jetstream.ExpectedLastSeqHeader, strconv.FormatUint(w.If.Last, 10))
	}
	return m
}

// send publishes a message once, and waits for the answer.
func (c *call) send(s *stream, w write) error {
	ack, err := c.js.PublishMsg(c.ctx, w.msg(), jetstream.WithRetryAttempts(0))
	return c.wrote(s, w, ack, err)
}

// wrote reports a write. A refusal is an answer, and not an error.
func (c *call) wrote(s *stream, w write, ack *jetstream.PubAck, err error) error {
	switch {
	case errors.Is(err, jetstream.ErrNoStreamResponse), errors.Is(err, nats.ErrNoResponders):
		return err // the server had no receiver for the message
	case err == nil:
		w.Seq, w.Duplicate = ack.Sequence, ack.Duplicate
		s.saw(w.message)
		c.involves(s, w.Seq)
	case isRefusal(err):
		w.Refused, err = true, nil
	}
	c.Writes = append(c.Writes, w)
	return err
}

// isRefusal reports whether a condition or a limit has kept a message out of its stream.
func isRefusal(err error) bool {
	code := codeOf(err)
	return code == jetstream.JSErrCodeStreamWrongLastSequence || code == codeInProcess ||
		code == codeStoreFailed && strings.Contains(err.Error(), "maximum")
}

func publish(c *call) error {
	s, err := c.pick(false)
	if err != nil {
		return err
	}
	return c.send(s, c.draft(s))
}

// drafts returns several writes to the subjects of a stream.
func (c *call) drafts(s *stream, count int) []write {
	all := make([]write, count)
	w := c.draft(s)
	w.Size /= max(4, count/3) // together, they are at most about three times as large as a single message
	for i := range all {
		w.Value = fmt.Sprintf("%s.%d", c.Value, i+1)
		w.Subject = s.subject(oneOf(c.Op, fmt.Sprint("subject", i%usualCount), "a", "a", "b", "c"))
		all[i] = w
	}
	return all
}

// publishMany sends several messages before it waits for their answers.
func publishMany(c *call) error {
	s, err := c.pick(false)
	if err != nil {
		return err
	}
	return c.sendAll(s, c.drafts(s, c.drawCount(2, 5, 12)))
}

func (c *call) sendAll(s *stream, writes []write) (err error) {
	var msgs []*nats.Msg
	for _, w := range writes {
		msgs = append(msgs, w.msg())
	}
	replies, timeout := c.requestAll(msgs)
	for i, reply := range replies {
		ack, failure := new(jetstream.PubAck), timeout
		if reply != nil {
			failure = decode(reply, ack)
		}
		err = cmp.Or(c.wrote(s, writes[i], ack, failure), err)
	}
	return err
}

// publishIf publishes a message on the condition that the stream or the subject has not changed.
func publishIf(c *call) error {
	s, err := c.pick(false)
	if err != nil {
		return err
	}
	w := c.draft(s)
	w.If = &condition{Last: s.last}
	if c.OneIn("per-subject", 2) {
		w.If = &condition{Last: s.revision[w.Subject], PerSubject: true}
	}
	w.If.Last = c.nearOr(s, w.If.Last)
	c.involves(s, w.If.Last)
	return c.send(s, w)
}

// withID is the last message with an id.
var withID struct {
	stream   *stream
	write    write
	answered bool
}

// publishOnce publishes a message with an id. It sends the last one again if that got no answer, and sometimes if it did.
func publishOnce(c *call) (err error) {
	if again := c.Choose("again", 4); withID.stream == nil || again == 0 || withID.answered && again < 3 {
		s, err := c.pick(false)
		if err != nil {
			return err
		}
		withID.stream, withID.write = s, c.draft(s)
		withID.write.HasID = true
	}
	err = c.send(withID.stream, withID.write)
	withID.answered = err == nil
	return err
}

// publishBatch publishes messages that the stream must store together or not at all. Servers before 2.12 have no batches.
func publishBatch(c *call) error {
	if !c.since(12) {
		return publishMany(c)
	}
	s, err := c.pick(false)
	if err != nil {
		return err
	}
	writes := c.drafts(s, c.drawCount(2, 3, 6))
	var ack jetstream.PubAck
	for i := 0; i < len(writes) && err == nil; i++ {
		m := writes[i].msg()
		m.Header.Set("Nats-Batch-Id", c.Value)
		m.Header.Set("Nats-Batch-Sequence", strconv.Itoa(i+1))
		if i+1 < len(writes) {
			err = c.nc.PublishMsg(m)
			continue
		}
		m.Header.Set("Nats-Batch-Commit", "1")
		if m, err = c.nc.RequestMsgWithContext(c.ctx, m); err == nil {
			err = decode(m, &ack)
		}
	}
	ack.Sequence -= uint64(len(writes))
	var failure error
	for i, w := range writes {
		w.Batch = i + 1
		ack.Sequence++
		failure = c.wrote(s, w, &ack, err)
	}
	return failure
}
