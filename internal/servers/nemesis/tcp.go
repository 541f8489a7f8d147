package nemesis

// TCP promises a stream of bytes, and no more. A write can block as soon as a few kilobytes are not confirmed, and a read can
// end at any byte. Every network does that, so cluster.toml cannot exclude it.

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/internal/engine/linux/sockets"
	"raftsim/internal/report/sentences"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// These are the largest first sizes of a send buffer, in bytes. Linux takes 50 to 100 kB for a peer that is cut off.
const (
	usualSendBuffer   = 96 << 10
	largestSendBuffer = 2 << 20
)

// usualSplitPause is long enough for a program to wake up and read the first part.
const usualSplitPause = 200 * time.Microsecond

// sendBufferLines gives a third of the seeds the smallest buffer, and a third a usual one.
func (d *Draw) sendBufferLines() []sim.Disturbance {
	size := [...]int64{0, sockets.SmallestSendBuffer, d.between("send buffer.size", 16<<10, usualSendBuffer)}[d.between("send buffer", 0, 2)]
	if size == 0 {
		return nil
	}
	return []sim.Disturbance{{Key: keyOf(PurposeSendBuffer), Value: sim.Value{N: size}}}
}

// splitChance returns the fraction of the writes that are split.
func (d *Draw) splitChance() sim.Ratio {
	if d.noSplits || !d.onceIn("short segments", 4) {
		return sim.Ratio{}
	}
	return sim.Ratio{Num: 1, Den: 2 << d.between("short segments.rate", 0, 3)}
}

// Split implements sockets.Config.Split for the writes to servers. A user's small client need not read with care.
func (n *Nemesis) Split(w sockets.Write, isBusy bool) sockets.Split {
	if w.Subject.B > stage.ClientBase || !n.fates.Active(PurposeShort) {
		return sockets.Split{}
	}
	key := n.moments.Next(uint8(PurposeShort), w.Subject).WithPurpose(PurposeShort)
	if isBusy {
		return sockets.Split{}
	}
	n.writeBytes = int64(w.Bytes)
	v := n.ask(key)
	return sockets.Split{Bytes: int(v.N), Pause: time.Duration(v.For)}
}

// drawSplit ends a segment at any byte, and often in a header or a trailer. Some pauses leave time for a reset or a power loss.
func (n *Nemesis) drawSplit(words *sim.Words) sim.Value {
	const headerBytes = 16
	last := n.writeBytes - 1
	nearEnd := words.Between(1, min(last, headerBytes))
	v := sim.Value{For: int64(usualSplitPause)}
	v.N = [...]int64{nearEnd, n.writeBytes - nearEnd, words.Between(1, last), words.Between(1, last)}[words.Below(4)]
	longest := n.file.Timeout / 100
	if slices.Contains(n.file.Survives, "messages") {
		longest = n.file.Timeout / 4
	}
	if words.Below(8) == 0 {
		v.For = max(v.For, LogBelow(words, int64(longest), 4))
	}
	return v
}

func tcpSpecs() []sim.Spec {
	return []sim.Spec{{
		Purpose: PurposeShort, Name: "short", Fault: true, Fields: sim.FieldA | sim.FieldB | sim.FieldEpoch | sim.FieldOrdinal, Value: splitFormat{},
		Doc: "TCP sends only the first bytes of a write to a server, and the rest after a pause",
		Words: func(v *sim.Vocabulary, d sim.Disturbance) string {
			return fmt.Sprintf("TCP sends only %s of %s, and the rest %s later", countedBytes(d.Value.N), sockets.WriteWords(v, d.Key.Subject()), lengthOf(d))
		},
	}, {
		Purpose: PurposeSendBuffer, Name: "send-buffer", Class: sim.ClassSetting, Value: sim.CountFormat{},
		Doc: "the bytes with which the send buffer of a server's TCP connection begins; it grows while the peer confirms data",
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			return "the send buffers of the servers begin with " + countedBytes(d.Value.N)
		},
	}}
}

func countedBytes(n int64) string { return sentences.Counted(int(n), "byte") }

// checkTCP returns an error if Linux cannot do what a line says.
func checkTCP(d sim.Disturbance) error {
	switch s := d.Key.Subject(); {
	case d.Value.Calm():
	case d.Key.Purpose() == PurposeSendBuffer && (d.Value.N < sockets.SmallestSendBuffer || d.Value.N > largestSendBuffer):
		return fmt.Errorf("send-buffer = %d: must be %d to %d bytes", d.Value.N, sockets.SmallestSendBuffer, largestSendBuffer)
	case d.Key.Purpose() == PurposeShort && (s.B > stage.ClientBase || s.A == s.B):
		return fmt.Errorf("%s: the receiver of short must be a server, and not the sender", stage.NameOf(s.B))
	}
	return nil
}

// splitFormat is "3 bytes for 200µs". It implements sim.ValueFormat.
type splitFormat struct{}

func (splitFormat) Form() string { return "3 bytes for 200µs" }

func (splitFormat) Append(dst []byte, v sim.Value) []byte {
	if v.N <= 0 {
		return append(dst, "calm"...)
	}
	return fmt.Appendf(dst, "%d bytes for %v", v.N, time.Duration(v.For))
}

func (f splitFormat) Parse(text string) (sim.Value, error) {
	if text == "calm" {
		return sim.Value{}, nil
	}
	plural := strings.Replace(strings.Join(strings.Fields(text), " "), " byte ", " bytes ", 1)
	count, length, _ := strings.Cut(plural, " bytes for ")
	bytes, countErr := strconv.ParseInt(count, 10, 32)
	pause, pauseErr := time.ParseDuration(length)
	if cmp.Or(countErr, pauseErr) != nil || bytes <= 0 || pause <= 0 {
		return sim.Value{}, fmt.Errorf("value %q: must be like %s, with numbers above 0, or calm", text, f.Form())
	}
	return sim.Value{N: bytes, For: int64(pause)}, nil
}
