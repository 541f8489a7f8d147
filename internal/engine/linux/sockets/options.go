package sockets

import (
	"encoding/binary"
	"fmt"
	"math"
	"time"

	"raftsim/internal/engine/linux"
)

// option is a number that a program can set on a socket.
type option uint8

const (
	optionReuseAddress option = iota
	optionReusePort
	optionKeepAlive
	optionSendBuffer
	optionOwnSendBuffer // the program has set its size
	optionReceiveBuffer
	optionLinger
	optionLingerSeconds
	optionKeepIdle
	optionKeepInterval
	optionKeepCount
	optionSynCount
	optionUserTimeout
	optionOnlyIPv6
	optionPacketInfo
	optionPacketInfo6
	optionReceiveTimeout // both in milliseconds
	optionSendTimeout
	optionNoDelay
	optionCork
	optionUnsentLimit
	optionLingerAfterClose
	optionLatePort
	optionFreeBind
	optionTransparent
	optionTypeOfService
	optionTimeToLive
	optionDiscoverMTU
	optionReceiveErrors
	optionReceiveTimeToLive
	optionReceiveTypeOfService
	optionClass
	optionHops
	optionDiscoverMTU6
	optionNoFragments
	optionReceiveErrors6
	optionReceiveHops
	optionReceiveClass
	// These only keep their value. The package comment says why Linux can do the same.
	optionBroadcast
	optionMulticastHops // Java sets it on each UDP socket
	optionPriority
	optionMark
	optionDeferAccept
	optionQuickAck
	optionFastOpen
	optionFastOpenConnect
	optionBusyPoll
	optionThinTimeouts
	optionWindowClamp
	optionsEnd
)

// These are the levels of options, and the names that the code needs.
const (
	levelIP     = 0
	levelSocket = 1
	levelTCP    = protocolTCP
	levelIPv6   = 41

	soType       = 3
	soError      = 4
	soLinger     = 13
	soPeerCred   = 17
	soAcceptConn = 30
	soProtocol   = 38
	soDomain     = 39
	tcpInfo      = 11
	ipv6Only     = 26
)

// rule says which option has a level and a name, and which values it takes. A flag takes all, and keeps 0 or 1.
type rule struct {
	level, name     int
	option          option
	flag            bool
	lowest, highest int32
	ignored         string // its name, if a program can miss its effect
	privileged      string // its name, if some values need root
}

func (r rule) needsRoot(value int32) bool {
	const highestOrdinaryPriority = 6
	switch r.option {
	case optionPriority:
		return value < 0 || value > highestOrdinaryPriority
	case optionTransparent:
		return value != 0
	}
	return r.privileged != ""
}

