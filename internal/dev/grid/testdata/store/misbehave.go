package main

import (
	"log"
	"log/slog"
	"runtime"
	"runtime/debug"
	"time"

	"raftsim/scenarios/hosted/simclient"
)

// misbehave has the bugs and the habits that change no answer. A follower calls it before it passes a request on.
// A habit is harmless, and needs a key of cluster.toml that excuses it. It comes just before the bug that resembles it.
func (s *server) misbehave() {
	number := s.requests.Add(1)
	switch {
	case s.restarted && firstTime("panic"):
		panic("the list of peers is empty")
	case has("standstill") && s.restarted:
		hang()
	case number < often:

	case firstTime("planned-exit"):
		log.Fatal("shutting down for maintenance")
	case firstTime("planned-stop"):
		log.Print("stopping all work for maintenance")
		hang()
	case firstTime("planned-panic"):
		panic(recoverable("the request was cancelled"))
	case firstTime("planned-assertion"):
		simclient.Assert(false, "the queue is short")

	case firstTime("exit"):
		log.Fatal("cannot renew the lease")
	case firstTime("recovered-panic"):
		panic(recoverable("the request has no session"))
	case firstTime("recovered-nil-map"):
		var sessions map[string]bool
		sessions[s.name] = true
	case firstTime("assertion"):
		simclient.Assert(false, "the queue is sorted")
	}
}

// firstTime reports whether a switch is on, and has not struck this server yet. A server that ended again and again
// would stay down, and that is another failure.
func firstTime(name string) bool {
	if !has(name) || isMarked(name) {
		return false
	}
	mark(name)
	return true
}

func hang() { time.Sleep(time.Hour) }

// recoverable is a panic that ends only its request.
type recoverable string

// recoverInto logs the panic of a request, and answers it. Other panics end the server.
func recoverInto(r *reply) {
	switch cause := recover().(type) {
	case nil:
		return
	case recoverable:
		log.Printf("panic serving a request: %s\n%s", cause, debug.Stack())
	case runtime.Error:
		slog.Warn("recovered from a panic", "error", cause)
	default:
		panic(cause)
	}
	*r = reply{Outcome: aborted}
}
