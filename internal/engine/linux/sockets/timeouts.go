package sockets

import (
	"encoding/binary"
	"math"
	"time"

	"raftsim/internal/engine/linux"
)

// Direction names one of the two timeouts of a socket.
type Direction option

// These stand for SO_RCVTIMEO, which also holds for accept, and SO_SNDTIMEO, which also holds for connect.
const (
	Receiving = Direction(optionReceiveTimeout)
	Sending   = Direction(optionSendTimeout)
)

// Timeout returns for how long the engine may let a call wait.
func (k *Socket) Timeout(d Direction) (length time.Duration, isSet bool) {
	return time.Duration(max(k.options[d], 0)) * time.Millisecond, k.options[d] != 0
}

func (k *Socket) timeoutNamed(level, name int) (_ Direction, ok bool) {
	const receive, send = 20, 21
	ok = level == levelSocket && (name == receive || name == send)
	if name == send {
		return Sending, ok
	}
	return Receiving, ok
}

// setTimeout takes a struct timeval, and rounds it up as a kernel with 1,000 ticks a second does.
func (k *Socket) setTimeout(d Direction, value []byte) linux.Errno {
	if len(value) < 16 {
		return linux.EINVAL
	}
	seconds, microseconds := int64(binary.LittleEndian.Uint64(value)), binary.LittleEndian.Uint64(value[8:])
	switch {
	case microseconds >= 1e6:
		return linux.EDOM
	case seconds < 0:
		k.options[d] = -1 // calls do not wait
	default:
		k.options[d] = int32(min(seconds, math.MaxInt32/1000-1)*1000) + int32(microseconds+999)/1000
	}
	return 0
}

func (k *Socket) timeval(d Direction) []byte {
	length, _ := k.Timeout(d)
	seconds := binary.LittleEndian.AppendUint64(nil, uint64(length/time.Second))
	return binary.LittleEndian.AppendUint64(seconds, uint64(length%time.Second/time.Microsecond))
}
