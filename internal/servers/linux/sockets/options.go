package sockets

import (
	"encoding/binary"
	"math"
	"time"

	"raftsim/internal/servers/linux"
)

// option is a number that a program can set on a socket.
type option uint8

const (
	optionReuseAddress option = iota
	optionReusePort
	optionKeepAlive
	optionSendBuffer
	optionReceiveBuffer
	optionLinger
	optionLingerSeconds
	optionKeepIdle
	optionKeepInterval
	optionKeepCount
	optionSynCount
	optionUserTimeout
	// Programs can set and read these, but they change nothing: segments and acknowledgements always leave at once,
	// the network has neither routers nor broadcasts, and no control message arrives.
	optionNoDelay
	optionBroadcast
	optionTypeOfService
	optionTimeToLive
	optionPriority
	optionMark
	optionCork
	optionDeferAccept
	optionQuickAck
	optionFastOpen
	optionUnsentLimit
	optionPacketInfo
	optionDiscoverMTU
	optionReceiveErrors
	optionReceiveTimeToLive
	optionReceiveTypeOfService
	optionLatePort
	optionFreeBind
	optionTransparent
	optionBusyPoll
	optionZeroCopy
	optionFastOpenConnect
	optionThinTimeouts
	optionWindowClamp
	optionLingerAfterClose
	optionsEnd
)

// These are the levels of options, and the names that the code needs.
const (
	levelIP     = 0
	levelSocket = 1
	levelTCP    = protocolTCP

	soType       = 3
	soError      = 4
	soLinger     = 13
	soAcceptConn = 30
	soProtocol   = 38
	soDomain     = 39
	tcpInfo      = 11
)

// rule says which option has a level and a name, and which values it takes. A flag takes all, and keeps 0 or 1.
type rule struct {
	level, name     int
	option          option
	flag            bool
	lowest, highest int32
}

var rules = [...]rule{
	{level: levelSocket, name: 2, option: optionReuseAddress, flag: true},
	{level: levelSocket, name: 6, option: optionBroadcast, flag: true},
	{level: levelSocket, name: 7, option: optionSendBuffer, lowest: 4608, highest: 2 * usualBuffer},
	{level: levelSocket, name: 8, option: optionReceiveBuffer, lowest: 2304, highest: 2 * usualBuffer},
	{level: levelSocket, name: 9, option: optionKeepAlive, flag: true},
	{level: levelSocket, name: 12, option: optionPriority, lowest: math.MinInt32, highest: math.MaxInt32},
	{level: levelSocket, name: soLinger, option: optionLinger, flag: true},
	{level: levelSocket, name: 15, option: optionReusePort, flag: true},
	{level: levelSocket, name: 32, option: optionSendBuffer, lowest: 4608, highest: math.MaxInt32 - 1}, // SO_SNDBUFFORCE
	{level: levelSocket, name: 33, option: optionReceiveBuffer, lowest: 2304, highest: math.MaxInt32 - 1},
	{level: levelSocket, name: 36, option: optionMark, lowest: math.MinInt32, highest: math.MaxInt32},
	{level: levelTCP, name: 1, option: optionNoDelay, flag: true},
	{level: levelTCP, name: 3, option: optionCork, flag: true},
	{level: levelTCP, name: 4, option: optionKeepIdle, lowest: 1, highest: 32767},
	{level: levelTCP, name: 5, option: optionKeepInterval, lowest: 1, highest: 32767},
	{level: levelTCP, name: 6, option: optionKeepCount, lowest: 1, highest: 127},
	{level: levelTCP, name: 7, option: optionSynCount, lowest: 1, highest: 127},
	{level: levelTCP, name: 9, option: optionDeferAccept, highest: math.MaxInt32},
	{level: levelTCP, name: 12, option: optionQuickAck, flag: true},
	{level: levelTCP, name: 18, option: optionUserTimeout, highest: math.MaxInt32},
	{level: levelTCP, name: 23, option: optionFastOpen, highest: math.MaxInt32},
	{level: levelTCP, name: 25, option: optionUnsentLimit, lowest: math.MinInt32, highest: math.MaxInt32},
	{level: levelIP, name: 1, option: optionTypeOfService, highest: 255},
	{level: levelIP, name: 2, option: optionTimeToLive, lowest: 1, highest: 255},
	{level: levelIP, name: 8, option: optionPacketInfo, flag: true},
	{level: levelIP, name: 10, option: optionDiscoverMTU, highest: 5},
	{level: levelIP, name: 11, option: optionReceiveErrors, flag: true},
	{level: levelIP, name: 12, option: optionReceiveTimeToLive, flag: true},
	{level: levelIP, name: 13, option: optionReceiveTypeOfService, flag: true},
	{level: levelIP, name: 24, option: optionLatePort, flag: true},
	{level: levelIP, name: 15, option: optionFreeBind, flag: true},
	{level: levelIP, name: 19, option: optionTransparent, flag: true},
	{level: levelSocket, name: 46, option: optionBusyPoll, highest: math.MaxInt32},
	{level: levelSocket, name: 60, option: optionZeroCopy, flag: true},
	{level: levelTCP, name: 8, option: optionLingerAfterClose, lowest: math.MinInt32, highest: math.MaxInt32},
	{level: levelTCP, name: 10, option: optionWindowClamp, highest: math.MaxInt32},
	{level: levelTCP, name: 16, option: optionThinTimeouts, flag: true},
	{level: levelTCP, name: 30, option: optionFastOpenConnect, flag: true},
}

