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
	servers    = simclient.Servers()
	current    int
	connection net.Conn
	replies    *bufio.Reader
)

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
		if connection != nil {
			connection.Close()
		}
		connection, current = nil, (current+1)%len(servers)
		if err != nil || reply[0] != '-' {
			return "", errors.Join(errors.New("no answer"), err)
		}
	}
	return "", simclient.NoEffect(ctx.Err())
}

func ask(ctx context.Context, command string) (reply string, err error) {
	if connection == nil {
		if connection, err = new(net.Dialer).DialContext(ctx, "tcp", servers[current]+":8000"); err != nil {
			return "", err
		}
		replies = bufio.NewReader(connection)
	}
	deadline, _ := ctx.Deadline()
	if err := connection.SetDeadline(deadline); err != nil {
		return "", err
	}
	if _, err := connection.Write([]byte(command + "\n")); err != nil {
		return "", err
	}
	return replies.ReadString('\n')
}
