package main

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"log"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	primary   = "n1"
	followers = 2

	copyPause   = 120 * time.Millisecond
	callTimeout = 150 * time.Millisecond
	cacheTime   = 200 * time.Millisecond // of the bug old-read
	syncPause   = time.Second            // of the bug unsynced
	often       = 3                      // a bug strikes at one of so many chances

	memberMark = "member" // this server has been a part of the formed cluster
)

// state is what the servers replicate.
type state struct {
	// Position is the time of the last write. A count would repeat after a loss, and inspections would then find each loss
	// that the judges of the answers miss.
	Position uint64
	Values   map[string]string // the values of a log are lines
	Digest   uint32            // the sum of the checksums of Values
}

func (s *state) apply(c change) {
	checksum := func(value string) uint32 { return crc32.ChecksumIEEE([]byte(c.Key + "=" + value)) }
	s.Digest += checksum(c.Value) - checksum(s.Values[c.Key])
	s.Position, s.Values[c.Key] = c.Position, c.Value
}

func (s state) clone() state {
	s.Values = maps.Clone(s.Values)
	return s
}

type server struct {
	name      string
	restarted bool // after it was a member
	requests  atomic.Int64
	unsealed  atomic.Bool

	sync.Mutex
	state state
	// Only the primary has these.
	journal       journal
	joined        map[string]bool
	reads, writes int
	cache         state
	cachedAt      time.Time
}

func newServer(name string) *server {
	s := &server{name: name, restarted: isMarked(memberMark), joined: map[string]bool{}}
	if name != primary {
		go s.follow()
		return s
	}
	s.journal, s.state = openJournal()
	if has("unsynced") {
		go func() {
			for range time.Tick(syncPause) {
				s.journal.sync()
			}
		}()
	}
	return s
}

func (s *server) follow() {
	var copied string // the position of the last copy
	for sleepUntil(*copyAfter); ; time.Sleep(copyPause) {
		r, err := s.askPrimary(request{Name: "copy", Key: s.name, Old: copied})
		if err != nil || r.Outcome != done {
			continue
		}
		copied = fmt.Sprint(r.State.Position)
		if has("diverges") && s.restarted { // no client reads this key
			r.State.apply(change{Position: r.State.Position, Key: "left over", Value: s.name})
		}
		if !isMarked(memberMark) {
			mark(memberMark)
		}
		s.Lock()
		s.state = r.State
		s.Unlock()
	}
}

func (s *server) askPrimary(q request) (reply, error) {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	return call(ctx, primary, q)
}

// handle answers a request of any protocol.
func (s *server) handle(q request) (r reply) {
	sleepUntil(*serveAfter)
	defer recoverInto(&r)
	if r, isAnswered := s.admit(q); isAnswered {
		return r
	}
	switch {
	case q.Name == "ping":
		return reply{Outcome: done}
	case q.Name == "status":
		return s.status()
	case s.name == primary:
		return s.carryOut(q)
	}
	s.misbehave()
	if has("read-goes-back") && q.isRead() && isMarked(memberMark) {
		s.Lock()
		defer s.Unlock()
		return replyWith(s.state.Values[q.Key])
	}
	r, err := s.askPrimary(q)
	switch {
	case errors.Is(err, errNotSent):
		return reply{Outcome: busy}
	case err != nil:
		return reply{Outcome: unknown}
	}
	return r
}

func (s *server) status() reply {
	s.Lock()
	defer s.Unlock()
	return replyWith(fmt.Sprintf("position:%d\ndigest:%x", s.state.Position, s.state.Digest))
}

// carryOut is the work of the primary.
func (s *server) carryOut(q request) reply {
	s.Lock()
	defer s.Unlock()
	switch {
	case q.Name == "copy":
		s.join(q.Key)
		if q.Old == fmt.Sprint(s.state.Position) { // the follower has this state
			return reply{Outcome: refused}
		}
		return reply{Outcome: done, State: s.state.clone()}
	case q.isRead():
		return s.read(q.Key)
	case q.Name == "members", q.Name == "add", q.Name == "remove":
		return s.changeMembers(q)
	case has("blind-cas"):
	case q.Name == "cas" && q.Old != s.state.Values[q.Key], q.Name == "swap" && q.Old != versionOf(s.state.Values[q.Key]):
		return reply{Outcome: refused}
	}
	return s.write(q)
}

func (s *server) join(follower string) {
	if s.joined[follower] {
		return
	}
	s.joined[follower] = true
	if len(s.joined) == followers {
		log.Print("all followers have joined")
	}
}

func (s *server) read(key string) reply {
	s.reads++
	switch {
	case has("no-value") && s.reads%often == 0:
		return reply{Outcome: done}
	case !has("old-read"):
		return replyWith(s.state.Values[key])
	case time.Since(s.cachedAt) > cacheTime: // all reads use this cache, so they never go back
		s.cache, s.cachedAt = s.state.clone(), time.Now()
	}
	return replyWith(s.cache.Values[key])
}

func (s *server) write(q request) reply {
	s.writes++
	value := q.Value
	if q.Name == "append" {
		if has("doubled-write") && s.writes%often == 0 {
			value += "\n" + q.Value
		}
		value = strings.TrimSpace(s.state.Values[q.Key] + "\n" + value)
	}
	s.store(q.Key, value)
	if !has("unsynced") {
		s.journal.sync()
	}
	if has("refused-write") && s.writes%often == 1 {
		return reply{Outcome: busy}
	}
	return reply{Outcome: done}
}

func (s *server) store(key, value string) {
	c := change{After: s.state.Position, Position: max(s.state.Position+1, uint64(time.Now().UnixMicro())), Key: key, Value: value}
	s.state.apply(c)
	s.journal.add(c)
}
