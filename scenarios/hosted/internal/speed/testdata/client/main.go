// Command client does what the clients of WebAssembly do: it asks one server, and the next one after a refusal.
package main

import (
	"bufio"
	"context"
	"errors"
	"log"
	"net"
	"time"

	"raftsim/scenarios/hosted/simclient"
)

var (
	servers     = simclient.Servers()
	connections = make([]*connection, len(servers))
	current     int
)

type connection struct {
	net.Conn
	replies *bufio.Reader
}

func main() {
	log.Fatal(simclient.Run(simclient.Client{Operations: map[string]simclient.Func{
		"get": func(ctx context.Context, op simclient.Op) (any, error) { return do(ctx, "get "+op.Key) },
		"put": func(ctx context.Context, op simclient.Op) (any, error) { return do(ctx, "set "+op.Key+" "+op.Value) },
	}}))
}

func do(ctx context.Context, command string) (string, error) {
	for ; ctx.Err() == nil; time.Sleep(10 * time.Millisecond) {
		reply, err := ask(ctx, command)
		if err == nil && reply[0] == '=' {
			return reply[1 : len(reply)-1], nil
		}
		if c := connections[current]; err != nil && c != nil {
			c.Close()
			connections[current] = nil
		}
		if current = (current + 1) % len(servers); err != nil || reply[0] != '-' {
			return "", errors.Join(errors.New("no answer"), err)
		}
	}
	return "", simclient.NoEffect(ctx.Err())
}

func ask(ctx context.Context, command string) (string, error) {
	if connections[current] == nil {
		c, err := new(net.Dialer).DialContext(ctx, "tcp", servers[current]+":8000")
		if err != nil {
			return "", err
		}
		connections[current] = &connection{c, bufio.NewReader(c)}
	}
	c := connections[current]
	deadline, _ := ctx.Deadline()
	if err := c.SetDeadline(deadline); err != nil {
		return "", err
	}
	if _, err := c.Write([]byte(command + "\n")); err != nil {
		return "", err
	}
	return c.replies.ReadString('\n')
}
