package main

// The map also holds queues, so snapshots and inspections cover them. A message has the key QUEUE/ID, and the ids rise.

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
)

// The suite queue
const (
	bugQuickAck bug = "quickack" // the leader confirms an ack that fits its own state, before that ack commits
	bugInFlight bug = "inflight" // a snapshot lacks the messages that wait for their ack
	bugRelease  bug = "release"  // a new leader ends the visibility timeouts of all messages
	bugLastID   bug = "lastid"   // a snapshot lacks the counter of the ids
)

func init() { bugs = append(bugs, bugQuickAck, bugInFlight, bugRelease, bugLastID) }

const (
	opEnqueue, opTake, opAck = "enqueue", "take", "ack"

	lastID       = "/last"
	mostMessages = 2 // of one take
	visibility   = time.Second
)

type queued struct {
	ID      string `json:"id"`
	Body    string `json:"body"`
	Receipt string `json:"receipt,omitempty"` // the index of its last take
	Until   int64  `json:"until,omitempty"`   // it is invisible before this time
}

func (s *server) queueRoutes(handle func(string, func(*http.Request) response)) {
	handle("POST /queues/{key}", func(q *http.Request) response {
		body, err := io.ReadAll(q.Body)
		if err != nil {
			return response{http.StatusBadRequest, "bad body"}
		}
		return s.do(entry{Op: opEnqueue, Key: q.PathValue("key"), Val: string(body)})
	})
	handle("POST /queues/{key}/take", func(q *http.Request) response { // with ?remove=yes, it needs no ack
		return s.do(entry{Op: opTake, Key: q.PathValue("key"), Val: fmt.Sprint(time.Now().UnixNano()), Old: q.URL.Query().Get("remove")})
	})
	handle("DELETE /queues/{key}/{id}", func(q *http.Request) response {
		e := entry{Op: opAck, Key: q.PathValue("key") + "/" + q.PathValue("id"), Val: q.URL.Query().Get("receipt")}
		return s.asLeader(func(done chan<- response) {
			if s.bug == bugQuickAck && s.queuedAt(e.Key).Receipt == e.Val {
				done <- success
				done = make(chan response, 1)
			}
			s.write(e, done)
		})
	})
}

// applyToQueues takes any entry.
func (s *server) applyToQueues(e entry) response {
	switch {
	case e.Op == opEnqueue:
		id, _ := strconv.Atoi(s.data[lastID])
		s.data[lastID] = strconv.Itoa(id + 1)
		m := queued{ID: fmt.Sprintf("%08d", id+1), Body: e.Val}
		s.data[e.Key+"/"+m.ID] = inJSON(m)
	case e.Op == opTake:
		return s.take(e)
	case e.Op == opAck && s.queuedAt(e.Key).Receipt != e.Val:
		return missing
	case e.Op == opAck:
		delete(s.data, e.Key)
	case e.Op == "" && s.bug == bugRelease:
		for key := range s.data {
			if m := s.queuedAt(key); m.Until != 0 {
				m.Until = 0
				s.data[key] = inJSON(m)
			}
		}
	}
	return success
}

func (s *server) take(e entry) response {
	now, _ := strconv.ParseInt(e.Val, 10, 64) // by the clock of the leader
	keys := slices.DeleteFunc(slices.Collect(maps.Keys(s.data)), func(key string) bool { return !strings.HasPrefix(key, e.Key+"/") })
	slices.Sort(keys)
	taken := []queued{}
	for _, key := range keys {
		if len(taken) == mostMessages {
			break
		}
		m := s.queuedAt(key)
		if m.Until > now {
			continue
		}
		m.Receipt, m.Until = strconv.Itoa(s.commit), now+int64(visibility)
		s.data[key], taken = inJSON(m), append(taken, m)
		if e.Old != "" {
			delete(s.data, key)
		}
	}
	return response{http.StatusOK, inJSON(taken)}
}

// spoilQueues takes the data of a new snapshot.
func (s *server) spoilQueues(data map[string]string) {
	switch s.bug {
	case bugInFlight:
		maps.DeleteFunc(data, func(key, _ string) bool { return s.queuedAt(key).Receipt != "" })
	case bugLastID:
		delete(data, lastID)
	}
}

// queuedAt returns the zero value if the key has no message.
func (s *server) queuedAt(key string) (m queued) {
	json.Unmarshal([]byte(s.data[key]), &m)
	return m
}

func inJSON[T any](value T) string {
	text, err := json.Marshal(value)
	must(err)
	return string(text)
}
