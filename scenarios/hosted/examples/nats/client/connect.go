package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// connection is a connection to one server.
type connection struct {
	nc      *nats.Conn
	js      jetstream.JetStream
	buckets map[string]jetstream.KeyValue
}

var connections = map[[2]string]*connection{} // by server and user

// userOf returns the user for an operation. Only the system account may change the cluster.
func userOf(operation string) string {
	switch operation {
	case "meta-step-down", "move", "remove-server", "return-server":
		return "operator"
	}
	return "app"
}

// connect returns an open connection. The library does not reconnect, so it never sends anything later or twice.
func connect(server, user string) (*connection, error) {
	key := [2]string{server, user}
	if c := connections[key]; c != nil && c.nc.IsConnected() {
		return c, nil
	}
	nc, err := nats.Connect(server, nats.UserInfo(user, user), nats.NoReconnect(), nats.Timeout(time.Second),
		nats.PingInterval(5*time.Second), nats.FlusherTimeout(time.Second), nats.ErrorHandler(func(*nats.Conn, *nats.Subscription, error) {}))
	if err != nil {
		return nil, err
	}
	js, err := jetstream.New(nc)
	if err != nil {
		return nil, err
	}
	connections[key] = &connection{nc, js, map[string]jetstream.KeyValue{}}
	return connections[key], nil
}

// since reports whether the server has at least the version 2.minor.
func (c *connection) since(minor int) bool {
	var has int
	_, err := fmt.Sscanf(c.nc.ConnectedServerVersion(), "2.%d", &has)
	return err == nil && has >= minor
}

// fields is the body of a request.
type fields map[string]any

// request calls a part of the API for which the library has no function.
func (c *call) request(subject string, body fields) error {
	var data []byte
	if body != nil {
		data, _ = json.Marshal(body)
	}
	reply, err := c.nc.RequestWithContext(c.ctx, "$JS.API."+subject, data)
	if err != nil {
		return err
	}
	return decode(reply, new(struct{}))
}

// requestAll sends requests without a pause, and then waits for their replies. A missing reply is nil.
func (c *call) requestAll(requests []*nats.Msg) ([]*nats.Msg, error) {
	replies, inbox := make([]*nats.Msg, len(requests)), nats.NewInbox()+"."
	arrivals := make(chan *nats.Msg, 2*len(requests))
	sub, err := c.nc.ChanSubscribe(inbox+"*", arrivals)
	if err != nil {
		return replies, err
	}
	defer sub.Unsubscribe()
	for i, m := range requests {
		m.Reply = inbox + strconv.Itoa(i)
		if err := c.nc.PublishMsg(m); err != nil {
			return replies, err
		}
	}
	for slices.Contains(replies, nil) {
		select {
		case m := <-arrivals:
			if i, err := strconv.Atoi(strings.TrimPrefix(m.Subject, inbox)); err == nil && replies[i] == nil {
				replies[i] = m
			}
		case <-c.ctx.Done():
			return replies, c.ctx.Err()
		}
	}
	return replies, nil
}

// decode returns the error in a reply of the API, or reads the reply into answer.
func decode(reply *nats.Msg, answer any) error {
	if reply.Header.Get("Status") == "503" {
		return nats.ErrNoResponders
	}
	var failure struct{ Error *jetstream.APIError }
	if err := json.Unmarshal(reply.Data, &failure); err != nil {
		return err
	} else if failure.Error != nil {
		return failure.Error
	}
	return json.Unmarshal(reply.Data, answer)
}

// The codes of errors that the library has no names for.
const (
	codeNotMember   jetstream.ErrorCode = 10044
	codeStoreFailed jetstream.ErrorCode = 10077
	codeInProcess   jetstream.ErrorCode = 10164 // another write to the subject is under way
)

// codeOf returns the code of an error of the API, or 0.
func codeOf(err error) jetstream.ErrorCode {
	if e := (*jetstream.APIError)(nil); errors.As(err, &e) {
		return e.ErrorCode
	}
	return 0
}
