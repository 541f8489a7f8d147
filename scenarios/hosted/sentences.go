package hosted

import (
	"fmt"
	"time"

	"raftsim/faults"
	"raftsim/network"
	"raftsim/sim"
)

// These functions are the sim.Spec.Words of the purposes of this package.

func scheduleWords(v *sim.Vocabulary, d sim.Disturbance) string {
	s := d.Key.Subject()
	return fmt.Sprintf("%s lets its goroutines take turns in a random order (schedule t%d)", v.AppendProc(nil, s.A), s.Epoch)
}

func settingWords(_ *sim.Vocabulary, d sim.Disturbance) string {
	return fmt.Sprintf("setting t%d of the program is %d of %d steps above its lowest value", d.Key.Subject().Epoch, min(d.Value.N, settingSteps), settingSteps)
}

func homeWords(v *sim.Vocabulary, d sim.Disturbance) string {
	return fmt.Sprintf("%s asks n%d first for each operation", v.AppendProc(nil, d.Key.Subject().A), d.Value.N)
}

func hangWords(*sim.Vocabulary, sim.Disturbance) string {
	return "the disk of the leader hangs for good when all other faults end"
}

// packetWords says what happens to a packet between servers. Those of clients have the words of all systems.
func packetWords(v *sim.Vocabulary, d sim.Disturbance) string {
	s := d.Key.Subject()
	if s.Kind == packetRequest || s.Kind == packetReply || s.Kind >= packetKinds {
		return ""
	}
	from, to := v.AppendProc(nil, s.A), v.AppendProc(nil, s.B)
	name := [...]string{
		packetConnect: "SYN", packetAccept: "SYN-ACK", packetData: "data segment", packetAck: "ACK", packetClose: "FIN", packetReset: "RST",
		packetDatagram: "UDP datagram", packetUnreachable: `"port unreachable"`, packetResent: "retransmission", packetProbe: "probe",
	}[s.Kind]
	packet := fmt.Sprintf("TCP %s %d from %s to %s on connection %d", name, s.Ordinal+1, from, to, s.Epoch)
	if s.Kind == packetDatagram || s.Kind == packetUnreachable {
		packet = fmt.Sprintf("%s %d from %s to port %d of %s", name, s.Ordinal+1, from, s.Epoch, to)
	}
	switch long := roughly(time.Duration(d.Value.For)); d.Key.Purpose() {
	case network.PurposeLost:
		return packet + " is lost"
	case network.PurposeLate:
		return fmt.Sprintf("%s takes %v longer", packet, long)
	case network.PurposeDoubled:
		return fmt.Sprintf("%s arrives twice, the second time %v later", packet, long)
	}
	return fmt.Sprintf("%s: %s", packet, v.Spec(d.Key.Purpose()).Doc)
}

// deathWords says at which moment a server crashes or loses power.
func deathWords(v *sim.Vocabulary, d sim.Disturbance) string {
	s, how := d.Key.Subject(), "crashes"
	if d.Key.Purpose() == faults.PurposePower {
		how = "loses power"
	}
	return fmt.Sprintf("%s %s just after %s, and is back after %v", v.AppendProc(nil, s.A), how, moment(s.Kind).words(), roughly(time.Duration(d.Value.For)))
}

// roughly rounds a duration to three digits.
func roughly(d time.Duration) time.Duration {
	unit := time.Duration(1)
	for d/1000 >= unit {
		unit *= 10
	}
	return d.Round(unit)
}

// Words implements scenarios.Wording. Only a run shows the names and the values of settings.
func (w *World) Words(d sim.Disturbance) string {
	number := d.Key.Subject().Epoch
	if d.Key.Purpose() != PurposeSetting || number >= uint64(len(w.settings)) {
		return ""
	}
	s := w.settings[number]
	return fmt.Sprintf("the setting %s is %d (its lowest value is %d)", s.name, s.value, s.low)
}