var rules = [...]rule{
	{level: levelSocket, name: 2, option: optionReuseAddress, flag: true},
	{level: levelSocket, name: 6, option: optionBroadcast, flag: true},
	{level: levelSocket, name: 7, option: optionSendBuffer, lowest: SmallestSendBuffer, highest: 2 * usualBuffer},
	{level: levelSocket, name: 8, option: optionReceiveBuffer, lowest: 2304, highest: 2 * usualBuffer},
	{level: levelSocket, name: 9, option: optionKeepAlive, flag: true},
	{level: levelSocket, name: 12, option: optionPriority, lowest: math.MinInt32, highest: math.MaxInt32, privileged: "SO_PRIORITY"},
	{level: levelSocket, name: soLinger, option: optionLinger, flag: true},
	{level: levelSocket, name: 15, option: optionReusePort, flag: true},
	{level: levelSocket, name: 32, option: optionSendBuffer, lowest: SmallestSendBuffer, highest: math.MaxInt32 - 1, privileged: "SO_SNDBUFFORCE"},
	{level: levelSocket, name: 33, option: optionReceiveBuffer, lowest: 2304, highest: math.MaxInt32 - 1, privileged: "SO_RCVBUFFORCE"},
	{level: levelSocket, name: 36, option: optionMark, lowest: math.MinInt32, highest: math.MaxInt32, privileged: "SO_MARK"},
	{level: levelTCP, name: 1, option: optionNoDelay, flag: true},
	{level: levelTCP, name: 3, option: optionCork, flag: true},
	{level: levelTCP, name: 4, option: optionKeepIdle, lowest: 1, highest: 32767},
	{level: levelTCP, name: 5, option: optionKeepInterval, lowest: 1, highest: 32767},
	{level: levelTCP, name: 6, option: optionKeepCount, lowest: 1, highest: 127},
	{level: levelTCP, name: 7, option: optionSynCount, lowest: 1, highest: 127},
	{level: levelTCP, name: 9, option: optionDeferAccept, highest: math.MaxInt32, ignored: "TCP_DEFER_ACCEPT"},
	{level: levelTCP, name: 12, option: optionQuickAck, flag: true},
	{level: levelTCP, name: 18, option: optionUserTimeout, highest: math.MaxInt32},
	{level: levelTCP, name: 23, option: optionFastOpen, highest: math.MaxInt32, ignored: "TCP_FASTOPEN"},
	{level: levelTCP, name: 25, option: optionUnsentLimit, lowest: math.MinInt32, highest: math.MaxInt32},
	{level: levelIP, name: 1, option: optionTypeOfService, highest: 255},
	{level: levelIP, name: 2, option: optionTimeToLive, lowest: 1, highest: 255},
	{level: levelIP, name: 8, option: optionPacketInfo, flag: true},
	{level: levelIP, name: 10, option: optionDiscoverMTU, highest: 5},
	{level: levelIP, name: 11, option: optionReceiveErrors, flag: true, ignored: "IP_RECVERR"},
	{level: levelIP, name: 12, option: optionReceiveTimeToLive, flag: true},
	{level: levelIP, name: 13, option: optionReceiveTypeOfService, flag: true},
	{level: levelIP, name: 24, option: optionLatePort, flag: true},
	{level: levelIP, name: 15, option: optionFreeBind, flag: true},
	{level: levelIP, name: 19, option: optionTransparent, flag: true, privileged: "IP_TRANSPARENT"},
	{level: levelSocket, name: 46, option: optionBusyPoll, highest: math.MaxInt32},
	{level: levelTCP, name: 8, option: optionLingerAfterClose, lowest: math.MinInt32, highest: math.MaxInt32},
	{level: levelTCP, name: 10, option: optionWindowClamp, highest: math.MaxInt32, ignored: "TCP_WINDOW_CLAMP"},
	{level: levelTCP, name: 16, option: optionThinTimeouts, flag: true},
	{level: levelTCP, name: 30, option: optionFastOpenConnect, flag: true, ignored: "TCP_FASTOPEN_CONNECT"},
	{level: levelIPv6, name: 16, option: optionHops, lowest: -1, highest: 255},
	{level: levelIPv6, name: 18, option: optionMulticastHops, lowest: -1, highest: 255},
	{level: levelIPv6, name: 23, option: optionDiscoverMTU6, highest: 5},
	{level: levelIPv6, name: 25, option: optionReceiveErrors6, flag: true, ignored: "IPV6_RECVERR"},
	{level: levelIPv6, name: ipv6Only, option: optionOnlyIPv6, flag: true},
	{level: levelIPv6, name: 49, option: optionPacketInfo6, flag: true},
	{level: levelIPv6, name: 51, option: optionReceiveHops, flag: true},
	{level: levelIPv6, name: 62, option: optionNoFragments, flag: true},
	{level: levelIPv6, name: 66, option: optionReceiveClass, flag: true},
	{level: levelIPv6, name: 67, option: optionClass, lowest: -1, highest: 255},
}

const (
	usualBuffer      = 208 << 10 // rmem_default, wmem_default, and the most that a program may ask for
	tcpSendBuffer    = 2 << 20
	tcpReceiveBuffer = 256 << 10
)

func defaults(family, kind int) [optionsEnd]int32 {
	values := [optionsEnd]int32{
		optionSendBuffer: usualBuffer, optionReceiveBuffer: usualBuffer, optionTimeToLive: usualHops, optionHops: usualHops, optionDiscoverMTU6: 1,
		optionKeepIdle: 7200, optionKeepInterval: 75, optionKeepCount: 9, optionSynCount: 6, optionQuickAck: 1, optionDiscoverMTU: 1,
		optionMulticastHops: 1,
	}
	if family != AF_UNIX && kind == SOCK_STREAM {
		values[optionSendBuffer], values[optionReceiveBuffer] = tcpSendBuffer, tcpReceiveBuffer
	}
	return values
}

func (k *Socket) on(o option) bool { return k.options[o] != 0 }

func (k *Socket) number(o option) int { return int(k.options[o]) }

