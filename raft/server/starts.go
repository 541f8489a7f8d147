package server

import "raftsim/raft/client"

// A program may start again with the same client id. Package client says how its starts differ.

// taken refuses an opening unless its generation is later than that of the client's session, and
// reports whether it has. The state machine would ignore an opening with a lower number. One with a
// higher number may be a late request of an earlier start, which must not end the session.
//
// A client in generation 0 has chosen its own numbers (client.Config.FirstNumber).
func (s *Server) taken(r *client.Request) bool {
	if r.Kind != client.KindOpen || client.Generation(r.Seq) == 0 {
		return false
	}
	session := s.sessions.Of(r.Client)
	isRepeated := r.Seq == session.Opened
	if isRepeated || client.Generation(r.Seq) > client.Generation(session.Done) {
		return false
	}
	s.reply = client.Reply{Client: r.Client, Seq: r.Seq, Attempt: r.Attempt, Via: r.Via, Status: client.ReplyTaken, Used: session.Done}
	s.host.SendReply(&s.reply)
	return true
}
