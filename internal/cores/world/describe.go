package world

import (
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/scenarios/workload"
)

func (w *World) describePacket(handle uint32, dst []byte) []byte {
	p := w.stage.Network.Packet(handle)
	dst = w.stage.Network.Describe(handle, dst, w.stage.Vocabulary)
	switch p.Label.Kind {
	case msgRequest, msgForward:
		var r client.Request
		if client.DecodeRequest(p.Bytes, &r) == nil {
			dst = r.AppendText(append(dst, "  "...))
			dst = w.session.Describe(append(dst, "  "...), r.Client, workload.Operation(r.Seq))
		}
	case msgReply, msgBeacon:
	default:
		var m raft.Message
		if raft.DecodeMessage(p.Bytes, &m) == nil {
			dst = raft.DescribeMessage(append(dst, "  "...), &m)
		}
	}
	return dst
}
