package sockets

import (
	"time"

	"raftsim/internal/engine/linux"
	"raftsim/sim"
)

// These are the defaults of Linux, see tcp(7) and ip-sysctl.rst.
const (
	firstTimeout    = time.Second // until a round trip was measured
	shortestTimeout = 200 * time.Millisecond
	longestTimeout  = 2 * time.Minute
	ackDelay        = 40 * time.Millisecond
	longestCork     = 200 * time.Millisecond
	finTimeout      = time.Minute // tcp_fin_timeout, and the length of TIME-WAIT

	answerRetries = 5  // tcp_synack_retries
	windowProbes  = 15 // tcp_retries2
	// Linux turns a number of retries into the time that they take from shortestTimeout on.
	dataPatience   = 924600 * time.Millisecond // tcp_retries2
	orphanPatience = 102200 * time.Millisecond // tcp_orphan_retries
)

// timers has the times of a connection. A deadline of 0 is not set.
type timers struct {
	// retryAt is when the connection repeats its SYN, SYN-ACK or data, or probes a closed window.
	retryAt  sim.Time
	pause    time.Duration // before retryAt; it doubles with each retry
	retries  int
	since    sim.Time // when the connection last got on
	ackAt    sim.Time
	uncorkAt sim.Time

	heardAt  sim.Time // when the last segment arrived
	probes   int      // since then
	probedAt sim.Time

	// These measure the round trip, as in RFC 6298.
	timed               uint64 // the position whose acknowledgement is awaited, or 0
	timedAt             sim.Time
	measured            bool
	roundTrip, variance time.Duration
}

// touch notes that the timers may have moved.
func (t *tcp) touch() {
	if !t.touched {
		t.touched = true
		t.stack.touched = append(t.stack.touched, t)
	}
}

func (t *tcp) startTimer(pause time.Duration) {
	t.since, t.pause, t.retries = t.stack.now(), pause, 0
	t.retryAt = t.since.Add(pause)
	t.touch()
}

func (t *tcp) measure(trip time.Duration) {
	if !t.measured {
		t.measured, t.roundTrip, t.variance = true, trip, trip/2
		return
	}
	t.variance += ((trip - t.roundTrip).Abs() - t.variance) / 4
	t.roundTrip += (trip - t.roundTrip) / 8
}

// timeout returns how long the connection waits for an acknowledgement before its first retry.
func (t *tcp) timeout() time.Duration {
	if !t.measured {
		return firstTimeout
	}
	return min(t.roundTrip+max(4*t.variance, shortestTimeout), longestTimeout)
}

func (t *tcp) userTimeout() time.Duration {
	return time.Duration(t.options[optionUserTimeout]) * time.Millisecond
}

// due returns when the connection must act by itself.
func (t *tcp) due() sim.Time {
	if t.state == stateClosed || t.state == stateTimeWait {
		return sim.Never
	}
	due := min(t.giveUpAt(), t.keepAliveAt())
	for _, at := range [...]sim.Time{t.retryAt, t.ackAt, t.uncorkAt} {
		if at != 0 {
			due = min(due, at)
		}
	}
	if t.splitAt != 0 {
		due = min(due, t.restAt)
	}
	return due
}

// giveUpAt returns when the connection ends unless it gets on. Limits that count retries are in wake.
func (t *tcp) giveUpAt() sim.Time {
	switch {
	case t.orphan && t.endConfirmed() && t.on(optionLingerAfterClose):
		return t.heardAt.Add(max(t.seconds(optionLingerAfterClose), 1))
	case t.orphan && t.endConfirmed():
		return t.heardAt.Add(finTimeout)
	case t.retries == 0 || t.state == stateAnswering:
		return sim.Never
	case t.on(optionUserTimeout):
		return t.since.Add(t.userTimeout())
	case !t.underWay():
		return sim.Never
	case t.orphan:
		return t.since.Add(orphanPatience)
	}
	return t.since.Add(dataPatience)
}

// keepAliveAt returns when the next keep-alive probe is due.
func (t *tcp) keepAliveAt() sim.Time {
	switch {
	case !t.on(optionKeepAlive) || t.retryAt != 0 || t.orphan:
		return sim.Never
	case t.probes > 0:
		return t.probedAt.Add(t.seconds(optionKeepInterval))
	}
	return t.heardAt.Add(t.seconds(optionKeepIdle))
}

// wake does what is due.
func (t *tcp) wake(now sim.Time) {
	switch {
	case t.giveUpAt() <= now:
		t.finish(linux.ETIMEDOUT)
	case t.splitAt != 0 && t.restAt <= now:
		t.splitAt = 0
		t.push()
	case t.uncorkAt != 0 && t.uncorkAt <= now:
		t.uncork()
	case t.retryAt != 0 && t.retryAt <= now:
		t.retry(now)
	case t.keepAliveAt() <= now:
		t.keepAlive(now)
	default:
		t.answers = false
		t.signal(packetAck)
	}
}

func (t *tcp) retry(now sim.Time) {
	switch {
	case t.exhausted():
		t.finish(linux.ETIMEDOUT)
		return
	case t.state != stateOpen:
		t.greet()
	case t.underWay():
		t.suspect = t.next
		t.resend()
	default:
		t.probe(now)
	}
	t.retries++
	t.pause = min(2*t.pause, longestTimeout)
	t.retryAt = now.Add(t.pause)
}

// exhausted reports whether the connection has used up its retries.
func (t *tcp) exhausted() bool {
	switch {
	case t.state == stateAnswering:
		return t.retries >= answerRetries
	case t.state == stateDialling:
		return t.retries >= t.number(optionSynCount) && !t.on(optionUserTimeout)
	}
	return !t.underWay() && (t.probes >= windowProbes || t.orphan && t.pause == longestTimeout)
}

func (t *tcp) keepAlive(now sim.Time) {
	over := t.probes >= t.number(optionKeepCount)
	if t.on(optionUserTimeout) {
		over = t.probes > 0 && now.Sub(t.heardAt) >= t.userTimeout()
	}
	if over {
		t.abort(linux.ETIMEDOUT)
	} else {
		t.probe(now)
	}
}

func (t *tcp) probe(now sim.Time) {
	t.probes, t.probedAt = t.probes+1, now
	t.signal(packetProbe)
}
