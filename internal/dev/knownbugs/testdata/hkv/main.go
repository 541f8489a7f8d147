// Command hkv is a replicated map on hashicorp/raft and bbolt. It keeps the library's default settings, so it takes its first
// snapshot after 8,192 entries and two minutes. bugs.go has its planted mistakes.
package main

import (
	"errors"
	"flag"
	"log"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

const (
	raftPort, httpPort = ":7000", ":8000"

	keptSnapshots     = 2
	cachedEntries     = 512
	pooledConnections = 3
	transportTimeout  = 10 * time.Second
)

var (
	name  = flag.String("name", "", "the host name of this server")
	peers = flag.String("peers", "", "the host names of all servers, with commas")
	dir   = flag.String("dir", "/data", "the folder for the log and the snapshots")
	joins = flag.Bool("join", false, "wait until a leader adds this server")
)

func main() {
	config := raft.DefaultConfig()
	flag.Uint64Var(&config.SnapshotThreshold, "snapshot-threshold", config.SnapshotThreshold, "the entries between two snapshots")
	flag.DurationVar(&config.SnapshotInterval, "snapshot-interval", config.SnapshotInterval, "the time between two looks at that threshold")
	flag.Uint64Var(&config.TrailingLogs, "trailing-logs", config.TrailingLogs, "the entries that stay in the log after a snapshot")
	flag.Func("bug", "the planted mistakes, joined by +", plant)
	flag.Parse()
	config.LocalID, config.LogLevel = raft.ServerID(*name), "INFO"

	s := &server{machine: &machine{state: state{Items: map[string]item{}}}}
	s.raft = startRaft(config, s.machine)
	log.Fatal(http.ListenAndServe(*name+httpPort, s.routes()))
}

func startRaft(config *raft.Config, machine raft.FSM) *raft.Raft {
	snapshots := must(raft.NewFileSnapshotStore(*dir, keptSnapshots, os.Stderr))
	database := openDatabase()
	entries := must(raft.NewLogCache(cachedEntries, database))
	var votes raft.StableStore = database
	if has(bugMemStable) {
		votes = raft.NewInmemStore()
	}
	address := must(net.ResolveTCPAddr("tcp", *name+raftPort))
	transport := must(raft.NewTCPTransport(address.String(), address, pooledConnections, transportTimeout, os.Stderr))
	if members := firstMembers(); members != nil {
		err := raft.BootstrapCluster(config, entries, votes, snapshots, transport, raft.Configuration{Servers: members})
		if !errors.Is(err, raft.ErrCantBootstrap) { // an earlier start has done it
			check(err)
		}
	}
	return must(raft.NewRaft(config, machine, entries, votes, snapshots, transport))
}

// firstMembers returns nil for a server that joins a running cluster.
func firstMembers() (all []raft.Server) {
	for host := range strings.SplitSeq(*peers, ",") {
		all = append(all, memberAt(host))
	}
	switch {
	case !*joins:
		return all
	case has(bugWipeBoot) && all[0] == memberAt(*name):
		return all[:1]
	}
	return nil
}

func memberAt(host string) raft.Server {
	return raft.Server{ID: raft.ServerID(host), Address: raft.ServerAddress(host + raftPort)}
}

// openDatabase gives a new database its name only when it is complete, because bbolt refuses a file that a crash has cut short.
func openDatabase() *raftboltdb.BoltStore {
	path := filepath.Join(*dir, "raft.db")
	if _, err := os.Stat(path); errors.Is(err, os.ErrNotExist) {
		draft := path + ".new"
		os.Remove(draft) // it exists only after a crash
		check(must(raftboltdb.NewBoltStore(draft)).Close())
		check(os.Rename(draft, path))
	}
	folder := must(os.Open(*dir))
	defer folder.Close()
	check(folder.Sync())
	return must(raftboltdb.NewBoltStore(path))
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