func (k *Socket) seconds(o option) time.Duration { return time.Duration(k.options[o]) * time.Second }

// hasLevel reports whether options of a level apply to k.
func (k *Socket) hasLevel(level int) bool {
	if level == levelIPv6 {
		return k.family == AF_INET6
	}
	return level == levelSocket || k.family != AF_UNIX && (level == levelIP || level == levelTCP && k.kind == SOCK_STREAM)
}

// IsOnlyIPv6 reports whether an option is IPV6_V6ONLY.
func IsOnlyIPv6(level, name int) bool { return level == levelIPv6 && name == ipv6Only }

// noteUnknown notes the limitation of an option without a rule.
func (k *Socket) noteUnknown(level, name int) {
	const firstMulticast, firstForBoth, lastMulticast, firstMulticast6, lastMulticast6 = 32, 42, 48, 17, 21
	isIn := func(first, last int) bool { return first <= name && name <= last }
	isMulticast := level == levelIP && isIn(firstMulticast, lastMulticast) ||
		level == levelIPv6 && (isIn(firstMulticast6, lastMulticast6) || isIn(firstForBoth, lastMulticast))
	kind := linux.RefusedOption
	if isMulticast {
		kind = linux.NoMulticast
	}
	if limited := k.stack.config.Limited; limited != nil {
		limited.Note(kind, fmt.Sprintf("option %d of level %d", name, level))
	}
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
	if d, ok := k.timeoutNamed(level, name); ok {
		return k.setTimeout(d, value)
	}
	r, known := ruleOf(level, name)
	switch {
	case k.family == AF_UNIX && level != levelSocket:
		return linux.EOPNOTSUPP
	case !known:
		k.noteUnknown(level, name)
		return linux.ENOPROTOOPT
	case !k.hasLevel(level):
		return linux.ENOPROTOOPT
	case len(value) < 4 || r.option == optionLinger && len(value) < 8, r.option == optionOnlyIPv6 && k.bound:
		return linux.EINVAL
	}
	n := int32(binary.LittleEndian.Uint32(value))
	switch {
	case r.needsRoot(n) && !k.stack.permitsRoot(r.privileged):
		return linux.EPERM
	case r.option == optionSendBuffer, r.option == optionReceiveBuffer:
		n = max(r.lowest, int32(min(2*uint64(uint32(n)), uint64(r.highest)))) // socket(7): the kernel doubles it
	case r.flag && n != 0:
		n = 1
	case !r.flag && (n < r.lowest || n > r.highest):
		return linux.EINVAL
	}
	if r.ignored != "" && n != k.options[r.option] {
		k.stack.config.Limited.Note(linux.IgnoredOption, r.ignored)
	}
	k.options[r.option] = n
	if r.option == optionLinger && n != 0 {
		k.options[optionLingerSeconds] = int32(binary.LittleEndian.Uint32(value[4:]))
	}
	if t, ok := k.protocol.(*tcp); ok && t.state == stateOpen {
		if r.option == optionCork && n == 0 || r.option == optionNoDelay && n != 0 {
			t.uncork()
		}
		t.reopen()
		t.touch()
		k.stack.settle()
	}
	if r.option == optionSendBuffer {
		k.options[optionOwnSendBuffer] = 1
	}
	if r.option == optionSendBuffer || r.option == optionUnsentLimit {
		k.notify()
	}
	return 0
}

// Option is getsockopt(2). It returns how many bytes of value it has filled.
func (k *Socket) Option(level, name int, value []byte) (int, linux.Errno) {
	if !k.hasLevel(level) && k.family == AF_INET6 {
		return 0, linux.ENOPROTOOPT
	} else if !k.hasLevel(level) {
		return 0, linux.EOPNOTSUPP
	}
	if t, ok := k.protocol.(*tcp); ok && level == levelTCP && name == tcpInfo {
		return copy(value, t.info()), 0
	}
	if level == levelSocket && name == soPeerCred {
		return copy(value, k.peerCredentials()), 0
	}
	if d, ok := k.timeoutNamed(level, name); ok {
		return copy(value, k.timeval(d)), 0
	}
	var n int32
	if r, known := ruleOf(level, name); known {
		n = k.options[r.option]
	} else if fact, ok := k.fact(level, name); ok {
		n = int32(fact)
	} else {
		k.noteUnknown(level, name)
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
