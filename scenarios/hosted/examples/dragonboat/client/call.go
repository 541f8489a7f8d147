package main

import (
	"context"
	"errors"
	"net"
	"net/rpc"
	"net/rpc/jsonrpc"
	"slices"
	"time"

	"raftsim/scenarios/hosted/examples/dragonboat/api"
	"raftsim/scenarios/hosted/simclient"
)

// attempt is how long the client waits for one server.
const attempt = 500 * time.Millisecond

// caller has a connection to each server.
type caller struct {
	servers     []string
	connections map[string]*rpc.Client
}

// call sends a request to one server, once. After an error, the answer says whether it was refused.
func (c *caller) call(ctx context.Context, host string, r api.Request) (api.Answer, error) {
	ctx, cancel := context.WithTimeout(ctx, attempt)
	defer cancel()
	if c.connections[host] == nil {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort(host, api.Port))
		if err != nil {
			return api.Answer{Refused: true}, err
		}
		c.connections[host] = jsonrpc.NewClient(conn)
	}
	var a api.Answer
	var err error
	select {
	case done := <-c.connections[host].Go("Map.Do", r, &a, nil).Done:
		err = done.Error
	case <-ctx.Done():
		err = ctx.Err()
	}
	if err != nil {
		c.connections[host].Close()
		delete(c.connections, host)
		// Until it is closed, a connection returns ErrShutdown only for a request that it has not sent.
		return api.Answer{Refused: errors.Is(err, rpc.ErrShutdown)}, err
	}
	if a.Error != "" {
		return a, errors.New(host + ": " + a.Error)
	}
	return a, nil
}

// anywhere sends a request to one server after the other, as long as it is refused or may be repeated.
func (c *caller) anywhere(ctx context.Context, first string, r api.Request, repeatable bool) (a api.Answer, err error) {
	refused := true
	for i := range c.servers {
		a, err = c.call(ctx, c.servers[(slices.Index(c.servers, first)+i)%len(c.servers)], r)
		if refused = refused && a.Refused; err == nil || a.Rejected || !a.Refused && !repeatable || ctx.Err() != nil {
			break
		}
	}
	if refused || r.Verb == "get" || r.Verb == "members" {
		err = simclient.NoEffect(err)
	}
	a.Refused = refused
	return a, err
}
