package racy

import (
	"slices"
	"testing"
	"time"
)

func TestAgreement(t *testing.T) {
	const commands = 20
	stop := make(chan struct{})
	defer close(stop)
	servers := Start(3, stop)
	for command := 1; command <= commands; time.Sleep(3 * time.Millisecond) {
		if slices.ContainsFunc(servers, func(s *Server) bool { return s.Propose(command) }) {
			command++
		}
	}
	for id, s := range servers {
		for want := 1; want <= commands; want++ {
			if got := <-s.Applied; got != want {
				t.Fatalf("server %d applies command %d before %d", id, got, want)
			}
		}
	}
}
