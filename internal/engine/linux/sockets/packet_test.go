package sockets

import (
	"testing"
	"time"

	"raftsim/network"
	"raftsim/sim"
)

func TestWordsOfDisturbances(t *testing.T) {
	v := calm(t).run.Vocabulary
	ephemeral, known := at("10.0.0.1:40000").IP, at("10.0.0.2:2380").IP
	for _, c := range []struct {
		packet  packet
		purpose sim.Purpose
		want    string
	}{
		{packet{kind: packetConnect, flags: flagDialler, from: ephemeral, to: known, dial: 12}, network.PurposeLost, "TCP SYN 1 from n1 to n2 (connection 12 to n2:2380) is lost"},
		{packet{kind: packetAck, from: known, to: ephemeral, dial: 3}, network.PurposeLate, "TCP ACK 1 from n1 to n2 (connection 3 to n1:2380) takes 5ms longer"},
		{packet{kind: packetDatagram, from: ephemeral, to: known}, network.PurposeDoubled, "UDP datagram 1 from n1 to n2:2380 arrives twice, the second time 5ms later"},
		{packet{kind: packetDatagram, from: known, to: ephemeral}, network.PurposeCorrupt, "UDP datagram 1 from n1 to n2 is damaged, and its receiver drops it"},
	} {
		label := c.packet.label()
		key := sim.MakeKey(c.purpose, sim.Subject{A: 1, B: 2, Kind: label.Kind, Epoch: label.Epoch})
		if got := words(v, sim.Disturbance{Key: key, Value: sim.Value{For: int64(5 * time.Millisecond)}}); got != c.want {
			t.Errorf("got  %s\nwant %s", got, c.want)
		}
	}
}
