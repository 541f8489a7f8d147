package requests

import (
	"bufio"
	"cmp"
	"encoding/json"
	"maps"
	"net"
	"os"
	"slices"
	"time"
)

// Thousands of writes cost far less if one process makes them all, over connections that stay open. This file is only in the
// program for bulk writes, so the usual client keeps its runs.

// BulkClients is the number of clients in that program.
const BulkClients = 30

// RunBulk is Run for BulkClients clients at once, without gRPC.
func RunBulk() error {
	failure := make(chan error)
	for range BulkClients {
		go func() { failure <- new(bulkClient).run() }()
	}
	return <-failure
}

// bulkClient keeps a connection to each server that has served it without a redirect.
type bulkClient struct {
	client
	open    map[string]*keptConnection // by server; nil until the next request
	mishaps int                        // errors of these connections
}

// mostMishaps is for servers that close each connection without saying so.
const mostMishaps = 12

type keptConnection struct {
	net.Conn
	in     *bufio.Reader
	usedAt time.Time
}

func (c *bulkClient) run() error {
	text, err := os.ReadFile(TablePath)
	if err == nil {
		err = c.parse(text)
	}
	if err != nil {
		return err
	}
	device, err := os.OpenFile(devicePath, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	c.open = map[string]*keptConnection{}
	c.countCuts = cutsInSimulator
	out, in := json.NewEncoder(device), json.NewDecoder(device)
	for last := (report{Is: "run"}); ; {
		var r reply
		if err := cmp.Or(out.Encode(message{Version: version, report: last}), in.Decode(&r)); err != nil {
			return err
		}
		last = report{Is: "next"}
		switch {
		case r.Op == nil:
			for _, server := range slices.Sorted(maps.Keys(c.open)) { // a server may limit its connections, and other clients need some
				c.hangUp(server)
			}
			time.Sleep(r.Wait)
		case c.Extended && r.Op.Number == 1: // all operations have the same inputs
			last = c.carryOutExtended(*r.Op, time.Now().Add(r.Timeout), out, in)
		default:
			last = c.do(*r.Op, time.Now().Add(r.Timeout))
		}
	}
}

func (c *bulkClient) do(op operation, deadline time.Time) report {
	r := c.Operations[op.Name]
	if _, serves := c.open[op.Server]; serves && !r.HasVersion() {
		if end := c.askAgain(r, op, deadline); end.Is == answered || !op.isRead() {
			return end
		}
	}
	end := c.carryOut(op, deadline)
	if end.Is == answered && end.Redirects == nil && !c.Redis && !c.TLS && !r.HasVersion() && c.mishaps < mostMishaps {
		c.open[op.Server] = nil
	}
	return end
}

// askAgain is ask over a connection that stays open. After any failure, the next operation goes the usual way.
func (c *bulkClient) askAgain(r Request, op operation, deadline time.Time) report {
	op.settings, op.values = c.Settings, c.Values
	r.Field = op.fillPath(r.Field)
	a, err := c.exchangeAgain(r, op, deadline)
	end := report{Is: unknown}
	if err != nil {
		end.Text = err.Error()
		c.mishaps++
	} else {
		end = c.conclude(r, op, op.Server, a, r.meaning(a))
	}
	if end.Is != answered {
		c.hangUp(op.Server)
		delete(c.open, op.Server)
	}
	return end
}

func (c *bulkClient) exchangeAgain(r Request, op operation, deadline time.Time) (answer, error) {
	const longestRest = 200 * time.Millisecond // the server may have restarted since
	server, mayBeCut := c.server(op.Server), c.watchCuts()
	host, kept := net.JoinHostPort(server.Address, server.Port), c.open[op.Server]
	if kept == nil || time.Since(kept.usedAt) > longestRest {
		c.hangUp(op.Server)
		connection, err := (&net.Dialer{Deadline: deadline, KeepAlive: -1}).Dial("tcp", host)
		if err != nil {
			return answer{}, err
		}
		kept = &keptConnection{Conn: connection, in: bufio.NewReader(connection)}
		c.open[op.Server] = kept
	}
	kept.usedAt = time.Now()
	request, err := httpRequest(r, op, host)
	if err != nil {
		return answer{}, err
	}
	request.Close = false
	if err := cmp.Or(kept.SetDeadline(deadline), request.Write(kept)); err != nil {
		return answer{}, err
	}
	response, err := readResponse(kept.in, request, mayBeCut)
	if err != nil {
		return answer{}, err
	}
	if response.Close {
		defer c.hangUp(op.Server)
	}
	return answerOf(response, request)
}

func (c *bulkClient) hangUp(server string) {
	if kept := c.open[server]; kept != nil {
		kept.Close()
		c.open[server] = nil
	}
}
