// Classic is a small replicated map on Raft, for the benchmark of the search. The flag -bug switches one classic bug on.
// The server has no assertions, so that a bug counts only if its harm shows from outside.
package main

import (
	"flag"
	"log"
	"net/http"
	"slices"
	"strings"
)

const clientPort, peerPort = ":8000", ":7000"

type config struct {
	name          string
	peers         []string
	joins         bool
	leases        bool
	stops         bool
	bug           bug
	snapshotEvery int
	batch         int
}

func main() {
	c := parseFlags()
	// Real servers log many kinds of lines at their start, and the search reads them.
	log.Println("starting as", c.name)
	log.Println("the peers are", c.peers)
	log.Println("election timeout is", electionTimeout)
	log.Println("snapshot threshold is", c.snapshotEvery)
	log.Println("batch limit is", c.batch)
	log.Println("opening the log")
	s := &server{config: c, data: map[string]string{}, writes: map[int]write{}}
	s.load()
	s.watch()
	log.Println("loaded the snapshot at", s.snapshot.Index)
	log.Println("recovered entries up to", s.lastIndex())
	log.Println("following in term", s.term)
	s.resetElectionTimer()
	if c.leases || c.bug == bugLeaseRead {
		s.useLeases()
	}
	s.transport.stops = c.stops
	s.transport.hearsPart = s.awaitRest
	s.transport.start(c.name, c.peers, s.step)
	log.Println("listening for peers")
	go s.tick()
	if c.stops {
		go s.transport.stopAtSIGTERM(c.bug == bugClose)
	}
	log.Println("serving clients")
	must(http.ListenAndServe(c.name+clientPort, s.routes()))
}

func parseFlags() (c config) {
	flag.StringVar(&c.name, "id", "", "the name of this server")
	peers := flag.String("peers", "", "the names of the others, with commas")
	flag.BoolVar(&c.joins, "join", false, "with an empty disk, wait until the leader adds this server")
	flag.BoolVar(&c.leases, "leases", false, "read under a leader lease; -bug=leaseread implies it")
	flag.BoolVar(&c.stops, "stops", false, "handle SIGTERM")
	name := flag.String("bug", string(bugNone), "the bug to switch on")
	flag.IntVar(&c.snapshotEvery, "snapshot", 10, "entries between two snapshots")
	flag.IntVar(&c.batch, "batch", 64, "the most entries of a message")
	flag.Parse()
	c.peers, c.bug = strings.Split(*peers, ","), bug(*name)
	if !slices.Contains(bugs, c.bug) {
		log.Fatalf("-bug=%s must be one of %v", c.bug, bugs)
	}
	return c
}

func must(err error) {
	if err != nil {
		log.Fatal("fatal: ", err)
	}
}
