// Command tickets is a server that hands out numbers, and its client, which judges with Porcupine. A second
// argument names a mistake of the server.
package main

import (
	"context"
	"fmt"
	"log"
	"net"
	"os"
	"strconv"

	"github.com/anishathalye/porcupine"
	"github.com/antithesishq/antithesis-sdk-go/assert"

	"raftsim/scenarios/hosted/simclient"
)

func main() {
	if os.Args[1] == "client" {
		log.Fatal(simclient.Run(simclient.Client{Operations: map[string]simclient.Func{"take": take}, Judge: judge}))
	}
	mistake := os.Args[len(os.Args)-1]
	listener, err := net.Listen("tcp", ":7000")
	if err != nil {
		log.Fatal(err)
	}
	for n := 1; ; n++ {
		c, err := listener.Accept()
		if err != nil {
			log.Fatal(err)
		}
		ticket := n
		if n == 10 {
			simclient.Milestone("tenth ticket")
			simclient.Assert(mistake != "assertion", "tickets are left", n)
			assert.Always(mistake != "antithesis", "the roll has paper", nil)
			assert.Sometimes(n == 0, "the first ticket is taken", nil)
			if mistake == "repeat" {
				assert.Reachable("a ticket comes twice", nil)
				assert.AlwaysOrUnreachable(true, "this one is optional", nil)
				ticket--
			}
		}
		fmt.Fprintln(c, ticket)
		c.Close()
	}
}

func take(ctx context.Context, _ simclient.Op) (any, error) {
	c, err := new(net.Dialer).DialContext(ctx, "tcp", simclient.Servers()[0]+":7000")
	if err != nil {
		return nil, err
	}
	defer c.Close()
	var ticket int
	_, err = fmt.Fscan(c, &ticket)
	return ticket, err
}

var judge = simclient.Porcupine(porcupine.CheckOperations, porcupine.Model{
	Init: func() any { return 0 },
	Step: func(state, _, output any) (bool, any) {
		r, next := output.(simclient.Record), state.(int)+1
		return r.Unknown || string(r.Answer) == strconv.Itoa(next), next
	},
}, func(r simclient.Record) (input, output any) { return r.Op, r })
