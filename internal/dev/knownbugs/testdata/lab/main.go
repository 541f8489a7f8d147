// Lab is a replicated map in the style of a course's solution: one mutex for Raft, one for the service, a goroutine for each call,
// and a channel between the two. The flag -bug switches one race on. No sleep makes a race wider, and there are no assertions.
package main

import (
	"encoding/json"
	"flag"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

type result struct {
	term  int
	value string
	found bool
}

type service struct {
	rf *raft

	mu               sync.Mutex
	data             map[string]string
	index, snapIndex int
	waiting          map[int]chan result
}

func (kv *service) run() {
	for m := range kv.rf.applyCh {
		kv.mu.Lock()
		kv.index = m.index
		if m.snap != nil {
			clear(kv.data)
			maps.Copy(kv.data, m.snap.Data)
			kv.snapIndex = m.index
		} else if m.entry.Op == "PUT" {
			kv.data[m.entry.Key] = m.entry.Val
		}
		if done := kv.waiting[m.index]; done != nil && m.snap == nil {
			value, found := kv.data[m.entry.Key]
			done <- result{m.entry.Term, value, found}
			delete(kv.waiting, m.index)
		}
		if kv.index-kv.snapIndex >= 10 {
			kv.snapIndex = kv.index
			go kv.takeSnapshot()
		}
		kv.mu.Unlock()
	}
}

func (kv *service) takeSnapshot() {
	kv.mu.Lock()
	data := maps.Clone(kv.data)
	if *bug == bugSnapIndex {
		kv.mu.Unlock()
		kv.mu.Lock()
	}
	index := kv.index
	kv.mu.Unlock()
	kv.rf.compact(index, data)
}

func (kv *service) ServeHTTP(w http.ResponseWriter, q *http.Request) {
	body, err := io.ReadAll(q.Body)
	if err != nil {
		http.Error(w, "bad body", http.StatusBadRequest)
		return
	}
	done := make(chan result, 1)
	kv.mu.Lock()
	index, term, leads := kv.rf.start(entry{Op: q.Method, Key: q.URL.Path, Val: string(body)})
	if leads {
		kv.waiting[index] = done
	}
	kv.mu.Unlock()
	if !leads {
		http.Error(w, "not the leader", http.StatusServiceUnavailable)
		return
	}
	select {
	case r := <-done:
		if r.term != term {
			http.Error(w, "leadership lost", http.StatusInternalServerError)
		} else if !r.found && q.Method == "GET" {
			w.WriteHeader(http.StatusNotFound)
		} else {
			io.WriteString(w, r.value)
		}
	case <-time.After(2 * time.Second):
		http.Error(w, "timeout", http.StatusGatewayTimeout)
	}
}

// idle has the unused connections to each peer. It does not change after the start.
var idle = map[string]chan net.Conn{}

func call(peer string, a args) (r reply, ok bool) {
	var c net.Conn
	var err error
	if a.Kind != "vote" && largeCalls[peer].Load() > 0 {
		return r, false
	}
	select {
	case c = <-idle[peer]:
	default:
		if c, err = net.DialTimeout("tcp", peer+":7000", timeout); err != nil {
			return r, false
		}
	}
	c.SetDeadline(time.Now().Add(time.Second))
	out := &largeWriter{Conn: c, calls: largeCalls[peer]}
	defer out.end()
	if json.NewEncoder(out).Encode(a) != nil || json.NewDecoder(c).Decode(&r) != nil {
		c.Close()
		return r, false
	}
	select {
	case idle[peer] <- c:
	default:
		c.Close()
	}
	return r, true
}

func serve(rf *raft, c net.Conn) {
	defer c.Close()
	for in, out := json.NewDecoder(largeReader{c, rf}), json.NewEncoder(c); ; {
		var a args
		if in.Decode(&a) != nil || out.Encode(rf.handle(a)) != nil {
			return
		}
	}
}

func main() {
	me, peers := flag.String("id", "", "the name of this server"), flag.String("peers", "", "the others, with commas")
	flag.Parse()
	rf := &raft{me: *me, peers: strings.Split(*peers, ","), applyCh: make(chan applied)}
	for _, peer := range rf.peers {
		idle[peer] = make(chan net.Conn, 2)
		largeCalls[peer] = new(atomic.Int64)
	}
	rf.begin()
	kv := &service{rf: rf, data: map[string]string{}, waiting: map[int]chan result{}}
	go kv.run()
	listener := must(net.Listen("tcp", *me+":7000"))
	go func() {
		for {
			go serve(rf, must(listener.Accept()))
		}
	}()
	log.Println("serving as", *me)
	check(http.ListenAndServe(*me+":8000", kv))
}

func check(err error) {
	if err != nil {
		log.Fatal("fatal: ", err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
