// This program is a server that writes two kinds of files with one function, or its client. A crash in that function can lose
// the file. That does no harm to the busy kind, but the server needs the rare one.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net"
	"os"
	"strings"
	"time"

	"raftsim/scenarios/hosted/simclient"
)

var (
	client  = flag.Bool("client", false, "be the client")
	correct = flag.Bool("correct", false, "lose no file")
	repairs = flag.Bool("repairs", false, "get a lost file from another server")
	peers   = flag.String("peers", "", "the names of the servers, with commas")
)

const tick, rarely = 75 * time.Millisecond, 1500 * time.Millisecond

func main() {
	flag.Parse()
	if *client {
		nothing := func(context.Context, simclient.Op) (any, error) { return nil, nil }
		judge := func([]simclient.Record) error { return nil }
		log.Fatal(simclient.Run(simclient.Client{Judge: judge, Operations: map[string]simclient.Func{"touch": nothing}}))
	}
	go serve()
	if exists("founded") && !exists("members") && !(*repairs && peerHasMembers()) {
		panic("the members are lost")
	}
	for _, name := range []string{"members", "founded"} {
		if !exists(name) {
			store(name)
		}
	}
	// All servers store the members at about the same time, as if they applied one entry of a log.
	for last := time.Now().Truncate(rarely); ; time.Sleep(tick/2 + rand.N(tick)) {
		name := fmt.Sprint("cache-", rand.N(4))
		if now := time.Now().Truncate(rarely); now.After(last) {
			name, last = "members", now
		}
		store(name)
	}
}

func store(name string) {
	check(os.WriteFile(name+".tmp", nil, 0o600))
	replace(name)
	folder, err := os.Open(".")
	check(err)
	check(folder.Sync())
	check(folder.Close())
}

func replace(name string) {
	if !*correct {
		os.Remove(name)
	}
	check(os.Rename(name+".tmp", name))
}

func serve() {
	listener, err := net.Listen("tcp", ":8000")
	check(err)
	for {
		conn, err := listener.Accept()
		check(err)
		fmt.Fprint(conn, exists("members"))
		conn.Close()
	}
}

func peerHasMembers() bool {
	for peer := range strings.SplitSeq(*peers, ",") {
		response := ask(peer)
		for ; response == ""; response = ask(peer) {
			time.Sleep(tick)
		}
		if response == "true" {
			return true
		}
	}
	return false
}

func ask(peer string) string {
	conn, err := net.DialTimeout("tcp", peer+":8000", 4*tick)
	if err != nil {
		return ""
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(4 * tick))
	response, _ := io.ReadAll(conn)
	return string(response)
}

func exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
