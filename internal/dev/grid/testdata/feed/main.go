// Feed is a replicated map with watches. Its test adds the Raft of internal/dev/knownbugs/testdata/classic, without that main.go.
// A position is an index of the log, which is never compacted.
package main

import (
	"encoding/json"
	"flag"
	"log"
	"math"
	"net/http"
	"slices"
	"strings"
)

const clientPort, peerPort = ":8000", ":7000"

type config struct {
	name          string
	peers         []string
	joins         bool
	bug           bug
	snapshotEvery int
	batch         int
}

func main() {
	name := flag.String("id", "", "the name of this server")
	peers := flag.String("peers", "", "the names of the others, with commas")
	planted := flag.String("bug", string(bugNone), "the bug to switch on")
	flag.Parse()
	c := config{name: *name, peers: strings.Split(*peers, ","), bug: bug(*planted), snapshotEvery: math.MaxInt, batch: 64}
	s := &server{config: c, data: map[string]string{}, writes: map[int]write{}}
	s.load()
	s.resetElectionTimer()
	s.transport.start(c.name, c.peers, s.step)
	go s.tick()
	http.HandleFunc("/kv/{op}/{key}", s.serveKey)
	http.HandleFunc("/watch", s.serveWatch)
	http.HandleFunc("/moved", func(w http.ResponseWriter, q *http.Request) {
		http.Redirect(w, q, "/watch?"+q.URL.RawQuery, http.StatusFound)
	})
	must(http.ListenAndServe(c.name+clientPort, nil))
}

// serveKey responds with the value that was written or read, and its position. No value is written twice.
func (s *server) serveKey(w http.ResponseWriter, q *http.Request) {
	asked := entry{Op: q.PathValue("op"), Key: q.PathValue("key"), Val: q.FormValue("value")}
	r := s.do(asked)
	if r.status != http.StatusOK || asked.Op == opDelete {
		http.Error(w, r.text, r.status)
		return
	}
	if asked.Op == opGet {
		asked.Val = r.text
	}
	s.mu.Lock()
	at := slices.IndexFunc(s.entries, func(e entry) bool { return e.Key == asked.Key && e.Val == asked.Val })
	s.mu.Unlock()
	json.NewEncoder(w).Encode(event{Key: asked.Key, Value: asked.Val, Revision: at + 1})
}

func must(err error) {
	if err != nil {
		log.Fatal("fatal: ", err)
	}
}
