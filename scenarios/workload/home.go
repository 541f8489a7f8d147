package workload

import (
	"fmt"

	"raftsim/raft/client"
	"raftsim/sim"
)

// home checks that a sticky client (client.Config.Sticky) begins each operation at the server or
// front that answered the last one, if that one answered the first attempt. It checks only clients
// with a window of one that find the leader by hints, and ignores reads that any server answers.
type home struct {
	judged bool
	// at: the process that answered the last operation; 0 if it did not answer the first attempt.
	at      sim.ProcID
	asked   uint64     // number of the current operation
	begun   sim.ProcID // the process that got its first attempt
	stays   uint64     // number of operations that began at the same process as the last one
	strayed error
	// opener has answered a request for a session after the client went on with another operation.
	// That may be the last answer, so the next operation may begin there too.
	opener sim.ProcID
	// opening is the number of the request for a session that has no answer yet, or 0. A client ignores all other answers with a session.
	opening uint64
}

func newHome(cfg *client.Config) home {
	return home{judged: cfg.Sticky && !cfg.Ways && cfg.Locate == client.LocateHints && cfg.Window <= 1}
}

// restart forgets where the last start was.
func (h *home) restart() { *h = home{judged: h.judged, stays: h.stays, strayed: h.strayed} }

// asks records an attempt.
func (h *home) asks(server sim.ProcID, r *client.Request) {
	if !h.judged || r.Kind == client.KindWho || r.Kind == client.KindRead && (r.Read == client.ReadFollower || r.Read.Own()) {
		return
	}
	if r.Kind == client.KindOpen {
		h.opening = r.Seq
	}
	if r.Attempt == 1 && h.at != 0 {
		if server == h.at {
			h.stays++
		} else if server != h.opener && h.strayed == nil {
			h.strayed = fmt.Errorf("c%d was answered by process %d and begins #%d at process %d", r.Client, h.at, r.Seq, server)
		}
	}
	h.at, h.asked, h.begun, h.opener = 0, r.Seq, server, 0
	if r.Attempt > 1 {
		h.asked = 0
	}
}

// listed ends the expectation if the client no longer knows the server.
func (h *home) listed(knows func(server uint64) bool) {
	if h.at != 0 && !knows(uint64(h.at)) {
		h.at = 0
	}
}

// hears records a reply.
func (h *home) hears(from sim.ProcID, r *client.Reply) {
	if r.Status == client.ReplyOK && r.Session != 0 && r.Seq == h.opening {
		h.opener, h.opening = from, 0
	}
	if h.judged && r.Status == client.ReplyOK && r.Seq == h.asked && from == h.begun {
		h.at, h.asked, h.opener = from, 0, 0
	}
}

// gives records that the client has abandoned the current operation, so that a late answer does not
// count.
func (h *home) gives() { h.asked = 0 }

// Strayed returns how often a sticky client stayed at its server, and an error if it left a server
// without need.
func (c *Client) Strayed() (stays uint64, err error) { return c.home.stays, c.home.strayed }
