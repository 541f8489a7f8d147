// Promises is one durable server with revisions. Its argument switches on a bug. With the argument "client", it is its Go client.
package main

import (
	"bytes"
	"encoding/json"
	"log"
	"net/http"
	"os"
	"sync"
	"time"
)

// change is one atomic write of some keys. The value "" deletes.
type change struct {
	Revision uint64
	Values   map[string]string
}

// row is the response to most requests.
type row struct {
	Value    string `json:"value"`
	Modified uint64 `json:"modified"`
	Revision uint64 `json:"revision,string"` // of the store
}

var (
	bug = os.Args[1]

	mu       sync.Mutex
	wal      *os.File
	changes  []change
	revision uint64
	values   = map[string]string{}
	modified = map[string]uint64{}

	afterReplay []func()
)

func main() {
	if bug == "client" {
		runClient()
	}
	replay()
	for _, f := range afterReplay {
		f()
	}
	handle("get", func(arg args) (any, int) { return rowOf(arg("k")), http.StatusOK })
	handle("put", put)
	handle("delete", put)
	handle("cas", func(arg args) (any, int) {
		if values[arg("k")] != arg("old") {
			return rowOf(arg("k")), http.StatusPreconditionFailed
		}
		return put(arg)
	})
	s := http.Server{Addr: ":8000", Protocols: new(http.Protocols)}
	s.Protocols.SetHTTP1(true)
	s.Protocols.SetUnencryptedHTTP2(true)
	if name, _ := os.Hostname(); name != "n1" {
		s.Handler = http.HandlerFunc(forwardWithClock)
	}
	log.Fatal(s.ListenAndServe())
}

// args returns a parameter of the request.
type args func(name string) string

// handle serves a path with a function that runs under the lock.
func handle(path string, serve func(args) (response any, status int)) {
	http.HandleFunc("/"+path, func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		response, status := serve(r.URL.Query().Get)
		text, err := json.Marshal(response)
		mu.Unlock()
		check(err)
		w.WriteHeader(status)
		w.Write(text)
	})
}

// put takes no revision for the delete of a missing key.
func put(arg args) (any, int) {
	if values[arg("k")] != arg("v") {
		commit(map[string]string{arg("k"): arg("v")})
	}
	return rowOf(arg("k")), http.StatusOK
}

func rowOf(key string) row {
	return row{Value: values[key], Modified: modified[key], Revision: revision}
}

// hop lets other requests run, as a call to another shard would.
func hop() {
	mu.Unlock()
	time.Sleep(3 * time.Millisecond)
	mu.Lock()
}

func commit(written map[string]string) {
	c := change{Revision: revision + 1, Values: written}
	check(json.NewEncoder(wal).Encode(c))
	check(wal.Sync())
	apply(c)
	changed.Broadcast()
}

func apply(c change) {
	changes, revision = append(changes, c), c.Revision
	for key, value := range c.Values {
		values[key], modified[key] = value, c.Revision
	}
}

func replay() {
	old, _ := os.ReadFile("wal")
	size := 0
	for line := range bytes.Lines(old) {
		var c change
		if line[len(line)-1] != '\n' || json.Unmarshal(line, &c) != nil {
			break
		}
		apply(c)
		size += len(line)
	}
	var err error
	wal, err = os.OpenFile("wal", os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	check(err)
	check(wal.Truncate(int64(size)))
	check(wal.Sync())
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
