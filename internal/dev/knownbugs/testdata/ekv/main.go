// Command ekv is a replicated map on go.etcd.io/raft, with its state machine on the disk. It has the settings of etcd, so it
// takes its first snapshot after 10,000 entries. bugs.go has its planted mistakes.
package main

import (
	"flag"
	"log"
	"net/http"
	"os"
	"strings"
)

const raftPort, httpPort = ":7000", ":8000"

var (
	id             = flag.Uint64("id", 1, "the position of this server in -peers, from 1")
	peers          = flag.String("peers", "", "the host names of all servers, with commas")
	dir            = flag.String("dir", "/data", "the folder for the log and the state")
	snapshotCount  = flag.Uint64("snapshot-count", 10000, "the entries between two snapshots")
	catchUpEntries = flag.Uint64("catch-up-entries", 5000, "the entries that stay in the log after a snapshot")
)

func main() {
	flag.Func("bug", "the planted mistakes, joined by +", plant)
	flag.Parse()
	check(os.Chdir(*dir))
	s := startServer(strings.Split(*peers, ","))
	log.Fatal(http.ListenAndServe(httpPort, s.routes()))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