const (
	usualBuffer      = 208 << 10 // rmem_default, wmem_default, and the most that a program may ask for
	tcpSendBuffer    = 2 << 20
	tcpReceiveBuffer = 256 << 10
)

func defaults(family, kind int) [optionsEnd]int32 {
	values := [optionsEnd]int32{
		optionSendBuffer: usualBuffer, optionReceiveBuffer: usualBuffer, optionTimeToLive: 64,
		optionKeepIdle: 7200, optionKeepInterval: 75, optionKeepCount: 9, optionSynCount: 6, optionQuickAck: 1, optionDiscoverMTU: 1,
	}
	if family == AF_INET && kind == SOCK_STREAM {
		values[optionSendBuffer], values[optionReceiveBuffer] = tcpSendBuffer, tcpReceiveBuffer
	}
	return values
}

func (k *Socket) on(o option) bool { return k.options[o] != 0 }

func (k *Socket) number(o option) int { return int(k.options[o]) }

func (k *Socket) seconds(o option) time.Duration { return time.Duration(k.options[o]) * time.Second }

// hasLevel reports whether options of a level apply to k.
func (k *Socket) hasLevel(level int) bool {
	return level == levelSocket || k.family == AF_INET && (level == levelIP || level == levelTCP && k.kind == SOCK_STREAM)
}

func ruleOf(level, name int) (_ rule, known bool) {
	for _, r := range rules {
		if r.level == level && r.name == name {
			return r, true
		}
	}
	return rule{}, false
}

// SetOption is setsockopt(2).
func (k *Socket) SetOption(level, name int, value []byte) linux.Errno {
	r, known := ruleOf(level, name)
	switch {
	case k.family == AF_UNIX && level != levelSocket:
		return linux.EOPNOTSUPP
	case !known || !k.hasLevel(level):
		return linux.ENOPROTOOPT
	case len(value) < 4 || r.option == optionLinger && len(value) < 8:
		return linux.EINVAL
	}
	n := int32(binary.LittleEndian.Uint32(value))
	switch {
	case r.option == optionSendBuffer, r.option == optionReceiveBuffer:
		n = max(r.lowest, int32(min(2*uint64(uint32(n)), uint64(r.highest)))) // socket(7): the kernel doubles it
	case r.flag && n != 0:
		n = 1
	case !r.flag && (n < r.lowest || n > r.highest):
		return linux.EINVAL
	}
	k.options[r.option] = n
	if r.option == optionLinger && n != 0 {
		k.options[optionLingerSeconds] = int32(binary.LittleEndian.Uint32(value[4:]))
	}
	if t, ok := k.protocol.(*tcp); ok && t.state == stateOpen {
		t.reopen()
		t.touch()
		k.stack.settle()
	}
	if r.option == optionSendBuffer {
		k.notify()
	}
	return 0
}

// Option is getsockopt(2). It returns how many bytes of value it has filled.
func (k *Socket) Option(level, name int, value []byte) (int, linux.Errno) {
	if !k.hasLevel(level) {
		return 0, linux.EOPNOTSUPP
	}
	if t, ok := k.protocol.(*tcp); ok && level == levelTCP && name == tcpInfo {
		return copy(value, t.info()), 0
	}
	var n int32
	if r, known := ruleOf(level, name); known {
		n = k.options[r.option]
	} else if fact, ok := k.fact(level, name); ok {
		n = int32(fact)
	} else {
		return 0, linux.ENOPROTOOPT
	}
	var memory [8]byte
	bytes := binary.LittleEndian.AppendUint32(memory[:0], uint32(n))
	if level == levelSocket && name == soLinger {
		bytes = binary.LittleEndian.AppendUint32(bytes, uint32(k.options[optionLingerSeconds]))
	}
	return copy(value, bytes), 0
}

// info returns the struct tcp_info of Linux 2.6. It has the state, and zeros for all measurements.
func (t *tcp) info() []byte {
	const size, established, dialling, closed, listening = 104, 1, 2, 7, 10
	info := make([]byte, size)
	switch {
	case t.listening:
		info[0] = listening
	case t.state == stateOpen:
		info[0] = established
	case t.state == stateDialling:
		info[0] = dialling
	default:
		info[0] = closed
	}
	return info
}

// fact returns an option that programs can only read.
func (k *Socket) fact(level, name int) (n int, ok bool) {
	if level != levelSocket {
		return 0, false
	}
	switch name {
	case soType:
		n = k.kind
	case soDomain:
		n = k.family
	case soError:
		n = int(k.takeError(0))
	case soAcceptConn:
		if k.listening {
			n = 1
		}
	case soProtocol:
		switch k.protocol.(type) {
		case *tcp:
			n = protocolTCP
		case *udp:
			n = protocolUDP
		}
	default:
		return 0, false
	}
	return n, true
}
