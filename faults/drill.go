package faults

import (
	"strconv"

	"raftsim/sim"
)

// Drill says how an operator makes a new cluster from copies of some disks, as after the loss of a
// majority. The old cluster is not touched, so a drill is legal at any time.
type Drill struct {
	From   Side // the servers whose disks are left
	Backup bool // only copies of their last snapshots are left
	Second bool // the new cluster has a second voter, with an empty disk
	// Interrupted is above 0 if the first attempt ends when it waits for its disk for this time,
	// counted from 1.
	Interrupted uint8
}

// N of the value of drill: the servers, two flags, and Interrupted.
const (
	drillBackup      = 1 << 32
	drillSecond      = 1 << 33
	drillInterrupted = 34 // a shift
	interruptedMax   = 15
)

func (d Drill) encode() int64 {
	n := int64(d.From&serverBits) | int64(d.Interrupted)<<drillInterrupted
	if d.Backup {
		n |= drillBackup
	}
	if d.Second {
		n |= drillSecond
	}
	return n
}

func decodeDrill(n int64) Drill {
	return Drill{From: Side(n) & serverBits, Backup: n&drillBackup != 0, Second: n&drillSecond != 0, Interrupted: uint8(n >> drillInterrupted)}
}

// drawDrill draws a drill: five words. Each server is left with probability 1/2.
func drawDrill(k *Knobs, pop *Population, w *sim.Words) sim.Value {
	at := k.begin(w)
	d := Drill{From: Side(w.Next()) & serverBits & pop.present(), Backup: w.Below(4) == 0, Second: w.Below(3) == 0}
	if n := w.Below(24); n <= 8 {
		d.Interrupted = uint8(n)
	}
	if d.From == 0 {
		return sim.Value{}
	}
	return sim.Value{At: at, N: d.encode()}
}

// drill makes the operator carry out a drill.
func (e *Engine) drill(d sim.Disturbance) bool {
	w, able := e.world.(interface{ Drill(Drill) bool })
	return able && w.Drill(decodeDrill(d.Value.N))
}

// drillFormat is the value of drill: "at 1.2s from n1,n3 backup second interrupted 3".
type drillFormat struct{}

// Form implements sim.ValueFormat.
func (drillFormat) Form() string {
	return "at 1.2s from n1,n3, optionally followed by \"backup\", \"second\" and \"interrupted 3\" (1 to " + strconv.Itoa(interruptedMax) + ")"
}

// Append implements sim.ValueFormat.
func (drillFormat) Append(dst []byte, v sim.Value) []byte {
	if v.Calm() {
		return append(dst, calmWord...)
	}
	d := decodeDrill(v.N)
	dst = d.From.append(append(appendAt(dst, v), " from "...))
	if d.Backup {
		dst = append(dst, " backup"...)
	}
	if d.Second {
		dst = append(dst, " second"...)
	}
	if d.Interrupted > 0 {
		dst = strconv.AppendUint(append(dst, " interrupted "...), uint64(d.Interrupted), 10)
	}
	return dst
}

// Parse implements sim.ValueFormat.
func (f drillFormat) Parse(text string) (sim.Value, error) {
	p := readValue(text)
	at := p.at()
	p.want("from")
	d := Drill{From: p.servers(), Backup: p.has("backup"), Second: p.has("second")}
	if p.has("interrupted") {
		d.Interrupted = uint8(p.number(interruptedMax))
		p.bad = p.bad || d.Interrupted == 0
	}
	return p.end(text, f, sim.Value{At: at, N: d.encode()})
}
