package main

import (
	"bytes"
	"cmp"
	"io"
	"net/http"
	"time"

	"github.com/hashicorp/raft"
)

// forwardedHeader keeps a request from going round between two followers.
const forwardedHeader = "Forwarded"

var toLeader = &http.Client{Timeout: requestTimeout}

// atLeader lets a follower forward the requests of a handler.
func (s *server) atLeader(serve handler) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		if s.raft.State() == raft.Leader {
			return serve(w, r)
		}
		_, leader := s.raft.LeaderWithID()
		if leader == "" || r.Header.Get(forwardedHeader) != "" {
			return raft.ErrNotLeader
		}
		response, err := s.forward(r, leader)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		body, err := io.ReadAll(response.Body)
		if err != nil {
			return err
		}
		w.WriteHeader(response.StatusCode)
		_, err = w.Write(body)
		return err
	}
}

// forward must send a request only once: after an error, the leader may have got it.
func (s *server) forward(r *http.Request, leader raft.ServerID) (*http.Response, error) {
	const mostRetries, firstPause = 5, 100 * time.Millisecond
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	for retries := 0; ; retries++ {
		request := must(http.NewRequest(r.Method, "http://"+string(leader)+httpPort+r.RequestURI, bytes.NewReader(body)))
		request.Header.Set(forwardedHeader, "by=peer")
		response, err := toLeader.Do(request)
		if err == nil || !has(bugRetry) || retries == mostRetries {
			return response, err
		}
		time.Sleep(firstPause << retries)
		_, newest := s.raft.LeaderWithID()
		leader = cmp.Or(newest, leader)
	}
}
