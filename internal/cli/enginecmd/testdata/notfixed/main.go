// This server keeps one value in a file. TestOnlyAFixIsFixed plants bugs at its comments.
package main

import (
	"io"
	"log"
	"net/http"
	"os"
	"sync"
	"time"
)

const (
	startTime = 1000 * time.Millisecond
	tick      = 2 * time.Millisecond
)

type state struct {
	mu     sync.Mutex
	value  string
	length int
}

func main() {
	time.Sleep(startTime)
	syncFolder()
	stored, _ := os.ReadFile("value")
	s := &state{value: string(stored)}
	s.length = len(s.value)
	// cleanup
	log.Fatal(http.ListenAndServe(":8000", s))
}

func (s *state) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	time.Sleep(5 * tick)
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case err != nil:
		w.WriteHeader(http.StatusBadRequest)
	case r.Method == http.MethodPut:
		apply(s, string(body))
	case s.value == "":
		w.WriteHeader(http.StatusNotFound)
	default:
		io.WriteString(w, s.value)
	}
}

func apply(s *state, v string) {
	// helper
	if s.length != len(s.value) {
		panic("the length is wrong")
	}
	f, err := os.Create("new")
	check(err)
	defer f.Close()
	_, err = f.WriteString(v)
	check(err)
	check(f.Sync())
	check(os.Rename("new", "value"))
	syncFolder() // now
	s.value, s.length = v, len(v)
}

func syncFolder() {
	folder, err := os.Open(".")
	check(err)
	defer folder.Close()
	check(folder.Sync())
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
