package main

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

const requestTimeout = 5 * time.Second

// handler turns its error into the status 500, after which a client cannot know whether its write took effect.
type handler func(context.Context, http.ResponseWriter, *http.Request) error

func (h handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), requestTimeout)
	defer cancel()
	if err := h(ctx, w, r); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

// routes serves clients at each server, because the library forwards their requests to the leader.
func (s *server) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /kv/{key}", handler(s.read))
	mux.Handle("PUT /kv/{key}", handler(s.write))
	mux.Handle("DELETE /kv/{key}", handler(s.write))
	mux.HandleFunc("GET /status", func(w http.ResponseWriter, _ *http.Request) {
		encoded := s.machine.encode()
		fmt.Fprintf(w, `{"index":%d,"hash":"%.8x"}`, decodeState(encoded).Applied, sha256.Sum256(encoded))
	})
	return mux
}

func (s *server) read(ctx context.Context, w http.ResponseWriter, r *http.Request) error {
	got, err := s.requests.await(ctx, func(id string) error { return s.node.ReadIndex(ctx, []byte(id)) })
	if err != nil {
		return err
	}
	value, err := s.machine.get(ctx, got.readIndex, r.PathValue("key"))
	if err != nil {
		return err
	}
	if value == "" {
		w.WriteHeader(http.StatusNotFound)
	}
	_, err = io.WriteString(w, value)
	return err
}

func (s *server) write(ctx context.Context, w http.ResponseWriter, r *http.Request) error {
	value, err := io.ReadAll(r.Body)
	if err != nil {
		return err
	}
	got, err := s.requests.await(ctx, func(id string) error {
		c := command{ID: id, Key: r.PathValue("key"), Value: string(value)}
		if query := r.URL.Query(); query.Has("old") {
			c.Old = new(query.Get("old"))
		}
		return s.node.Propose(ctx, must(json.Marshal(c)))
	})
	if got.isRefused {
		w.WriteHeader(http.StatusConflict)
	}
	return err
}

// result ends a request.
type result struct {
	id        string
	isRefused bool   // of a write
	readIndex uint64 // of a read
}

// openRequests leads each result to the request that waits for it.
type openRequests struct {
	lastID  atomic.Uint64
	waiting sync.Map // has a chan result for each id
}

// newOpenRequests begins at a random id, because the log may still bring the results of an earlier process.
func newOpenRequests() *openRequests {
	const idsOfServer = 1 << 56
	o := new(openRequests)
	o.lastID.Store(*id * idsOfServer)
	if !has(bugReuseID) {
		o.lastID.Add(rand.Uint64N(idsOfServer / 2))
	}
	return o
}

// await begins a request with a new id, and returns its result.
func (o *openRequests) await(ctx context.Context, begin func(id string) error) (result, error) {
	id, done := strconv.FormatUint(o.lastID.Add(1), 16), make(chan result, 1)
	o.waiting.Store(id, done)
	defer o.waiting.Delete(id)
	if err := begin(id); err != nil {
		return result{}, err
	}
	select {
	case got := <-done:
		return got, nil
	case <-ctx.Done():
		return result{}, ctx.Err()
	}
}

func (o *openRequests) finish(r result) {
	if done, isOpen := o.waiting.LoadAndDelete(r.id); isOpen {
		done.(chan result) <- r
	}
}
