package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/url"
)

const (
	ownPort   = ":7000" // JSON, for the followers and the client in Go
	redisPort = ":6379"
	httpPort  = ":8000"
)

type request struct{ Name, Key, Value, Old string }

func (q request) isRead() bool { return q.Name == "get" || q.Name == "read" }

type outcome string

const (
	done    outcome = "OK"
	missing outcome = "no such key"
	refused outcome = "another value"
	busy    outcome = "busy"    // without effect
	aborted outcome = "aborted" // by a panic, without effect
	unknown outcome = "unknown"
)

type reply struct {
	Outcome outcome
	Value   string
	State   state `json:",omitzero"`
}

func replyWith(value string) reply {
	if value == "" {
		return reply{Outcome: missing}
	}
	return reply{Outcome: done, Value: value}
}

// text is the value. A reply that has none is "OK".
func (r reply) text() string { return cmp.Or(r.Value, string(r.Outcome)) }

// serveGRPC needs the build tag grpc.
var serveGRPC = func(*server) {}

// listen opens the port of HTTP last, so the server is ready then.
func listen(s *server) {
	go serveGRPC(s)
	go accept(open(ownPort), s.serveOwn)
	go accept(open(redisPort), s.serveRedis)
	accept(open(httpPort), s.serveHTTP)
}

func open(port string) net.Listener {
	listener, err := (&net.ListenConfig{KeepAlive: -1}).Listen(context.Background(), "tcp4", port)
	check(err)
	return listener
}

// accept serves one request on each connection.
func accept(listener net.Listener, serve func(net.Conn)) {
	for {
		c, err := listener.Accept()
		check(err)
		go func() {
			defer c.Close()
			serve(c)
		}()
	}
}

func (s *server) serveOwn(c net.Conn) {
	var q request
	err := json.NewDecoder(c).Decode(&q)
	if err == nil {
		json.NewEncoder(c).Encode(s.handle(q))
	}
}

var errNotSent = errors.New("the request was not sent")

// call is the other end of serveOwn.
func call(ctx context.Context, server string, q request) (r reply, err error) {
	address := "10.0.0." + server[len("n"):]
	c, err := (&net.Dialer{KeepAlive: -1}).DialContext(ctx, "tcp", address+ownPort)
	if err != nil {
		return r, errors.Join(errNotSent, err)
	}
	defer c.Close()
	deadline, _ := ctx.Deadline()
	c.SetDeadline(deadline)
	err = json.NewEncoder(c).Encode(q)
	if err == nil {
		err = json.NewDecoder(c).Decode(&r)
	}
	return r, err
}

// serveRedis takes the command NAME [KEY [VALUE [OLD]]].
func (s *server) serveRedis(c net.Conn) {
	var q request
	var count int
	in := bufio.NewScanner(c)
	in.Scan()
	fmt.Sscanf(in.Text(), "*%d", &count)
	for _, word := range []*string{&q.Name, &q.Key, &q.Value, &q.Old}[:count] {
		in.Scan() // the length
		in.Scan()
		*word = in.Text()
	}
	if count == 0 || in.Err() != nil {
		return
	}
	r := s.handle(q)
	switch r.Outcome {
	case done:
		fmt.Fprintf(c, "$%d\r\n%s\r\n", len(r.text()), r.text())
	case missing:
		fmt.Fprint(c, "$-1\r\n")
	case refused:
		fmt.Fprint(c, ":0\r\n")
	default:
		fmt.Fprintf(c, "-ERR %s\r\n", r.Outcome)
	}
}

// serveHTTP takes /NAME?key=KEY&value=VALUE&old=OLD. Package net/http would make each start of the server slower.
func (s *server) serveHTTP(c net.Conn) {
	var method, target string
	in := bufio.NewScanner(c)
	in.Scan()
	_, err := fmt.Sscan(in.Text(), &method, &target)
	if err != nil {
		return
	}
	for in.Text() != "" { // the headers
		in.Scan()
	}
	address, err := url.Parse(target)
	check(err)
	query := address.Query()
	q := request{Name: address.Path[len("/"):], Key: query.Get("key"), Value: query.Get("value"), Old: query.Get("old")}
	r := s.handle(q)
	status, body := cmp.Or(statuses[r.Outcome], "503 Service Unavailable"), r.text()
	if q.Name == "get" && r.Outcome == done { // many servers name their leader in each answer
		text, err := json.Marshal(struct {
			Leader  string `json:"leader"`
			Value   string `json:"value,omitempty"`
			Version string `json:"version"`
		}{Leader: primary, Value: r.Value, Version: versionOf(r.Value)})
		check(err)
		body = string(text)
	}
	fmt.Fprintf(c, "HTTP/1.1 %s\r\nContent-Length: %d\r\n\r\n%s", status, len(body), body)
}

var statuses = map[outcome]string{done: "200 OK", missing: "404 Not Found", refused: "409 Conflict"}
