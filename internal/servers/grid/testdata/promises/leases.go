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
			err := call(ctx, op, fmt.Sprintf("%s?k=%s&v=%s&ttl=%v", verb, op.Key, op.Client, op.TTL()), new(any))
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
	key, holder := arg("k"), holderOf(arg("k"))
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
		commit(map[string]string{key: fmt.Sprint(arg("v"), " ", time.Now().Add(ttl).UnixNano())})
	}
	return http.StatusOK
}

func holderOf(key string) (holder string) {
	var end int64
	fmt.Sscan(values[key], &holder, &end)
	switch {
	case bug == "lease-endless", bug == "timer-forgotten" && !leasedHere[key]:
	case time.Now().UnixNano() >= end, bug == "lease-forgotten" && !leasedHere[key]:
		return ""
	}
	return holder
}
