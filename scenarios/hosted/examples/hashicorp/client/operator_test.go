package main

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"raftsim/scenarios/hosted/examples/hashicorp/api"
	"raftsim/scenarios/hosted/simclient"
)

// cluster answers for the servers n1 to n3, without a network.
type cluster func(host string, r api.Request) api.Answer

func (c cluster) RoundTrip(request *http.Request) (*http.Response, error) {
	var r api.Request
	err := json.NewDecoder(request.Body).Decode(&r)
	body, _ := json.Marshal(c(request.URL.Hostname(), r))
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(bytes.NewReader(body))}, err
}

func (c cluster) operator(t *testing.T) *operator {
	servers, http.DefaultClient.Transport = func() []string { return []string{"n1", "n2", "n3"} }, c
	t.Cleanup(func() { servers, http.DefaultClient.Transport = simclient.Servers, nil })
	return &operator{servers: servers()}
}

func TestMemberMustCatchUpInTime(t *testing.T) {
	for delay, legal := range map[time.Duration]bool{patience - time.Second: true, patience + time.Second: false} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			o := cluster(func(host string, r api.Request) api.Answer {
				if host == "n2" && time.Since(began) < delay {
					return api.Answer{Index: 8, History: kept()}
				}
				return api.Answer{Index: 9, History: kept()}
			}).operator(t)
			var verdicts []bool
			o.assert = func(ok bool, _ string, _ ...any) { verdicts = append(verdicts, ok) }
			for {
				if _, err := o.catchUp(t.Context(), simclient.Op{Server: "n1"}); err == nil {
					break
				}
				time.Sleep(time.Second)
			}
			if !slices.Equal(verdicts, []bool{legal}) {
				t.Errorf("n2 needs %v: the verdicts are %v", delay, verdicts)
			}
		})
	}
}

// A tour that gets no answer is a standstill. Its error must be that of the leader, also if a follower refuses last.
func TestTourMeetsEachLeader(t *testing.T) {
	for _, broken := range []string{"", "n1", "n2", "n3"} {
		leader := "n1"
		o := cluster(func(host string, r api.Request) api.Answer {
			switch {
			case host != leader:
				return api.Answer{Error: "follows", Refused: true, Leader: leader}
			case host == broken:
				return api.Answer{Error: "is broken", Refused: true, Leader: leader}
			case r.Verb == "transfer":
				leader = api.Host(r.Server)
			}
			return api.Answer{}
		}).operator(t)
		o.owed.History = []api.Configuration{{Members: map[string]raft.ServerSuffrage{"n1:1": raft.Voter, "n2:1": raft.Voter, "n3:1": raft.Voter}}}
		_, err := o.tour(t.Context(), simclient.Op{Server: "n2"})
		if (err == nil) != (broken == "") || err != nil && !strings.Contains(err.Error(), broken+": is broken") {
			t.Errorf("%q cannot lead: the tour ends with %v", broken, err)
		}
	}
}
