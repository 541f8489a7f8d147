package main

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

const requestTimeout = 5 * time.Second

var (
	errMissing = errors.New("the key has no value")
	errRefused = errors.New("the key has another version")
)

type server struct {
	raft        *raft.Raft
	machine     *machine
	barrierTerm atomic.Uint64 // the last one in which this server has applied its whole log as the leader
}

// handler turns its error into a status. With 500, a client cannot know whether its write took effect.
type handler func(http.ResponseWriter, *http.Request) error

func (h handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch err := h(w, r); {
	case err == errMissing:
		w.WriteHeader(http.StatusNotFound)
	case err == errRefused:
		w.WriteHeader(http.StatusConflict)
	case err == raft.ErrNotLeader, err == raft.ErrLeadershipLost && has(bugLostRefused):
		http.Error(w, "not the leader", http.StatusServiceUnavailable)
	case err != nil:
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

func (s *server) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /kv/{key}", s.atLeader(s.read))
	mux.Handle("PUT /kv/{key}", s.atLeader(s.write))
	mux.Handle("DELETE /kv/{key}", s.atLeader(s.write))
	mux.HandleFunc("GET /status", s.status)
	mux.Handle("POST /snapshot", handler(func(http.ResponseWriter, *http.Request) error { return s.raft.Snapshot().Error() }))
	aboutMember := func(pattern string, begin func(raft.Server) raft.Future) {
		mux.Handle(pattern, s.atLeader(func(_ http.ResponseWriter, r *http.Request) error {
			return begin(memberAt(r.PathValue("name"))).Error()
		}))
	}
	aboutMember("PUT /members/{name}", func(m raft.Server) raft.Future { return s.raft.AddVoter(m.ID, m.Address, 0, requestTimeout) })
	aboutMember("DELETE /members/{name}", func(m raft.Server) raft.Future { return s.raft.RemoveServer(m.ID, 0, requestTimeout) })
	aboutMember("POST /transfer/{name}", func(m raft.Server) raft.Future { return s.raft.LeadershipTransferToServer(m.ID, m.Address) })
	return mux
}

func (s *server) status(w http.ResponseWriter, _ *http.Request) {
	now := s.machine.copyState()
	fmt.Fprintf(w, `{"index":%d,"hash":"%.8x"}`, now.Index, sha256.Sum256(must(json.Marshal(now))))
}

func (s *server) read(w http.ResponseWriter, r *http.Request) error {
	if err := s.catchUp(); err != nil {
		return err
	}
	found, exists := s.machine.get(r.PathValue("key"))
	if !exists {
		return errMissing
	}
	return json.NewEncoder(w).Encode(found)
}

// catchUp succeeds once the state has each write that was acknowledged before the call.
func (s *server) catchUp() error {
	term := s.raft.CurrentTerm()
	if s.barrierTerm.Load() != term && !has(bugNoBarrier) {
		if err := s.raft.Barrier(requestTimeout).Error(); err != nil {
			return err
		}
		s.barrierTerm.Store(term)
	}
	err := s.raft.VerifyLeader().Error()
	if err == nil && s.raft.CurrentTerm() != term {
		return raft.ErrNotLeader
	}
	return err
}

func (s *server) write(w http.ResponseWriter, r *http.Request) error {
	value, err := io.ReadAll(r.Body)
	if err != nil {
		return err
	}
	c := command{Key: r.PathValue("key"), Value: string(value), Deletes: r.Method == http.MethodDelete, Time: time.Now().UnixMilli()}
	switch version, err := strconv.ParseUint(r.URL.Query().Get("if"), 10, 64); {
	case err != nil: // it has no condition
	case has(bugPrecheck):
		if err := s.checkVersion(c.Key, version); err != nil {
			return err
		}
	default:
		c.IfVersion = &version
	}
	applied := s.raft.Apply(must(json.Marshal(c)), requestTimeout)
	if err := applied.Error(); err != nil {
		return err
	}
	if applied.Response() == nil {
		return errRefused
	}
	return json.NewEncoder(w).Encode(applied.Response())
}

func (s *server) checkVersion(key string, version uint64) error {
	if err := s.catchUp(); err != nil {
		return err
	}
	if found, _ := s.machine.get(key); found.Version != version {
		return errRefused
	}
	return nil
}
