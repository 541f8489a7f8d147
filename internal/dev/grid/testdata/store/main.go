// Command store is a replicated map with bugs behind switches, and its client in Go.
//
// n1 is the primary: it carries out all operations, and syncs each write before it answers. The followers pass operations on
// to it, and copy its state from time to time. So without a switch, the map is linearizable.
package main

import (
	"flag"
	"log"
	"os"
	"slices"
	"strings"
	"time"
)

var (
	isClient   = flag.Bool("client", false, "be the client")
	switches   = flag.String("switches", "", "bugs and habits, with commas")
	serveAfter = flag.Duration("serve-after", 0, "the time of the run before which no request gets an answer")
	copyAfter  = flag.Duration("copy-after", 0, "the time of the run before which no follower copies")
)

func main() {
	flag.Parse()
	if *isClient {
		log.Fatal(runClient())
	}
	if flag.Arg(0) == "make-key" {
		makeKey()
		return
	}
	name, err := os.Hostname()
	check(err)
	s := newServer(name)
	listen(s)
}

// has reports whether a bug or a habit is switched on.
func has(name string) bool { return slices.Contains(strings.Split(*switches, ","), name) }

// sleepUntil waits for a time of the run. So a restart does not begin the wait again.
func sleepUntil(sinceStart time.Duration) {
	start := time.Date(2027, time.January, 1, 0, 0, 0, 0, time.UTC)
	time.Sleep(time.Until(start.Add(sinceStart)))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
