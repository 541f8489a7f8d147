package main

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"raftsim/scenarios/hosted/simclient"
)

func init() {
	for _, verb := range []string{"acquire", "release", "renew"} {
		handle(verb, func(arg args) (any, int) { return nil, serveLock(verb, arg) })
		operations[verb] = func(ctx context.Context, op simclient.Op) (any, error) {
			err := call(ctx, op, fmt.Sprintf("%s?k=%s&v=%s&ttl=%v", verb, op.Key, op.Client, simclient.TTL(op)), new(any))
			if err == errRefused {
				return false, nil
			}
			return true, err
		}
	}
}

// leasedHere has the keys whose leases this process has given.
var leasedHere = map[string]bool{}

func serveLock(verb string, arg args) int {
	now := time.Now().UnixNano()
	fmt.Sscan(arg("now"), &now)
	key, holder := arg("k"), holderOf(arg("k"), now)
	ttl, _ := time.ParseDuration(arg("ttl"))
	if bug == "lease-short" {
		ttl -= ttl / 8
	}
	switch {
	case verb == "release" && (holder == arg("v") || bug == "release-by-any"):
		commit(map[string]string{key: ""})
	case verb == "acquire" && holder != "", verb != "acquire" && holder != arg("v"):
		return http.StatusPreconditionFailed
	case verb == "acquire" || bug != "renew-ignored":
		leasedHere[key] = true
		commit(map[string]string{key: fmt.Sprint(arg("v"), " ", now+int64(ttl))})
	}
	return http.StatusOK
}

func holderOf(key string, now int64) (holder string) {
	var end int64
	fmt.Sscan(values[key], &holder, &end)
	switch {
	case bug == "lease-endless", bug == "timer-forgotten" && !leasedHere[key]:
	case bug == "only-k0-expires" && key != "k0":
	case now >= end, bug == "lease-forgotten" && !leasedHere[key]:
		return ""
	}
	return holder
}

// forwardWithClock lets n1 serve a request by the wall clock of this server.
func forwardWithClock(w http.ResponseWriter, r *http.Request) {
	path := fmt.Sprint(r.RequestURI[1:], "&now=", time.Now().UnixNano())
	if err := call(r.Context(), simclient.Op{Server: "n1"}, path, new(any)); err == errRefused {
		w.WriteHeader(http.StatusPreconditionFailed)
	} else if err != nil {
		w.WriteHeader(http.StatusBadGateway)
	}
}
