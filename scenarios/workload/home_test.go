package workload

import (
	"testing"

	"raftsim/raft/client"
	"raftsim/sim"
)

// A sticky client is at home where it was answered at once, and only going elsewhere from there is
// wrong.
func TestStickyClientsAreJudged(t *testing.T) {
	sticky := client.Config{Sticky: true, Window: 1}
	ask := func(h *home, server sim.ProcID, seq uint64, attempt uint32) {
		h.asks(server, &client.Request{Kind: client.KindCommand, Client: 1, Seq: seq, Attempt: attempt})
	}
	answer := func(h *home, server sim.ProcID, seq uint64) {
		h.hears(server, &client.Reply{Seq: seq, Status: client.ReplyOK})
	}
	open := func(h *home, server sim.ProcID) {
		h.hears(server, &client.Reply{Seq: 1, Status: client.ReplyOK, Session: 7})
	}
	for _, tc := range []struct {
		name    string
		cfg     client.Config
		do      func(h *home)
		stays   uint64
		strayed bool
	}{
		{"it stays", sticky, func(h *home) { ask(h, 1, 1, 1); answer(h, 1, 1); ask(h, 1, 2, 1) }, 1, false},
		{"it goes", sticky, func(h *home) { ask(h, 1, 1, 1); answer(h, 1, 1); ask(h, 2, 2, 1) }, 0, true},
		{"it has had no answer", sticky, func(h *home) { ask(h, 1, 1, 1); ask(h, 2, 2, 1) }, 0, false},
		{"it asked who leads", sticky, func(h *home) {
			h.asks(1, &client.Request{Kind: client.KindWho, Client: 1, Seq: 1, Attempt: 1})
			answer(h, 1, 1)
			ask(h, 2, 2, 1)
		}, 0, false},
		{"it had to ask again", sticky, func(h *home) { ask(h, 1, 1, 1); ask(h, 2, 1, 2); answer(h, 1, 1); ask(h, 3, 2, 1) }, 0, false},
		{"an old answer", sticky, func(h *home) { ask(h, 1, 2, 1); answer(h, 1, 1); ask(h, 3, 3, 1) }, 0, false},
		{"it follows a late session", sticky, func(h *home) { ask(h, 1, 2, 1); answer(h, 1, 2); open(h, 2); ask(h, 2, 3, 1) }, 0, false},
		{"it goes after a late session", sticky, func(h *home) { ask(h, 1, 2, 1); answer(h, 1, 2); open(h, 2); ask(h, 3, 3, 1) }, 0, true},
		{"it ignores a second session", sticky, func(h *home) { ask(h, 1, 2, 1); answer(h, 1, 2); open(h, 2); open(h, 3); ask(h, 2, 3, 1) }, 0, false},
		{"it follows a second session", sticky, func(h *home) { ask(h, 1, 2, 1); answer(h, 1, 2); open(h, 2); open(h, 3); ask(h, 3, 3, 1) }, 0, true},
		{"it follows an earlier session", sticky, func(h *home) { ask(h, 1, 2, 1); open(h, 2); answer(h, 1, 2); ask(h, 2, 3, 1) }, 0, true},
		{"its server has left the members", sticky, func(h *home) {
			ask(h, 1, 1, 1)
			answer(h, 1, 1)
			h.listed(func(server uint64) bool { return server != 1 })
			ask(h, 2, 2, 1)
		}, 0, false},
		{"another server has left the members", sticky, func(h *home) {
			ask(h, 1, 1, 1)
			answer(h, 1, 1)
			h.listed(func(server uint64) bool { return server != 3 })
			ask(h, 2, 2, 1)
		}, 0, true},
		{"it need not stay", client.Config{Window: 1}, func(h *home) { ask(h, 1, 1, 1); answer(h, 1, 1); ask(h, 2, 2, 1) }, 0, false},
		{"it takes turns", client.Config{Sticky: true, Ways: true}, func(h *home) { ask(h, 1, 1, 1); answer(h, 1, 1); ask(h, 2, 2, 1) }, 0, false},
	} {
		h := newHome(&tc.cfg)
		h.asks(2, &client.Request{Kind: client.KindOpen, Client: 1, Seq: 1, Attempt: 1})
		tc.do(&h)
		if h.stays != tc.stays || (h.strayed != nil) != tc.strayed {
			t.Errorf("%s: it stayed %d times, strayed: %v", tc.name, h.stays, h.strayed)
		}
	}
}
