// Package api has the requests and answers of the replicated map. They travel as JSON over HTTP.
package api

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"time"

	"github.com/hashicorp/raft"
)

// Port is the port of the API on each server.
const Port = "8000"

// Request has the arguments of all verbs.
type Request struct {
	// Verb is one of these:
	//
	//	get, put, delete, cas                    the map
	//	burst                                    Count commands without effect, which do not wait for each other
	//	add-voter, add-nonvoter, demote, remove  the membership
	//	join                                     like add-voter, for a server that has never been a member
	//	transfer, snapshot, reload               maintenance
	//	status                                   what this server has applied; it may be old
	Verb string

	Key, Value, Old string `json:",omitempty"`
	Way             string `json:",omitempty"` // of a get: log, barrier or verify
	Count           int    `json:",omitempty"` // of a burst

	Server string `json:",omitempty"` // the Raft address of a server, which is also its ID
	After  uint64 `json:",omitempty"` // if not 0, a change needs this configuration to be the latest one

	Trailing, Threshold uint64        `json:",omitempty"` // of a reload
	Timeout             time.Duration `json:",omitempty"` // of a reload
}

// Answer has the results of all verbs.
type Answer struct {
	Value   string          `json:",omitempty"`
	Swapped bool            `json:",omitempty"`
	Index   uint64          `json:",omitempty"` // of the entry; for status, of the last applied one
	History []Configuration `json:",omitempty"` // of status: all applied configurations, oldest first

	Error   string `json:",omitempty"`
	Refused bool   `json:",omitempty"` // with Error: the request has no effect
	Leader  string `json:",omitempty"` // with Error: the host of the leader, if the server knows it
}

// Configuration is a committed configuration.
type Configuration struct {
	Index   uint64
	Members map[string]raft.ServerSuffrage // by ID
}

// Host returns the host name in a Raft address.
func Host(address string) string {
	host, _, _ := net.SplitHostPort(address)
	return host
}

// Call sends a request to a server, once. After an error, the answer says whether it was refused.
func Call(ctx context.Context, host string, r Request) (a Answer, err error) {
	body, _ := json.Marshal(r) // the type allows no error
	// net/http never repeats a POST that it has sent.
	request, err := http.NewRequestWithContext(ctx, "POST", "http://"+net.JoinHostPort(host, Port), bytes.NewReader(body))
	if err != nil {
		return a, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		var failed *net.OpError
		return Answer{Refused: errors.As(err, &failed) && failed.Op == "dial"}, err
	}
	defer response.Body.Close()
	if err = json.NewDecoder(response.Body).Decode(&a); err == nil && a.Error != "" {
		err = errors.New(host + ": " + a.Error)
	}
	return a, err
}
