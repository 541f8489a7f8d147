package main

import (
	"net"
	"net/rpc"
	"net/rpc/jsonrpc"
	"testing"
	"testing/synctest"
	"time"

	"raftsim/scenarios/hosted/examples/dragonboat/api"
	"raftsim/scenarios/hosted/simclient"
)

// verdict is false after a failed assertion.
type verdict bool

func (v *verdict) assert(ok bool, _ string, _ ...any) { *v = *v && verdict(ok) }

func TestAnsweredChangesAreKept(t *testing.T) {
	removal := &api.Request{Node: 2}
	both := newOperator(&caller{servers: []string{"n1", "n2"}}).members
	one := both.after(removal)
	for name, c := range map[string]struct {
		operator
		got   members
		legal verdict
	}{
		"kept":                    {operator{members: one}, one, true},
		"lost":                    {operator{members: one}, both, false},
		"pending, and done":       {operator{members: both, pending: removal}, one, true},
		"pending, and not done":   {operator{members: both, pending: removal}, both, true},
		"done, and not asked for": {operator{members: both}, one, false},
	} {
		legal := verdict(true)
		c.assert = legal.assert
		if c.saw(c.got); legal != c.legal {
			t.Errorf("%s: the verdict is %v", name, legal)
		}
	}
}

func TestRepeatedCommands(t *testing.T) {
	swapped := api.Answer{Value: "true", Session: &api.Session{}}
	for name, c := range map[string]struct {
		again api.Answer
		legal verdict
	}{
		"the same result":     {swapped, true},
		"no answer":           {api.Answer{Error: "timeout"}, true},
		"another result":      {api.Answer{Session: &api.Session{}}, false},
		"the session is gone": {api.Answer{Rejected: true}, false},
	} {
		legal := verdict(true)
		if checkRepetition(legal.assert, swapped, c.again); legal != c.legal {
			t.Errorf("%s: the verdict is %v", name, legal)
		}
	}
	legal := verdict(true)
	if checkRepetition(legal.assert, api.Answer{Rejected: true}, api.Answer{}); legal {
		t.Error("the first attempt may lose its session")
	}
}

// Map stands for a server. It knows the members at once, and answers reads from some time on.
type Map struct {
	members members
	ready   time.Time
}

func (m Map) Do(r api.Request, a *api.Answer) error {
	if a.Members = m.members; r.Verb == "get" && time.Now().Before(m.ready) {
		a.Error = "timeout"
	}
	return nil
}

func TestMemberMustCatchUpInTime(t *testing.T) {
	for _, c := range []struct {
		role  api.Role
		delay time.Duration
		legal verdict
	}{
		{api.Voter, patience - time.Second, true}, {api.Voter, patience + time.Second, false},
		{api.Observer, patience + time.Second, false}, {api.Witness, time.Hour, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			o, legal := newOperator(&caller{servers: []string{"n1", "n2"}, connections: map[string]*rpc.Client{}}), verdict(true)
			o.assert, o.members[2] = legal.assert, api.Member{Host: "n2", Role: c.role}
			for host, delay := range map[string]time.Duration{"n1": 0, "n2": c.delay} {
				server := rpc.NewServer()
				if err := server.Register(Map{o.members, time.Now().Add(delay)}); err != nil {
					t.Fatal(err)
				}
				near, far := net.Pipe()
				defer near.Close()
				go server.ServeCodec(jsonrpc.NewServerCodec(far))
				o.connections[host] = jsonrpc.NewClient(near)
			}
			for {
				if _, err := o.catchUp(t.Context(), simclient.Op{Server: "n1"}); err == nil {
					break
				}
				time.Sleep(time.Second)
			}
			if legal != c.legal {
				t.Errorf("a %s needs %v: the verdict is %v", c.role, c.delay, legal)
			}
		})
	}
}
