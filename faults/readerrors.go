package faults

import (
	"slices"
	"strconv"
	"time"

	"raftsim/sim"
)

// Read errors. For a while a disk, or one sector of it, cannot be read: a cable, a controller, the
// network to a storage server. The bytes are there afterwards, so the data is not damaged, and any
// number of servers may be affected. A server that starts meanwhile must stop with an error and
// change nothing. Its supervisor starts it again until it succeeds.

// ReadErrors says what cannot be read, and what happens to the server. File and Place are those of
// Damage. Without Sector the whole disk cannot be read.
type ReadErrors struct {
	Sector bool
	File   uint32 // below 256
	Place  int64  // below 1000
	Stop   int64  // one of StopNothing, StopProcess, StopMachine
}

// What stops when read errors begin. The server starts again when half of their time is over.
const (
	StopNothing int64 = iota // the server goes on, and reads its disk when it sends a snapshot
	StopProcess
	StopMachine
)

// stops returns the words for what stops.
func stops() []string { return []string{"running", "crash", "power"} }

func (r ReadErrors) encode() int64 {
	n := r.Stop
	if r.Sector {
		n |= 1<<4 | int64(r.File)<<8 | r.Place<<16
	}
	return n
}

func decodeReadErrors(n int64) ReadErrors {
	return ReadErrors{Sector: n>>4&1 == 1, File: uint32(n >> 8 & 0xff), Place: n >> 16 & 0xffff, Stop: n & 0xf}
}

// drawReadErrors takes six words. One disk in two cannot be read at all. One server in four goes
// on.
func drawReadErrors(k *Knobs, _ *Population, w *sim.Words) sim.Value {
	at, length := k.begin(w), k.downtime(w)
	sector, file, place, stop := w.Below(2) == 1, uint32(w.Below(filesMax)), w.Between(0, placesMax-1), w.Below(4)
	r := ReadErrors{Stop: [...]int64{StopNothing, StopProcess, StopProcess, StopMachine}[stop]}
	if sector {
		r.Sector, r.File, r.Place = true, file, place
	}
	return sim.Value{At: at, For: length, N: r.encode()}
}

// LimitStop returns read errors that stop their server only in a permitted way: their own, or else the
// first one. Without one, the server goes on.
func LimitStop(v sim.Value, permitted []int64) sim.Value {
	r := decodeReadErrors(v.N)
	if len(permitted) == 0 {
		r.Stop = StopNothing
	} else if r.Stop != StopNothing && !slices.Contains(permitted, r.Stop) {
		r.Stop = permitted[0]
	}
	v.N = r.encode()
	return v
}

// failReads makes the reads of a disk fail. The server stops first, because a power loss can take
// the file that is meant.
func (e *Engine) failReads(d sim.Disturbance) bool {
	w, able := e.world.(interface {
		FailReads(id sim.ProcID, what ReadErrors, length time.Duration) bool
	})
	if !able {
		return false
	}
	what := decodeReadErrors(d.Value.N)
	if what.Stop != StopNothing {
		e.stopServer(subject(d), what.Stop == StopMachine, max(length(d)/2, 1))
	}
	return w.FailReads(subject(d), what, length(d))
}

// readErrorsFormat is the value of read errors: "at 1.2s for 300ms crash", or "at 1.2s for 300ms
// crash 3 250" if only one sector cannot be read (file, place).
type readErrorsFormat struct{}

// Form implements sim.ValueFormat.
func (readErrorsFormat) Form() string {
	return "at 1.2s for 300ms crash (running, crash, power), followed by \"3 250\" for one sector only (file, thousandths)"
}

// Append implements sim.ValueFormat.
func (readErrorsFormat) Append(dst []byte, v sim.Value) []byte {
	if v.Calm() {
		return append(dst, calmWord...)
	}
	r, word := decodeReadErrors(v.N), "unknown"
	if words := stops(); int(r.Stop) < len(words) {
		word = words[r.Stop]
	}
	dst = append(append(appendFor(appendAt(dst, v), v), ' '), word...)
	if r.Sector {
		dst = strconv.AppendUint(append(dst, ' '), uint64(r.File), 10)
		dst = strconv.AppendInt(append(dst, ' '), r.Place, 10)
	}
	return dst
}

// Parse implements sim.ValueFormat.
func (f readErrorsFormat) Parse(text string) (sim.Value, error) {
	p := readValue(text)
	v := sim.Value{At: p.at(), For: p.length()}
	r := ReadErrors{Stop: int64(p.choice(stops()))}
	if len(p.words) > 0 {
		r.Sector, r.File, r.Place = true, uint32(p.number(filesMax-1)), p.number(placesMax-1)
	}
	v.N = r.encode()
	return p.end(text, f, v)
}
